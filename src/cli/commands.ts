import { SBE_RULES } from '../sbe/rules/mod.ts';
import { BACKUP_COMMANDS } from './backup-commands.ts';
import { type Command, command } from './command.ts';
import { DEPLOYMENT_COMMANDS } from './deployment-commands.ts';
import { address, count, credentials, duration, list, modulePath, moment, oneOf, text, toggle } from './flags.ts';
import { printVersion } from './help.ts';
import { inspectFlags } from './inspect-flags.ts';
import { RELEASE_COMMANDS } from './release-commands.ts';
import {
  observesMembers,
  queriesState,
  readsState,
  replaysLog,
  runsClusterTool,
  SERVES_CLIENTS,
  showsMembers,
} from './targets/uses.ts';
import { TRANSFER_COMMANDS } from './transfer-commands.ts';

const SHOW_FLAGS = {
  json: toggle('prints one line of JSON; docs/reference/tools.md lists its fields'),
  watch: toggle('prints again every second, until Ctrl-C'),
};
const DESCRIBE_FLAGS = {
  json: toggle('prints the output of `describe` as one line of JSON; docs/reference/tools.md lists its fields'),
  watch: toggle('prints it again every second, until Ctrl-C'),
};
const MESSAGES_FLAG = {
  json: toggle('prints a line of JSON for each message; docs/reference/tools.md lists its fields'),
};

const tls = {
  'tls-cert': text('serves HTTPS with this PEM certificate chain, which is reloaded when it changes', 'file'),
  'tls-key': text('the private key of the certificate', 'file'),
};

const SERVICE_FLAG = {
  service: modulePath('the module that exports the service; by default from service.json'),
};
const REMOTE_FLAGS = {
  members: list('reads this cluster over the network, instead of a directory', 'addresses'),
  credentials,
};
const RANGE_FLAGS = {
  from: moment('the start of the range; by default the oldest entry'),
  to: moment('the end of the range; by default the newest entry'),
};
const HISTORY_DETAILS =
  'The directory is that of a member, which may be running, a standby or a backup; by default that of a local member of the target or of `aeron dev`. It is only read, but the code of the service ' +
  "runs. A moment is a time (14:03, yesterday, 2h, '2026-01-31 14:03:20'), a position of the log, or the id of a call. See " +
  'docs/operate/history.md.';

const REMOTE_DETAILS = `${HISTORY_DETAILS} Without a local member of the target, it reads a temporary copy of the cluster.`;
const INTERRUPTED = 'Interrupted. The copy of the cluster was deleted.';

const COMPONENT_WORDS = '[-Dname=value ...] [properties file ...]';
const COMPONENT_DETAILS =
  'Properties on the command line override those in files, and both override environment variables (aeron.dir, ' +
  'AERON_DIR). docs/reference/configuration.md in the package lists all of them. Ctrl-C stops the process.';

/** The options that every archive needs. */
const ARCHIVE_CHANNELS =
  '-Daeron.archive.control.channel=aeron:udp?endpoint=localhost:8010 ' +
  '-Daeron.archive.replication.channel=aeron:udp?endpoint=localhost:0';

const DRIVER_WORDS = '[-Daeron.dir=<directory of the driver>]';

