import assert from 'node:assert/strict';
import type { ConsensusAction } from '../../../../src/cluster/consensus/core/actions.ts';
import { ConsensusModuleState, clusterRoleName, electionStateName } from '../../../../src/cluster/protocol/mod.ts';
import { Draw } from '../../../../src/simulation/mod.ts';
import { FAULTS } from './core-faults.ts';
import { formatAction } from './core-format.ts';
import type { Node } from './core-node.ts';
import { recover, serveWithout } from './core-progress.ts';
import { CoreWorld, type CoreWorldOptions } from './core-world.ts';
import { ENTRY_LENGTH, endpointsOf } from './log-entry.ts';

/*
 *     script  = *( comment | block )
 *     block   = 1*command "----" output blank line
 *     command = cluster SIZE [appointed=ID] [random=R,R,...]     members, and the nomination delay of each (0 to 1)
 *                 [founders=COUNT]                             the others wait until they are added
 *                 [timeout=SECONDS]                            the heartbeat timeout, with the intervals of a local network
 *                 [peers]                                      members exchange stamps, health reports and checks for reads
 *                 [seed=NUMBER]                                random delays of nominations and messages
 *             | start ID... | crash ID... | close ID... | wipe ID... | restart ID
 *             | crash-at ID WRITES | error-at ID TERMS           after so many writes, a member crashes, or fails to add a term
 *             | lose ID                                          a member restarts without its disk, if the guarantees cover that
 *             | pause ID... | continue ID...
 *             | cut A B | isolate ID... | heal
 *             | block FROM TO [PORT,...]                         consensus, log, catchup, archive; all by default
 *             | hold FROM TO | release [FROM TO [COUNT]]         consensus messages are delayed, and arrive at last
 *             | drop FROM TYPE                                   messages of that type are lost, until `heal`
 *             | latency SECONDS                                  of all consensus messages
 *             | sync SECONDS ID... | lag SECONDS ID...           the time of a sync; of a request to archive, driver or services
 *             | until ID STATE                                   runs until a member enters that state, for at most 5 s
 *             | end-faults                                       repairs and starts everything
 *             | recover                                          ends all faults, after which the members must settle
 *             | outage HOW ID...                                 ends all faults but this one, with which the others must serve
 *             | run SECONDS | settle [SECONDS]                   settle: until all follow one leader and have applied all
 *             | offer COUNT [ID]                                 messages of clients, to the leader
 *             | stall ID... | resume ID...                       the archive of a member records nothing, or goes on
 *             | damage ID... | repair ID...                      the archive of a member cannot read its recording, or can again
 *             | full ID... | free ID...                          the disk of a member is full, or has space again
 *             | intake                                           how leaders treat new work
 *             | voted ID TERM                                    a member that is down has voted in that term
 *             | snapshot ID... | show | terms                    terms: like show, without the logs
 *             | terminate ID [SECONDS]                           a leader ends the cluster; its last snapshot takes that long
 *             | announce ID                                      a leader tells where the cluster ends: an entry further on
 *             | transfer [ID]                                    the leader is asked to hand over, to that member or to any
 *             | add ID | remove ID | abandon                     the leader is asked to change the members, or no longer is
 *             | enlist ID | readmit ID                           starts a member, if possible without its data or with it, and adds it
 *             | renew ID...                                      a member that is down starts without data, to be added
 *             | members                                          the voters of each member, and what its change waits for
 *             | static ID...                                     members are like those of upstream
 *             | fail ID REASON                                   something that an election has begun fails
 *             | quiet | tell                                     what comes is not shown, or shown
 *
 * What is sent on an interval is shown when it differs from what was sent last.
 */

const SECOND = 1_000_000_000;
const SETTLE_LIMIT_SECONDS = 120;
const UNTIL_LIMIT_SECONDS = 5;

function localTimes(timeoutSeconds: number): CoreWorldOptions['times'] & object {
  const timeoutNs = timeoutSeconds * SECOND;
  return {
    leaderHeartbeatTimeoutNs: timeoutNs,
    joinTimeoutNs: timeoutNs,
    startupCanvassTimeoutNs: 2 * timeoutNs,
    electionTimeoutNs: SECOND / 10,
    electionStatusIntervalNs: SECOND / 50,
    leaderHeartbeatIntervalNs: SECOND / 50,
  };
}

