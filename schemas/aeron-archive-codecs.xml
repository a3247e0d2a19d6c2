<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!--
  The messages between an archive and its clients, and the entries of the archive's catalog.

    client                                   archive
      AuthConnectRequest ───────────────────▶
        ◀────────────────── ControlResponse OK, or Challenge
      ChallengeResponse (if challenged) ────▶
      any request ──────────────────────────▶
        ◀────────────────── ControlResponse, or the requested descriptors
        ◀────────────────── RecordingSignalEvent, for each event of a recording
        ◀────────────────── Ping, to detect a dead response stream
      CloseSessionRequest ──────────────────▶

  Every request has a correlation id, which the response repeats. The progress of recordings is published on the events
  channel: RecordingStarted, RecordingProgress ..., RecordingStopped.

  64-bit integers marked safe-integer (an extension that other generators ignore) are read and written as `number`; the
  others may have any value, because users choose them, because they are random, or because the largest value
  means that there is no limit.

  Text is UTF-8, where upstream's schema says US-ASCII: ASCII text has the same bytes, and
  other characters are neither rejected nor lost.
-->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe" package="io.aeron.archive.codecs" id="101" version="14"
                   semanticVersion="5.2" byteOrder="littleEndian"
                   description="Control protocol, recording events and catalog of an archive">
  <types>
    <composite name="messageHeader" description="Header of every message, which identifies it">
      <type name="blockLength" primitiveType="uint16"/>
      <type name="templateId" primitiveType="uint16"/>
      <type name="schemaId" primitiveType="uint16"/>
      <type name="version" primitiveType="uint16"/>
    </composite>
    <composite name="groupSizeEncoding" description="Header of a group: length of an entry and number of entries">
      <type name="blockLength" primitiveType="uint16"/>
      <type name="numInGroup" primitiveType="uint16"/>
    </composite>
    <composite name="varAsciiEncoding" description="Text of variable length">
      <type name="length" primitiveType="uint32" maxValue="1073741824"/>
      <type name="varData" primitiveType="uint8" length="0" characterEncoding="UTF-8"/>
    </composite>
    <composite name="varDataEncoding" description="Bytes of variable length">
      <type name="length" primitiveType="uint32" maxValue="1073741824"/>
      <type name="varData" primitiveType="uint8" length="0"/>
    </composite>
    <enum name="ControlResponseCode" encodingType="int32" description="Result of a control request">
      <validValue name="OK" description="Success">0</validValue>
      <validValue name="ERROR" description="Failure; errorMessage has the reason, relevantId the error code">1</validValue>
      <validValue name="RECORDING_UNKNOWN" description="No such recording; relevantId is its id">2</validValue>
      <validValue name="SUBSCRIPTION_UNKNOWN" description="No such recording subscription; relevantId is its id">3</validValue>
    </enum>
    <enum name="SourceLocation" encodingType="int32" description="Location of the publisher of a recorded stream">
      <validValue name="LOCAL" description="On the archive's own driver; recorded with a spy subscription">0</validValue>
      <validValue name="REMOTE" description="On another driver; recorded from the network">1</validValue>
    </enum>
    <enum name="BooleanType" encodingType="int32" description="Boolean value as an int32">
      <validValue name="FALSE" description="No">0</validValue>
      <validValue name="TRUE" description="Yes">1</validValue>
    </enum>
    <enum name="RecordingSignal" encodingType="int32" description="Event of a recording">
      <validValue name="START" description="A new recording has started">0</validValue>
      <validValue name="STOP" description="The recording has stopped">1</validValue>
      <validValue name="EXTEND" description="An earlier recording is being extended">2</validValue>
      <validValue name="REPLICATE" description="The descriptor of a replicated recording was written">3</validValue>
      <validValue name="MERGE" description="A replication has merged with the live stream">4</validValue>
      <validValue name="SYNC" description="A replication has caught up with its source">5</validValue>
      <validValue name="DELETE" description="Segments of the recording were deleted">6</validValue>
      <validValue name="REPLICATE_END" description="A replication has ended">7</validValue>
    </enum>
    <enum name="RecordingState" encodingType="int32" description="State of an entry in the catalog">
      <validValue name="INVALID" description="Marked as invalid">0</validValue>
      <validValue name="VALID" description="Valid">1</validValue>
      <validValue name="DELETED" sinceVersion="10" description="Deleted">2</validValue>
    </enum>
    <type name="time_t" primitiveType="int64" semanticType="safe-integer"
          description="Epoch time in milliseconds"/>
    <type name="version_t" primitiveType="int32" presence="optional" nullValue="0" minValue="2" maxValue="16777215"
          description="Semantic version, with one byte each for major, minor and patch"/>
    <type name="controlSessionId_t" primitiveType="int64" semanticType="safe-integer"
          description="Id of the control session, chosen by the archive"/>
    <type name="correlationId_t" primitiveType="int64" semanticType="safe-integer"
          description="Id that relates a response to its request, chosen by the client"/>
    <type name="recordingId_t" primitiveType="int64" semanticType="safe-integer"
          description="Id of the recording, from 0"/>
    <type name="position_t" primitiveType="int64" semanticType="safe-integer"
          description="Position in a stream in bytes; -1 for none"/>
    <type name="subscriptionId_t" primitiveType="int64" semanticType="safe-integer"
          description="Registration id of a recording subscription"/>
    <type name="replicationId_t" primitiveType="int64" semanticType="safe-integer"
          description="Id of the replication, chosen by the archive"/>
  </types>

  <!-- Sessions and responses -->

  <sbe:message name="ControlResponse" id="1" description="Response to a request">
    <field name="controlSessionId" id="1" type="controlSessionId_t"/>
    <field name="correlationId" id="2" type="correlationId_t"/>
    <field name="relevantId" id="3" type="int64"
           description="Id of a recording, replay or subscription, or a position, token, archive id or error code"/>
    <field name="code" id="4" type="ControlResponseCode"/>
    <field name="version" id="5" type="version_t" presence="optional" sinceVersion="4"
           description="Protocol version of the archive"/>
    <data name="errorMessage" id="6" type="varAsciiEncoding" description="Reason of the failure; empty on success"/>
  </sbe:message>

  <sbe:message name="ConnectRequest" id="2" description="Opens a control session without credentials; sent by the Go port">
    <field name="correlationId" id="1" type="correlationId_t"/>
    <field name="responseStreamId" id="2" type="int32" description="Stream id for responses"/>
    <field name="version" id="3" type="version_t" presence="optional" sinceVersion="2"
           description="Protocol version of the client"/>
    <data name="responseChannel" id="4" type="varAsciiEncoding" description="Channel for responses"/>
  </sbe:message>

  <sbe:message name="CloseSessionRequest" id="3" description="Closes a control session">
    <field name="controlSessionId" id="1" type="controlSessionId_t"/>
  </sbe:message>

  <sbe:message name="AuthConnectRequest" id="58" description="Opens a control session">
    <field name="correlationId" id="1" type="correlationId_t"/>
    <field name="responseStreamId" id="2" type="int32" description="Stream id for responses"/>
    <field name="version" id="3" type="version_t" description="Protocol version of the client"/>
    <data name="responseChannel" id="4" type="varAsciiEncoding" description="Channel for responses"/>
    <data name="encodedCredentials" id="5" type="varDataEncoding" description="Credentials for the authenticator; may be empty"/>
    <data name="clientInfo" id="6" type="varAsciiEncoding" sinceVersion="12"
          description="Name and version of the client, for logs and counters"/>
  </sbe:message>

  <sbe:message name="Challenge" id="59" description="Challenges a connecting client to send further credentials">
    <field name="controlSessionId" id="1" type="controlSessionId_t"/>
    <field name="correlationId" id="2" type="correlationId_t"/>
    <field name="version" id="3" type="version_t" description="Protocol version of the archive"/>
    <data name="encodedChallenge" id="4" type="varDataEncoding" description="Challenge of the authenticator"/>
  </sbe:message>

  <sbe:message name="ChallengeResponse" id="60" description="Returns credentials in response to a challenge">
    <field name="controlSessionId" id="1" type="controlSessionId_t"/>
    <field name="correlationId" id="2" type="correlationId_t"/>
    <data name="encodedCredentials" id="3" type="varDataEncoding" description="Credentials for the authenticator"/>
  </sbe:message>

  <sbe:message name="KeepAliveRequest" id="61" description="Shows that the client is alive">
    <field name="controlSessionId" id="1" type="controlSessionId_t"/>
    <field name="correlationId" id="2" type="correlationId_t"/>
  </sbe:message>

  <sbe:message name="ArchiveIdRequest" id="68" sinceVersion="9" description="Requests the archive id">
    <field name="controlSessionId" id="1" type="controlSessionId_t"/>
    <field name="correlationId" id="2" type="correlationId_t"/>
  </sbe:message>

  <sbe:message name="Ping" id="106" sinceVersion="11"
               description="Sent by the archive to check whether a session's response stream still has a subscriber">
    <field name="controlSessionId" id="1" type="controlSessionId_t"/>
  </sbe:message>

  <!-- Recording -->

  <sbe:message name="StartRecordingRequest" id="4" description="Starts recording a stream">
    <field name="controlSessionId" id="1" type="controlSessionId_t"/>
    <field name="correlationId" id="2" type="correlationId_t"/>
    <field name="streamId" id="3" type="int32"/>
    <field name="sourceLocation" id="4" type="SourceLocation"/>
    <data name="channel" id="5" type="varAsciiEncoding"/>
  </sbe:message>

  <sbe:message name="StartRecordingRequest2" id="63"
               description="Starts recording a stream, optionally until its first image has ended">
    <field name="controlSessionId" id="1" type="controlSessionId_t"/>
    <field name="correlationId" id="2" type="correlationId_t"/>
    <field name="streamId" id="3" type="int32"/>
    <field name="sourceLocation" id="4" type="SourceLocation"/>
    <field name="autoStop" id="5" type="BooleanType"
           description="Whether the recording subscription closes when the first image does"/>
    <data name="channel" id="6" type="varAsciiEncoding"/>
  </sbe:message>

  <sbe:message name="StopRecordingRequest" id="5" description="Stops recording a stream, by channel and stream id">
    <field name="controlSessionId" id="1" type="controlSessionId_t"/>
    <field name="correlationId" id="2" type="correlationId_t"/>
    <field name="streamId" id="3" type="int32"/>
    <data name="channel" id="4" type="varAsciiEncoding"/>
  </sbe:message>

  <sbe:message name="StopRecordingSubscriptionRequest" id="14" description="Stops recording a stream, by subscription id">
    <field name="controlSessionId" id="1" type="controlSessionId_t"/>
    <field name="correlationId" id="2" type="correlationId_t"/>
    <field name="subscriptionId" id="3" type="subscriptionId_t"/>
  </sbe:message>

  <sbe:message name="StopRecordingByIdentityRequest" id="65"
               description="Stops a recording by its id, if it is active">
    <field name="controlSessionId" id="1" type="controlSessionId_t"/>
    <field name="correlationId" id="2" type="correlationId_t"/>
    <field name="recordingId" id="3" type="recordingId_t"/>
  </sbe:message>

  <sbe:message name="ExtendRecordingRequest" id="11" description="Extends a stopped recording">
    <field name="controlSessionId" id="1" type="controlSessionId_t"/>
    <field name="correlationId" id="2" type="correlationId_t"/>
    <field name="recordingId" id="3" type="recordingId_t"/>
    <field name="streamId" id="4" type="int32"/>
    <field name="sourceLocation" id="5" type="SourceLocation"/>
    <data name="channel" id="6" type="varAsciiEncoding"/>
  </sbe:message>

  <sbe:message name="ExtendRecordingRequest2" id="64"
               description="Extends a stopped recording, optionally until its first image has ended">
    <field name="controlSessionId" id="1" type="controlSessionId_t"/>
    <field name="correlationId" id="2" type="correlationId_t"/>
    <field name="recordingId" id="3" type="recordingId_t"/>
    <field name="streamId" id="4" type="int32"/>
    <field name="sourceLocation" id="5" type="SourceLocation"/>
    <field name="autoStop" id="6" type="BooleanType"
           description="Whether the recording subscription closes when the first image does"/>
    <data name="channel" id="7" type="varAsciiEncoding"/>
  </sbe:message>

  <sbe:message name="TruncateRecordingRequest" id="13" description="Truncates a recording">
    <field name="controlSessionId" id="1" type="controlSessionId_t"/>
    <field name="correlationId" id="2" type="correlationId_t"/>
    <field name="recordingId" id="3" type="recordingId_t"/>
    <field name="position" id="4" type="position_t" description="New stop position, at the beginning of a frame"/>
  </sbe:message>

  <sbe:message name="PurgeRecordingRequest" id="104" sinceVersion="5"
               description="Deletes a recording that is neither active nor being replayed">
    <field name="controlSessionId" id="1" type="controlSessionId_t"/>
    <field name="correlationId" id="2" type="correlationId_t"/>
    <field name="recordingId" id="3" type="recordingId_t"/>
  </sbe:message>

  <sbe:message name="UpdateChannelRequest" id="107" sinceVersion="13"
               description="Changes the channel in the descriptor of a recording">
    <field name="controlSessionId" id="1" type="controlSessionId_t"/>
    <field name="correlationId" id="2" type="correlationId_t"/>
    <field name="recordingId" id="3" type="recordingId_t"/>
    <data name="channel" id="4" type="varAsciiEncoding"/>
  </sbe:message>

  <!-- Replay -->

  <sbe:message name="ReplayRequest" id="6" description="Replays a recording to a stream">
    <field name="controlSessionId" id="1" type="controlSessionId_t"/>
    <field name="correlationId" id="2" type="correlationId_t"/>
    <field name="recordingId" id="3" type="recordingId_t"/>
    <field name="position" id="4" type="position_t" description="Start position of the replay; -1 for the start of the recording"/>
    <field name="length" id="5" type="int64"
           description="Number of bytes to replay; -1 or a length beyond the end follows an active recording, -2 stops at its current end"/>
    <field name="replayStreamId" id="6" type="int32"/>
    <field name="fileIoMaxLength" id="8" type="int32" sinceVersion="7"
           description="Maximum number of bytes to read at once; -1 for the archive's default"/>
    <field name="replayToken" id="9" type="int64" sinceVersion="10"
           description="Token from ReplayTokenRequest for a request from another image; -1 for none"/>
    <data name="replayChannel" id="7" type="varAsciiEncoding"/>
  </sbe:message>

  <sbe:message name="BoundedReplayRequest" id="18" description="Replays a recording up to the position in a counter">
    <field name="controlSessionId" id="1" type="controlSessionId_t"/>
    <field name="correlationId" id="2" type="correlationId_t"/>
    <field name="recordingId" id="3" type="recordingId_t"/>
    <field name="position" id="4" type="position_t" description="Start position of the replay; -1 for the start of the recording"/>
    <field name="length" id="5" type="int64" description="See ReplayRequest"/>
    <field name="limitCounterId" id="6" type="int32"
           description="Id of the counter that bounds the replay, on the archive's driver"/>
    <field name="replayStreamId" id="7" type="int32"/>
    <field name="fileIoMaxLength" id="9" type="int32" sinceVersion="7" description="See ReplayRequest"/>
    <field name="replayToken" id="10" type="int64" sinceVersion="10" description="See ReplayRequest"/>
    <data name="replayChannel" id="8" type="varAsciiEncoding"/>
  </sbe:message>

  <sbe:message name="ReplayTokenRequest" id="105" sinceVersion="10"
               description="Requests a token that allows a replay request from another image, which response channels need">
    <field name="controlSessionId" id="1" type="controlSessionId_t"/>
    <field name="correlationId" id="2" type="correlationId_t"/>
    <field name="recordingId" id="3" type="recordingId_t"/>
  </sbe:message>

  <sbe:message name="StopReplayRequest" id="7" description="Stops a replay">
    <field name="controlSessionId" id="1" type="controlSessionId_t"/>
    <field name="correlationId" id="2" type="correlationId_t"/>
    <field name="replaySessionId" id="3" type="int64"
           description="Id of the replay: its number in the upper 32 bits, the session id of its publication in the lower"/>
  </sbe:message>

  <sbe:message name="StopAllReplaysRequest" id="19" description="Stops all replays of a recording">
    <field name="controlSessionId" id="1" type="controlSessionId_t"/>
    <field name="correlationId" id="2" type="correlationId_t"/>
    <field name="recordingId" id="3" type="recordingId_t" description="-1 for all recordings"/>
  </sbe:message>

  <!-- Queries -->

  <sbe:message name="ListRecordingsRequest" id="8" description="Requests recording descriptors in the order of their ids">
    <field name="controlSessionId" id="1" type="controlSessionId_t"/>
    <field name="correlationId" id="2" type="correlationId_t"/>
    <field name="fromRecordingId" id="3" type="recordingId_t" description="Minimum recording id to return"/>
    <field name="recordCount" id="4" type="int32" description="Maximum number to return"/>
  </sbe:message>

  <sbe:message name="ListRecordingsForUriRequest" id="9"
               description="Requests descriptors of recordings of a stream whose channel contains a text">
    <field name="controlSessionId" id="1" type="controlSessionId_t"/>
    <field name="correlationId" id="2" type="correlationId_t"/>
    <field name="fromRecordingId" id="3" type="recordingId_t" description="Minimum recording id to return"/>
    <field name="recordCount" id="4" type="int32" description="Maximum number to return"/>
    <field name="streamId" id="5" type="int32"/>
    <data name="channel" id="6" type="varAsciiEncoding" description="Part of the stripped channel"/>
  </sbe:message>

  <sbe:message name="ListRecordingRequest" id="10" description="Requests the descriptor of one recording">
    <field name="controlSessionId" id="1" type="controlSessionId_t"/>
    <field name="correlationId" id="2" type="correlationId_t"/>
    <field name="recordingId" id="3" type="recordingId_t"/>
  </sbe:message>

  <sbe:message name="ListRecordingSubscriptionsRequest" id="17" description="Requests descriptors of recording subscriptions">
    <field name="controlSessionId" id="1" type="controlSessionId_t"/>
    <field name="correlationId" id="2" type="correlationId_t"/>
    <field name="pseudoIndex" id="3" type="int32" description="Number of matching subscriptions to skip"/>
    <field name="subscriptionCount" id="4" type="int32" description="Maximum number to return"/>
    <field name="applyStreamId" id="5" type="BooleanType" description="Whether to filter by stream id as well"/>
    <field name="streamId" id="6" type="int32"/>
    <data name="channel" id="7" type="varAsciiEncoding" description="Part of the stripped channel"/>
  </sbe:message>

  <sbe:message name="FindLastMatchingRecordingRequest" id="16"
               description="Requests the id of the latest recording of a session">
    <field name="controlSessionId" id="1" type="controlSessionId_t"/>
    <field name="correlationId" id="2" type="correlationId_t"/>
    <field name="minRecordingId" id="3" type="recordingId_t" description="Minimum recording id to consider"/>
    <field name="sessionId" id="4" type="int32"/>
    <field name="streamId" id="5" type="int32"/>
    <data name="channel" id="6" type="varAsciiEncoding" description="Part of the stripped channel"/>
  </sbe:message>

  <sbe:message name="StartPositionRequest" id="52" description="Requests the start position of a recording">
    <field name="controlSessionId" id="1" type="controlSessionId_t"/>
    <field name="correlationId" id="2" type="correlationId_t"/>
    <field name="recordingId" id="3" type="recordingId_t"/>
  </sbe:message>

  <sbe:message name="RecordingPositionRequest" id="12"
               description="Requests the recorded position of an active recording; -1 when it is not active">
    <field name="controlSessionId" id="1" type="controlSessionId_t"/>
    <field name="correlationId" id="2" type="correlationId_t"/>
    <field name="recordingId" id="3" type="recordingId_t"/>
  </sbe:message>

  <sbe:message name="StopPositionRequest" id="15" description="Requests the stop position of a recording; -1 while it is active">
    <field name="controlSessionId" id="1" type="controlSessionId_t"/>
    <field name="correlationId" id="2" type="correlationId_t"/>
    <field name="recordingId" id="3" type="recordingId_t"/>
  </sbe:message>

  <sbe:message name="MaxRecordedPositionRequest" id="67" sinceVersion="9"
               description="Requests the stop position, or the recorded position of an active recording">
    <field name="controlSessionId" id="1" type="controlSessionId_t"/>
    <field name="correlationId" id="2" type="correlationId_t"/>
    <field name="recordingId" id="3" type="recordingId_t"/>
  </sbe:message>

  <sbe:message name="RecordingSubscriptionDescriptor" id="23" description="Describes a recording subscription, in response to a query">
    <field name="controlSessionId" id="1" type="controlSessionId_t"/>
    <field name="correlationId" id="2" type="correlationId_t"/>
    <field name="subscriptionId" id="3" type="subscriptionId_t"/>
    <field name="streamId" id="4" type="int32"/>
    <data name="strippedChannel" id="5" type="varAsciiEncoding"
          description="Channel without parameters that do not identify the stream"/>
  </sbe:message>

  <sbe:message name="RecordingSignalEvent" id="24" description="Informs a control session about an event of a recording">
    <field name="controlSessionId" id="1" type="controlSessionId_t"/>
    <field name="correlationId" id="2" type="correlationId_t"/>
    <field name="recordingId" id="3" type="recordingId_t"/>
    <field name="subscriptionId" id="4" type="subscriptionId_t"/>
    <field name="position" id="5" type="position_t" description="Position of the recording at the time of the signal"/>
    <field name="signal" id="6" type="RecordingSignal"/>
  </sbe:message>

  <!-- Segment files -->

  <sbe:message name="DetachSegmentsRequest" id="53" description="Detaches segments from the start of a recording without deleting their files">
    <field name="controlSessionId" id="1" type="controlSessionId_t"/>
    <field name="correlationId" id="2" type="correlationId_t"/>
    <field name="recordingId" id="3" type="recordingId_t"/>
    <field name="newStartPosition" id="4" type="position_t" description="Position of the first byte of a segment"/>
  </sbe:message>

  <sbe:message name="DeleteDetachedSegmentsRequest" id="54"
               description="Deletes the segment files before the start position of a recording">
    <field name="controlSessionId" id="1" type="controlSessionId_t"/>
    <field name="correlationId" id="2" type="correlationId_t"/>
    <field name="recordingId" id="3" type="recordingId_t"/>
  </sbe:message>

  <sbe:message name="PurgeSegmentsRequest" id="55"
               description="Detaches segments from the start of a recording and deletes their files">
    <field name="controlSessionId" id="1" type="controlSessionId_t"/>
    <field name="correlationId" id="2" type="correlationId_t"/>
    <field name="recordingId" id="3" type="recordingId_t"/>
    <field name="newStartPosition" id="4" type="position_t" description="Position of the first byte of a segment"/>
  </sbe:message>

  <sbe:message name="AttachSegmentsRequest" id="56"
               description="Attaches detached segments to the start of a recording">
    <field name="controlSessionId" id="1" type="controlSessionId_t"/>
    <field name="correlationId" id="2" type="correlationId_t"/>
    <field name="recordingId" id="3" type="recordingId_t"/>
  </sbe:message>

  <sbe:message name="MigrateSegmentsRequest" id="57"
               description="Moves the segment files of one recording to another one">
    <field name="controlSessionId" id="1" type="controlSessionId_t"/>
    <field name="correlationId" id="2" type="correlationId_t"/>
    <field name="srcRecordingId" id="3" type="recordingId_t"/>
    <field name="dstRecordingId" id="4" type="recordingId_t"/>
  </sbe:message>

  <!-- Replication from another archive -->

  <sbe:message name="ReplicateRequest" id="50" description="Replicates a recording">
    <field name="controlSessionId" id="1" type="controlSessionId_t"/>
    <field name="correlationId" id="2" type="correlationId_t"/>
    <field name="srcRecordingId" id="3" type="recordingId_t" description="Id in the source archive"/>
    <field name="dstRecordingId" id="4" type="recordingId_t" description="Id of the recording to extend; -1 for a new one"/>
    <field name="srcControlStreamId" id="5" type="int32" description="Control channel or stream of the source archive"/>
    <data name="srcControlChannel" id="6" type="varAsciiEncoding" description="Control channel or stream of the source archive"/>
    <data name="liveDestination" id="7" type="varAsciiEncoding" description="Live stream with which to merge; empty for none"/>
  </sbe:message>

  <sbe:message name="TaggedReplicateRequest" id="62"
               description="Replicates a recording through a subscription with tags">
    <field name="controlSessionId" id="1" type="controlSessionId_t"/>
    <field name="correlationId" id="2" type="correlationId_t"/>
    <field name="srcRecordingId" id="3" type="recordingId_t" description="Id in the source archive"/>
    <field name="dstRecordingId" id="4" type="recordingId_t" description="Id of the recording to extend; -1 for a new one"/>
    <field name="channelTagId" id="5" type="int64"/>
    <field name="subscriptionTagId" id="6" type="int64"/>
    <field name="srcControlStreamId" id="7" type="int32" description="Control channel or stream of the source archive"/>
    <data name="srcControlChannel" id="8" type="varAsciiEncoding" description="Control channel or stream of the source archive"/>
    <data name="liveDestination" id="9" type="varAsciiEncoding" description="Live stream with which to merge; empty for none"/>
  </sbe:message>

  <sbe:message name="ReplicateRequest2" id="66" sinceVersion="6"
               description="Replicates a recording, with all options">
    <field name="controlSessionId" id="1" type="controlSessionId_t"/>
    <field name="correlationId" id="2" type="correlationId_t"/>
    <field name="srcRecordingId" id="3" type="recordingId_t" description="Id in the source archive"/>
    <field name="dstRecordingId" id="4" type="recordingId_t" description="Id of the recording to extend; -1 for a new one"/>
    <field name="stopPosition" id="5" type="position_t" description="Stop position of the replication; -1 for the end of the recording"/>
    <field name="channelTagId" id="6" type="int64" description="-1 for none"/>
    <field name="subscriptionTagId" id="7" type="int64" description="-1 for none"/>
    <field name="srcControlStreamId" id="8" type="int32" description="Control channel or stream of the source archive"/>
    <field name="fileIoMaxLength" id="12" type="int32" sinceVersion="7"
           description="Maximum number of bytes that the source archive reads at once; -1 for its default"/>
    <field name="replicationSessionId" id="13" type="int32" sinceVersion="8"
           description="Session id for the replay; -1 to let the source archive choose"/>
    <data name="srcControlChannel" id="9" type="varAsciiEncoding" description="Control channel or stream of the source archive"/>
    <data name="liveDestination" id="10" type="varAsciiEncoding"
          description="Live stream with which to merge; empty for none"/>
    <data name="replicationChannel" id="11" type="varAsciiEncoding"
          description="Channel for the replay; empty for the archive's default"/>
    <data name="encodedCredentials" id="14" type="varDataEncoding" sinceVersion="8"
          description="Credentials for the source archive"/>
    <data name="srcResponseChannel" id="15" type="varAsciiEncoding" sinceVersion="10"
          description="Control response channel for the source archive; empty for the default"/>
  </sbe:message>

  <sbe:message name="StopReplicationRequest" id="51" description="Stops a replication">
    <field name="controlSessionId" id="1" type="controlSessionId_t"/>
    <field name="correlationId" id="2" type="correlationId_t"/>
    <field name="replicationId" id="3" type="replicationId_t"/>
  </sbe:message>

  <!--
    Catalog: a CatalogHeader, then for each recording a RecordingDescriptorHeader and a RecordingDescriptor. None of them
    has a message header in the file; both headers take 32 bytes.
  -->

  <sbe:message name="CatalogHeader" id="20" description="The first entry of a catalog">
    <field name="version" id="1" type="int32" description="Version of the file format, as a semantic version"/>
    <field name="length" id="2" type="int32" description="Length of this header in bytes"/>
    <field name="nextRecordingId" id="3" type="recordingId_t" description="Id of the next recording"/>
    <field name="alignment" id="4" type="int32" description="Alignment of entries in bytes"/>
    <field name="reserved" id="5" type="int8" offset="31"/>
  </sbe:message>

  <sbe:message name="RecordingDescriptorHeader" id="21" description="Header of a recording descriptor">
    <field name="length" id="1" type="int32" description="Length of the descriptor with its padding, in bytes"/>
    <field name="state" id="2" type="RecordingState"/>
    <field name="checksum" id="4" type="int32" description="Checksum of the descriptor; 0 for none"/>
    <field name="reserved" id="3" type="int8" offset="31"/>
  </sbe:message>

  <sbe:message name="RecordingDescriptor" id="22" description="Describes a recording, in the catalog and in response to a query">
    <field name="controlSessionId" id="1" type="controlSessionId_t"/>
    <field name="correlationId" id="2" type="correlationId_t"/>
    <field name="recordingId" id="3" type="recordingId_t"/>
    <field name="startTimestamp" id="4" type="time_t"/>
    <field name="stopTimestamp" id="5" type="time_t" description="-1 while the recording is active"/>
    <field name="startPosition" id="6" type="position_t"/>
    <field name="stopPosition" id="7" type="position_t" description="-1 while the recording is active"/>
    <field name="initialTermId" id="8" type="int32"/>
    <field name="segmentFileLength" id="9" type="int32"/>
    <field name="termBufferLength" id="10" type="int32"/>
    <field name="mtuLength" id="11" type="int32"/>
    <field name="sessionId" id="12" type="int32"/>
    <field name="streamId" id="13" type="int32"/>
    <data name="strippedChannel" id="14" type="varAsciiEncoding"
          description="Channel without parameters that do not identify the stream"/>
    <data name="originalChannel" id="15" type="varAsciiEncoding" description="Channel as requested"/>
    <data name="sourceIdentity" id="16" type="varAsciiEncoding" description="Source address of the stream"/>
  </sbe:message>

  <!-- Recording events -->

  <sbe:message name="RecordingStarted" id="101" description="Announces the start of a recording">
    <field name="recordingId" id="1" type="recordingId_t"/>
    <field name="startPosition" id="2" type="position_t"/>
    <field name="sessionId" id="3" type="int32"/>
    <field name="streamId" id="4" type="int32"/>
    <data name="channel" id="5" type="varAsciiEncoding"/>
    <data name="sourceIdentity" id="6" type="varAsciiEncoding" description="Source address of the stream"/>
  </sbe:message>

  <sbe:message name="RecordingProgress" id="102" description="Announces the progress of a recording">
    <field name="recordingId" id="1" type="recordingId_t"/>
    <field name="startPosition" id="2" type="position_t"/>
    <field name="position" id="3" type="position_t" description="End of the entries"/>
  </sbe:message>

  <sbe:message name="RecordingStopped" id="103" description="Announces that a recording has stopped">
    <field name="recordingId" id="1" type="recordingId_t"/>
    <field name="startPosition" id="2" type="position_t"/>
    <field name="stopPosition" id="3" type="position_t"/>
  </sbe:message>
</sbe:messageSchema>
