import { DAMAGED_RECORDING_TYPE_ID } from '../archive/client/mod.ts';
import {
  BACKLOG_TYPE_ID,
  BUSY_SERVICE_TYPE_ID,
  CLOCK_DIFFERENCE_TYPE_ID,
  DEFERRED_LENGTH_TYPE_ID,
  HELD_TIME_TYPE_ID,
  LIMIT_TYPE_ID,
  LIMITS,
  OVERLOADED_TYPE_ID,
  SERVICE_COST_TYPE_ID,
  SERVICE_READS_TYPE_ID,
  SLOW_HANDLER_TYPE_ID,
} from '../cluster/protocol/mod.ts';
import { SystemCounterDescriptor as System, AeronCounters as Type } from '../protocol/internal.ts';

/** Explanations of the system counters of a driver, by counter id. */
const SYSTEM: Readonly<Record<System, string>> = {
  [System.BYTES_SENT]: 'Bytes that the driver has sent to the network.',
  [System.BYTES_RECEIVED]: 'Bytes that the driver has received from the network.',
  [System.RECEIVER_PROXY_FAILS]: 'How often the command queue of the receiver was full; the command was retried.',
  [System.SENDER_PROXY_FAILS]: 'How often the command queue of the sender was full; the command was retried.',
  [System.CONDUCTOR_PROXY_FAILS]: 'How often the command queue of the conductor was full; the command was retried.',
  [System.NAK_MESSAGES_SENT]: 'How often the driver has requested lost data from other drivers.',
  [System.NAK_MESSAGES_RECEIVED]: 'How often other drivers have requested lost data.',
  [System.STATUS_MESSAGES_SENT]: 'Status messages sent: they tell senders how much data the driver can receive.',
  [System.STATUS_MESSAGES_RECEIVED]: 'Status messages received: they tell how much data the receivers can accept.',
  [System.HEARTBEATS_SENT]: 'Heartbeats sent for idle streams.',
  [System.HEARTBEATS_RECEIVED]: 'Heartbeats received for idle streams.',
  [System.RETRANSMITS_SENT]: 'How often the driver has retransmitted data that a receiver had lost.',
  [System.FLOW_CONTROL_UNDER_RUNS]: 'Datagrams that arrived after their data was no longer needed.',
  [System.FLOW_CONTROL_OVER_RUNS]: 'Datagrams that were dropped because they exceeded the window of the receiver.',
  [System.INVALID_PACKETS]:
    "Datagrams that do not conform to Aeron's protocol; another program may be sending to a port of the driver.",
  [System.ERRORS]: 'Errors of the driver; see its error log.',
  [System.SHORT_SENDS]:
    'How often the operating system did not accept a datagram, mostly because the socket buffer was full.',
  [System.FREE_FAILS]: 'How often a log buffer could not be deleted.',
  [System.SENDER_FLOW_CONTROL_LIMITS]: 'How often a stream could not send data because of flow control.',
  [System.UNBLOCKED_PUBLICATIONS]:
    'How often the driver had to complete a message that a publisher had claimed but not committed.',
  [System.UNBLOCKED_COMMANDS]: 'How often a client started to write a command to the driver, but did not complete it.',
  [System.POSSIBLE_TTL_ASYMMETRY]: 'Connections whose multicast TTL seems to differ between the two sides.',
  [System.CONTROLLABLE_IDLE_STRATEGY]: 'The current mode of the controllable idle strategy, if the driver uses one.',
  [System.LOSS_GAP_FILLS]:
    'Gaps in unreliable streams that were filled with padding; subscribers do not receive that data.',
  [System.CLIENT_TIMEOUTS]: 'Clients that have timed out, so that the driver released their resources.',
  [System.RESOLUTION_CHANGES]: 'How often the address of a host name has changed.',
  [System.CONDUCTOR_MAX_CYCLE_TIME]: 'The longest duty cycle of the conductor, in nanoseconds.',
  [System.CONDUCTOR_CYCLE_TIME_THRESHOLD_EXCEEDED]:
    'How often a duty cycle of the conductor took longer than its threshold.',
  [System.SENDER_MAX_CYCLE_TIME]: 'The longest duty cycle of the sender, in nanoseconds.',
  [System.SENDER_CYCLE_TIME_THRESHOLD_EXCEEDED]: 'How often a duty cycle of the sender took longer than its threshold.',
  [System.RECEIVER_MAX_CYCLE_TIME]: 'The longest duty cycle of the receiver, in nanoseconds.',
  [System.RECEIVER_CYCLE_TIME_THRESHOLD_EXCEEDED]:
    'How often a duty cycle of the receiver took longer than its threshold.',
  [System.NAME_RESOLVER_MAX_TIME]: 'The longest time of a host name lookup, in nanoseconds.',
  [System.NAME_RESOLVER_TIME_THRESHOLD_EXCEEDED]: 'How often a host name lookup took longer than its threshold.',
  [System.AERON_VERSION]: 'The version of the driver, as a number; the label contains it as text.',
  [System.BYTES_CURRENTLY_MAPPED]: 'The total length of the files that the driver has mapped into memory, in bytes.',
  [System.RETRANSMITTED_BYTES]: 'Bytes that were retransmitted because receivers had lost data.',
  [System.RETRANSMIT_OVERFLOW]: 'How often a retransmission was dropped because too many were pending.',
  [System.ERROR_FRAMES_RECEIVED]: 'Error frames received: they tell that a receiver has rejected a stream.',
  [System.ERROR_FRAMES_SENT]: 'Error frames sent: they tell a sender that its stream was rejected.',
  [System.PUBLICATIONS_REVOKED]:
    'Publications that were revoked by their clients; subscribers do not receive the rest.',
  [System.PUBLICATION_IMAGES_REVOKED]: 'Received streams whose publications were revoked.',
  [System.IMAGES_REJECTED]: 'Received streams that subscribers have rejected.',
  [System.CONTROL_PROTOCOL_VERSION]: 'The version of the protocol between clients and driver, as a number.',
  [System.STATUS_MESSAGES_REJECTED]:
    'Status messages that were rejected because their position was far from that of the sender.',
  [System.NATIVE_RESOURCE_AGENT_PROXY_FAILS]:
    'How often the command queue of the agent for native resources was full; the command was retried.',
};

