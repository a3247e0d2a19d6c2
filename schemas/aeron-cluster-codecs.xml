<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!--
  All messages of a cluster: to and from its clients, in its log, between consensus module and services, between members,
  and in snapshots.

    client                                      leader
      SessionConnectRequest ───────────────────▶
        ◀──────────── SessionEvent OK (or REDIRECT from a follower, or Challenge, or AUTHENTICATION_REJECTED)
      ChallengeResponse (if challenged) ───────▶
      SessionMessageHeader + payload ──────────▶ log ─▶ every member's services
        ◀──────────────────────────── SessionMessageHeader + payload
      SessionKeepAlive, when there is nothing else to send
        ◀──────────── NewLeaderEvent, from another leader
      SessionCloseRequest ─────────────────────▶

  Times of type time_t are epoch times in the unit the cluster was configured with, milliseconds by default.

  64-bit integers marked safe-integer (an extension that other generators ignore) are read and written as `number`; the
  others may have any value, because users choose them, because they are random, or because the largest value
  means that there is no limit.

  Text is UTF-8, where upstream's schema says US-ASCII: ASCII text has the same bytes, and
  other characters are neither rejected nor lost.
-->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe" package="io.aeron.cluster.codecs" id="111" version="17"
                   semanticVersion="5.4" byteOrder="littleEndian"
                   description="Messages between a cluster, its clients and its services, and in its snapshots">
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
    <enum name="BooleanType" encodingType="int32" description="Boolean value as an int32">
      <validValue name="FALSE" description="No">0</validValue>
      <validValue name="TRUE" description="Yes">1</validValue>
    </enum>
    <enum name="EventCode" encodingType="int32" description="State of a session or result of a request">
      <validValue name="OK" description="The session is open">0</validValue>
      <validValue name="ERROR" description="An error occurred, which detail describes">1</validValue>
      <validValue name="REDIRECT" description="Another member leads; detail has the ingress endpoints">2</validValue>
      <validValue name="AUTHENTICATION_REJECTED" description="The credentials were rejected">3</validValue>
      <validValue name="CLOSED" description="The session is closed">4</validValue>
    </enum>
    <enum name="CloseReason" encodingType="int32" description="Reason for closing a session">
      <validValue name="CLIENT_ACTION" description="Requested by the client">0</validValue>
      <validValue name="SERVICE_ACTION" description="Requested by a service">1</validValue>
      <validValue name="TIMEOUT" description="No message from the client within the session timeout">2</validValue>
    </enum>
    <enum name="ClusterAction" encodingType="int32" description="Action of all members at the same log position">
      <validValue name="SUSPEND" description="Suspends ingress">0</validValue>
      <validValue name="RESUME" description="Resumes ingress">1</validValue>
      <validValue name="SNAPSHOT" description="Takes a snapshot">2</validValue>
    </enum>
    <enum name="SnapshotMark" encodingType="int32" description="Part of a snapshot that a marker begins or ends">
      <validValue name="BEGIN" description="First message of the snapshot">0</validValue>
      <validValue name="SECTION" description="Start of a section">1</validValue>
      <validValue name="END" description="Last message of the snapshot">2</validValue>
    </enum>
    <enum name="ChangeType" encodingType="int32" description="Type of a membership change, in old versions">
      <validValue name="JOIN" description="A member joined">0</validValue>
      <validValue name="QUIT" description="A member left">1</validValue>
    </enum>
    <enum name="ClusterTimeUnit" encodingType="int32" description="Unit of cluster time">
      <validValue name="MILLIS" description="Milliseconds">0</validValue>
      <validValue name="MICROS" description="Microseconds">1</validValue>
      <validValue name="NANOS" description="Nanoseconds">2</validValue>
    </enum>
    <enum name="AdminRequestType" encodingType="int32" description="Type of an administrative request">
      <validValue name="SNAPSHOT" description="A snapshot">0</validValue>
      <validValue name="TRANSFER_LEADERSHIP"
                  description="Another member is to lead; the payload is its id as an int32, or -1 for any. An extension of this project">30000</validValue>
    </enum>
    <enum name="ChangeKind" encodingType="int32" description="What an operator wants to change">
      <validValue name="HAND_OVER" description="Another member is to lead">0</validValue>
      <validValue name="ADD" description="A member is to be added">1</validValue>
      <validValue name="REMOVE" description="A member is to be removed">2</validValue>
      <validValue name="SNAPSHOT" description="The members are to take a snapshot">3</validValue>
      <validValue name="SUSPEND" description="The log is to be suspended">4</validValue>
      <validValue name="RESUME" description="The log is to be resumed">5</validValue>
      <validValue name="SHUTDOWN" description="The cluster is to stop after a snapshot">6</validValue>
      <validValue name="ABORT" description="The cluster is to stop without a snapshot">7</validValue>
      <validValue name="CONFIRM_TIME" description="The cluster time is to follow a jump of the clocks">8</validValue>
    </enum>
    <enum name="HelloKind" encodingType="int32" description="Why a member introduces itself">
      <validValue name="NEWS" description="It passes on its list of members">0</validValue>
      <validValue name="INVITATION" description="It leads, and wants to add the receiver">1</validValue>
      <validValue name="JOINING" description="It has no data, and accepts an invitation">2</validValue>
    </enum>
   
<enum name="ChangeStatus" encodingType="int32" description="How far a change has got">
      <validValue name="DONE" description="The change is complete">0</validValue>
      <validValue name="UNDER_WAY" description="The change continues as long as it is requested again">1</validValue>
      <validValue name="REFUSED" description="The change was refused, or has failed">2</validValue>
      <validValue name="NOT_LEADER" description="Another member has to be asked">3</validValue>
    </enum>
    <enum name="AdminResponseCode" encodingType="int32" description="Result of an administrative request">
      <validValue name="OK" description="Success, or accepted">0</validValue>
      <validValue name="ERROR" description="Failure">1</validValue>
      <validValue name="UNAUTHORISED_ACCESS" description="The client is not authorised">2</validValue>
    </enum>
    <type name="time_t" primitiveType="int64" description="Epoch time in the cluster's time unit"/>
    <type name="version_t" primitiveType="int32" presence="optional" nullValue="0" minValue="1" maxValue="16777215"
          description="Semantic version, with one byte each for major, minor and patch"/>
    <type name="capacity_t" primitiveType="int32" presence="optional" nullValue="0"
          description="Length in bytes"/>
    <type name="leadershipTermId_t" primitiveType="int64" semanticType="safe-integer"
          description="Id of a leadership term, from 0; -1 for none"/>
    <type name="logPosition_t" primitiveType="int64" semanticType="safe-integer"
          description="Position in the log in bytes, across all terms; -1 for none"/>
    <type name="origin_t" primitiveType="int64" semanticType="safe-integer"
          description="Random number that all lists of members of one cluster share; 0 for none"/>
   