/** Runs a script. @returns it with the output that came */
export function runScript(text: string, story: Pick<Story, 'run' | 'takeOutput'> = new Story()): string {
  const out: string[] = [];
  const lines = text.split('\n');
  for (let i = 0; i < lines.length; i++) {
    const line = lines[i]!;
    out.push(line);
    if (line === '----') {
      out.push(...story.takeOutput());
      while (i + 1 < lines.length && lines[i + 1] !== '') {
        i++;
      }
    } else if (line !== '' && !line.startsWith('#')) {
      story.run(line);
    }
  }
  return out.join('\n');
}

export class Story {
  #world: CoreWorld | undefined;
  #output: string[] = [];
  #isQuiet = false;
  #offered = 0;
  readonly #lastSent = new Map<string, string>();
  readonly #onAction: (node: Node, action: ConsensusAction) => void;
  /** The state that `until` waits for. */
  #awaited: { readonly id: number; readonly state: string } | undefined;

  /** @param onAction takes the actions in place of the output */
  constructor(onAction?: (node: Node, action: ConsensusAction) => void) {
    this.#onAction = onAction ?? ((node, action) => this.#tell(node, action));
  }

  takeOutput(): string[] {
    const output = this.#output;
    this.#output = [];
    return output.length > 0 ? output : ['nothing'];
  }