/** Explanations of all other counters, by type id. */
const BY_TYPE: Readonly<Record<number, string>> = {
  [Type.DRIVER_PUBLISHER_LIMIT_TYPE_ID]:
    'The position up to which publishers may write before they are back-pressured.',
  [Type.DRIVER_SENDER_POSITION_TYPE_ID]: 'The position up to which the driver has sent the stream.',
  [Type.DRIVER_RECEIVER_HWM_TYPE_ID]: 'The highest position of the stream that was received, possibly after a gap.',
  [Type.DRIVER_SUBSCRIBER_POSITION_TYPE_ID]: 'The position up to which a subscriber has read the stream.',
  [Type.DRIVER_RECEIVER_POS_TYPE_ID]: 'The position up to which the stream was received without a gap.',
  [Type.DRIVER_SEND_CHANNEL_STATUS_TYPE_ID]:
    'The status of a channel to send on: 1 is active, 0 is starting, 2 is closing, -1 is an error.',
  [Type.DRIVER_RECEIVE_CHANNEL_STATUS_TYPE_ID]:
    'The status of a channel to receive on: 1 is active, 0 is starting, 2 is closing, -1 is an error.',
  [Type.DRIVER_SENDER_LIMIT_TYPE_ID]: 'The position up to which flow control allows the driver to send.',
  [Type.DRIVER_PER_IMAGE_TYPE_ID]: 'A value of the congestion control of a received stream.',
  [Type.DRIVER_HEARTBEAT_TYPE_ID]: 'The last heartbeat of a client, in milliseconds since 1970.',
  [Type.DRIVER_PUBLISHER_POS_TYPE_ID]:
    'The position up to which publishers have written; upstream updates it once a second.',
  [Type.DRIVER_SENDER_BPE_TYPE_ID]: 'How often the stream could not send data because of flow control.',
  [Type.DRIVER_LOCAL_SOCKET_ADDRESS_STATUS_TYPE_ID]:
    'The status of a socket, whose address is in the label: 1 is active, 0 is starting, 2 is closing, -1 is an error.',
  [Type.NAME_RESOLVER_NEIGHBORS_COUNTER_TYPE_ID]: 'Other drivers with which this one shares names.',
  [Type.NAME_RESOLVER_CACHE_ENTRIES_COUNTER_TYPE_ID]: 'Names that this driver has learned from other drivers.',
  [Type.FLOW_CONTROL_RECEIVERS_COUNTER_TYPE_ID]: 'Receivers whose windows limit the stream.',
  [Type.MDC_DESTINATIONS_COUNTER_TYPE_ID]: 'Destinations to which the publication sends.',
  [Type.DRIVER_SENDER_NAKS_RECEIVED_TYPE_ID]: 'How often receivers have requested lost data of the stream.',
  [Type.DRIVER_RECEIVER_NAKS_SENT_TYPE_ID]: 'How often the driver has requested lost data of the stream.',
  [Type.NAME_RESOLVER_BOOTSTRAP_NEIGHBOR_COUNTER_TYPE_ID]:
    'The driver from which this one initially learns names; the label contains its address.',

  [Type.ARCHIVE_RECORDING_POSITION_TYPE_ID]: 'The position up to which the archive has recorded the stream.',
  [Type.ARCHIVE_ERROR_COUNT_TYPE_ID]: 'Errors of the archive; see the error log in its mark file.',
  [Type.ARCHIVE_CONTROL_SESSIONS_TYPE_ID]: 'Clients that are connected to the archive.',
  [Type.ARCHIVE_MAX_CYCLE_TIME_TYPE_ID]: 'The longest duty cycle of the archive, in nanoseconds.',
  [Type.ARCHIVE_CYCLE_TIME_THRESHOLD_EXCEEDED_TYPE_ID]:
    'How often a duty cycle of the archive took longer than its threshold.',
  [Type.ARCHIVE_RECORDER_MAX_WRITE_TIME_TYPE_ID]: 'The longest time of a single write to disk, in nanoseconds.',
  [Type.ARCHIVE_RECORDER_TOTAL_WRITE_BYTES_TYPE_ID]: 'Bytes that the archive has written to disk.',
  [Type.ARCHIVE_RECORDER_TOTAL_WRITE_TIME_TYPE_ID]: 'The total time of all writes to disk, in nanoseconds.',
  [Type.ARCHIVE_REPLAYER_MAX_READ_TIME_TYPE_ID]: 'The longest time of a single read from disk, in nanoseconds.',
  [Type.ARCHIVE_REPLAYER_TOTAL_READ_BYTES_TYPE_ID]: 'Bytes that the archive has read from disk for replays.',
  [Type.ARCHIVE_REPLAYER_TOTAL_READ_TIME_TYPE_ID]: 'The total time of all reads from disk, in nanoseconds.',
  [Type.ARCHIVE_RECORDING_SESSION_COUNT_TYPE_ID]: 'Streams that the archive is currently recording.',
  [Type.ARCHIVE_REPLAY_SESSION_COUNT_TYPE_ID]: 'Replays that the archive is currently sending.',
  [Type.ARCHIVE_CONTROL_SESSION_TYPE_ID]: 'A client of the archive; the value is the id of its session.',
  [Type.PERSISTENT_SUBSCRIPTION_STATE_TYPE_ID]:
    'Whether a persistent subscription reads a replay or the live stream, as a number.',
  [Type.PERSISTENT_SUBSCRIPTION_JOIN_DIFFERENCE_TYPE_ID]:
    'How far the replay was from the live stream when a persistent subscription tried to join it, in bytes.',
  [Type.PERSISTENT_SUBSCRIPTION_LIVE_LEFT_COUNT_TYPE_ID]:
    'How often a persistent subscription had to go back from the live stream to a replay.',
  [Type.PERSISTENT_SUBSCRIPTION_LIVE_JOINED_COUNT_TYPE_ID]:
    'How often a persistent subscription has joined the live stream.',

  [Type.CLUSTER_CONSENSUS_MODULE_STATE_TYPE_ID]:
    'The state of the consensus module: 0 is starting, 1 is active, 2 is suspended, 3 is taking a snapshot, 4 to 6 are shutting down.',
  [Type.CLUSTER_NODE_ROLE_TYPE_ID]: 'The role of the member: 0 is follower, 1 is candidate, 2 is leader.',
  [Type.CLUSTER_CONTROL_TOGGLE_TYPE_ID]:
    'The pending operator request to the cluster: 1 means none, 0 means that the member is not the leader.',
  [Type.CLUSTER_COMMIT_POSITION_TYPE_ID]: 'The position up to which a quorum has the log, and services may read it.',
  [Type.CLUSTER_RECOVERY_STATE_TYPE_ID]:
    'The state from which services start: the label contains the term and the position.',
  [Type.CLUSTER_SNAPSHOT_COUNTER_TYPE_ID]: 'Snapshots that the member has taken since it started.',
  [Type.CLUSTER_ELECTION_STATE_TYPE_ID]: 'The state of the current election; 17 means that there is none.',
  [Type.CLUSTER_BACKUP_STATE_TYPE_ID]: 'The state of the cluster backup, as a number.',
  [Type.CLUSTER_BACKUP_LIVE_LOG_POSITION_TYPE_ID]: 'The position up to which the backup has the log.',
  [Type.CLUSTER_BACKUP_QUERY_DEADLINE_TYPE_ID]:
    'The time of the next query of the backup for snapshots, in milliseconds since 1970.',
  [Type.CLUSTER_BACKUP_ERROR_COUNT_TYPE_ID]: 'Errors of the backup; see the error log in its mark file.',
  [Type.CLUSTER_CONSENSUS_MODULE_ERROR_COUNT_TYPE_ID]:
    'Errors of the consensus module; see the error log in its mark file.',
  [Type.CLUSTER_CLIENT_TIMEOUT_COUNT_TYPE_ID]: 'Cluster clients whose sessions have timed out.',
  [Type.CLUSTER_INVALID_REQUEST_COUNT_TYPE_ID]: 'Requests to the cluster that were invalid.',
  [Type.CLUSTER_CLUSTERED_SERVICE_ERROR_COUNT_TYPE_ID]: 'Errors of the service; see the error log in its mark file.',
  [Type.CLUSTER_MAX_CYCLE_TIME_TYPE_ID]: 'The longest duty cycle of the consensus module, in nanoseconds.',
  [Type.CLUSTER_CYCLE_TIME_THRESHOLD_EXCEEDED_TYPE_ID]:
    'How often a duty cycle of the consensus module took longer than its threshold.',
  [Type.CLUSTER_CLUSTERED_SERVICE_MAX_CYCLE_TIME_TYPE_ID]:
    'The longest duty cycle of the service container, in nanoseconds.',
  [Type.CLUSTER_CLUSTERED_SERVICE_CYCLE_TIME_THRESHOLD_EXCEEDED_TYPE_ID]:
    'How often a duty cycle of the service container took longer than its threshold.',
  [Type.CLUSTER_STANDBY_STATE_TYPE_ID]: 'The state of a cluster standby, as a number.',
  [Type.CLUSTER_STANDBY_ERROR_COUNT_TYPE_ID]: 'Errors of a standby of the cluster.',
  [Type.CLUSTER_STANDBY_HEARTBEAT_RESPONSE_COUNT_TYPE_ID]: 'Heartbeats of members that a standby has received.',
  [Type.CLUSTER_STANDBY_CONTROL_TOGGLE_TYPE_ID]: 'The pending operator request to a standby, as a number.',
  [Type.TRANSITION_MODULE_STATE_TYPE_ID]: 'The state of a standby that is becoming a member, as a number.',
  [Type.TRANSITION_MODULE_CONTROL_TOGGLE_TYPE_ID]:
    'The pending operator request to a standby that is becoming a member.',
  [Type.TRANSITION_MODULE_ERROR_COUNT_TYPE_ID]: 'Errors of a standby that is becoming a member.',
  [Type.CLUSTER_STANDBY_MAX_CYCLE_TIME_TYPE_ID]: 'The longest duty cycle of a standby, in nanoseconds.',
  [Type.CLUSTER_STANDBY_CYCLE_TIME_THRESHOLD_EXCEEDED_TYPE_ID]:
    'How often a duty cycle of a standby took longer than its threshold.',
  [Type.TRANSITION_MODULE_MAX_CYCLE_TIME_TYPE_ID]:
    'The longest duty cycle of a standby that is becoming a member, in nanoseconds.',
  [Type.TRANSITION_MODULE_CYCLE_TIME_THRESHOLD_EXCEEDED_TYPE_ID]:
    'How often a duty cycle of a standby that is becoming a member took longer than its threshold.',
  [Type.CLUSTER_STANDBY_SOURCE_MEMBER_ID_TYPE_ID]: 'The member from which a standby receives the log.',
  [Type.CLUSTER_STANDBY_SNAPSHOT_COUNTER_TYPE_ID]:
    'Snapshots of standbys that the member has added to its recording log.',
  [Type.NODE_CONTROL_TOGGLE_TYPE_ID]: 'The pending operator request to this member; 1 means none.',
  [Type.CLUSTER_TOTAL_MAX_SNAPSHOT_DURATION_TYPE_ID]:
    'The longest time of a snapshot of the whole member, in nanoseconds.',
  [Type.CLUSTER_TOTAL_SNAPSHOT_DURATION_THRESHOLD_EXCEEDED_TYPE_ID]:
    'How often a snapshot of the whole member took longer than its threshold.',
  [Type.CLUSTERED_SERVICE_MAX_SNAPSHOT_DURATION_TYPE_ID]:
    'The longest time of a snapshot of the service, in nanoseconds.',
  [Type.CLUSTERED_SERVICE_SNAPSHOT_DURATION_THRESHOLD_EXCEEDED_TYPE_ID]:
    'How often a snapshot of the service took longer than its threshold.',
  [Type.CLUSTER_ELECTION_COUNT_TYPE_ID]: 'Elections in which the member has participated since it started.',
  [Type.CLUSTER_LEADERSHIP_TERM_ID_TYPE_ID]: 'The current leadership term of the member.',
  [Type.CLUSTER_BACKUP_SNAPSHOT_RETRIEVE_COUNT_TYPE_ID]: 'Snapshots that the backup has copied.',
  [CLOCK_DIFFERENCE_TYPE_ID]:
    'How far the clock of the member is ahead of those of most other members, in milliseconds; negative if it is slow.',
  [BUSY_SERVICE_TYPE_ID]:
    'The time since which the service has been running the handler in the label, in milliseconds since 1970; 0 when it is idle.',
  [SLOW_HANDLER_TYPE_ID]:
    'How often the handler in the label has exceeded its time budget, while everything else in its thread had to wait.',
  [BACKLOG_TYPE_ID]:
    'The time that the services need for the committed log that they have not applied, in milliseconds.',
  [HELD_TIME_TYPE_ID]:
    'The total time for which the member has held back calls as the leader of a busy cluster, in milliseconds.',
  [LIMIT_TYPE_ID]: `What holds back calls at the leader: ${LIMITS.map((name, index) => `${index} ${name}`).join(', ')}.`,
  [OVERLOADED_TYPE_ID]: '1 if the member was a leader at capacity in 8 of the last 10 seconds.',
  [SERVICE_COST_TYPE_ID]:
    'The time that the service has recently needed for a byte of the log, in picoseconds; -1 while it is blocked.',
  [SERVICE_READS_TYPE_ID]: 'Bytes of the queries outside the log that the service has answered or dropped.',
  [DEFERRED_LENGTH_TYPE_ID]:
    'The length of the log for which the next snapshot may wait: that of the last one, or 0 when a replay would take too long.',
  [DAMAGED_RECORDING_TYPE_ID]:
    'Exists if the archive has found that the recording in the label has changed on the disk.',
  [Type.SKIP_REQUESTS_TYPE_ID]: 'Requests of `aeron skip` that the driver has received.',
  [Type.LOWERED_MTU_TYPE_ID]:
    'The `mtuLength` of the driver. It sends frames of up to 1408 bytes in pieces of this length.',
  [Type.TRANSPORT_SECURITY_TYPE_ID]:
    'Unencrypted datagrams that the driver has accepted while its credentials allowed plain text.',
  [Type.CLUSTER_SESSION_TYPE_ID]: 'A client of the cluster; the value is the id of its session.',
};

/** Returns a sentence that explains the value of a counter. */
export function explainCounter(counterId: number, typeId: number): string {
  const known = typeId === Type.DRIVER_SYSTEM_COUNTER_TYPE_ID ? SYSTEM[counterId as System] : BY_TYPE[typeId];
  return known ?? 'A counter of an application, or of another version of Aeron, which its label describes.';
}
