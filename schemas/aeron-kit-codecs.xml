<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!--
  What the clients and the service of aeron-ts/kit send each other, as ordinary session messages of a cluster, and the
  snapshot of such a service.

    client                                      service
      OpenClient ──────────────────────────────▶
        ◀─────────────────────────────────────── ClientOpened
      Calls 1, 2, 3 ───────────────────────────▶
        ◀─────────────────────────────────────── Results 1, 2, 3
      Calls, none of them ──────────────────────▶
        ◀─────────────────────────────────────── ClientOpened
      Calls 5, when 4 got lost ────────────────▶
        ◀─────────────────────────────────────── ResumeFrom 4
      Follow a topic ──────────────────────────▶
        ◀─────────────────────────────────────── TopicMessages, again and again
      Unfollow ────────────────────────────────▶
    member
      Digest ──────────────────────────────────▶
      UseFormat ───────────────────────────────▶
      PrepareVersion, UseVersion ──────────────▶

  If the cluster has an identity, the payload of ClientOpened has identity: { clusterId, timeline }, and that of TopicMessages has
  'clusterId.timeline' as its fourth element. A fifth repeats the number of a Follow that is beyond the newest message.

  Payloads are plain data in the encoding of src/kit/encoding. The version of this schema is in each message of a snapshot, and
  tools compare snapshots byte by byte. So it stays 2, and the block length shows whether a message has the fields at its end.