export const COMMANDS: readonly Command[] = [
  command({
    names: ['new'],
    group: 'service',
    words: '<folder>',
    flags: {
      template: text(
        'ledger (the default): a minimal service; shop: a web application with login, payments and a live page; clustered-service: an Aeron ClusteredService with an SBE schema',
        'name',
      ),
    },
    summary: 'creates a project with a replicated service, its tests and a client',
    example: 'new my-service',
    run: async (line) => (await import('./service/new-project.ts')).newProject(line),
  }),
  ...RELEASE_COMMANDS,
  ...TRANSFER_COMMANDS,
  command({
    names: ['target'],
    group: 'cluster',
    words: '[list | add <name> [members]]',
    flags: {
      backup: text('where its backups go: s3://bucket/prefix, or a folder', 'url'),
      origin: text('its public address, such as https://shop.example.com', 'url'),
      credentials: text("the operator's key; credentials/operator.key by default", 'file'),
      data: text(
        "the option `dir` of its members, on their machines; the project's folder `data` by default",
        'directory',
      ),
    },
    summary: 'lists the clusters of this project, or records one for --target',
    example: 'target add production a:9000,b:9000,c:9000 --backup s3://backups/shop',
    details:
      'Targets are kept in package.json. Adding one again changes only the given fields. AERON_TARGET sets a default for ' +
      '--target. See docs/operate/targets.md.',
    run: async (line) => (await import('./targets/target-command.ts')).target(line),
  }),
  ...DEPLOYMENT_COMMANDS,
  command({
    names: ['media-driver'],
    group: 'components',
    words: COMPONENT_WORDS,
    summary: 'a media driver',
    example: 'media-driver -Daeron.dir=/dev/shm/aeron-a',
    details: COMPONENT_DETAILS,
    run: async (line) => (await import('./components/media-driver.ts')).mediaDriver(line),
  }),
  command({
    names: ['archive'],
    group: 'components',
    words: COMPONENT_WORDS,
    summary: 'an archive on a running media driver',
    example: `archive ${ARCHIVE_CHANNELS}`,
    details: COMPONENT_DETAILS,
    run: async (line) => (await import('./components/archive.ts')).archive(line),
  }),
  command({
    names: ['archiving-media-driver'],
    group: 'components',
    words: COMPONENT_WORDS,
    summary: 'a media driver and an archive in one process',
    example: `archiving-media-driver ${ARCHIVE_CHANNELS}`,
    details: COMPONENT_DETAILS,
    run: async (line) => (await import('./components/archiving-media-driver.ts')).archivingMediaDriver(line),
  }),
  command({
    names: ['clustered-media-driver'],
    group: 'components',
    words: COMPONENT_WORDS,
    summary: 'a cluster member without its services: media driver, archive and consensus module in one process',
    example: 'clustered-media-driver member0.properties',
    details: COMPONENT_DETAILS,
    run: async (line) => (await import('./components/clustered-media-driver.ts')).clusteredMediaDriver(line),
  }),
  command({
    names: ['consensus-module'],
    group: 'components',
    words: COMPONENT_WORDS,
    summary: 'the consensus module of a cluster member, on a running media driver and archive',
    example: 'consensus-module member0.properties',
    details: COMPONENT_DETAILS,
    run: async (line) => (await import('./components/consensus-module.ts')).consensusModule(line),
  }),
  command({
    names: ['clustered-service-container'],
    group: 'components',
    words: COMPONENT_WORDS,
    flags: {
      service: modulePath('the module whose default export is the service'),
      definition: modulePath('the module that exports a service of aeron-ts/kit'),
    },
    summary: 'a service of a cluster member',
    example: 'clustered-service-container --service src/service.ts member0.properties',
    details: COMPONENT_DETAILS,
    run: async (line) => (await import('./components/clustered-service-container.ts')).clusteredServiceContainer(line),
  }),
  command({
    names: ['doctor'],
    group: 'cluster',
    words: '[-Dname=value ...] [properties file ...] [directory ...]',
    cluster: observesMembers,
    flags: { json: toggle('prints one line of JSON; docs/reference/tools.md lists its fields') },
    summary: 'checks this machine, launch options and running components for problems',
    example: 'doctor member0.properties',
    details:
      'Pass it the options of a component before you start it. Without a directory, it examines all components that run ' +
      'on this machine. See docs/operate/troubleshooting.md.',
    exitCodes: '0: no problem was found; 1: there are problems',
    run: async (line) => (await import('./doctor/doctor.ts')).doctor(line),
  }),
  command({
    names: ['top'],
    group: 'cluster',
    words: '[directory ...]',
    cluster: observesMembers,
    flags: SHOW_FLAGS,
    summary: 'shows the activity of members, archives and media drivers, updated every second on a terminal',
    example: 'top node0',
    details: 'With no arguments, it discovers local processes.',
    run: async (line) => (await import('./cluster/top.ts')).top(line),
  }),
  command({
    names: ['explain'],
    group: 'cluster',
    words: '[directory | event log ...]',
    cluster: observesMembers,
    flags: { json: toggle('prints one line of JSON; docs/reference/tools.md lists its fields') },
    summary: 'explains why a cluster has no leader, why a member is missing, or why a client was refused',
    example: 'explain node0 node1 node2 node0/events.log',
    details: 'With no arguments, it discovers local processes. See docs/operate/troubleshooting.md.',
    run: async (line) => (await import('./cluster/explain.ts')).explainCluster(line),
  }),
  command({
    names: ['aeron-stat', 'stat'],
    group: 'streams',
    words: `${DRIVER_WORDS} [watch=false] [delay=<seconds>] [type=<pattern>] ...`,
    flags: SHOW_FLAGS,
    summary: 'prints the counters of a media driver, every second unless watch=false',
    example: 'aeron-stat watch=false stream=^1001$',
    details:
      'Regular expressions choose counters: type=, identity=, session=, stream= and channel=. delay= is the time between ' +
      'two updates.',
    run: async (line) => (await import('./streams/aeron-stat.ts')).aeronStat(line),
  }),
  command({
    names: ['error-stat'],
    group: 'streams',
    words: DRIVER_WORDS,
    flags: SHOW_FLAGS,
    summary: 'prints the distinct errors of a media driver, even if it has stopped',
    example: 'error-stat -Daeron.dir=/dev/shm/aeron-a',
    run: async (line) => (await import('./streams/error-stat.ts')).errorStat(line),
  }),
  command({
    names: ['loss-stat'],
    group: 'streams',
    words: DRIVER_WORDS,
    flags: SHOW_FLAGS,
    summary: 'prints the data loss of each stream, as comma-separated values',
    example: 'loss-stat --watch',
    run: async (line) => (await import('./streams/loss-stat.ts')).lossStat(line),
  }),
  command({
    names: ['stream-stat'],
    group: 'streams',
    words: DRIVER_WORDS,
    flags: SHOW_FLAGS,
    summary: 'prints the positions of each stream of a media driver',
    example: 'stream-stat --json | jq ".streams[].channel"',
    details: 'A position is printed as name:registration id:value.',
    run: async (line) => (await import('./streams/stream-stat.ts')).streamStat(line),
  }),
  command({
    names: ['backlog-stat'],
    group: 'streams',
    words: DRIVER_WORDS,
    flags: SHOW_FLAGS,
    summary: 'prints the backlog of the publishers, senders and subscribers of each stream',
    example: 'backlog-stat --watch',
    run: async (line) => (await import('./streams/backlog-stat.ts')).backlogStat(line),
  }),
  command({
    names: ['driver-tool'],
    group: 'streams',
    words: `${DRIVER_WORDS} [pid | terminate]`,
    flags: SHOW_FLAGS,
    summary: 'prints the version, process id and timestamps of a media driver, or asks it to terminate',
    example: 'driver-tool pid',
    details: 'A driver terminates only if its terminationValidator allows it, which it does not by default.',
    tool: async () => (await import('./streams/driver-tool.ts')).DRIVER_TOOL,
    run: async (line) => (await import('./streams/driver-tool.ts')).driverTool(line),
  }),
  command({
    names: ['log-inspector'],
    group: 'streams',
    words: '[-Daeron.log.inspector.data.format=ascii] <log buffer> [bytes of each message]',
    flags: MESSAGES_FLAG,
    summary: 'prints the terms and messages of a log buffer',
    example: 'log-inspector /dev/shm/aeron-a/publications/4.logbuffer 32',
    details:
      'aeron.log.inspector.data.format is hex or ascii. aeron.log.inspector.skipDefaultHeader=true leaves out the default ' +
      'header, and aeron.log.inspector.scanOverZeroes=true continues after gaps.',
    run: async (line) => (await import('./streams/log-inspector.ts')).logInspector(line),
  }),
  command({
    names: ['segment-inspector'],
    group: 'streams',
    words: '[-Daeron.log.inspector.data.format=ascii] <segment file> [bytes of each message]',
    flags: MESSAGES_FLAG,
    summary: 'prints the messages in a segment file of an archive',
    example: 'segment-inspector archive/0-0.rec 32',
    run: async (line) => (await import('./streams/segment-inspector.ts')).segmentInspector(line),
  }),
  command({
    names: ['recording-replicator'],
    group: 'streams',
    words: COMPONENT_WORDS,
    summary: 'copies a recording from one archive to another',
    example: 'recording-replicator copy.properties',
    details: 'docs/reference/tools.md lists the properties.',
    exitCodes: '0: the copy is complete; 1: an error; 255: the operation was not confirmed',
    run: async (line) => (await import('./streams/recording-replicator.ts')).recordingReplicator(line),
  }),
  command({
    names: ['console'],
    group: 'service',
    words: '[directory ...]',
    cluster: showsMembers,
    flags: {
      listen: address('the address of the web page; localhost:7420 by default'),
      join: list('includes the machines of other consoles, separated by commas', 'urls'),
      ...tls,
      ...SERVICE_FLAG,
      ...REMOTE_FLAGS,
    },
    summary: 'serves a web console for clusters, service state and history',
    example: 'console --join http://node-b:7420,http://node-c:7420',
    details:
      'With no arguments, it discovers local processes. Without a local member of the target, it follows the cluster in a temporary directory. See docs/operate/monitoring.md.',
    interrupted: INTERRUPTED,
    run: async (line) => (await import('./service/console.ts')).webConsole(line),
  }),
  command({
    names: ['metrics'],
    group: 'cluster',
    words: '[directory ...]',
    cluster: observesMembers,
    flags: { listen: address('the address to listen on; localhost:7421 by default') },
    summary: 'serves metrics of drivers, archives and cluster members for Prometheus',
    example: 'metrics --listen 0.0.0.0:7421 node0',
    details: 'With no arguments, it discovers local processes. docs/reference/metrics.md lists the metrics.',
    run: async (line) => (await import('./cluster/metrics.ts')).metrics(line),
  }),
  command({
    names: ['archive-tool'],
    group: 'streams',
    words: '<archive-dir> <command> ...',
    flags: DESCRIBE_FLAGS,
    summary: 'describes, verifies and repairs the files of an archive',
    example: 'archive-tool node0/archive describe',
    exitCodes: '0: done; 1: an error; 255: an invalid command line, or damage that was found',
    tool: async () => (await import('../archive/tool/mod.ts')).ARCHIVE_TOOL,
    run: async (line) => (await import('./streams/archive-tool.ts')).archiveTool(line),
  }),
  command({
    names: ['cluster-tool'],
    group: 'cluster',
    words: '[cluster-dir | members] <command> ...',
    cluster: runsClusterTool,
    flags: { ...DESCRIBE_FLAGS, credentials },
    details:
      'Given member addresses instead of a directory, it finds the leader for snapshot, suspend, resume, shutdown, abort, ' +
      'transfer-leadership, confirm-time and list-members. By default, the leader accepts changes only from the host of a member.',
    interrupted: 'Stopped. A request that the leader has accepted is still carried out.',
    summary: 'inspects a member, or snapshots, suspends and shuts down its cluster',
    example: 'cluster-tool node0/cluster list-members',
    exitCodes:
      '0: done; 1: the member is unreachable, is not the leader (is-leader), or did not complete the request; 255: ' +
      'any other error',
    tool: async () => (await import('../cluster/tool/mod.ts')).CLUSTER_TOOL,
    run: async (line) => (await import('./cluster/cluster-tool.ts')).clusterTool(line),
  }),
  command({
    names: ['members'],
    group: 'cluster',
    words: '[members] [add <id> <address> | remove <id> | lead <id> | steps <members>]',
    cluster: { takes: 'members' },
    flags: { credentials },
    summary: 'lists, adds or removes members, or transfers leadership',
    example: 'members a:9000,b:9000,c:9000 add 3 d:9000',
    details:
      'List the members as for serve(); one running member is enough. For other clusters, pass the value of ' +
      'aeron.cluster.members in quotes, and the five endpoints of a new member. Start a new member with the join ' +
      'option. By default, the leader accepts changes only from the host of a member. A cluster with Java members ' +
      'needs a rolling restart instead: steps takes the new list and prints the next restart. See ' +
      'docs/operate/membership.md.',
    interrupted: 'Stopped. A change that is in the log already will still be made: list the members to see.',
    run: async (line) => (await import('./cluster/members.ts')).members(line),
  }),
  ...BACKUP_COMMANDS,
  command({
    names: ['recover'],
    group: 'cluster',
    words: '<directory> ...',
    flags: {
      to: text('the empty data directory of the new member, such as data/bank-0', 'directory'),
      confirm: text('the directory reported as most complete; required to restore', 'directory'),
      members: count('the size of the new cluster; unchanged by default'),
    },
    summary: 'disaster recovery: finds and restores the most complete log after the loss of a quorum',
    example: 'recover old/bank-0 standby backups',
    details:
      'Pass the directories of stopped members, standbys and backups. Logs with conflicting entries are kept in ' +
      'set-aside. See docs/operate/backup-and-recovery.md.',
    run: async (line) => (await import('./cluster/recover.ts')).recover(line),
  }),
  command({
    names: ['standby'],
    group: 'cluster',
    words: '[members] [-Dname=value ...] [properties file ...]',
    cluster: { takes: 'members' },
    flags: {
      dir: text('the data directory of the standby; promote it with `aeron restore`', 'directory'),
      service: text(
        'runs the service on the log, and takes its snapshots: a release from `aeron build`, or the module of a service without releases',
        'release or module',
      ),
      address: text('with --service: the address from which members copy its snapshots', 'host:port'),
      credentials,
    },
    summary: 'runs a non-voting replica of a cluster until Ctrl-C',
    example: 'standby a:9000,b:9000,c:9000 --dir standby',
    details: 'The members are listed as for `aeron backup`. See docs/operate/standbys.md.',
    run: async (line) => (await import('./cluster/standby.ts')).standby(line),
  }),
  command({
    names: ['credentials'],
    group: 'cluster',
    words: '[init | list | create <name> | rotate <name> | retire <name> | revoke <name> | enforce | backup-keys]',
    flags: {
      dir: text('the folder of the credentials; `credentials` by default', 'directory'),
      role: text('for create: client (the default), gateway, worker or operator', 'role'),
      'allow-plaintext': toggle('for init: lets a running cluster turn security on, until `enforce`'),
    },
    summary: 'creates, lists, rotates and revokes the keys that secure a cluster',
    example: 'credentials create checkout',
    details:
      'It only changes local files, which you then deploy. `rotate member` replaces all keys, and `backup-keys` creates those for backups to S3. See docs/operate/security.md.',
    run: async (line) => (await import('./cluster/credentials.ts')).credentials(line),
  }),
  command({
    names: ['effects'],
    group: 'cluster',
    words: '[members] [retry [<key>] | abandon <key> | pause | resume]',
    cluster: { takes: 'members' },
    flags: { json: toggle('prints JSON'), credentials },
    summary: 'lists pending effects, retries those that gave up, and resumes them after a restore',
    example: 'effects a:9000,b:9000,c:9000 retry',
    details:
      'Without a key, retry applies to all effects that gave up. abandon ends one with the code ABANDONED, so first check with ' +
      'the provider that it has not happened. See docs/build/effects.md.',
    run: async (line) => (await import('./cluster/effects.ts')).effects(line),
  }),
  command({
    names: ['skip'],
    group: 'cluster',
    words: '[members] <call>',
    cluster: { takes: 'members' },
    flags: {
      timeout: duration('how long to wait for the members; 15m by default'),
      force: toggle('accepts an incomplete list of members. Use it only if none of the others has applied the call'),
      credentials,
    },
    summary: 'skips a command or timer that crashes or blocks every member',
    example: 'skip a:9000,b:9000,c:9000 8352.0',
    details:
      'Copy the command from the log of a member. It interrupts the call on members with a release or the option module. Restart ' +
      'other members that are blocked, and those that have exited without a supervisor. Nothing is skipped until all confirm that they have not applied it.',
    interrupted: 'Stopped. Run the command again if members keep crashing.',
    run: async (line) => (await import('./cluster/skip.ts')).skip(line),
  }),
  command({
    names: ['rollout'],
    group: 'cluster',
    words: '[members]',
    cluster: { takes: 'members' },
    flags: {
      replace: text('a shell command that restarts {member} on {host}; without it, you are prompted', 'command'),
      service: modulePath('the new version: checked for compatibility first, and required to become active'),
      replay: text('first replays the log in this directory, and stops if a result would differ', 'dir'),
      from: moment('the start of that replay; 1h (ago) by default'),
      timeout: duration('the timeout of each step; 10m by default'),
      check: toggle('only checks that all members have caught up, so that one can be restarted'),
      credentials,
    },
    summary: 'performs a rolling upgrade or restart of a kit service',
    example: "rollout --target production --replace 'ssh {host} sudo systemctl restart ledger'",
    details:
      'List the members as for serve(); one running member is enough. It restarts followers first, waits until each ' +
      'has caught up, and stops if a step fails or members diverge. It is safe to interrupt and run again. See ' +
      'docs/operate/updates.md.',
    outlivesReader: true,
    interrupted: 'The rollout was stopped. You can start it again, or roll back to the old program.',
    run: async (line) => (await import('./cluster/rollout.ts')).rollout(line),
  }),
  command({
    names: ['gateway'],
    group: 'service',
    words: '[members]',
    cluster: SERVES_CLIENTS,
    flags: {
      listen: address('the address to listen on; localhost:8080 by default'),
      service: modulePath('the module that exports the service, for /openapi.json'),
      origins: list('allowed origins, separated by commas; include its own if it has a domain name', 'origins'),
      responses: text('the JSON form of responses: tagged (default), or plain for clients in other languages', 'form'),
      deadline: duration('the timeout of a call, after which the response is 503; 10s by default'),
      ...tls,
      'jwt-keys': text(
        'verifies bearer tokens with this JSON Web Key Set or PEM public key; for HMAC, set AERON_JWT_SECRET instead',
        'url or file',
      ),
      'jwt-issuer': text('the issuer that tokens must name'),
      'jwt-audience': text('the audience that tokens must name'),
      'jwt-claims': list('the claims that become fields of ctx.user, separated by commas', 'names'),
      'allow-anonymous': toggle('lets requests without a token pass as visitors'),
      authenticate: modulePath('instead of JWT: a module that exports authenticate(request)'),
      credentials,
    },
    summary: 'serves the commands, queries and topics of a kit service over HTTP and WebSockets',
    example: 'gateway a:9000,b:9000,c:9000 --service src/shop.ts',
    details:
      'List the members as for serve(). Without a login or access rules, anyone who can reach the gateway can make any call. See ' +
      'docs/build/http-gateway.md.',
    run: async (line) => (await import('./service/gateway.ts')).gateway(line),
  }),
  command({
    names: ['state'],
    group: 'service',
    words: '[dir] [path]',
    cluster: readsState,
    flags: {
      at: moment('the point in time; the latest state by default'),
      search: text(
        'lists only the children whose keys contain this text, or the rows whose key or index begins with it',
      ),
      limit: count('the number of children; 100 by default'),
      offset: count('continues an earlier list'),
      ...SERVICE_FLAG,
      ...REMOTE_FLAGS,
      json: toggle('prints one line of JSON; docs/operate/history.md lists its fields'),
    },
    summary: 'shows the current or a past state of a service',
    example: 'state data/ledger-0 accounts --at 14:03',
    details: REMOTE_DETAILS,
    interrupted: INTERRUPTED,
    run: async (line) => (await import('./service/state.ts')).state(line),
  }),
  command({
    names: ['sql'],
    group: 'service',
    words: '[dir] [statement]',
    cluster: queriesState,
    flags: {
      at: moment("the point in time, which is also 'now' in the statement; the latest state by default"),
      timeout: duration('the time limit of the statement; 1m by default'),
      ...SERVICE_FLAG,
      ...REMOTE_FLAGS,
      json: toggle('prints one line of JSON; docs/operate/sql.md lists its fields'),
      csv: toggle('prints CSV, which is safe to open in a spreadsheet'),
    },
    summary: 'runs read-only SQL on the current or a past state of a service',
    example: 'sql "select owner, count(*) from seats group by owner" --target production',
    details:
      'Without a statement, it lists the tables and their columns. The dialect is that of SQLite. It reads a copy of the state as ' +
      '`aeron state` does, and the code of the service runs on this machine. See docs/operate/sql.md.',
    interrupted: INTERRUPTED,
    run: async (line) => (await import('./service/sql.ts')).sql(line),
  }),
  command({
    names: ['history'],
    group: 'service',
    words: '[dir] [path]',
    cluster: readsState,
    flags: {
      ...RANGE_FLAGS,
      limit: count('the number of calls or messages; 100 by default'),
      before: text('continues an earlier list, with the calls before this one', 'id'),
      call: text('shows one call, with its log lines and everything that it changed', 'id'),
      ...inspectFlags('with --call: waits for a debugger, and stops in the handler of that call'),
      ...SERVICE_FLAG,
      ...REMOTE_FLAGS,
      messages: toggle('lists the messages, timers and sessions of any clustered service, without its code'),
      schema: text('lists the messages, decoded by this SBE schema', 'schema.xml'),
      session: count('lists only the messages of this session', 'id'),
      json: toggle('prints a line of JSON for each call or message; docs/operate/history.md lists its fields'),
    },
    summary: 'lists the calls that changed a value of a service, or all calls, newest first',
    example: `history data/ledger-0 'accounts.get("ada")' --from yesterday`,
    details: REMOTE_DETAILS,
    interrupted: INTERRUPTED,
    run: async (line) => (await import('./service/history.ts')).history(line),
  }),
  command({
    names: ['what-if'],
    group: 'service',
    words: '[dir] [other.ts]',
    cluster: replaysLog,
    flags: {
      ...RANGE_FLAGS,
      'new-rules': toggle('instead of other code, tries the rules of this aeron-ts on the log of an earlier one'),
      limit: count('the number of calls and of values that are listed; 100 by default, or 3 for each new rule'),
      ...SERVICE_FLAG,
      json: toggle('prints one line of JSON; docs/operate/history.md lists its fields'),
    },
    summary: 'replays the log with another version of a service, and shows the differences',
    example: 'what-if data/ledger-0 src/ledger-fixed.ts --from yesterday',
    details: HISTORY_DETAILS,
    exitCodes: '0: nothing would differ; 2: something would; 1: an error, or --new-rules has compared nothing',
    run: async (line) =>
      line.flags['new-rules']
        ? (await import('./service/new-rules.ts')).newRules(line)
        : (await import('./service/what-if.ts')).whatIf(line),
  }),
  command({
    names: ['verify-determinism'],
    group: 'cluster',
    words: '[-Dname=value ...] <member-dir> ...',
    flags: {
      service: modulePath('the module whose default export is the service'),
      egress: list('compares the replies with the egress that these archives have recorded', 'dir,...'),
      schema: text('shows messages as the fields of this SBE schema', 'schema.xml'),
    },
    summary: 'replays the logs of members, and finds the first message after which the service behaves differently',
    example: 'verify-determinism --service src/service.ts node0 node1',
    exitCodes: '0: the service behaves the same each time; 1: it does not, or an error',
    run: async (line) => (await import('./cluster/verify-determinism.ts')).verifyDeterminism(line),
  }),
  command({
    names: ['sbe'],
    group: 'other',
    words: '<schema.xml> <folder>',
    flags: {
      'ts-imports': toggle("imports './x.ts' even if the nearest tsconfig.json does not allow it"),
      rules: oneOf(SBE_RULES)(
        'to replay a log that does not record its SBE rules, as a backup from before 0.6.0: 0.4, 0.5 or 0.6',
      ),
    },
    summary: 'generates TypeScript codecs from an SBE schema',
    example: 'sbe messages.xml src/codecs',
    run: async (line) => (await import('./sbe.ts')).sbe(line),
  }),
  command({
    names: ['completion'],
    group: 'other',
    words: '<bash | zsh | fish>',
    summary: 'prints a completion script for commands, flags and properties',
    example: 'completion bash > ~/.local/share/bash-completion/completions/aeron',
    run: async (line) => (await import('./completion.ts')).completion(line, COMMANDS),
  }),
  command({
    names: ['version'],
    group: 'other',
    words: '',
    summary: 'prints the version of this package',
    example: 'version',
    run: async () => printVersion(),
  }),
];
