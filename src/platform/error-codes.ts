/**
 * The codes of all errors that the stack throws or reports, each with its cause and a remedy. For people who operate a
 * system, or write a program for it, and have seen the code in a log; `docs/reference/errors.md` is made from it.
 *
 * In a code, an adjective precedes the noun (INVALID_SNAPSHOT, UNKNOWN_TERM, ACTIVE_DRIVER), and an event follows it
 * (CLIENT_CLOSED, START_FAILED). Codes that begin with E and have no underscore are names of the system's own errors.
 *
 * The stack itself needs only the types of this file. Import nothing else from it, so that programs need not load the texts.
 */
export const ERROR_CODES = {
  ACK_OUT_OF_SEQUENCE: [
    'A service has acknowledged another position of the log than the consensus module waits for.',
    'Make sure that no two containers run with one `serviceId`, then restart the node.',
  ],
  ACTIVE_ARCHIVE: [
    'An archive with the same `archiveId` runs on this media driver already.',
    'Stop the other archive, or give each an `archiveId` of its own.',
  ],
  ACTIVE_DRIVER: [
    "A media driver runs in this directory, or one of upstream's has ended less than `aeron.driver.timeout` ago.",
    'Stop it, or give each driver an `aeronDirectoryName` of its own.',
  ],
  ACTIVE_LISTING: [
    'This archive client has requested a list of recordings while the archive is still sending it another one.',
    'Request the next list when the first is complete, or use a second client.',
  ],
  ACTIVE_MARK_FILE: [
    'Another process uses this directory. The mark file of a killed process can be taken over at once, that of an upstream component after ten seconds.',
    'Stop the other process first, and give each component a directory of its own.',
  ],
  ACTIVE_MODULE: [
    'A consensus module of the same `clusterId` runs on this media driver already.',
    'Stop the other one, or give each node a media driver of its own.',
  ],
  ACTIVE_RECORDING: [
    'The request is not possible while the recording is being written or replayed.',
    'Stop the recording or the replay first.',
  ],
  ACTIVE_SUBSCRIPTION: [
    'The archive records this channel and stream already.',
    'Nothing, if that is what you want; otherwise stop the recording before you start another one.',
  ],
  ADMIN_REQUEST_FAILED: [
    'The cluster has refused an administrative request, such as taking a snapshot.',
    'The message has the reason. If the client is not authorised, set `authorisationServiceSupplier` of the consensus module.',
  ],
  AGENT_TERMINATION: [
    'A component has terminated, and gives the reason. This is not an error if the termination was requested.',
    'Read the message and its causes. Remove the cause, and restart the component.',
  ],
  ALREADY_ADDED: [
    'This client has a publication for the channel and stream already, so a new recording of it could not be distinguished.',
    'Use the publication that is there, or `addRecordedExclusivePublication`.',
  ],
  ANSWERS_CHANGED: [
    'A member has applied calls of the log with other results or changes than clients were told, and refuses to serve.',
    'Start the code that answered them. To rewrite the past instead, start once with the `AERON_ACCEPT_CHANGED_REPLAY` in the message. See [Divergence](../operate/divergence.md), or [After a crash](code-changes.md#after-a-crash) for a plain service.',
  ],
  APP_VERSION: [
    'The log, the snapshot or another member has an application version with which this one is not compatible.',
    'Run the same `appVersion` on all members, or accept both in `appVersionValidator`.',
  ],
  ARCHIVE_EVENT: [
    'The archive reports a condition that it has handled itself, such as a client that has disconnected.',
    'Nothing, unless it occurs often; then check the client or the network that the message names.',
  ],
  ARCHIVE_TIMEOUT: [
    'An archive has not answered in time.',
    'Check that it runs and that its channels can be reached. If it is only slow, raise `messageTimeoutNs`.',
  ],
  ARCHIVE_TOOL: ['`aeron archive-tool` cannot execute the command.', 'The message says what it needs.'],
  ASYNC_CALLBACK: [
    'A callback of the service is an async function. Nothing waits for its promise, so the states of the members would diverge.',
    'Do all the work of the callback before it returns; access external systems from a client of the cluster.',
  ],
  AUTHENTICATION_REJECTED: [
    'The archive or the cluster does not accept the credentials of the client.',
    'Correct `credentialsSupplier` of the client, or `authenticatorSupplier` of the server.',
  ],
  AUTHENTICATOR_FAILED: [
    'The authenticator threw an error, and the client was rejected.',
    'Fix the authenticator: its error is the cause of this one.',
  ],
  AUTHORISATION_FAILED: [
    'The authorisation service threw an error, and the request was refused.',
    'Fix the authorisation service: its error is the cause of this one.',
  ],
  BACKUP_FAILED: [
    '`aeron backup` or a standby could not copy from a running cluster. What was copied earlier is as it was.',
    'The message has the reason. Run the backup again; a standby tries again by itself.',
  ],
  BACKUP_REFUSED: [
    'A new member has asked the leader for a copy of its log and snapshots, and the leader refused.',
    'The message has the reason. If the credentials were rejected, set `credentialsSupplier` of the member. The member then gets the log in ' +
      'the ordinary way.',
  ],
  BROADCAST_LAPPED: [
    'A client has read the messages of its driver too slowly, and some were overwritten.',
    'Poll the client more often. Connect again: it may have missed that a stream was added or removed.',
  ],
  BUILD_FAILED: [
    'The source of a service could not be bundled into a release, or failed while loading.',
    'Fix the line that the message shows. A service cannot import I/O modules or native addons.',
  ],
  CALL_SKIPPED: [
    'The members do not apply this call, because an operator has listed it in their files `skipped-calls`: its handler never returned.',
    'Correct the handler, and call again.',
  ],
  CALL_TIMEOUT: [
    'A call has had no answer within its `deadline` or that of the gateway, usually because the cluster has no leader. `outcome` says whether it may still be applied.',
    'Repeat the call with the same idempotency key. If it happens again, run `aeron explain`.',
  ],
  CANCELLED: [
    'The program cancelled an archive request or a kit call. A call that was already sent may still be applied: its outcome is unknown.',
    'Repeat a command only with the same idempotency key, or query the state first.',
  ],
  CATALOG_FULL: [
    'The catalog of the archive has reached its maximum length.',
    'Purge recordings that are no longer needed, stop the archive and run `aeron archive-tool <dir> compact`.',
  ],
  CATALOG_VERSION: [
    'The catalog was written by a version of the archive whose format this one does not read.',
    'Run `aeron archive-tool <dir> migrate` for an older one. A newer one needs the version that wrote it.',
  ],
  CHANGE_REFUSED: [
    'The leader refused an administrative request, such as a membership change or a snapshot, or no leader answered.',
    'Fix the cause that the message names, and repeat the request.',
  ],
  CHANNEL_ENDPOINT_ERROR: [
    'The driver cannot open the socket of a channel, or has lost it.',
    'The message has the reason of the system: usually a port that is in use, or an address that this machine does not have.',
  ],
  CLAIM_NOT_OPEN: [
    'A claimed message was written to after it was committed or aborted, or after its publication was closed.',
    'Write the message before `commit`, and claim a new one for the next.',
  ],
  CLASHING_SESSION: [
    'The log opens a session that is already open in the service.',
    'Check that all members have the same log: `aeron cluster-tool <dir> recording-log`. Restart the node.',
  ],
  CLIENT_CLOSED: [
    'The Aeron client was used after it was closed, by the program or because it lost its driver.',
    'If the program did not close it, see the cause. Connect again.',
  ],
  CLIENT_FORGOTTEN: [
    'The service has forgotten a client before it answered a call, which was applied once or not at all.',
    'Ask the service for the state. `limits` of its definition say how many clients it knows, and for how long.',
  ],
  CLIENT_TIMEOUT: [
    'The driver has received no heartbeat from this client for `aeron.client.liveness.timeout` and has freed its resources.',
    'Connect again. Do not block the thread of the client, or raise the timeout of the driver.',
  ],
  CLOSED: [
    'A publication, subscription or cluster client was used after it was closed. If a kit client closes while a call is in flight, the outcome of that call is unknown.',
    'Use it before you close it, or add it again. Repeat a command only with the same idempotency key.',
  ],
  CLUSTER_CALL_NOT_ALLOWED: [
    'The service sends messages or schedules timers in a callback that members do not run at the same position of the log.',
    'Do it in a callback that the log causes, such as `onSessionMessage` or `onTimerEvent`.',
  ],
  CLUSTER_CONNECT_TIMEOUT: [
    'No member of the cluster has opened a session in time.',
    'Check `ingressEndpoints`, that a leader is elected, and that members can reach `egressChannel`. The cause has more.',
  ],
  CLUSTER_EVENT: [
    'A member reports a condition that it has handled itself: an election, a stream that ended, a message that it refused.',
    'Nothing, unless it occurs often; then check the member, client or network that the message names.',
  ],
  CLUSTER_LOG_NOT_CONTIGUOUS: [
    'A service has received a log that does not start at its own position, and has ended.',
    'Restart the node: it loads the latest snapshot and replays the log from there.',
  ],
  CLUSTER_TOOL: ['`aeron cluster-tool` cannot execute the command.', 'The message says what it needs.'],
  CLUSTER_UNAVAILABLE: [
    'The leader has reported that it cannot serve for longer than `giveUpAfter`, and no healthy member has taken over. In a client with live queries, calls also fail with it after any outage of that length.',
    'Follow the advice in the message.',
  ],
  CNC_NOT_READY: [
    'No media driver runs in the directory, or it is not ready yet.',
    'Start the driver, or name its directory: `-Daeron.dir=<directory>`.',
  ],
  CNC_VERSION: [
    'The media driver uses another version of the protocol between client and driver.',
    'Use compatible versions of client and driver.',
  ],
  COMMAND_BUFFER_FULL: [
    'The driver does not read the commands of its clients.',
    'Check that the driver runs and is not overloaded; `aeron stat` shows how long its duty cycles take.',
  ],
  COMPONENT_FAILED: [
    'A launched component has ended because of an error.',
    'The cause says which. Fix it and launch the component again.',
  ],
  CONDUCTOR_SERVICE_TIMEOUT: [
    'The duty cycle of the client did not run for longer than the liveness timeout of its driver, so it may have lost its resources.',
    'Connect again. Do not block the thread of the client, or raise `aeron.client.liveness.timeout` of the driver.',
  ],
  CONFIGURATION: [
    'An option has an invalid value, is missing, or contradicts another one.',
    'The message names the option, its limits, and its property and variable. `configuration.md` explains them all.',
  ],
  CONNECTION_LOST: [
    'The connection to a member was lost while the client was opening its session.',
    'Connect again: a new leader may have been elected.',
  ],
  CONSENSUS_CHANNEL: [
    'A member can send no more messages to another one.',
    'Restart the member. If the message names the maximum position, choose a greater term-length in `consensusChannel`.',
  ],
  CONSENSUS_MODULE_GONE: [
    'The consensus module of this service has ended, so the service ends, too.',
    'Look into the error log of the consensus module, and restart the node.',
  ],
  CONSENSUS_MODULE_NOT_CONNECTED: [
    'The service cannot send to its consensus module.',
    'Check that the module runs, and has the same `controlChannel` and `consensusModuleStreamId`.',
  ],
  COPY_DIFFERS: [
    'A copy of a service, in a worker thread or a standby, could not prove that it equals the member. Its work is not used.',
    'Do not change the files of a running member: install each build in its own directory. Give a standby the build of the members.',
  ],
  COUNTERS_EXHAUSTED: [
    'The driver has no free counter left, and each publication, subscription and image needs some.',
    'Close what is not used, or raise `aeron.counters.buffer.length` of the driver.',
  ],
  CREDENTIALS_REFUSED: [
    'A member has refused the credential, because it was revoked or its role is not sufficient.',
    'Use a current file from `aeron credentials`. Admin commands, backups and standbys need that of an operator.',
  ],
  DAMAGED_LOG: [
    'A member cannot read the log that came after its latest snapshot.',
    'If the other members can elect a leader, run `aeron repair` for this one. Otherwise restore all members from one backup.',
  ],
  DAMAGED_OBJECT: [
    'An object of a backup in S3 is truncated, altered or renamed.',
    'Recover it from an earlier version or a replica of the bucket, or restore to an earlier time.',
  ],
  DAMAGED_RECORDING: [
    'The data of a recording is damaged, or its entry in the catalog is invalid.',
    'Restore the segment file or the catalog from a copy. `aeron archive-tool <dir> verify` shows what is left.',
  ],
  DATA_LOSS: [
    'A migration loses rows or values that `drops` does not declare.',
    'Correct the migration. If the loss is intended, add the `drops` that the message quotes, or confirm the deploy.',
  ],
  DEAD_PROCESS: [
    'In a simulation, a process has used its platform after it was killed.',
    'Start a new process on the simulated host.',
  ],
  DEPLOYMENT_FAILED: [
    'A step of `aeron up` or `aeron restore-cluster` failed.',
    'The message says what runs now. Fix the cause, and repeat the command.',
  ],
  DEPLOY_INTERRUPTED: [
    'Failovers or a stalled upload have interrupted a deploy. The previous code keeps serving.',
    'Deploy again. If two trials were interrupted, first check whether they have crashed the leaders.',
  ],
  DEPLOY_IN_PROGRESS: [
    'Another deploy is running, or has completed since this one began.',
    'Check `aeron releases`, and deploy again.',
  ],
  DEPLOY_REFUSED: [
    "The cluster does not enforce credentials, the key is not an operator's, or the deploy was not confirmed.",
    'Use operator.key in a secured cluster, or restart the members with the release file.',
  ],
  DRIVER_TIMEOUT: [
    'No media driver runs in the directory, or it has not answered in time.',
    'Start the driver, or correct `aeron.dir`. If the driver is overloaded, give it more processor time.',
  ],
  DUPLICATE_ADDRESS: ['Two hosts of a simulation have the same address.', 'Give each host addresses of its own.'],
  DUPLICATE_HOST: ['Two hosts of a simulation have the same name.', 'Give each host a name of its own.'],
  DUPLICATE_SEGMENT: [
    'The recording to which segments should be moved already has files for their positions.',
    'Delete these segments from the target recording, and try again.',
  ],
  DUPLICATE_SERVICE: [
    'Two service containers of a node have the same `serviceId`.',
    'Number the services from 0, each with a `serviceId` of its own.',
  ],
  DUPLICATE_TERM: [
    'The recording log has an entry for this leadership term already.',
    'Restart the member. If the error comes back, run `aeron repair`: it then copies the log from the others.',
  ],
  EACCES: [
    'The system does not allow this process to use the file, directory or port.',
    'Grant the permission to the user of the process, or choose another place.',
  ],
  EADDRINUSE: [
    'Another socket uses the port.',
    'Stop the process that uses it, or choose another port. Port 0 lets the system choose.',
  ],
  EADDRNOTAVAIL: [
    'No interface of this machine has the address.',
    'Correct the endpoint, control or interface parameter of the channel.',
  ],
  EAFNOSUPPORT: [
    'An IPv4 socket cannot send to an IPv6 address, or the reverse.',
    'Use addresses of one kind in a channel.',
  ],
  EBADF: ['A file, mapping or socket was used after it was closed.', 'Close it after its last use.'],
  EBUSY: ['The file or directory is in use by the system.', 'Stop the program that uses it, or choose another place.'],
  EDQUOT: ['The user of this process has used up the disk quota.', 'Raise the quota, or delete files.'],
  EEXIST: ['A file of this name exists already.', 'Move the file away, or choose another name.'],
  EFBIG: ['The file is longer than the file system, or Node.js, can handle.', 'Choose shorter terms or segments.'],
  EFFECTS_UNAVAILABLE: ['The leader does not know its timeline.', 'Run `aeron effects <members> resume`.'],
  EFFECT_RUNNING: [
    'An effect cannot be retried or abandoned during an attempt.',
    'Wait until the attempt has ended. `aeron effects <members> pause` prevents the next one.',
  ],
  EFFECT_TIMEOUT: [
    'An attempt of an effect has exceeded its `timeout`. This is the reason of its signal.',
    'The outcome is unknown, so the effect is retried with the same key. Raise `timeout` if the provider needs longer.',
  ],
  EFFECT_TOO_LONG: ['The input of an effect exceeds 64 KiB.', 'Pass a reference, and let the worker load the data.'],
  EGRESS_NOT_CONNECTED: [
    'The service cannot reach a client on its egress channel.',
    'Check the `egressChannel` of the client: members must be able to send to that address.',
  ],
  EINVAL: ['The system or the platform does not accept a value.', 'The message names the operation and the value.'],
  EIO: [
    'The device has failed to read or write.',
    'Look into the log of the system, and replace the disk if it is broken. After `aeron repair`, a member copies the data of the others.',
  ],
  EISDIR: ['There is a directory where a file is needed.', 'Correct the path.'],
  EMFILE: ['This process has too many open files.', 'Raise `ulimit -n`.'],
  EMPTY_RECORDING: [
    'A recording without data cannot be replayed up to its end.',
    'Replay it when it contains data, or follow it live with a replay of unlimited length.',
  ],
  EMSGSIZE: ['The datagram is too long for the network.', 'Lower the MTU: `aeron.mtu.length`, or mtu in the channel.'],
  ENETUNREACH: ['The machine has no route to the address.', 'Correct the address, or the routes of the machine.'],
  ENFILE: ['The machine has too many open files.', 'Close other programs, or raise the limit of the system.'],
  ENOBUFS: [
    'The system has no buffer for the socket.',
    'Lower the socket buffer lengths, or raise the limits of the system.',
  ],
  ENODEV: [
    'There is no such network interface, or it cannot do this.',
    'Correct the interface parameter of the channel.',
  ],
  ENOENT: ['The file or directory does not exist.', 'Correct the path, or start the component that creates the file.'],
  ENOMEM: ['There is not enough memory.', 'Give the machine or container more, or choose shorter terms.'],
  ENOSPC: ['The file system is full.', 'Free some space, enlarge it, or choose shorter terms and segments.'],
  ENOTDIR: ['There is a file where a directory is needed.', 'Correct the path.'],
  ENOTEMPTY: ['The directory is not empty.', 'Move its contents away, or choose another one.'],
  ENOTSUP: ['The platform cannot do this.', 'The message says what it can do.'],
  EPERM: ['The system does not permit the operation.', 'Run the process as a user with the permission.'],
  EROFS: ['The file system is read-only.', 'Mount it for writing, or choose another directory.'],
  EXDEV: ['A file cannot be renamed to a place on another disk.', 'Keep the files of a component on one file system.'],
  EXTENSION_FAILED: [
    'A callback of the consensus module extension threw an error or returned a promise.',
    'Fix the callback that the message names. `cause` has the original error.',
  ],
  FALLEN_BEHIND: [
    'The leader has purged the log that this member lacks, other code has answered it, or its own copy is damaged. This is the cause of its termination.',
    'Restart the member, which then copies a snapshot. `serve` and `serveMember` do so automatically.',
  ],
  FORBIDDEN_CALL: [
    'An access rule of the service, or `authorize` of a gateway, has refused a request, or the client may not speak for users.',
    'Send the credentials that it asks for.',
  ],
  FORBIDDEN_ORIGIN: [
    'A request to a gateway comes from a page of another site, or uses a domain name that the gateway does not know.',
    'If you trust it, add its origin to the `origins` of the gateway.',
  ],
  GATEWAY_BUSY: [
    'A gateway has as many calls under way as `maxCalls` allows, or as many open streams as `maxStreams`.',
    'Try again later. Raise the limit, or start more gateways.',
  ],
  GATEWAY_FAILED: [
    'A hook of the gateway, such as `authenticate` or `authorize`, threw an error.',
    'See the log of the gateway.',
  ],
  GATEWAY_UNREACHABLE: [
    'The client for browsers has had no answer within `giveUpAfter`. Browsers report a refused origin in the same way.',
    'Check the network, the address, and the `origins` of the gateway. Repeat a command only with the same idempotency key.',
  ],
  GENERIC: [
    'The archive has refused a request, or cannot be reached any more, and there is no more specific code for the reason.',
    'The message has the reason.',
  ],
  GENERIC_ERROR: [
    'A command has failed in the driver, and there is no more specific code for the reason.',
    'The message has the reason, and so has the error log of the driver.',
  ],
  HANDLER_FAILED: [
    'A handler of a service has thrown an error. The call, or the timer, has changed nothing.',
    'The cause has the error. Throw a `Rejection` for errors that clients can cause.',
  ],
  HTTP_STATUS: [
    'The client for browsers has received an answer that is not from a gateway, but from a proxy or a login, for example. `cause` is the status.',
    'Check the address and the credentials.',
  ],
  IDEMPOTENCY_KEY_REUSED: [
    'A call has the idempotency key of an earlier one, but another command or input. It was not applied.',
    'Use a new key for each new call, and repeat a call exactly as it was.',
  ],
  IDENTITY_MISMATCH: [
    'The data belongs to another cluster or history: a wrong volume, one from before a restore, or a disk that was rolled back.',
    'Use the right directory, or move this one aside and start with an empty one.',
  ],
  ILLEGAL_STATE: [
    'A component was called in a state in which this is not possible: before it was ready, or for a second time.',
    'The message says what is expected. If your program did not make the call, please report it.',
  ],
  IMAGE_LIMIT: [
    'The driver does not receive a stream, as its buffers would exceed a limit of the driver.',
    'Lower the term-length of the publisher, or raise the limit that the message names.',
  ],
  IMAGE_REJECTED: [
    'A subscriber has rejected the stream of this publication.',
    'The message has the reason that the subscriber gave.',
  ],
  INGRESS_UNAVAILABLE: [
    'The member cannot listen for clients. It tries again every second.',
    'Free the port of its ingress endpoint, or correct `clusterMembers` and `ingressChannel`.',
  ],
  INVALID_ADDRESS: ['An IP address or a port is not valid.', 'Correct the value that the message names.'],
  INVALID_BACKUP_KEY: [
    'The backup key is missing, damaged, of the wrong kind, or not the one that wrote this backup.',
    'Give `aeron backup` the upload.key and `aeron restore` the restore.key of one pair, with `--key` or AERON_BACKUP_KEY.',
  ],
  INVALID_CAPACITY: ['The length of a buffer is not valid for its kind.', 'The message has the valid lengths.'],
  INVALID_CATALOG: [
    'The catalog of the archive is damaged.',
    'Stop the archive and restore `archive.catalog` from a copy, or remove it if a member of a cluster can copy its log again.',
  ],
  INVALID_CHANNEL: [
    'A channel is not well-formed, or its parameters contradict each other or a stream that exists.',
    'Correct the channel: the message names the parameter.',
  ],
  INVALID_CLUSTER_MEMBERS: [
    'The list of members is not well-formed.',
    'Correct `clusterMembers`: id,ingress,consensus,log,catchup,archive for each member, members divided by a vertical bar.',
  ],
  INVALID_CNC: [
    'The file `cnc.dat` of the media driver is damaged or truncated.',
    'Restart the driver, which then creates a new one.',
  ],
  INVALID_CREDENTIALS: [
    'The credentials cannot be read, or are not those of the required role.',
    'Set the option credentials or AERON_CREDENTIALS to the path or the contents of a file from `aeron credentials`.',
  ],
  INVALID_DEFINITION: [
    'The argument of `defineService` is not a valid definition of a service.',
    'The message names the part and what to write instead.',
  ],
  INVALID_DURATION: [
    'A delay or an interval is neither a number of milliseconds nor text such as 500ms, 30s, 5m, 12h or 1d.',
    'Correct the value that the message names.',
  ],
  INVALID_EXTENSION: [
    'A stream that should extend a recording does not start at the end of the recording.',
    'Add the publication with the position, term length, MTU and stream that the recording has.',
  ],
  INVALID_FRAME: [
    'An invalid datagram was dropped.',
    'Check the sender that the message names: it may not use the protocol of Aeron.',
  ],
  INVALID_IDEMPOTENCY_KEY: [
    'An idempotency key is empty, is not text, or has more than 255 characters.',
    'Use a UUID.',
  ],
  INVALID_JSON: [
    'The body of a request is not JSON, is nested too deeply, or has a duplicate key, a number beyond 2^53 - 1 or a malformed tag.',
    'Correct what the message names. docs/build/http-gateway.md says how values are written.',
  ],
  INVALID_KEY: [
    'A key of a table has a missing field, NaN, an object, or more than 1024 bytes, or the field of `each()` is no array or a too long one.',
    'Validate the input. Use null for an indexed field that has no value.',
  ],
  INVALID_LOG_BUFFER: [
    'The file of a stream does not have the layout of a log buffer.',
    'Use compatible versions of client and driver. Restart the driver if the file is damaged.',
  ],
  INVALID_MARK_FILE: [
    'A mark file is damaged, too short, or was never completed.',
    'Delete it when the component that it belongs to does not run.',
  ],
  INVALID_MESSAGE_TYPE: ['A message type of a ring buffer is below 1.', 'Use a number from 1.'],
  INVALID_NODE_STATE: [
    "A file in which a member stores its votes or its cluster's identity is damaged. Without it, the member cannot vote safely.",
    'Run `aeron repair` for the member while the others have a leader. On the only member, delete the file instead.',
  ],
  INVALID_PAGE_SIZE: [
    'The page size of log buffers is not a power of two, or beyond its limits.',
    'Correct `aeron.file.page.size`.',
  ],
  INVALID_PATH: ['A disk of a simulated host has an invalid path.', 'Use an absolute path without / at its end.'],
  INVALID_POSITION: [
    'The recording or the stream has no such position, or no message begins there.',
    'Use a position that a header, a recording descriptor or the archive has given.',
  ],
  INVALID_RANGE: [
    'The options of a table range are wrong, its rows do not fit into one array, or a loop over `scan()` added a row ahead of itself.',
    'The message names the option. Pass over many rows with `scan()`. To write freely in a loop, use `range()`.',
  ],
  INVALID_RECORDING_LOG: [
    'The file `recording.log` of a member is damaged, or does not have a snapshot of each service.',
    'Check `serviceCount`. If it is right, delete the file: the member then rebuilds it from its archive.',
  ],
  INVALID_RECOVERY_STATE: [
    'The counter that tells services how to recover is damaged, or there are more services than it can describe.',
    'Lower `serviceCount`, or restart the driver and the node.',
  ],
  INVALID_RELEASE: [
    'A release file is damaged, too long, or has a newer format.',
    'Copy it again, or rebuild it with `aeron build`.',
  ],
  INVALID_REQUEST: [
    'A request to a gateway has an invalid header or parameter, or has ended early.',
    'Correct what the message names.',
  ],
  INVALID_RESOLUTION_ENTRY: [
    'A name or address of the name resolution between drivers has an invalid length.',
    'Choose a shorter `aeron.driver.resolver.name`.',
  ],
  INVALID_ROW: [
    'A row does not match the schema of its table, has more than 1 MiB, or changes its key.',
    'Fix the field that the message names. Convert values in the validator of the input, not in the schema of the table.',
  ],
  INVALID_SERVICE_ID: [
    'The snapshot has no state for a service of this number.',
    'Number the services from 0, and give the consensus module their number as `serviceCount`.',
  ],
  INVALID_SNAPSHOT: [
    'A snapshot is damaged, incomplete, or not what the member expects.',
    '`aeron cluster-tool <dir> invalidate-latest-snapshot` lets the member start from the one before.',
  ],
  INVALID_STANDBY_SNAPSHOT: [
    'A standby has reported a snapshot that cannot be entered in the recording log.',
    'Check the standby that has sent it: the message has its values.',
  ],
  INVALID_STATE_PATH: [
    'A path into the state of a service cannot be read. It is parsed, and never run as code.',
    'Write it like `accounts.get("ada").history[0]`.',
  ],
  INVALID_TERM_LENGTH: [
    'A term length is not a power of two, or beyond its limits.',
    'Use a power of two from 64k to 1g, in the channel or in `aeron.term.buffer.length`.',
  ],
  INVALID_USER: [
    'The user of a call has no valid `id`, is too large, or does not match `user` of the definition.',
    'Correct what `authenticate` of the gateway returns.',
  ],
  INVARIANT_BROKEN: [
    'A simulation has found a violated invariant.',
    'Run it again with the same seed to see the events before it.',
  ],
  LEADER_CHANGED: [
    'Another leader was elected before the cluster has answered an administrative request.',
    'Repeat the request. The former leader may already have executed it.',
  ],
  LEADER_SILENT: [
    'A new member has requested a copy of the log and the snapshots from the leader, and received no response.',
    'Nothing: the member gets the log in the ordinary way.',
  ],
  LOG_BUFFER_UNAVAILABLE: [
    'The client cannot map the file of a stream into its memory, so it does not have the stream.',
    'The cause has the reason: usually too little memory, or a directory that the client may not read.',
  ],
  LOG_CLOSED: [
    'The member was about to write to the log, but is no longer the leader.',
    'Nothing: another leader is being elected.',
  ],
  LOG_FULL: [
    'The log of the cluster has reached the maximum position that its term length allows.',
    'Choose a greater term-length in `logChannel`, and start a new cluster from the latest snapshot.',
  ],
  LOG_PURGED: [
    'The directory no longer has the part of the log that was asked for, or never had it.',
    'Use a backup from that time. To keep the whole log, turn off `purgeLog`.',
  ],
  LOG_UNAVAILABLE: [
    'A follower cannot subscribe to the log of the leader.',
    'Check the log endpoint of the member in `clusterMembers`, and that its port is free.',
  ],
  LONG_PACKETS_LOST: [
    'Short datagrams reach a peer, and long ones do not. The driver sends those in pieces if the peer can join them.',
    'Set `aeron.mtu.length` to the value in the message, on both sides.',
  ],
  LOST_RECORDING_LOG: [
    'The file `recording.log` of a member is missing or empty, and its archive does not have all the data needed to recreate it.',
    'If the other members can elect a leader, run `aeron repair` for this one. Otherwise restore all members from one backup.',
  ],
  LOW_STORAGE: [
    'The file system of the driver has little free space left.',
    'Free some space before no more streams can be added. `aeron.low.file.store.warning.threshold` sets when to warn.',
  ],
  MALFORMED_COMMAND: [
    'The driver does not understand a command of a client.',
    'Use compatible versions of client and driver.',
  ],
  MALFORMED_DATA: [
    'The encoded input or result of a call, or the state of a service, is damaged or has another format.',
    'Use compatible versions. If they are, check which other programs send to the service.',
  ],
  MALFORMED_MESSAGE: [
    'A message between components of a cluster is truncated, or has an invalid value.',
    'Use compatible versions. If they are, check which other programs send to the channel.',
  ],
  MALFORMED_RECORD: [
    'A buffer between a driver and its clients is damaged.',
    'Restart the driver and its clients. A program that writes to the files of the driver may be the cause.',
  ],
  MARK_FILE_CLUSTER: [
    'The directory belongs to a cluster with another `clusterId`.',
    'Give each cluster directories of its own, or delete the mark file to use this one for the other cluster.',
  ],
  MARK_FILE_HEADER_LENGTH: [
    'The names and channels of the component do not fit into its mark file.',
    'Shorten the directory name or the channels that the message names.',
  ],
  MARK_FILE_TYPE: [
    'The mark file belongs to another kind of component.',
    'Give consensus module, services and backups directories or `serviceId`s of their own.',
  ],
  MARK_FILE_VERSION: [
    'The mark file was written by a version whose format this one does not read.',
    'Use the version that wrote it, or delete the file when its component does not run.',
  ],
  MAX_POSITION_EXCEEDED: [
    'A stream has reached the maximum position that its term length allows.',
    'Add a new publication or connect again. A greater term-length makes it last longer.',
  ],
  MAX_RECORDINGS: [
    'The archive has reached its maximum number of concurrent recordings.',
    'Stop recordings that are no longer needed, or raise `aeron.archive.max.concurrent.recordings`.',
  ],
  MAX_REPLAYS: [
    'The archive has reached its maximum number of concurrent replays.',
    'Stop replays that are no longer read, or raise `aeron.archive.max.concurrent.replays`.',
  ],
  MEMBERS_DIFFER: [
    'The service of one member has had other results than the others, or has been given another log.',
    'The message says which member is wrong, if that is known. See When members differ, for [the kit](../operate/divergence.md) or [a plain service](../operate/divergence.md#clustered-services).',
  ],
  MEMORY_FULL: [
    'The members have almost no memory left for data, and only apply calls that remove some. Or a replay for `aeron state`, `history` or `what-if` has too little. Or too many long results of queries are waiting on the leader.',
    'Remove data that is no longer needed, or start all members with more memory: `NODE_OPTIONS=--max-old-space-size=8000` is 8 GB. Repeat a refused query later.',
  ],
  MESSAGE_LOST: [
    'In `testCluster` or `simulate`, a message or its reply was lost with a leader or a session. The service may have handled it.',
    '`simulate` continues with the next step. Send the message again only if the service recognizes duplicates.',
  ],
  MESSAGE_TOO_LONG: [
    'A message is longer than its stream allows.',
    'Split it, or choose a greater term-length: a message can be as long as an eighth of it, at most 16 MiB.',
  ],
  MISPLACED_BLOCK: [
    'A block of messages was offered whose headers do not continue the stream.',
    'Offer blocks in order, as they were polled from a stream with the same session, stream and terms.',
  ],
  MISSING_LOG_BUFFER: [
    'The file of a stream was deleted before the client could open it.',
    'Add the publication or subscription again. Do not delete files of a running driver.',
  ],
  MISSING_OBJECT: [
    'An object of a backup in S3 does not exist.',
    'Recover it from an earlier version or a replica of the bucket. Check that no lifecycle rule deletes backups.',
  ],
  MISSING_RELEASE: [
    'A release file is not on this machine, or is no longer stored in the cluster.',
    'Copy it from another member or from the build, or deploy the file again.',
  ],
  MISSING_SEGMENT: [
    'A file of the recording is not in the directory of the archive.',
    'Restore the file, or replay from a later position. `aeron archive-tool <dir> verify` shows what is there.',
  ],
  MODULE_FAILED: [
    'A custom name resolver, flow control or congestion control threw an error or returned an invalid value.',
    'Fix the function that the message names, and restart the driver.',
  ],
  NEW_LEADER_TIMEOUT: [
    'The client has lost the leader of the cluster, and has found no new one in time.',
    'Check that more than half of the members run, then connect again. `newLeaderTimeoutNs` sets how long the client searches.',
  ],
  NODE_ENDED: ['The node was told to end before it had started.', 'Nothing.'],
  NODE_STATE_VERSION: [
    'The file `node-state.dat` was written by a version whose format this one does not read.',
    'Use the version that wrote it.',
  ],
  NOT_ACTIVE_YET: [
    'The active version of the service does not have this command or query, and a later one is expected. The call was not applied.',
    'Call again when all members have the new version, and have switched to it.',
  ],
  NOT_CLAIMED: [
    'A place in a ring buffer was committed or aborted for a second time.',
    'Call either `commit` or `abort`, once for each claim.',
  ],
  NOT_DETERMINISTIC: [
    'A service has used a source that differs between members, such as the clock, random numbers or files.',
    'The message has the line, and what to use instead. `unguarded` is for code that does not change the state, such as logging.',
  ],
  NOT_PLAIN_DATA: [
    'A service or a client of it has used a value that cannot be stored or sent: a function, a class instance, a circular reference, or an object in two places of the state.',
    'Use plain objects, arrays, Maps, Sets, dates, bytes and primitive values. The message names the path to the value.',
  ],
  NOT_SUPPORTED: ['The operation does not exist for this kind of stream.', 'The message says what it is for.'],
  NO_LEADER_ENDPOINT: [
    'A member was elected leader whose ingress endpoint the client does not know.',
    'List all members in `ingressEndpoints`.',
  ],
  NO_LIVE_STREAM: [
    'A persistent subscription finds no publisher on its live channel. It keeps following the recording.',
    'Check that the publisher runs, and that `liveChannel` reaches it.',
  ],
  NO_NATIVE_PLATFORM: [
    'Drivers, clients and archives do not run on this machine, a feature needs Node.js instead of Bun or Deno, or the package @koromix/koffi-* is missing.',
    'Use Node.js 26 or later, on Linux, macOS or Windows on x64 or arm64, and install with optional dependencies.',
  ],
  NO_PLATFORM: [
    'No platform is set, so there is no clock, network or file system.',
    "Import 'aeron-ts' or 'aeron-ts/launch', or give the component a `platform`.",
  ],
  NO_REPLY: [
    'In `testCluster` or `simulate`, the service has not replied within 5 s of virtual time.',
    'Use `send` for a message without a reply, and `advance` to reach a later timer.',
  ],
  OBJECT_EXISTS: [
    'Another process has written an object of the same name to the backup store.',
    'Run only one backup for each prefix.',
  ],
  OTHER_VERSION: [
    'Another version of the service wrote this part of the log than the one that is to show its history, or to take a snapshot.',
    'Give the module of that version with `--service`, or make that version `previous` of the definition.',
  ],
  OUTBOX_FULL: [
    'An effect has `maxPending` requests without an outcome. The call changed nothing.',
    '`aeron effects` shows whether workers are missing or failing. Call again later, or raise `maxPending`.',
  ],
  OUT_OF_BOUNDS: [
    'An offset and length reach beyond a buffer, or an offset is not aligned.',
    'Correct the offset or the length. The message has the capacity.',
  ],
  OUT_OF_RANGE: ['A number is beyond its limits.', 'The message has the limits.'],
  OVERLOADED: [
    'The cluster gets more calls than it can answer in time. This call or message was not sent, because it would miss its `deadline`, or because it has a signal and others of the same client are timing out.',
    'Call again after a random pause, or with a longer `deadline`. If it persists, reduce the load or make the handlers faster.',
  ],
  PEER_REFUSED: [
    'A secured driver has dropped a datagram that was not encrypted, not authentic or not permitted.',
    'If the sender that the message names is yours, give it current credentials of this cluster.',
  ],
  PENDING_MESSAGES_FULL: [
    'A service has sent messages to its own cluster faster than they are written to the log.',
    'Send fewer at a time, and the next ones when the first were delivered.',
  ],
  PENDING_SETUPS_LIMIT: [
    'More new streams begin at the same time than the driver can prepare, so some have to wait.',
    'Nothing, if they are received after a while. Otherwise check for a sender that keeps opening new sessions.',
  ],
  PRINCIPAL_TOO_LONG: [
    'The authenticator has given a client a principal that is too long for the log.',
    'Return a shorter one from the authenticator.',
  ],
  PUBLICATION_ERROR: [
    'A receiver has reported an error to the publisher of its stream.',
    'The message has the address of the receiver and its reason.',
  ],
  PUBLICATION_MISMATCH: [
    'A publication was added with other parameters than the one that exists for this channel and stream.',
    'Use the same parameters everywhere, or an exclusive publication.',
  ],
  PUBLICATION_REVOKED: [
    'The publisher has revoked its stream, and data that was not read yet is lost.',
    'Nothing, if the publisher intended this.',
  ],
  QUERY_FAILED: [
    'The thread for slow queries could not start, or a reply was lost and the query can no longer run before the later commands of its client.',
    'Read the reason in the message, and ask again.',
  ],
  QUERY_TIMEOUT: [
    'A query was ended, because it had no result within `limits.queryTimeoutMs`, or blocked the leader for too long.',
    'Check it for an endless loop, or request less data. See [the limits](../build/slow-handlers.md#queries-that-never-return).',
  ],
  READ_ONLY_STATE: [
    'A query has tried to change the state, or a command has changed a part of a row without writing it. Nothing was changed.',
    'Make the query a command, pass the part to `update`, or change a copy. The message names the place.',
  ],
  RECORDING_MISMATCH: [
    'The recording log of a member has its terms in another recording of the archive.',
    'Use the archive directory that belongs to the cluster directory, or run `aeron repair`: the member then copies the log.',
  ],
  REENTRANT: [
    'The archive client was polled from within its own callback.',
    'Send requests from the callback, and wait for their answers after it.',
  ],
  RELEASE_LOAD_FAILED: [
    'The code of a release threw an error or timed out while loading.',
    'Fix the code outside the handlers that the stack trace shows, and deploy again.',
  ],
  REPLAY_FAILED: [
    'The log of the cluster cannot be replayed from or up to the position that it needs.',
    'Look into the error log of the archive. The member tries again in its next election.',
  ],
  REPLICATION_CONNECTION_FAILURE: [
    'The archive cannot reach the other archive, from which it should copy a recording.',
    'Check that the other one runs, and `srcControlChannel`.',
  ],
  REPLICATION_FAILED: [
    'The log could not be copied from another member.',
    'Check that the archive endpoint of that member can be reached. The member tries again in its next election.',
  ],
  RESOURCE_TEMPORARILY_UNAVAILABLE: ['The driver is still closing a socket for this channel.', 'Add it again.'],
  RESTORE_REFUSED: [
    'A backup or data directory cannot be restored as requested: it is missing or damaged, belongs to another cluster or timeline, or the target already has data.',
    'Follow the message: choose another backup, or an empty target directory.',
  ],
  RESULT_FORGOTTEN: [
    'A call was applied, or may have been, and its result is no longer available, or is too long for the client.',
    'Ask the service for the state. Connect with a greater `maxMessageLength` if the results are long.',
  ],
  RESULT_TOO_LONG: [
    'A result is longer than its limit: by default 16 MiB for a query, and 120 KiB for a command or for a client of an earlier version.',
    'Return less, or in several calls, or raise `limits.maxResultLength`. For a command, raise `maxMessageLength` of the client too.',
  ],
  ROLLOUT_STOPPED: [
    'A rolling upgrade stopped because a check or a step failed.',
    'The message lists the members that were replaced. Fix the cause, and run the rollout again.',
  ],
  SBE_RANGE: ['A value does not fit its field of an SBE message.', 'The message has the limits.'],
  SBE_SCHEMA: ['An SBE schema is not valid.', 'Correct the line that the message names.'],
  SBE_XML: ['An SBE schema is not well-formed XML.', 'Correct the line that the message names.'],
  SEND_FAILED: [
    'The system has refused to send a datagram. The driver continues, and retransmits the data if a receiver misses it.',
    'Check the route and the firewall if it lasts, and run `aeron doctor`.',
  ],
  SERVICE_LATE: [
    'A service has not joined the log of the new leadership term in time.',
    'Wait, if it is busy. Restart the node if it hangs in one of its callbacks.',
  ],
  SERVICE_SILENT: [
    'The service has thrown an error in `onSessionMessage`, so the client gets no answer.',
    'Catch errors that clients can cause in the service, and send them a response.',
  ],
  SERVICE_UNREACHABLE: [
    'The consensus module cannot send to its services.',
    'Check that the containers run and have the same `controlChannel` and `serviceStreamId`.',
  ],
  SESSION_CLOSED: [
    'The cluster has closed the session of this client.',
    'The message has the reason. After a timeout, send keep-alives more often or raise `sessionTimeoutNs`.',
  ],
  SESSION_FAILED: [
    'The member could not open a session for a client.',
    'The cause has the reason, usually an `egressChannel` of the client that cannot be reached.',
  ],
  SESSION_LIMIT: [
    'More publishers send to one stream than the driver may receive.',
    'Raise `aeron.driver.stream.session.limit`, or check for a sender that keeps opening new sessions.',
  ],
  SESSION_REFUSED: [
    'The cluster does not open a session for this client.',
    'The message has the reason: for instance the limit of sessions, or an incompatible version.',
  ],
  SIMULATION_STUCK: [
    'Code that runs in a simulation waits for something that cannot happen any more, or without letting time pass.',
    'Wait with an idle strategy that parks.',
  ],
  SKIP_REFUSED: [
    '`aeron skip` could not confirm that no member has applied the call.',
    'Start or restart the members that the message names, and run the command again.',
  ],
  SNAPSHOT_FAILED: [
    'A snapshot could not be taken, or not be copied from a standby. The member continues without it.',
    'The cause has the reason. Fix it, and take another one: `aeron cluster-tool <dir> snapshot`.',
  ],
  SNAPSHOT_NOT_CONNECTED: [
    'The archive does not record the snapshot of a service.',
    'Check that the archive runs and has free space.',
  ],
  SNAPSHOT_NOT_REPLAYED: [
    'The archive does not replay a snapshot for the tool.',
    'Check that the member runs. Another `aeron.cluster.tool.replay.channel` helps if its port is in use.',
  ],
  SQL_FAILED: [
    'A statement for `aeron sql` or the console is invalid, would write, or has exceeded a limit of time, memory or size.',
    'The message names the mistake or the limit. `aeron sql` without a statement lists the tables and their columns.',
  ],
  STALE_STATE: [
    'A handler has used a part of the state that it got in an earlier call, or after it had ended, or has read the declaration of a table.',
    'Read the state from the first parameter in each call. Handlers are not async, and keep nothing in variables.',
  ],
  STANDBY_BEHIND: [
    'The members have purged the part of the log that a standby with services needs next.',
    'Start the standby again, as `aeron standby` does by itself. It then begins with the latest snapshot of the members.',
  ],
  STANDBY_LATE: [
    'A standby could not show that its state is as recent as `maxLag` requires, so a query was not answered.',
    'Check its link to the members, and that a majority of them is running. Or raise `maxLag` or `giveUpAfter`.',
  ],
  STANDBY_REFUSED: [
    'A majority of the members lacks the end of the log that a standby has: they are another cluster, or were restored.',
    'The directory of the standby is unchanged, and may have what the cluster has lost. Keep it, and give the standby an empty one.',
  ],
  START_FAILED: [
    'A component or service could not start.',
    'The cause, or the error log of the component, has the reason.',
  ],
  STATE_MISMATCH: [
    'The stored state, or a pending timer or effect, does not fit the new code. The previous code keeps its data.',
    'Add the migration or keep the handler that the message names.',
  ],
  STATE_TOO_LARGE: [
    'A command or a timer of a service would let its state, with results, timers and topics, grow beyond the limit.',
    'Remove data that is no longer needed, or raise `limits.maxStateLength` if the members have the memory.',
  ],
  STORAGE_SPACE: [
    'The file system has no space for a new stream or recording, or the disks of a cluster have none for a call, which was not applied.',
    'Free some space, choose shorter terms or segments, or use sparse files. Then make the call again.',
  ],
  STORE_FULL: ['The backup store is out of space, or over its quota.', 'Free space, or raise the quota.'],
  STORE_REFUSED: [
    'The backup store cannot be used with this address, bucket or access key.',
    'Follow the message, which names the variable or permission to check.',
  ],
  STORE_UNAVAILABLE: [
    'The backup store is unreachable, stalls or reports internal errors, and retries have not helped.',
    'Check the store, its free space and AWS_ENDPOINT_URL.',
  ],
  STREAM_MISMATCH: [
    'The live stream of a persistent subscription is not the stream in its recording.',
    'Check `recordingId`, `liveChannel` and `liveStreamId`. A restarted publisher must extend the recording.',
  ],
  THREAD_ENDED: [
    'The thread of a component has exited before the component had ended.',
    'Check its output. A service must not end its process itself.',
  ],
  TIMELINE_CHANGED: [
    'The cluster was restored or recovered while a call was in flight. The call was applied once or not at all.',
    'Query the state, or repeat the call with its idempotency key.',
  ],
  TIMER_KEY_IN_USE: [
    'A handler has scheduled a timer with the key of a pending timer of another name.',
    'Give each timer its own key, or call `ctx.cancel(key)` first.',
  ],
  TIME_UNIT: [
    'The log or the snapshot uses another time unit than the clock of this member.',
    'Use the same `clusterClock` on all members.',
  ],
  TOO_MANY_DESTINATIONS: [
    'A channel has reached its maximum number of destinations, and refuses another one.',
    'Remove some, or raise the limit that the message names.',
  ],
  TOO_MANY_KEYS: [
    'The idempotency keys that the service remembers fill `limits.maxKeysLength`, so a call with a new key was not applied.',
    'Call again when older keys have expired. Raise that limit, or shorten `limits.keyTimeoutMs`.',
  ],
  TOO_MANY_NEIGHBORS: [
    'Name resolution between drivers has reached its limit of names or neighbors, and ignores new ones.',
    'Raise `resolverNeighborLimit`, or check who sends to the port of `resolverInterface`.',
  ],
  TOO_MANY_RECEIVERS: [
    'More receivers join a stream than its flow control can track.',
    'Use `fc=max`, or spread the receivers over several streams.',
  ],
  TOO_MANY_SIGNALS: [
    'A program iterates over signals of the archive more slowly than they arrive.',
    'Do the slow work outside of the loop.',
  ],
  TOO_MANY_SUBSCRIPTIONS: [
    'A connection or a gateway has reached its limit of open topics and watches.',
    'End those that are no longer needed, or raise the limit that the message names.',
  ],
  TOO_MANY_TIMERS: [
    'A service has reached its maximum number of timers, and a handler has requested another one.',
    'Cancel those that are not needed, or raise `limits.maxTimers`.',
  ],
  TOO_MANY_TOPICS: [
    'A service has reached its maximum number of topics, and a handler has published to another one.',
    'Use fewer topics, or raise `limits.maxTopics`.',
  ],
  TOO_MANY_WATCHES: [
    'A client, a connection or the leader has reached its maximum number of live queries.',
    'End the watches that are no longer needed, or watch one query that returns several results.',
  ],
  TOPIC_GAP: [
    'The program did not follow a topic for longer than the history of the service reaches back.',
    'Ask the service for the state and follow again, or declare a longer history for the topic.',
  ],
  TOPIC_RESET: [
    'The cursor of a subscriber is from another cluster or timeline, or beyond the newest message, as after a restore.',
    'Query the state and follow again, or set `onReset` to continue with new messages.',
  ],
  TORN_RECORDING: [
    'The archive was killed while it wrote a recording, and has truncated the recording after its last complete message.',
    'Nothing: no position that the archive had acknowledged is lost.',
  ],
  UNALIGNED: ['A buffer does not begin at a multiple of 8 bytes.', 'Copy the bytes, or choose another offset.'],
  UNAUTHENTICATED: [
    'A call or subscription needs a user, or the login is invalid or has expired.',
    'Log in, or refresh the token, and try again.',
  ],
  UNAUTHORISED_ACTION: [
    'The client is not authorised to send this request to the archive.',
    'Use other credentials, or change `authorisationServiceSupplier` of the archive.',
  ],
  UNEXPECTED: [
    'A component has ended with an error that has no code.',
    'The message and its stack say where it comes from. If it is not your code, please report it.',
  ],
  UNKNOWN_CALL: [
    'The service has no command or query of this name.',
    'Update the members before the clients, and check that the client is for this service.',
  ],
  UNKNOWN_CLUSTER: [
    'The driver has a consensus module, but of another `clusterId`. The service waits.',
    'Give service container and consensus module the same `clusterId`.',
  ],
  UNKNOWN_CODE_VALUE: [
    'The driver or the archive has responded with an error code of a later version.',
    'The message has the reason, `errorCode` the number.',
  ],
  UNKNOWN_COMMAND_TYPE_ID: [
    'The driver does not know a command of a client.',
    'Run a version of the driver that is as new as that of its clients.',
  ],
  UNKNOWN_COUNTER: ['There is no counter of this id, or it was closed.', 'Use ids of counters that exist.'],
  UNKNOWN_EFFECT: [
    'The service declares no effect of this name, or no pending effect has this key.',
    'Declare it in `effects`, or take a key from `aeron effects`.',
  ],
  UNKNOWN_HOST: [
    'A host name has no address.',
    'Correct the name, or make it known on the machine of the media driver, by DNS or in /etc/hosts.',
  ],
  UNKNOWN_PUBLICATION: ['The driver has no publication of this id, or it was closed.', 'Add it again.'],
  UNKNOWN_RECORDING: [
    'The archive has no such recording, or it was marked invalid.',
    'List the recordings. If a member reports this for its log, its archive and cluster directories do not belong together.',
  ],
  UNKNOWN_REPLAY: ['The archive has no such replay, or it has ended.', 'Nothing, if you wanted to stop it.'],
  UNKNOWN_REPLICATION: ['The archive has no such replication, or it has ended.', 'Nothing, if you wanted to stop it.'],
  UNKNOWN_SCHEMA: [
    'A stream carries messages of another SBE schema than its reader expects.',
    'Give each application channels and stream ids of its own, or set an extension that reads the messages.',
  ],
  UNKNOWN_SERVICE: [
    'A message comes from a service whose number is not below `serviceCount`.',
    'Number the services from 0, and give the consensus module their number as `serviceCount`.',
  ],
  UNKNOWN_SESSION: [
    'The cluster has no such session, or it was closed.',
    'Look a session up with `getClientSession` before you use its id.',
  ],
  UNKNOWN_STATE_PATH: [
    'The state of the service has no value at this path, or had none at that moment, or its definition hides it.',
    'The message shows what is there instead.',
  ],
  UNKNOWN_SUBSCRIPTION: ['Driver or archive have no subscription of this id, or it was closed.', 'Add it again.'],
  UNKNOWN_TERM: [
    'The recording log has no entry for this leadership term.',
    'Restart the member. If the error comes back, run `aeron repair`: it then copies the log from the others.',
  ],
  UNKNOWN_TIMER: [
    'The service does not define a timer of this name. If an older version did, its timer has expired and was dropped.',
    'Correct the name, or keep a timer in the definition until none of them is pending.',
  ],
  UNKNOWN_TOPIC: [
    'A handler has published to a topic, or a request to a gateway has asked for one, that the service does not declare, although it declares others. A handler cannot publish to a `tableTopic`, and `project` needs one for its table.',
    'Correct the name, or declare it in `topics`. A service that declares none may publish to any.',
  ],
  UNSAFE_INTEGER: [
    'A 64-bit number is too large for a JavaScript number.',
    'Read it as a bigint. If it is a position or a time, its source is damaged.',
  ],
  UNSUPPORTED_MEDIA_TYPE: [
    'A request to a gateway has a body that is not declared as JSON.',
    'Send `Content-Type: application/json`.',
  ],
  UNUSED: ['The driver has reported an error without a code.', 'The message has the reason.'],
  UPGRADE_FAILED: [
    'A service does not switch to its next version: the migration has failed, or the members have different definitions. The old version continues.',
    'Correct what the message names, and replace the members again; or go back to the old program.',
  ],
  WRONG_CLUSTER: [
    'Another cluster answers at the addresses to which a client was connected.',
    'Start the members with their original data, or connect again if the cluster was replaced on purpose.',
  ],
  WRONG_METHOD: [
    'A request to a gateway has a method that its path does not take.',
    'Use POST for commands and queries, and GET for topics.',
  ],
  WRONG_RESOURCE: [
    'An id that belongs to another kind of resource was given to the client.',
    'Pass ids of `asyncAddPublication` to `getPublication`, and so on.',
  ],
  WRONG_SERVICE: [
    'The cluster runs another service than the client was made for.',
    'Correct the `members` or the `service` of the client.',
  ],
} as const satisfies Readonly<Record<string, readonly [whatHappened: string, whatToDo: string]>>;

/** An error code of the table. */
export type KnownErrorCode = keyof typeof ERROR_CODES;

/** The code of an error: one of the table, or one that a program defines for its own errors. */
export type AeronErrorCode = KnownErrorCode | (string & {});