-->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe" package="aeron.kit.codecs" id="211" version="2"
                   semanticVersion="1.0" byteOrder="littleEndian"
                   description="Messages between the clients and the service of aeron-ts/kit, and its snapshots">
  <types>
    <composite name="messageHeader" description="Header of every message, which identifies it">
      <type name="blockLength" primitiveType="uint16"/>
      <type name="templateId" primitiveType="uint16"/>
      <type name="schemaId" primitiveType="uint16"/>
      <type name="version" primitiveType="uint16"/>
    </composite>
    <composite name="varDataEncoding" description="Bytes of variable length">
      <type name="length" primitiveType="uint32" maxValue="1073741824"/>
      <type name="varData" primitiveType="uint8" length="0"/>
    </composite>
    <type name="clientId_t" primitiveType="int64" semanticType="safe-integer"
          description="Id of a client: the log position of its OpenClient, so it is unique for ever"/>
    <type name="correlationId_t" primitiveType="int64" semanticType="safe-integer"
          description="Relates an answer to its question, chosen by the client"/>
    <type name="sequence_t" primitiveType="int64" semanticType="safe-integer"
          description="Number of a call among those of one client, from 1"/>
    <type name="length_t" primitiveType="int64" semanticType="safe-integer" description="Number of bytes"/>
    <type name="number_t" primitiveType="int64" semanticType="safe-integer"
          description="Number of a message among those of one topic, from 1"/>
  </types>

  <sbe:message name="OpenClient" id="1" description="Registers a client">
    <field name="correlationId" id="1" type="correlationId_t"/>
  </sbe:message>

  <sbe:message name="ClientOpened" id="2" description="Answer to OpenClient, and to Calls that have none: then the service may be another version">
    <field name="correlationId" id="1" type="correlationId_t" description="That of OpenClient; 0 in an answer to Calls"/>
    <field name="clientId" id="2" type="clientId_t"/>
    <data name="payload" id="3" type="varDataEncoding"
          description="{ service: name, version: number, commands: [name, ...], queries: [name, ...], maxMessageLength: number }, and
                       upgrade: { version, stage, reason } while the leader has a later version"/>
  </sbe:message>

  <sbe:message name="Calls" id="3" description="Calls of commands and queries that follow each other">
    <field name="clientId" id="1" type="clientId_t"/>
    <field name="firstSequence" id="2" type="sequence_t" description="Sequence of the first call"/>
    <field name="acknowledged" id="3" type="sequence_t"
           description="The client has the results of all calls up to this one; 0 for none"/>
    <data name="payload" id="4" type="varDataEncoding" description="[[name, input], ...]; none, to say that the client is alive. Since log format 3, [name, idempotency key] may replace a name"/>
  </sbe:message>

  <sbe:message name="Queries" id="70" sinceVersion="2"
               description="Since log format 5: like Calls, but changes nothing, so the leader need not log it">
    <field name="clientId" id="1" type="clientId_t"/>
    <field name="firstSequence" id="2" type="sequence_t"/>
    <field name="acknowledged" id="3" type="sequence_t"/>
    <field name="after" id="4" type="sequence_t" description="The last earlier call that was not sent in Queries; 0 for none"/>
    <data name="payload" id="5" type="varDataEncoding"/>
  </sbe:message>

  <sbe:message name="CallsAfterQueries" id="71" sinceVersion="2"
               description="Since log format 5: like Calls, but skips the sequence numbers of the Queries before it">
    <field name="clientId" id="1" type="clientId_t"/>
    <field name="firstSequence" id="2" type="sequence_t"/>
    <field name="acknowledged" id="3" type="sequence_t"/>
    <field name="after" id="4" type="sequence_t" description="The last earlier call that was not sent in Queries; 0 for none"/>
    <data name="payload" id="5" type="varDataEncoding"/>
  </sbe:message>

  <sbe:message name="Results" id="4" description="Answers to the calls of one message, in their order">
    <field name="clientId" id="1" type="clientId_t"/>
    <field name="firstSequence" id="2" type="sequence_t" description="Sequence of the first call"/>
    <data name="payload" id="3" type="varDataEncoding"
          description="[[outcome, value], ...]: 0 and a result, 1 and [code, details] of a rejection, 2 and [code, text] of a
                       failure that was not applied, 3 when the call may have been applied and its result is forgotten, 5 and
                       [id, length, piece length] of a long result: see src/kit/encoding/result-pieces.ts"/>
  </sbe:message>

  <sbe:message name="ResultPiece" id="72" sinceVersion="2" description="A part of the long result of a query, which the client has requested">
    <field name="resultId" id="1" type="correlationId_t"/>
    <field name="pieceOffset" id="2" type="length_t"/>
    <data name="payload" id="3" type="varDataEncoding" description="Bytes of the outcome; none if the leader does not have it"/>
  </sbe:message>

  <sbe:message name="ResumeFrom" id="5"
               description="Calls are missing before those that came: all before `sequence` were applied; send again from there">
    <field name="clientId" id="1" type="clientId_t"/>
    <field name="sequence" id="2" type="sequence_t"/>
  </sbe:message>

  <sbe:message name="ClientUnknown" id="6"
               description="The client was forgotten, or never known. Calls without a result have an unknown outcome, except those
                            that were refused and never sent before">
    <field name="clientId" id="1" type="clientId_t"/>
    <field name="firstSequence" id="2" type="sequence_t" description="Sequence of the first call that was refused"/>
  </sbe:message>

  <sbe:message name="Follow" id="7" description="Sends the messages of a topic to this session until Unfollow">
    <field name="number" id="1" type="number_t"
           description="The last message that the client has; 0 for the whole history, -1 for new messages only"/>
    <data name="payload" id="2" type="varDataEncoding" description="Name of the topic"/>
  </sbe:message>

  <sbe:message name="Unfollow" id="8" description="Ends what Follow began">
    <data name="payload" id="1" type="varDataEncoding" description="Name of the topic"/>
  </sbe:message>

  <sbe:message name="TopicMessages" id="9" description="Messages of a topic that follow each other; none, to report the numbers">
    <field name="firstNumber" id="1" type="number_t" description="Number of the first message, or of the next one if there is none"/>
    <field name="oldest" id="2" type="number_t" description="Number of the oldest message in the history"/>
    <field name="newest" id="3" type="number_t"
           description="Number of the newest message in the history. If these messages end before it, ask for the next ones with Follow"/>
    <data name="payload" id="4" type="varDataEncoding" description="[topic, [message, ...]]. If the message before firstNumber is too long for the client: [topic, [], the true oldest]"/>
  </sbe:message>

  <sbe:message name="StaleWatches" id="50" sinceVersion="2" description="Live queries that the client should repeat">
    <field name="number" id="1" type="number_t" description="Counts these messages from 1. After a gap, all are stale."/>
    <data name="payload" id="2" type="varDataEncoding" description="Ids of the watches"/>
  </sbe:message>

  <sbe:message name="Unwatch" id="51" sinceVersion="2" description="Ends live queries of this session">
    <data name="payload" id="1" type="varDataEncoding" description="Ids of the watches"/>
  </sbe:message>

  <sbe:message name="Digest" id="10"
               description="What the service of one member has done up to a position of the log. The first one is from the service of the
                            leader; members answer it through sessions of their own">
    <field name="position" id="1" type="length_t" description="Position of the log at which all members take their digests"/>
    <field name="token" id="2" type="correlationId_t" description="Known to services alone, so that no client can answer for a member"/>
    <field name="memberId" id="3" type="int32"/>
    <field name="serviceVersion" id="4" type="int32"/>
    <field name="hash" id="5" type="uint32" description="What calls and timers have changed and answered since the last digest; 0 if not known"/>
    <field name="snapshotPosition" id="6" type="length_t" description="Position of the last snapshot; -1 if not known"/>
    <field name="snapshotHash" id="7" type="uint32" description="The state in that snapshot"/>
    <field name="newestFormat" id="8" type="int32" sinceVersion="2"
           description="The newest format of logs that the member knows. Members that do not say it know format 1"/>
    <field name="nextVersion" id="9" type="int32" sinceVersion="2"
           description="The version of the service to which the member could switch; 0 or missing if it has none"/>
    <field name="nextHash" id="10" type="uint32" sinceVersion="2" description="The hash of the definition of that version"/>
    <field name="runtime" id="11" type="uint32" sinceVersion="2"
           description="The system, processor and version of Node.js of the member, for messages only; 0 or missing if not known"/>
    <field name="conversion" id="12" type="uint32" sinceVersion="2"
           description="How far the member has converted the tables of a deploy: 1 plus the percentage, 101 when ready, 255 after a failure; otherwise 0 or missing"/>
  </sbe:message>

  <sbe:message name="UseFormat" id="11" sinceVersion="2"
               description="From the service of the leader: from here on, the entries of the log are applied by the rules of this format">
    <field name="format" id="1" type="int32"/>
    <data name="payload" id="2" type="varDataEncoding" description="The time zone of the cluster, or in formats 8 and 9 [zone, true] if the log keeps its strictness. Absent before format 6"/>
  </sbe:message>

  <sbe:message name="LimitGrowth" id="12" sinceVersion="2"
               description="From the service of the leader, whose memory is nearly full: from here on, only what removes data is applied">
    <field name="isLimited" id="1" type="int32" description="0 when there is room again"/>
  </sbe:message>

  <sbe:message name="ExpireData" id="60" sinceVersion="2"
               description="From the service of the leader, since format 5: old topic messages and stored results are dropped">
    <field name="maxAgeMs" id="1" type="length_t"/>
  </sbe:message>

  <sbe:message name="PrepareVersion" id="13" sinceVersion="2"
               description="From the service of the leader, since log format 4: all migrate a copy of the state to this version, and apply
                            neither calls nor timers until UseVersion">
    <field name="serviceVersion" id="1" type="int32"/>
  </sbe:message>

  <sbe:message name="UseVersion" id="14" sinceVersion="2"
               description="From the service of the leader: from here on, this version of the service applies the entries of the log">
    <field name="preparedAt" id="1" type="length_t" description="Position of the PrepareVersion that this ends"/>
    <field name="serviceVersion" id="2" type="int32" description="0 if the leader could not migrate the state: the old version continues"/>
  </sbe:message>

  <sbe:message name="ReleaseStep" id="40" sinceVersion="2"
               description="From the service of the leader, since log format 5: the next step of a deploy">
    <data name="payload" id="1" type="varDataEncoding" description="The step, as plain data"/>
  </sbe:message>

  <sbe:message name="SnapshotBegin" id="20" description="The first message of a snapshot">
    <field name="format" id="1" type="int32" description="The format of the log at this position"/>
    <field name="serviceVersion" id="2" type="int32" description="Version of the service that took the snapshot"/>
    <field name="length" id="3" type="length_t" description="Bytes in all chunks"/>
    <data name="payload" id="4" type="varDataEncoding" description="Name of the service"/>
  </sbe:message>

  <sbe:message name="SnapshotChunk" id="21" description="A piece of the encoded state">
    <data name="payload" id="1" type="varDataEncoding"/>
  </sbe:message>

  <sbe:message name="SnapshotPage" id="23" description="A piece of a page of a table. Bytes that no piece covers are zeros">
    <field name="pageLength" id="1" type="uint32"/>
    <field name="pageOffset" id="2" type="uint32" description="0 begins the next page"/>
    <data name="payload" id="3" type="varDataEncoding"/>
  </sbe:message>

  <sbe:message name="SnapshotEnd" id="22" description="The last message of a snapshot">
    <field name="checksum" id="1" type="uint32" description="CRC-32C of the bytes in all chunks, and of all SnapshotPage messages"/>
  </sbe:message>
</sbe:messageSchema>