<type name="clusterSessionId_t" primitiveType="int64" semanticType="safe-integer"
          description="Id of a client's session, from 1"/>
    <type name="serviceSessionId_t" primitiveType="int64"
          description="Id of a message from a service to the cluster, counted up from the smallest int64"/>
    <type name="correlationId_t" primitiveType="int64"
          description="Id that relates a response to its request, chosen by the sender"/>
    <type name="recordingId_t" primitiveType="int64" semanticType="safe-integer"
          description="Recording id in the member's archive"/>
    <type name="durationNs_t" primitiveType="int64" semanticType="safe-integer" description="Nanoseconds"/>
    <type name="epochMs_t" primitiveType="int64" semanticType="safe-integer" description="Milliseconds since 1970"/>
    <type name="count_t" primitiveType="int64" semanticType="safe-integer" description="A small number"/>
  </types>

  <!-- Clients -->

  <sbe:message name="SessionMessageHeader" id="1"
               description="Header of every application message, in both directions and in the log">
    <field name="leadershipTermId" id="1" type="leadershipTermId_t"/>
    <field name="clusterSessionId" id="2" type="int64"
           description="Id of the client's session, or the service session id for a message from a service"/>
    <field name="timestamp" id="3" type="time_t" description="Cluster time, as set by the leader"/>
  </sbe:message>

  <sbe:message name="SessionEvent" id="2" description="Informs a client about the state of its session">
    <field name="clusterSessionId" id="1" type="clusterSessionId_t"/>
    <field name="correlationId" id="2" type="correlationId_t"/>
    <field name="leadershipTermId" id="3" type="leadershipTermId_t"/>
    <field name="leaderMemberId" id="4" type="int32"/>
    <field name="code" id="5" type="EventCode"/>
    <field name="version" id="6" type="version_t" presence="optional" sinceVersion="6"
           description="Protocol version of the cluster"/>
    <field name="leaderHeartbeatTimeoutNs" id="8" type="durationNs_t" presence="optional" sinceVersion="13"
           description="Heartbeat timeout of the leader"/>
    <data name="detail" id="7" type="varAsciiEncoding"
          description="Error message, or ingress endpoints as &quot;memberId=host:port,...&quot;"/>
  </sbe:message>

  <sbe:message name="SessionConnectRequest" id="3" description="Opens a session">
    <field name="correlationId" id="1" type="correlationId_t"/>
    <field name="responseStreamId" id="2" type="int32" description="Stream id for egress"/>
    <field name="version" id="3" type="version_t" presence="optional" sinceVersion="2"
           description="Protocol version of the client"/>
    <data name="responseChannel" id="4" type="varAsciiEncoding" description="Channel for egress"/>
    <data name="encodedCredentials" id="5" type="varDataEncoding" description="Credentials for the authenticator; may be empty"/>
    <data name="clientInfo" id="6" type="varAsciiEncoding" sinceVersion="14"
          description="Name and version of the client, for logs and counters"/>
  </sbe:message>

  <sbe:message name="SessionCloseRequest" id="4" description="Closes a session">
    <field name="leadershipTermId" id="1" type="leadershipTermId_t"/>
    <field name="clusterSessionId" id="2" type="clusterSessionId_t"/>
  </sbe:message>

  <sbe:message name="SessionKeepAlive" id="5" description="Shows that the client is alive">
    <field name="leadershipTermId" id="1" type="leadershipTermId_t"/>
    <field name="clusterSessionId" id="2" type="clusterSessionId_t"/>
  </sbe:message>

  <sbe:message name="NewLeaderEvent" id="6" description="Informs a client about a new leader">
    <field name="leadershipTermId" id="1" type="leadershipTermId_t"/>
    <field name="clusterSessionId" id="2" type="clusterSessionId_t"/>
    <field name="leaderMemberId" id="3" type="int32"/>
    <data name="ingressEndpoints" id="4" type="varAsciiEncoding" description="In the form &quot;memberId=host:port,...&quot;"/>
  </sbe:message>

  <sbe:message name="Challenge" id="7" description="Challenges a connecting client to send further credentials">
    <field name="correlationId" id="1" type="correlationId_t"/>
    <field name="clusterSessionId" id="2" type="clusterSessionId_t"/>
    <data name="encodedChallenge" id="3" type="varDataEncoding" description="Challenge of the authenticator"/>
  </sbe:message>

  <sbe:message name="ChallengeResponse" id="8" description="Returns credentials in response to a challenge">
    <field name="correlationId" id="1" type="correlationId_t"/>
    <field name="clusterSessionId" id="2" type="clusterSessionId_t"/>
    <data name="encodedCredentials" id="3" type="varDataEncoding" description="Credentials for the authenticator"/>
  </sbe:message>

  <sbe:message name="AdminRequest" id="26" description="Requests an administrative action">
    <field name="leadershipTermId" id="1" type="leadershipTermId_t"/>
    <field name="clusterSessionId" id="2" type="clusterSessionId_t"/>
    <field name="correlationId" id="3" type="int64" description="Chosen by the user"/>
    <field name="requestType" id="4" type="AdminRequestType"/>
    <data name="payload" id="5" type="varDataEncoding" description="May be empty"/>
  </sbe:message>

  <sbe:message name="AdminResponse" id="27" description="Result of an administrative request">
    <field name="clusterSessionId" id="1" type="clusterSessionId_t"/>
    <field name="correlationId" id="2" type="int64" description="Correlation id of the request"/>
    <field name="requestType" id="3" type="AdminRequestType"/>
    <field name="responseCode" id="4" type="AdminResponseCode"/>
    <data name="message" id="5" type="varAsciiEncoding" description="Reason of the failure"/>
    <data name="payload" id="6" type="varDataEncoding" description="May be empty"/>
  </sbe:message>

  <!-- Written into the log by the leader, beside SessionMessageHeader -->

  <sbe:message name="TimerEvent" id="20" description="Records in the log that a timer has expired">
    <field name="leadershipTermId" id="1" type="leadershipTermId_t"/>
    <field name="correlationId" id="2" type="int64" description="Id of the timer, chosen by the service"/>
    <field name="timestamp" id="3" type="time_t"/>
  </sbe:message>

  <sbe:message name="SessionOpenEvent" id="21" description="Records in the log that a session was opened">
    <field name="leadershipTermId" id="1" type="leadershipTermId_t"/>
    <field name="correlationId" id="2" type="correlationId_t"/>
    <field name="clusterSessionId" id="3" type="clusterSessionId_t"/>
    <field name="timestamp" id="4" type="time_t"/>
    <field name="responseStreamId" id="6" type="int32"/>
    <data name="responseChannel" id="7" type="varAsciiEncoding"/>
    <data name="encodedPrincipal" id="8" type="varDataEncoding"
          description="Principal that the authenticator assigned to the client"/>
  </sbe:message>

  <sbe:message name="SessionCloseEvent" id="22" description="Records in the log that a session was closed">
    <field name="leadershipTermId" id="1" type="leadershipTermId_t"/>
    <field name="clusterSessionId" id="2" type="clusterSessionId_t"/>
    <field name="timestamp" id="3" type="time_t"/>
    <field name="closeReason" id="4" type="CloseReason"/>
  </sbe:message>

  <sbe:message name="ClusterActionRequest" id="23" description="Makes all members act at this log position">
    <field name="leadershipTermId" id="1" type="leadershipTermId_t"/>
    <field name="logPosition" id="2" type="logPosition_t"/>
    <field name="timestamp" id="3" type="time_t"/>
    <field name="action" id="4" type="ClusterAction"/>
    <field name="flags" id="5" type="int32" presence="optional" sinceVersion="11"
           description="0: all members, 1: standby members only"/>
  </sbe:message>

  <sbe:message name="NewLeadershipTermEvent" id="24" description="Records in the log that a leadership term begins">
    <field name="leadershipTermId" id="1" type="leadershipTermId_t"/>
    <field name="logPosition" id="2" type="logPosition_t"/>
    <field name="timestamp" id="3" type="time_t"/>
    <field name="termBaseLogPosition" id="4" type="logPosition_t" description="Log position at the start of the term"/>
    <field name="leaderMemberId" id="5" type="int32"/>
    <field name="logSessionId" id="6" type="int32" description="Session id of the leader's log publication"/>
    <field name="timeUnit" id="7" type="ClusterTimeUnit" presence="optional" sinceVersion="4"/>
    <field name="appVersion" id="8" type="version_t" presence="optional" sinceVersion="4"
           description="Version of the application, which must be compatible"/>
  </sbe:message>

  <sbe:message name="MembershipChangeEvent" id="25" description="Recorded a change of the members, in old versions">
    <field name="leadershipTermId" id="1" type="leadershipTermId_t"/>
    <field name="logPosition" id="2" type="logPosition_t"/>
    <field name="timestamp" id="3" type="time_t"/>
    <field name="leaderMemberId" id="4" type="int32"/>
    <field name="clusterSize" id="5" type="int32"/>
    <field name="changeType" id="6" type="ChangeType"/>
    <field name="memberId" id="7" type="int32"/>
    <data name="clusterMembers" id="8" type="varAsciiEncoding"/>
  </sbe:message>

  <!-- From services and tools to the consensus module -->

  <sbe:message name="CloseSession" id="30" description="Closes a session for a service">
    <field name="clusterSessionId" id="1" type="clusterSessionId_t"/>
  </sbe:message>

  <sbe:message name="ScheduleTimer" id="31" description="Schedules or reschedules a timer">
    <field name="correlationId" id="1" type="int64" description="Chosen by the service"/>
    <field name="deadline" id="2" type="time_t"/>
  </sbe:message>

  <sbe:message name="CancelTimer" id="32" description="Cancels a timer">
    <field name="correlationId" id="1" type="int64" description="Correlation id with which the timer was scheduled"/>
  </sbe:message>

  <sbe:message name="ServiceAck" id="33"
               description="Reports that a service has reached a log position and completed the action there">
    <field name="logPosition" id="1" type="logPosition_t"/>
    <field name="timestamp" id="2" type="time_t"/>
    <field name="ackId" id="3" type="count_t" description="Number of this ack among those of the service"/>
    <field name="relevantId" id="4" type="count_t" description="Recording id of a snapshot; -1 for none"/>
    <field name="serviceId" id="5" type="int32"/>
  </sbe:message>

  <sbe:message name="ClusterMembersQuery" id="34" description="Requests the list of members for a tool">
    <field name="correlationId" id="1" type="correlationId_t"/>
    <field name="extended" id="2" type="BooleanType" presence="optional" sinceVersion="5"
           description="Whether to respond with details"/>
  </sbe:message>

  <sbe:message name="RemoveMember" id="35" deprecated="12" description="Removed a member">
    <field name="memberId" id="1" type="int32"/>
    <field name="isPassive" id="2" type="BooleanType"/>
  </sbe:message>

  <!-- From the consensus module to services and tools -->

  <sbe:message name="JoinLog" id="40" description="Tells a service to read the log">
    <field name="logPosition" id="1" type="logPosition_t"/>
    <field name="maxLogPosition" id="2" type="int64" description="Maximum log position; the largest int64 for no limit"/>
    <field name="memberId" id="3" type="int32"/>
    <field name="logSessionId" id="4" type="int32"/>
    <field name="logStreamId" id="5" type="int32"/>
    <field name="isStartup" id="6" type="BooleanType" description="Whether this is the first election since the start"/>
    <field name="role" id="7" type="int32" description="0: follower, 1: candidate, 2: leader"/>
    <field name="isStandby" id="9" type="BooleanType" presence="optional" sinceVersion="16"/>
    <data name="logChannel" id="8" type="varAsciiEncoding"/>
  </sbe:message>

  <sbe:message name="ClusterMembersResponse" id="41" description="Returns the list of members">
    <field name="correlationId" id="1" type="correlationId_t"/>
    <field name="leaderMemberId" id="2" type="int32"/>
    <data name="activeMembers" id="3" type="varAsciiEncoding"/>
    <data name="passiveFollowers" id="4" type="varAsciiEncoding"/>
  </sbe:message>

  <sbe:message name="ServiceTerminationPosition" id="42" description="Tells a service at which log position to end">
    <field name="logPosition" id="1" type="logPosition_t"/>
    <field name="ackRequired" id="2" type="BooleanType" sinceVersion="17"
           description="Whether the service must acknowledge reaching the position"/>
  </sbe:message>

  <sbe:message name="ClusterMembersExtendedResponse" id="43" description="Returns the list of members with details">
    <field name="correlationId" id="1" type="correlationId_t"/>
    <field name="currentTimeNs" id="2" type="time_t" description="In nanoseconds"/>
    <field name="leaderMemberId" id="3" type="int32"/>
    <field name="memberId" id="4" type="int32" description="Id of the responding member"/>
    <group name="activeMembers" id="5" dimensionType="groupSizeEncoding"
           description="Active members, which vote">
      <field name="leadershipTermId" id="6" type="leadershipTermId_t"/>
      <field name="logPosition" id="7" type="logPosition_t"/>
      <field name="timeOfLastAppendNs" id="8" type="time_t"
             description="Time of its last position report, in nanoseconds"/>
      <field name="memberId" id="9" type="int32"/>
      <data name="ingressEndpoint" id="10" type="varAsciiEncoding" description="Endpoint for messages from clients"/>
      <data name="consensusEndpoint" id="11" type="varAsciiEncoding" description="Endpoint for consensus messages from members"/>
      <data name="logEndpoint" id="12" type="varAsciiEncoding" description="Endpoint for the leader's log"/>
      <data name="catchupEndpoint" id="13" type="varAsciiEncoding" description="Endpoint for the replay during catch-up"/>
      <data name="archiveEndpoint" id="14" type="varAsciiEncoding" description="Endpoint for requests to the archive"/>
    </group>
    <group name="passiveMembers" id="15" dimensionType="groupSizeEncoding"
           description="Passive members, which only follow">
      <field name="leadershipTermId" id="16" type="leadershipTermId_t"/>
      <field name="logPosition" id="17" type="logPosition_t"/>
      <field name="timeOfLastAppendNs" id="18" type="time_t"
             description="Time of its last position report, in nanoseconds"/>
      <field name="memberId" id="19" type="int32"/>
      <data name="ingressEndpoint" id="20" type="varAsciiEncoding" description="Endpoint for messages from clients"/>
      <data name="consensusEndpoint" id="21" type="varAsciiEncoding" description="Endpoint for consensus messages from members"/>
      <data name="logEndpoint" id="22" type="varAsciiEncoding" description="Endpoint for the leader's log"/>
      <data name="catchupEndpoint" id="23" type="varAsciiEncoding" description="Endpoint for the replay during catch-up"/>
      <data name="archiveEndpoint" id="24" type="varAsciiEncoding" description="Endpoint for requests to the archive"/>
    </group>
  </sbe:message>

  <sbe:message name="requestServiceAck" id="108" description="Requests a ServiceAck from all services of the member">
    <field name="logPosition" id="1" type="logPosition_t"/>
  </sbe:message>

  <!--
    Consensus messages between members. Terms only increase; messages of an old term are ignored.

      CanvassPosition (all) ─▶ RequestVote (candidate) ─▶ Vote (all) ─▶ NewLeadershipTerm (leader)
      then  AppendPosition (followers) ─▶ CommitPosition (leader), repeatedly

    AppendPosition and CommitPosition are the most frequent ones. With their message header they fit into 32 bytes.
  -->

  <sbe:message name="CanvassPosition" id="50" description="Sent by a member that looks for a leader, with the position of its log">
    <field name="logLeadershipTermId" id="1" type="leadershipTermId_t" description="Term of the last entry in its log"/>
    <field name="logPosition" id="2" type="logPosition_t"/>
    <field name="leadershipTermId" id="3" type="leadershipTermId_t"/>
    <field name="followerMemberId" id="4" type="int32" description="Member id of the sender"/>
    <field name="protocolVersion" id="5" type="version_t" sinceVersion="9" description="Version of the consensus protocol"/>
  </sbe:message>

  <sbe:message name="RequestVote" id="51" description="Requests a vote for a candidate">
    <field name="logLeadershipTermId" id="1" type="leadershipTermId_t" description="Term of the last entry in its log"/>
    <field name="logPosition" id="2" type="logPosition_t"/>
    <field name="candidateTermId" id="3" type="leadershipTermId_t" description="Term for which it is a candidate"/>
    <field name="candidateMemberId" id="4" type="int32" description="Member id of the sender"/>
    <field name="protocolVersion" id="5" type="version_t" sinceVersion="9" description="Version of the consensus protocol"/>
  </sbe:message>

  <sbe:message name="Vote" id="52" description="Returns the vote to a candidate">
    <field name="candidateTermId" id="1" type="leadershipTermId_t"/>
    <field name="logLeadershipTermId" id="2" type="leadershipTermId_t"
           description="Term of the last entry in the voter's log"/>
    <field name="logPosition" id="3" type="logPosition_t" description="Log position of the voter"/>
    <field name="candidateMemberId" id="4" type="int32"/>
    <field name="followerMemberId" id="5" type="int32" description="Member id of the voter"/>
    <field name="vote" id="6" type="BooleanType"/>
  </sbe:message>

  <sbe:message name="NewLeadershipTerm" id="53" description="Announces the leader of a term">
    <field name="logLeadershipTermId" id="1" type="leadershipTermId_t"
           description="Last term in the log of the receiving member"/>
    <field name="nextLeadershipTermId" id="2" type="leadershipTermId_t" description="Id of the following term; -1 for none"/>
    <field name="nextTermBaseLogPosition" id="3" type="logPosition_t" description="Log position at its start"/>
    <field name="nextLogPosition" id="4" type="logPosition_t" description="Log position at its end, if known"/>
    <field name="leadershipTermId" id="5" type="leadershipTermId_t" description="Term of the leader"/>
    <field name="termBaseLogPosition" id="6" type="logPosition_t" description="Log position at its start"/>
    <field name="logPosition" id="7" type="logPosition_t" description="Log position of the leader"/>
    <field name="leaderRecordingId" id="8" type="recordingId_t" description="Recording of the leader's log"/>
    <field name="timestamp" id="9" type="time_t"/>
    <field name="leaderMemberId" id="10" type="int32"/>
    <field name="logSessionId" id="11" type="int32" description="Session id of the leader's log publication"/>
    <field name="appVersion" id="12" type="version_t" description="Version of the application"/>
    <field name="isStartup" id="13" type="BooleanType"
           description="Whether this is the first election since the start"/>
    <field name="commitPosition" id="14" type="logPosition_t" sinceVersion="15"/>
  </sbe:message>

  <sbe:message name="AppendPosition" id="54" description="Reports the log position that a follower has recorded">
    <field name="leadershipTermId" id="1" type="leadershipTermId_t"/>
    <field name="logPosition" id="2" type="logPosition_t"/>
    <field name="followerMemberId" id="3" type="int32"/>
    <field name="flags" id="4" type="uint8" sinceVersion="8" description="1: the follower is catching up; 2: its disk has little room left; 4: it can follow changes of members; 8: it replays its log. Upstream's members know only the first"/>
  </sbe:message>

  <sbe:message name="CommitPosition" id="55" description="Announces the log position that a quorum has recorded">
    <field name="leadershipTermId" id="1" type="leadershipTermId_t"/>
    <field name="logPosition" id="2" type="logPosition_t"/>
    <field name="leaderMemberId" id="3" type="int32"/>
  </sbe:message>

  <sbe:message name="CatchupPosition" id="56" description="Requests the part of the log that a follower lacks">
    <field name="leadershipTermId" id="1" type="leadershipTermId_t"/>
    <field name="logPosition" id="2" type="logPosition_t" description="Log position from which to replay"/>
    <field name="followerMemberId" id="3" type="int32"/>
    <data name="catchupEndpoint" id="4" type="varAsciiEncoding" description="Endpoint to which to send the log"/>
  </sbe:message>

  <sbe:message name="StopCatchup" id="57" description="Tells a follower's catch-up to stop">
    <field name="leadershipTermId" id="1" type="leadershipTermId_t"/>
    <field name="followerMemberId" id="2" type="int32"/>
  </sbe:message>

  <sbe:message name="TerminationPosition" id="75" description="Tells members at which log position to end">
    <field name="leadershipTermId" id="1" type="leadershipTermId_t"/>
    <field name="logPosition" id="2" type="logPosition_t"/>
  </sbe:message>

  <sbe:message name="TerminationAck" id="76" description="Reports that a member has reached the position at which it ends">
    <field name="leadershipTermId" id="1" type="leadershipTermId_t"/>
    <field name="logPosition" id="2" type="logPosition_t"/>
    <field name="memberId" id="3" type="int32"/>
  </sbe:message>

  <!-- Dynamic membership: messages of old versions -->

  <sbe:message name="AddPassiveMember" id="70" deprecated="12" description="Requested to join as a follower">
    <field name="correlationId" id="1" type="correlationId_t"/>
    <data name="memberEndpoints" id="2" type="varAsciiEncoding"/>
  </sbe:message>

  <sbe:message name="ClusterMembersChange" id="71" deprecated="12" description="Announced the members">
    <field name="correlationId" id="1" type="correlationId_t"/>
    <field name="leaderMemberId" id="2" type="int32"/>
    <data name="activeMembers" id="3" type="varAsciiEncoding"/>
    <data name="passiveMembers" id="4" type="varAsciiEncoding"/>
  </sbe:message>

  <sbe:message name="SnapshotRecordingQuery" id="72" deprecated="12"
               description="Requested the latest snapshots of the leader">
    <field name="correlationId" id="1" type="correlationId_t"/>
    <field name="requestMemberId" id="2" type="int32"/>
  </sbe:message>

  <sbe:message name="SnapshotRecordings" id="73" deprecated="12" description="Returned the latest snapshots">
    <field name="correlationId" id="1" type="correlationId_t"/>
    <group name="snapshots" id="3" dimensionType="groupSizeEncoding"
           description="Snapshots of the consensus module and of each service">
      <field name="recordingId" id="4" type="recordingId_t"/>
      <field name="leadershipTermId" id="5" type="leadershipTermId_t"/>
      <field name="termBaseLogPosition" id="6" type="logPosition_t"/>
      <field name="logPosition" id="7" type="logPosition_t" description="Log position that the snapshot covers"/>
      <field name="timestamp" id="8" type="time_t" description="Cluster time at which the snapshot was taken"/>
      <field name="serviceId" id="9" type="int32" description="-1 for the consensus module"/>
    </group>
    <data name="memberEndpoints" id="10" type="varAsciiEncoding"/>
  </sbe:message>

  <sbe:message name="JoinCluster" id="74" deprecated="12" description="Requested that a follower may vote">
    <field name="leadershipTermId" id="1" type="leadershipTermId_t"/>
    <field name="memberId" id="2" type="int32"/>
  </sbe:message>

  <!-- Backup and standby -->

  <sbe:message name="BackupQuery" id="77" description="Requests the recordings and positions that a backup needs">
    <field name="correlationId" id="1" type="correlationId_t"/>
    <field name="responseStreamId" id="2" type="int32" description="Stream id for the response"/>
    <field name="version" id="3" type="version_t" presence="optional" sinceVersion="2"
           description="Protocol version of the backup"/>
    <field name="logPosition" id="6" type="logPosition_t" presence="optional" sinceVersion="16"
           description="Log position that the backup has reached"/>
    <data name="responseChannel" id="4" type="varAsciiEncoding" description="Channel for the response"/>
    <data name="encodedCredentials" id="5" type="varDataEncoding" description="Credentials for the authenticator"/>
  </sbe:message>

  <sbe:message name="BackupResponse" id="78" description="Returns the recordings and positions that a backup needs">
    <field name="correlationId" id="1" type="correlationId_t"/>
    <field name="logRecordingId" id="2" type="recordingId_t"/>
    <field name="logLeadershipTermId" id="3" type="leadershipTermId_t" description="Latest term in the log"/>
    <field name="logTermBaseLogPosition" id="4" type="logPosition_t" description="Log position at its start"/>
    <field name="lastLeadershipTermId" id="5" type="leadershipTermId_t" description="Current term"/>
    <field name="lastTermBaseLogPosition" id="6" type="logPosition_t" description="Log position at its start"/>
    <field name="commitPositionCounterId" id="7" type="int32" description="Id on the leader's driver"/>
    <field name="leaderMemberId" id="8" type="int32"/>
    <field name="memberId" id="17" type="int32" sinceVersion="10" description="Id of the responding member"/>
    <group name="snapshots" id="9" dimensionType="groupSizeEncoding"
           description="Snapshots of the consensus module and of each service">
      <field name="recordingId" id="10" type="recordingId_t"/>
      <field name="leadershipTermId" id="11" type="leadershipTermId_t"/>
      <field name="termBaseLogPosition" id="12" type="logPosition_t"/>
      <field name="logPosition" id="13" type="logPosition_t" description="Log position that the snapshot covers"/>
      <field name="timestamp" id="14" type="time_t" description="Cluster time at which the snapshot was taken"/>
      <field name="serviceId" id="15" type="int32" description="-1 for the consensus module"/>
    </group>
    <data name="clusterMembers" id="16" type="varAsciiEncoding"/>
  </sbe:message>

  <sbe:message name="HeartbeatRequest" id="79" description="Checks whether a member is alive">
    <field name="correlationId" id="1" type="correlationId_t"/>
    <field name="responseStreamId" id="2" type="int32" description="Stream id for the response"/>
    <data name="responseChannel" id="4" type="varAsciiEncoding" description="Channel for the response"/>
    <data name="encodedCredentials" id="5" type="varDataEncoding" description="Credentials for the authenticator"/>
  </sbe:message>

  <sbe:message name="HeartbeatResponse" id="80" description="Confirms that a member is alive">
    <field name="correlationId" id="1" type="correlationId_t"/>
  </sbe:message>

  <sbe:message name="StandbySnapshot" id="81" sinceVersion="11"
               description="Announces snapshots of a standby that members may fetch">
    <field name="correlationId" id="1" type="correlationId_t"/>
    <field name="version" id="2" type="int32" description="Protocol version of the standby"/>
    <field name="responseStreamId" id="3" type="int32" description="Stream id for the response"/>
    <group name="snapshots" id="4" dimensionType="groupSizeEncoding"
           description="Snapshots of the consensus module and of each service">
      <field name="recordingId" id="5" type="recordingId_t"/>
      <field name="leadershipTermId" id="6" type="leadershipTermId_t"/>
      <field name="termBaseLogPosition" id="7" type="logPosition_t"/>
      <field name="logPosition" id="8" type="logPosition_t" description="Log position that the snapshot covers"/>
      <field name="timestamp" id="9" type="int64" description="Cluster time at which the snapshot was taken"/>
      <field name="serviceId" id="10" type="int32" description="-1 for the consensus module"/>
      <data name="archiveEndpoint" id="11" type="varAsciiEncoding" description="Archive endpoint from which to fetch the snapshot"/>
    </group>
    <data name="responseChannel" id="12" type="varAsciiEncoding" description="Channel for the response"/>
    <data name="encodedCredentials" id="13" type="varDataEncoding" description="Credentials for the authenticator"/>
  </sbe:message>

  <!-- Contents of snapshots -->

  <sbe:message name="SnapshotMarker" id="100" description="Marks the beginning, a section or the end of a snapshot">
    <field name="typeId" id="1" type="int64"
           description="Type of the snapshot: 1 for the consensus module, 2 for a service, others for applications"/>
    <field name="logPosition" id="2" type="logPosition_t"/>
    <field name="leadershipTermId" id="3" type="leadershipTermId_t"/>
    <field name="index" id="4" type="int32" description="Index of the section"/>
    <field name="mark" id="5" type="SnapshotMark"/>
    <field name="timeUnit" id="6" type="ClusterTimeUnit" presence="optional" sinceVersion="4"/>
    <field name="appVersion" id="7" type="version_t" presence="optional" sinceVersion="4"
           description="Version of the application"/>
  </sbe:message>

  <sbe:message name="ClientSession" id="102" description="A session in the snapshot of a service">
    <field name="clusterSessionId" id="1" type="clusterSessionId_t"/>
    <field name="responseStreamId" id="2" type="int32"/>
    <data name="responseChannel" id="3" type="varAsciiEncoding"/>
    <data name="encodedPrincipal" id="4" type="varDataEncoding"
          description="Principal that the authenticator assigned to the client"/>
  </sbe:message>

  <sbe:message name="ClusterSession" id="103" description="A session in the snapshot of the consensus module">
    <field name="clusterSessionId" id="1" type="clusterSessionId_t"/>
    <field name="correlationId" id="2" type="correlationId_t"/>
    <field name="openedLogPosition" id="3" type="logPosition_t" description="Log position of its SessionOpenEvent"/>
    <field name="timeOfLastActivity" id="4" type="time_t"/>
    <field name="closeReason" id="5" type="CloseReason" description="Absent while the session is open"/>
    <field name="responseStreamId" id="6" type="int32"/>
    <data name="responseChannel" id="7" type="varAsciiEncoding"/>
  </sbe:message>

  <sbe:message name="Timer" id="104" description="A scheduled timer in a snapshot">
    <field name="correlationId" id="1" type="int64" description="Chosen by the service"/>
    <field name="deadline" id="2" type="time_t"/>
  </sbe:message>

  <sbe:message name="ConsensusModule" id="105" description="Ids that continue from a snapshot">
    <field name="nextSessionId" id="1" type="clusterSessionId_t" description="Id of the next session"/>
    <field name="nextServiceSessionId" id="2" type="serviceSessionId_t" presence="optional" sinceVersion="3"
           description="Id of the next message from a service"/>
    <field name="logServiceSessionId" id="3" type="serviceSessionId_t" presence="optional" sinceVersion="3"
           description="Id of the last such message in the log"/>
    <field name="pendingMessageCapacity" id="4" type="capacity_t" presence="optional" sinceVersion="3"/>
  </sbe:message>

  <sbe:message name="ClusterMembers" id="106" description="Members, in versions with dynamic membership">
    <field name="memberId" id="1" type="int32"/>
    <field name="highMemberId" id="2" type="int32" description="Highest recording id in use"/>
    <data name="clusterMembers" id="3" type="varAsciiEncoding"/>
  </sbe:message>

  <sbe:message name="PendingMessageTracker" id="107" description="Pending messages of one service, which are not in the log yet">
    <field name="nextServiceSessionId" id="1" type="serviceSessionId_t" description="Id of its next message"/>
    <field name="logServiceSessionId" id="2" type="serviceSessionId_t" description="Id of its last message in the log"/>
    <field name="pendingMessageCapacity" id="3" type="capacity_t"/>
    <field name="serviceId" id="4" type="int32"/>
  </sbe:message>

  <!-- Extensions of this project. Upstream ignores unknown messages, and these ids are far from those in use there. -->
  <sbe:message name="SnapshotChecksums" id="30000"
               description="Checksums that verify a snapshot; sent before its end marker">
    <field name="checksum" id="1" type="int32" description="CRC-32C of the preceding messages of this snapshot"/>
    <group name="services" id="2" description="Snapshots of the services that belong to this one" dimensionType="groupSizeEncoding">
      <field name="serviceId" id="3" type="int32"/>
      <field name="length" id="4" type="logPosition_t" description="Stop position of its recording"/>
      <field name="checksum" id="5" type="int32" description="CRC-32C of the payload of all its fragments"/>
    </group>
  </sbe:message>

  <sbe:message name="MemberClock" id="30001" description="Tells another member what the clock of this one says">
    <field name="memberId" id="1" type="int32" description="Member id of the sender"/>
    <field name="epochMs" id="2" type="epochMs_t"/>
    <field name="trustedMs" id="3" type="epochMs_t" description="The time against which the sender measures jumps; 0 for none. Earlier releases send a shorter block without it"/>
  </sbe:message>

  <sbe:message name="LogPurged" id="30002" description="The leader no longer has the log that a member needs: it has to copy a snapshot">
    <field name="leadershipTermId" id="1" type="leadershipTermId_t" description="Term of the leader"/>
    <field name="logPosition" id="2" type="logPosition_t" description="End of the log of the leader"/>
    <field name="logStartPosition" id="3" type="logPosition_t" description="Start of the log of the leader"/>
    <field name="followerLogPosition" id="4" type="logPosition_t" description="End of the log that the receiver has reported"/>
    <field name="leaderMemberId" id="5" type="int32"/>
  </sbe:message>

  <sbe:message name="TakeOver" id="30003" description="The leader steps down at the end of its log, and names its successor">
    <field name="leadershipTermId" id="1" type="leadershipTermId_t"/>
    <field name="logPosition" id="2" type="logPosition_t" description="End of the log of the leader, which is committed"/>
    <field name="leaderMemberId" id="3" type="int32"/>
    <field name="successorMemberId" id="4" type="int32" description="-1 when the others choose"/>
  </sbe:message>

  <sbe:message name="PauseIngress" id="30004" description="Asks a client to send nothing until another member leads">
    <field name="leadershipTermId" id="1" type="leadershipTermId_t"/>
    <field name="clusterSessionId" id="2" type="clusterSessionId_t"/>
    <field name="durationMs" id="3" type="int32" description="Time within which a leader should end the pause; 0 ends it"/>
  </sbe:message>

  <sbe:message name="IngressPaused" id="30005" description="Follows the last message that a client sends before a pause">
    <field name="leadershipTermId" id="1" type="leadershipTermId_t"/>
    <field name="clusterSessionId" id="2" type="clusterSessionId_t"/>
  </sbe:message>

  <sbe:message name="ChangeRequest" id="30006" description="Asks a leader for a change; repeated until that has ended">
    <field name="correlationId" id="1" type="correlationId_t" description="The same in all repetitions"/>
    <field name="kind" id="2" type="ChangeKind"/>
    <field name="memberId" id="3" type="int32" description="The member that it concerns; -1 for any"/>
    <field name="responseStreamId" id="4" type="int32"/>
    <data name="responseChannel" id="5" type="varAsciiEncoding" description="Empty on the control channel of a member"/>
    <data name="encodedCredentials" id="6" type="varDataEncoding"/>
    <data name="endpoints" id="7" type="varAsciiEncoding" description="Endpoints of a member that is to be added"/>
  </sbe:message>

  <sbe:message name="ChangeResponse" id="30007" description="Answers each ChangeRequest">
    <field name="correlationId" id="1" type="correlationId_t"/>
    <field name="status" id="2" type="ChangeStatus"/>
    <data name="text" id="3" type="varAsciiEncoding" description="The result, the reason, or what the change waits for"/>
  </sbe:message>

  <sbe:message name="MemberList" id="30008" description="The members from this entry of the log on; also part of snapshots">
    <field name="leadershipTermId" id="1" type="leadershipTermId_t"/>
    <field name="logPosition" id="2" type="logPosition_t" description="End of the entry"/>
    <field name="timestamp" id="3" type="time_t"/>
    <field name="origin" id="4" type="origin_t"/>
    <data name="members" id="5" type="varAsciiEncoding" description="As the option clusterMembers, without repeated hosts"/>
  </sbe:message>

  <sbe:message name="Hello" id="30009" description="Introduces a member of a cluster whose members change, with its latest list">
    <field name="leadershipTermId" id="1" type="leadershipTermId_t" description="Term of the list"/>
    <field name="logPosition" id="2" type="logPosition_t" description="Position of the list"/>
    <field name="origin" id="3" type="origin_t"/>
    <field name="kind" id="4" type="HelloKind"/>
    <field name="memberId" id="5" type="int32" description="Member id of the sender"/>
    <field name="receiverMemberId" id="6" type="int32"/>
    <field name="isCommitted" id="7" type="BooleanType" description="Whether the list is committed"/>
    <data name="endpoints" id="8" type="varAsciiEncoding" description="Endpoints of the sender"/>
    <data name="members" id="9" type="varAsciiEncoding" description="As the option clusterMembers; empty without a list"/>
  </sbe:message>

  <sbe:message name="MembersEvent" id="30010" description="Tells a client the members of a cluster whose members have changed">
    <field name="leadershipTermId" id="1" type="leadershipTermId_t"/>
    <field name="clusterSessionId" id="2" type="clusterSessionId_t"/>
    <data name="ingressEndpoints" id="3" type="varAsciiEncoding"/>
  </sbe:message>

  <sbe:message name="StampCarrier" id="30011" description="Carries the trailer with the stamp of a member outside of elections">
    <field name="memberId" id="1" type="int32" description="Member id of the sender"/>
  </sbe:message>

  <sbe:message name="AcceptReads" id="30012" description="The leader's service can answer one kind of message without the log">
    <field name="leadershipTermId" id="1" type="leadershipTermId_t"/>
    <field name="kind" id="2" type="int32" description="Template id and schema id in the header of those messages, as one word"/>
  </sbe:message>

  <sbe:message name="ReadHeader" id="30013" description="Precedes a message of a client that reaches the service without the log">
    <field name="round" id="1" type="count_t" description="The first round of LeaderCheck that begins after its arrival"/>
    <field name="logPosition" id="2" type="logPosition_t" description="End of the log at its arrival"/>
    <field name="clusterSessionId" id="3" type="clusterSessionId_t"/>
    <field name="timestamp" id="4" type="time_t"/>
  </sbe:message>

  <sbe:message name="LeaderCheck" id="30014" description="Sent by a leader, and returned by each member that still follows it">
    <field name="leadershipTermId" id="1" type="leadershipTermId_t"/>
    <field name="round" id="2" type="count_t"/>
    <field name="memberId" id="3" type="int32" description="Member id of the sender"/>
  </sbe:message>

  <sbe:message name="ReadsConfirmed" id="30015" description="Tells the service that a quorum has returned a LeaderCheck">
    <field name="round" id="1" type="count_t"/>
  </sbe:message>

  <sbe:message name="MemberHealth" id="30016" description="Tells another member how well this one works">
    <field name="logPosition" id="1" type="logPosition_t" description="End of the log of a leader; -1 from other members"/>
    <field name="memberId" id="2" type="int32" description="Member id of the sender"/>
    <field name="fitness" id="3" type="int32" description="0 if it cannot serve, 1 if it is slow, 2 if it is healthy"/>
    <field name="suspectId" id="4" type="int32" description="The leader that it wants to replace; -1 for none"/>
    <field name="diskDelayMs" id="5" type="int32" description="Its longest recent wait for the log to be recorded"/>
    <field name="serviceDelayMs" id="6" type="int32" description="The longest recent stall of its services"/>
    <field name="servedPosition" id="7" type="logPosition_t" description="What a leader has committed and applied; -1 from other members. Version 0.5 ends before this field"/>
    <field name="complaint" id="8" type="int32" description="Against suspectId: 1 if it is silent, 2 if it stands still, 3 if clients cannot reach it"/>
    <field name="redirects" id="9" type="int32" description="1 if it has recently redirected a client, 2 if several hosts have come back"/>
    <field name="lacksClients" id="10" type="BooleanType" description="Whether a leader has recently heard from no client"/>
  </sbe:message>

  <sbe:message name="ServiceHealth" id="30017" description="Tells the consensus module why a service cannot serve">
    <field name="serviceId" id="1" type="int32"/>
    <data name="reason" id="2" type="varAsciiEncoding" description="Empty when it can serve again"/>
  </sbe:message>

  <sbe:message name="UnavailableEvent" id="30018" description="Tells a client why the leader does not answer">
    <field name="leadershipTermId" id="1" type="leadershipTermId_t"/>
    <field name="clusterSessionId" id="2" type="clusterSessionId_t"/>
    <data name="reason" id="3" type="varAsciiEncoding"/>
  </sbe:message>

  <sbe:message name="ExtensionFailures" id="30019" description="Tells another member at which log entries the extension has thrown">
    <field name="firstPosition" id="1" type="logPosition_t" description="The list is complete from this position"/>
    <field name="lastPosition" id="2" type="logPosition_t" description="End of the last applied entry"/>
    <field name="memberId" id="3" type="int32" description="Member id of the sender"/>
    <group name="failures" id="4" description="In log order" dimensionType="groupSizeEncoding">
      <field name="logPosition" id="5" type="logPosition_t" description="End of the entry"/>
    </group>
  </sbe:message>

  <sbe:message name="StopNotice" id="30020" description="Arranges the snapshot before a member stops; repeated until it has">
    <field name="leadershipTermId" id="1" type="leadershipTermId_t"/>
    <field name="logPosition" id="2" type="logPosition_t" description="From a leader: where the receiver needs a snapshot, or -1. From a follower: its last one"/>
    <field name="memberId" id="3" type="int32" description="Member id of the sender"/>
    <field name="isStopping" id="4" type="BooleanType" description="Whether the sender stops"/>
  </sbe:message>

  <sbe:message name="LimitIngress" id="30021" description="Tells a client how far it may write while the leader is busy">
    <field name="leadershipTermId" id="1" type="leadershipTermId_t"/>
    <field name="clusterSessionId" id="2" type="clusterSessionId_t"/>
    <field name="position" id="3" type="logPosition_t" description="The last position of the ingress at which a message may begin"/>
    <field name="publicationSessionId" id="4" type="int32" description="Session id of the ingress publication"/>
    <field name="durationMs" id="5" type="int32" description="Time after which the limit ends, unless it is renewed"/>
  </sbe:message>

  <sbe:message name="MemberBacklog" id="30022" description="Tells another member how far the services of this one lag">
    <field name="servicePosition" id="1" type="logPosition_t" description="Position of its slowest service"/>
    <field name="memberId" id="2" type="int32" description="Member id of the sender"/>
    <field name="backlogMs" id="3" type="int32" description="Time that its services need for the committed log"/>
  </sbe:message>

  <sbe:message name="MemberSums" id="30023" description="Running checksums of a service, which consensus modules pass on to the services of other members">
    <field name="askFrom" id="1" type="logPosition_t" description="Start of a range for which the sender wants more sums"/>
    <field name="askTo" id="2" type="logPosition_t" description="Its end; 0 for none"/>
    <field name="memberId" id="3" type="int32" description="Member id of the sender"/>
    <field name="memberCount" id="4" type="int32" description="Number of voters, from the consensus module of the receiver"/>
    <field name="program" id="11" type="int32" description="Hash of the scripts of the service"/>
    <group name="sums" id="5" description="In log order" dimensionType="groupSizeEncoding">
      <field name="logPosition" id="6" type="logPosition_t" description="End of an entry"/>
      <field name="log" id="7" type="int32" description="Sum of the hashes of the entries since the service started"/>
      <field name="results" id="8" type="int32" description="Sum of the hashes of their results"/>
      <field name="gaps" id="9" type="int32" description="Number of entries whose results are unknown"/>
      <field name="answers" id="10" type="int32" description="Number of entries that the sender has answered as the leader"/>
      <field name="replies" id="12" type="int32" description="Sum of the hashes of the replies to their senders; absent in a block of 24 bytes"/>
      <field name="replyGaps" id="13" type="int32" description="Number of entries for which that reply is unknown; likewise absent"/>
    </group>
  </sbe:message>
</sbe:messageSchema>
