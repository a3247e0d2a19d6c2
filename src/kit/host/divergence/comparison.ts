import { type Wrong, whoIsWrong } from '../../../cluster/protocol/mod.ts';
import { AeronError, AeronEvent } from '../../../platform/mod.ts';
import { FIRST_FORMAT } from '../../encoding/mod.ts';
import type { Digest } from '../machine/digest.ts';
import { describeRuntimes } from './runtime.ts';

/** A log position at which the members compare their digests. */
interface Check {
  readonly own: Digest;
  /** 0 until the leader's service has published it. */
  token: number;
  /** The digest published by the leader's service, which corresponds to the results that clients received. */
  answered: Digest | undefined;
  readonly heard: Map<number, Digest>;
  /**
   * The members that have sent a digest since the current leader was elected. Digests from before may be obsolete,
   * because a member can behave differently after a restart.
   */
  readonly told: Set<number>;
  sentNs: number;
  /** The result of comparing the digests received so far. */
  finding: Finding | undefined;
  findingNs: number | undefined;
}

const WORST_FIRST: readonly Wrong[] = ['this', 'unknown', 'others'];

/** A difference between members. */
interface Finding {
  readonly wrong: Wrong;
  /** The other members that are wrong, among those that have sent a digest since the current leader was elected. */
  readonly who: string;
  /** Whether any other member differs that has not sent a digest since then. */
  readonly isOpen: boolean;
  readonly text: string;
}

/** A property that the members compare. */
interface Subject {
  readonly text: string;
  isKnown(a: Digest, b: Digest): boolean;
  hash(digest: Digest): number;
}

const SUBJECTS: readonly Subject[] = [
  {
    text: 'made other changes or returned other results before',
    isKnown: (a, b) => a.hash !== 0 && b.hash !== 0,
    hash: ({ hash }) => hash,
  },
  {
    text: 'had a different state in their last snapshot before',
    isKnown: (a, b) => a.snapshotPosition >= 0 && a.snapshotPosition === b.snapshotPosition,
    hash: ({ snapshotHash }) => snapshotHash,
  },
];

const MAX_CHECKS = 300;
/**
 * The number of digests that a member sends together while all members agree, because opening a session costs all members time.
 */
const DIGESTS_TOGETHER = 200;
const SEND_AGAIN_NS = 1_000_000_000;
/** How long to wait for the digests of the other members, which normally arrive within milliseconds. */
const DOUBT_NS = 500_000_000;

/**
 * Compares the digests of the members. All digests are sent through the log, so all members have the same information,
 * and agree on which member is wrong: one that differs from a majority.
 */
export class Comparison {
  /**
   * The log position at which a majority had a different digest than this member, as determined by `report`; 0 if there is none.
   */
  differsAt = 0;
  /** The position of a check that a dispute still needs; 0 if there is none. */
  keptAt = 0;
  readonly #service: string;
  readonly #memberIds: () => readonly number[];
  readonly #report: (error: AeronError) => void;
  readonly #checks = new Map<number, Check>();
  /** The findings about other members that have not agreed with this one since. Their checks are deleted once reported. */
  readonly #wrong = new Map<number, string>();
  readonly #reported = new Set<string>();
  /** The latest value received from each member, by member id. */
  readonly #newestFormats = new Map<number, number>();

  /** The result of `hasNews`, which each duty cycle asks for; undefined after a change of the checks. */
  #hasNews: boolean | undefined;
  #isReported: boolean = false;

  constructor(service: string, memberIds: () => readonly number[], report: (error: AeronError) => void) {
    this.#service = service;
    this.#memberIds = memberIds;
    this.#report = report;
  }

