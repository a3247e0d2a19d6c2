import assert from 'node:assert/strict';
import type { MemberStamp } from '../../../../src/cluster/consensus/core/member-stamp.ts';
import { ReadQuorum } from '../../../../src/cluster/consensus/core/read-quorum.ts';
import { VotingRight } from '../../../../src/cluster/consensus/core/voting-right.ts';

/**
 * The rules of member 0 of three, on timeline 'a':
 *
 *     term TERM LEADER | election             its standing
 *     round | check ID TERM ROUND             it begins a round of reads; it gets a check or an echo
 *     wiped | shortened | caught-up           its storage
 *     stamp ID TERM [empty] [foreign]         it hears a member
 *     ballot ID | leader ID                   that member asks for its vote; announces a term
 */
export class RuleStory {
  readonly #view = {
    memberId: 0,
    nowNs: 0,
    isLeader: false,
    isInElection: true,
    leadershipTermId: 0,
    leaderMemberId: 0,
  };
  readonly #voters = [0, 1, 2].map((id) => ({ id }));
  readonly #stamps = new Map<number, MemberStamp>();
  readonly #reads = new ReadQuorum(this.#view);
  readonly #right = new VotingRight(
    {
      view: this.#view,
      roster: { voters: this.#voters, peers: this.#voters.slice(1) },
      context: { members: this.#voters, leaderHeartbeatTimeoutNs: 1 },
    },
    this.#stamps,
  );
  readonly #output: string[] = [];

  takeOutput(): string[] {
    return this.#output.splice(0);
  }

  run(line: string): void {
    const [command, ...words] = line.split(' ');
    const [a = 0, b = 0, c = 0] = words.map(Number);
    const [view, reads, right] = [this.#view, this.#reads, this.#right];
    const own = { timeline: 'a', ancestors: [] };
    const say = (text: string) => this.#output.push(`${line}: ${text}`);
    const commands: Record<string, () => unknown> = {
      term: () =>
        Object.assign(view, { isInElection: false, leadershipTermId: a, leaderMemberId: b, isLeader: b === 0 }),
      election: () => Object.assign(view, { isInElection: true }),
      round: () => reads.begin(),
      check: () => {
        const echoes = reads.onCheck({ memberId: a, leadershipTermId: b, round: c });
        say(echoes ? 'echo' : reads.isConfirmed(this.#voters) ? 'confirmed' : 'nothing');
      },
      wiped: () => Object.assign(right, { isNew: true }),
      shortened: () => Object.assign(right, { isShortened: true }),
      'caught-up': () => right.onCaughtUp(),
      stamp: () => {
        const isEmpty = words.includes('empty');
        const timeline = words.includes('foreign') ? 'b' : 'a';
        const list = { endpoint: '', voters: [0, 1, 2], unstamped: [], ancestors: [] };
        this.#stamps.set(a, { ...list, memberId: a, leaderId: a, termId: b, timeline, isEmpty, isNonVoter: isEmpty });
      },
      ballot: () => {
        right.onLogReport(a, { logPosition: 64 });
        say(right.mayBallotWith(this.#stamps.get(a), own, right.isNew) ? 'counts' : (right.obstacle ?? 'ignored'));
      },
      leader: () => say(right.judgeLeader(this.#stamps.get(a), 64, own)),
    };
    (commands[command!] ?? assert.fail(line))();
  }
}