  get world(): CoreWorld {
    assert.ok(this.#world, 'a script begins with `cluster`');
    return this.#world;
  }

  run(line: string): void {
    const [command, ...args] = line.split(' ');
    const ids = args.map(Number);
    switch (command) {
      case 'cluster':
        this.#create(args);
        break;
      case 'start':
      case 'crash':
      case 'close':
      case 'wipe':
      case 'renew':
        for (const id of ids) {
          this.#lastSent.clear();
          this.world[command](id);
        }
        break;
      case 'heal':
        this.#lastSent.clear();
        this.world.heal();
        break;
      case 'run':
        this.world.runUntil(() => false, Math.round(ids[0]! * SECOND));
        break;
      case 'settle':
        this.#settle(ids[0] ?? SETTLE_LIMIT_SECONDS);
        break;
      case 'offer':
        this.#offer(ids[0]!, ids[1]);
        break;
      case 'until':
        this.#until(ids[0]!, args[1]!);
        break;
      case 'recover':
        recover(this.world);
        break;
      case 'outage':
        serveWithout(this.world, args[0]!, ids.slice(1));
        this.#say(`serving at ${this.#time()}`);
        break;
      case 'intake':
        for (const { id, core } of this.world.nodes.filter(({ isLeading }) => isLeading)) {
          this.#say(`leader ${id}: ${core.intake}`);
        }
        break;
      case 'voted':
        this.world.disks[ids[0]!]!.candidateTermId = ids[1]!;
        break;
      case 'snapshot':
        for (const id of ids.filter(
          (each) => this.world.isRunning(each) && !this.world.nodes[each]!.core.isInElection,
        )) {
          this.world.nodes[id]!.takeSnapshot();
        }
        break;
      case 'terminate':
        this.#terminate(this.world.nodes[ids[0]!]!, ids[1]);
        break;
      case 'announce':
        this.#announce(this.world.nodes[ids[0]!]!);
        break;
      case 'transfer':
        this.world.leader?.step({ type: 'handOver', memberId: ids[0] ?? -1 });
        break;
      case 'add':
        this.world.leader!.step({ type: 'addMember', memberId: ids[0]!, endpoints: endpointsOf(ids[1] ?? ids[0]!) });
        break;
      case 'enlist':
      case 'readmit':
        this.world.add(ids[0]!, command === 'enlist');
        break;
      case 'remove':
        this.world.leader?.step({ type: 'removeMember', memberId: ids[0]! });
        break;
      case 'abandon':
        this.world.leader!.step({ type: 'changeAbandoned', reason: 'abandoned' });
        break;
      case 'members':
        for (const { id, core } of this.world.nodes.filter(
          ({ id }) => this.world.isRunning(id) && !this.world.isJoining(id),
        )) {
          this.#say(`${id}: voters ${core.membership.voters.map((voter) => voter.id)} ${core.changeProgress}`.trim());
        }
        break;
      case 'static':
        for (const id of ids) {
          this.world.staticIds.add(id);
        }
        break;
      case 'show':
      case 'terms':
        this.#show(command === 'show');
        break;
      case 'quiet':
      case 'tell':
        this.#isQuiet = command === 'quiet';
        break;
      default:
        (FAULTS[command!] ?? assert.fail(`unknown command '${line}'`))(this.world, ids, args);
    }
  }

  #create(args: readonly string[]): void {
    const options = new Map(args.slice(1).map((arg) => arg.split('=') as [string, string]));
    const delays = options.get('random')?.split(',').map(Number) ?? [];
    const draw = options.has('seed') ? Draw.seeded(Number(options.get('seed')), 'script') : undefined;
    this.#world = new CoreWorld({
      size: Number(args[0]),
      founders: Number(options.get('founders') ?? args[0]),
      appointedLeaderId: Number(options.get('appointed') ?? -1),
      hasPeers: options.has('peers'),
      times: options.has('timeout') ? localTimes(Number(options.get('timeout'))) : {},
      random: (id) => draw?.real(1) ?? delays[id] ?? 0,
      delay: () => (draw?.chance(0.1) ? draw.between(2, 5) : 1),
      onAction: (node, action) => {
        const isAwaited = action.type === 'electionStateChanged' && node.id === this.#awaited?.id;
        if (isAwaited && electionStateName(action.to) === this.#awaited?.state) {
          this.#awaited = undefined;
        }
        this.#onAction(node, action);
      },
    });
  }

  #until(id: number, state: string): void {
    this.#awaited = { id, state };
    if (!this.world.runUntil(() => this.#awaited === undefined, UNTIL_LIMIT_SECONDS * SECOND)) {
      this.#say(`member ${id} has not entered ${state}`);
    }
  }

  #settle(limitSeconds: number): void {
    const isSettled = this.world.runUntil(() => this.world.isSettled, limitSeconds * SECOND);
    this.#say(isSettled ? `settled at ${this.#time()}` : `not settled within ${limitSeconds} s`);
  }

  #offer(count: number, id: number | undefined): void {
    const node = id === undefined ? this.world.leader : this.world.nodes[id];
    for (let i = 0; i < count; i++) {
      const isTaken = node !== undefined && this.world.isRunning(node.id) && node.offer(`m${this.#offered}`);
      if (!isTaken) {
        this.#say('not taken');
        return;
      }
      this.#offered++;
    }
  }

  #terminate(node: Node, snapshotSeconds?: number): void {
    const logPosition = node.publication!.log.length * ENTRY_LENGTH;
    node.step({ type: 'terminateCluster', logPosition });
    if (snapshotSeconds !== undefined) {
      node.tick.moduleState = ConsensusModuleState.SNAPSHOT;
      this.world.runUntil(() => false, snapshotSeconds * SECOND);
      node.step({ type: 'servicesTerminating' });
    }
    node.tick.moduleState = ConsensusModuleState.TERMINATING;
    node.step({ type: 'servicesTerminated', logPosition });
  }

  #announce(node: Node): void {
    node.step({ type: 'terminateCluster', logPosition: (node.publication!.log.length + 1) * ENTRY_LENGTH });
  }

  #show(hasLogs: boolean): void {
    for (const { id, core, disk, applied, isTerminated } of this.world.nodes) {
      const state = isTerminated ? 'terminated' : this.world.isRunning(id) ? '' : 'down';
      const terms = disk.terms.map((term) => {
        const end = term.logPosition === -1 ? '' : term.logPosition;
        return `${term.leadershipTermId}:[${term.termBaseLogPosition}..${end}]`;
      });
      const log = disk.log.map((entry) => entry.id).join(' ');
      const facts =
        state !== ''
          ? state
          : `${clusterRoleName(core.role)} ${electionStateName(core.electionState)} term=${core.leadershipTermId}` +
            ` leader=${core.leaderMemberId} commit=${core.commitPosition}`;
      this.#say(`${id}: ${facts} candidate=${disk.candidateTermId} terms=${terms.join('')}`);
      if (hasLogs) {
        this.#say(`   log: ${log} | applied: ${applied.length}`);
      }
    }
  }

  #tell(node: Node, action: ConsensusAction): void {
    const text = formatAction(action);
    if (action.type === 'send') {
      const key = `${node.id}-${action.to}-${action.message.type}`;
      if (this.#lastSent.get(key) === text) {
        return;
      }
      this.#lastSent.set(key, text);
    }
    if (!this.#isQuiet || ['changeEnded', 'leaveCluster'].includes(action.type)) {
      this.#say(`${this.#time()} ${node.id}: ${text}`);
    }
  }

  #time(): string {
    return (this.world.nowNs / SECOND).toFixed(2);
  }

  #say(text: string): void {
    this.#output.push(text);
  }
}