  /** The newest log format that all members support. */
  get knownFormat(): number {
    return Math.min(...this.#memberIds().map((id) => this.#newestFormats.get(id) ?? FIRST_FORMAT));
  }

  /** Whether this member may be wrong: it is, or that cannot be determined yet. */
  get isInDoubt(): boolean {
    return this.doubtedAt > 0;
  }

  /** The first position at which this member may be wrong; 0 if there is none. */
  get doubtedAt(): number {
    return [...this.#checks.values()].find(isDoubted)?.own.position ?? 0;
  }

  /** Whether a majority agrees on something else, according to the latest digests in the log. */
  get isOutvoted(): boolean {
    return [...this.#checks.values()].some(({ finding }) => finding?.wrong === 'this');
  }

  get hasReported(): boolean {
    return [...this.#reported].some((key) => key !== 'changed');
  }

  /** The latest hash of a member for a position; 0 if it is unknown. */
  hashAt(position: number, memberId: number): number {
    const check = this.#checks.get(position);
    return (check?.own.memberId === memberId ? check.own : check?.heard.get(memberId))?.hash ?? 0;
  }

  /** The hash that most members have for a position, if there is one. */
  majorityAt(position: number): number | undefined {
    const hashes = this.#memberIds().map((id) => this.hashAt(position, id));
    return hashes.find((hash) => hash !== 0 && 2 * hashes.filter((each) => each === hash).length > hashes.length);
  }

  /** Whether a majority agrees with this member about a position. */
  isConfirmed(position: number): boolean {
    const check = this.#checks.get(position);
    return check !== undefined && !isDoubted(check) && this.majorityAt(position) === check.own.hash;
  }

  /** Describes a current difference between the members; undefined while all agree. */
  get divergence(): string | undefined {
    const findings = [...this.#checks.values()].map(({ finding }) => finding);
    return (
      findings.find((finding) => finding !== undefined)?.text ??
      this.#memberIds()
        .map((id) => this.#wrong.get(id))
        .find(Boolean)
    );
  }

  /** Whether this member should send its digests now, because there is a difference or many digests are pending. */
  get hasNews(): boolean {
    this.#hasNews ??= this.#findNews();
    return this.#hasNews;
  }

  #onChange(): void {
    this.#hasNews = undefined;
    this.#isReported = false;
  }

  #findNews(): boolean {
    let untold = 0;
    for (const check of this.#checks.values()) {
      const { own, token, heard, finding } = check;
      untold += token !== 0 && !heard.has(own.memberId) ? 1 : 0;
      if (finding !== undefined || isCorrection(check) || untold >= DIGESTS_TOGETHER) {
        return true;
      }
    }
    return false;
  }

  /** Adds the digest of this member at a position where all members create one. */
  take(own: Digest): void {
    this.#onChange();
    if (this.#checks.size === MAX_CHECKS) {
      const checks = [...this.#checks.values()].filter((check) => check.own.position !== this.keptAt);
      const settled = checks.find((check) => check.finding === undefined && !isCorrection(check));
      this.#checks.delete((settled ?? checks[0]!).own.position);
    }
    this.#checks.set(own.position, {
      own,
      token: 0,
      answered: undefined,
      heard: new Map(),
      told: new Set(),
      sentNs: -Infinity,
      finding: undefined,
      findingNs: undefined,
    });
  }

  /**
   * Processes a digest from the log. Returns whether it is from a member.
   * @param isFromService whether a service has sent the digest, which clients cannot do; only then is its token trusted
   */
  hear(digest: Digest, isFromService: boolean): boolean {
    const check = this.#checks.get(digest.position);
    if (check === undefined) {
      return false;
    }
    this.#onChange();
    if (isFromService) {
      check.token = digest.token;
      check.answered = digest;
    }
    const isOfMember = check.token !== 0 && check.token === digest.token && this.#memberIds().includes(digest.memberId);
    if (isOfMember) {
      check.heard.set(digest.memberId, digest);
      this.#newestFormats.set(digest.memberId, digest.newestFormat);
      check.told.add(digest.memberId);
      this.#judge(check);
      this.#noteWrong(check, digest);
    }
    return isOfMember;
  }

  /**
   * Called when a leader was elected, perhaps after members were restarted. The running members send
   * their disputed digests again.
   */
  startTerm(): void {
    this.#onChange();
    for (const check of this.#checks.values()) {
      check.told.clear();
      if (check.finding !== undefined) {
        this.#judge(check);
      }
    }
  }

  /**
   * Reports members that are wrong, and also differences that remain undecided for some time. Call this only when the
   * member has had time to receive current digests: until then, the log may contain digests from before a restart.
   */
  report(nowNs: number): void {
    // While all agree, there is nothing to do but to drop checks, which each new digest gives an occasion for.
    if (this.#isReported && !this.hasNews) {
      return;
    }
    this.#isReported = true;
    this.differsAt = 0;
    for (const [position, check] of this.#checks) {
      const { own, heard, finding } = check;
      if (finding !== undefined) {
        check.findingNs ??= nowNs;
        const isDue = finding.wrong !== 'others' || finding.who !== '';
        if (isDue && (finding.wrong !== 'unknown' || nowNs - check.findingNs >= DOUBT_NS)) {
          this.#reportOnce(`${finding.wrong} ${finding.who}`, 'MEMBERS_DIFFER', finding.text);
        }
        if (finding.wrong === 'this') {
          this.differsAt ||= position;
          continue;
        }
      }
      const isSettled =
        position !== this.keptAt && (finding === undefined || (finding.wrong === 'others' && !finding.isOpen));
      if (isSettled && isSame(own, heard.get(own.memberId)) && this.#memberIds().every((id) => heard.has(id))) {
        this.#checks.delete(position);
        this.#onChange();
      }
    }
  }

  /** Returns the digests of this member that are not in the log yet, with their tokens. */
  takeUnsent(nowNs: number): readonly Digest[] {
    const unsent: Digest[] = [];
    for (const check of this.#checks.values()) {
      const { own, token, heard, told, finding, sentNs } = check;
      const isTold = isSame(own, heard.get(own.memberId)) && (finding === undefined || told.has(own.memberId));
      if (token !== 0 && nowNs - sentNs >= SEND_AGAIN_NS && !isTold) {
        check.sentNs = nowNs;
        unsent.push({ ...own, token });
      }
    }
    return unsent;
  }

  #noteWrong({ finding }: Check, { memberId, hash }: Digest): void {
    if (hash !== 0) {
      this.#wrong.delete(memberId);
    }
    for (const id of finding?.who.match(/\d+/g) ?? []) {
      this.#wrong.set(Number(id), finding!.text);
    }
  }

  #judge(check: Check): void {
    const { own, heard, told, answered } = check;
    const others = [...heard.values()].filter(
      ({ memberId }) => memberId !== own.memberId && this.#memberIds().includes(memberId),
    );
    const findings = SUBJECTS.map((subject) => this.#compare(subject, own, others, told));
    const worst = WORST_FIRST.find((wrong) => findings.some((each) => each?.wrong === wrong));
    check.finding = findings.find((each) => each !== undefined && each.wrong === worst);
    const now = answered && heard.get(answered.memberId);
    const isChanged = now !== undefined && now.hash === own.hash && now.hash !== answered!.hash;
    if (
      isChanged &&
      this.keptAt === 0 &&
      SUBJECTS[0]!.isKnown(now, answered!) &&
      (worst === undefined || worst === 'others')
    ) {
      this.#reportOnce(
        'changed',
        'ANSWERS_CHANGED',
        `the calls before position ${own.position} of the log were applied again, and the handlers now behave differently than when ` +
          'clients received the results. A majority agrees, so the members continue. Before you change the behaviour of handlers, ' +
          'shut the cluster down with a snapshot: ' +
          "'aeron cluster-tool <cluster dir> shutdown'",
      );
    }
  }

  #compare(
    { text, isKnown, hash }: Subject,
    own: Digest,
    others: readonly Digest[],
    told: ReadonlySet<number>,
  ): Finding | undefined {
    const known = others.filter((each) => each.serviceVersion === own.serviceVersion && isKnown(own, each));
    const verdict = whoIsWrong(hash(own), known.map(hash), this.#memberIds().length);
    if (verdict === undefined) {
      return undefined;
    }
    const ids = known.flatMap((each) => (hash(each) === hash(own) ? [] : each.memberId)).sort();
    const where = `${text} position ${own.position} of the log`;
    const runtimes = describeRuntimes([own, ...known]);
    if (verdict === 'this') {
      const fate = 'It answers no calls and takes no snapshots';
      return {
        wrong: 'this',
        who: '',
        isOpen: false,
        text: `this member, ${own.memberId}, is wrong: most others ${where}. ${fate}${runtimes}`,
      };
    }
    if (verdict === 'others') {
      const wrong = ids.filter((id) => told.has(id));
      const text = `wrong members: ${wrong.join(', ')}. They ${where}, while a majority agrees${runtimes}`;
      return { wrong: 'others', who: wrong.join(), isOpen: wrong.length < ids.length, text };
    }
    const fate = 'no majority shows which ones are wrong. This member takes no snapshots until there is one';
    return {
      wrong: 'unknown',
      who: '',
      isOpen: false,
      text: `members ${ids.join(', ')} ${where} than this one, ${own.memberId}, and ${fate}${runtimes}`,
    };
  }

  #reportOnce(key: string, code: 'MEMBERS_DIFFER' | 'ANSWERS_CHANGED', text: string): void {
    if (!this.#reported.has(key)) {
      this.#reported.add(key);
      const Kind = code === 'MEMBERS_DIFFER' ? AeronError : AeronEvent;
      this.#report(new Kind(code, `service '${this.#service}': ${text}`));
    }
  }
}

function isDoubted({ finding }: Check): boolean {
  return finding !== undefined && finding.wrong !== 'others';
}

/** Whether the log has another hash of this member, from before a restart, by which the others still judge. */
function isCorrection({ own, heard }: Check): boolean {
  const logged = heard.get(own.memberId)?.hash ?? 0;
  return logged !== 0 && own.hash !== 0 && logged !== own.hash;
}

function isSame(own: Digest, other: Digest | undefined): boolean {
  return (
    other !== undefined &&
    own.serviceVersion === other.serviceVersion &&
    own.hash === other.hash &&
    own.snapshotPosition === other.snapshotPosition &&
    own.snapshotHash === other.snapshotHash
  );
}
