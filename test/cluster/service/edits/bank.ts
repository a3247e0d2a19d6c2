import { AgentTerminationError, AtomicBuffer } from '../../../../src/agrona/internal.ts';
import { BufferClaim } from '../../../../src/client/internal.ts';
import {
  type ClientSession,
  type Cluster,
  type ClusteredService,
  ClusterRole,
  readSnapshot,
  SESSION_HEADER_LENGTH,
  sendReply,
  writeSnapshot,
} from '../../../../src/cluster/service/mod.ts';

/** A version of the bank's source. */
export interface Edition {
  /** Stands for the hash of its files. */
  readonly code: string;
  readonly fee: number;
  /** How it replies. The first three send the same bytes. */
  readonly style: 'offer' | 'claim' | 'vector' | 'clock' | 'role' | 'only as leader';
  /** Every third deposit schedules a timer, which pays a bonus through a message to the log. */
  readonly bonusDelayMs: number;
  readonly bonus: number;
  /** What each member offers after an election. */
  readonly version: number;
  /** The member terminates at a deposit with this id. */
  readonly stopsAt?: number | undefined;
}

export const FIRST: Edition = { code: 'first', fee: 1, style: 'offer', bonusDelayMs: 50, bonus: 5, version: 1 };

/** Takes deposits of 100, each with an id, and replies with the id and the balance. */
export class Bank implements ClusteredService {
  /** The balance after each deposit, by id. */
  balances = new Map<number, number>();
  snapshotCount = 0;
  refusedClaimCount = 0;
  #balance = 0;
  #cluster!: Cluster;
  readonly #edition: Edition;
  readonly #claim = new BufferClaim();

  constructor(edition: Edition) {
    this.#edition = edition;
  }

  onStart(...[cluster, image]: Parameters<NonNullable<ClusteredService['onStart']>>) {
    this.#cluster = cluster;
    readSnapshot(cluster, image, (buffer, offset, length) => {
      const [id, balance] = JSON.parse(buffer.getStringWithoutLength(offset, length));
      if (id === null) {
        this.#balance = balance;
      } else {
        this.balances.set(id, balance);
      }
    });
  }

  onTakeSnapshot(...[publication]: Parameters<NonNullable<ClusteredService['onTakeSnapshot']>>) {
    this.snapshotCount++;
    const entries = [[null, this.#balance], ...this.balances];
    writeSnapshot(
      this.#cluster,
      publication,
      entries.map((entry) => AtomicBuffer.ofString(JSON.stringify(entry))),
    );
  }

  onSessionMessage(
    session: ClientSession | undefined,
    time: bigint,
    buffer: AtomicBuffer,
    offset: number,
    length: number,
  ) {
    const { fee, bonusDelayMs, stopsAt } = this.#edition;
    const [kind, number] = buffer.getStringWithoutLength(offset, length).split(' ');
    const id = Number(number);
    if (kind === 'bonus') {
      this.#balance += id;
    } else if (kind === 'deposit') {
      if (id === stopsAt) {
        throw new AgentTerminationError('upgrade this member');
      }
      this.#balance += 100 - fee;
      this.balances.set(id, this.#balance);
      this.#reply(session!, `${id} ${this.#balance}`);
      if (id % 3 === 0) {
        this.#retry(() => this.#cluster.scheduleTimer(BigInt(id), time + BigInt(bonusDelayMs)));
      }
    }
  }

  onTimerEvent() {
    this.#offer(`bonus ${this.#edition.bonus}`);
  }

  onNewLeadershipTermEvent() {
    this.#offer(`version ${this.#edition.version}`);
  }

  #offer(text: string) {
    this.#retry(() => this.#cluster.offer(AtomicBuffer.ofString(text)) > 0);
  }

  #retry(attempt: () => boolean) {
    while (!attempt()) {
      this.#cluster.idleStrategy.idle(0);
    }
  }

  #reply(session: ClientSession, text: string) {
    const cluster = this.#cluster;
    const { style } = this.#edition;
    const buffer = AtomicBuffer.ofString(text);
    if (style === 'claim') {
      if (session.tryClaim(text.length, this.#claim) > 0) {
        this.#claim.putBytes(SESSION_HEADER_LENGTH, buffer, 0, text.length);
        this.#claim.commit();
      } else {
        this.refusedClaimCount++;
      }
    } else if (style === 'vector') {
      session.offerVector([
        { buffer, length: 1 },
        { buffer, offset: 1 },
      ]);
    } else if (style === 'clock' || style === 'role') {
      const local = style === 'role' ? cluster.role : cluster.aeron.context.platform.clock.epochTimeMs();
      sendReply(cluster, session, AtomicBuffer.ofString(`${text} ${local}`));
    } else if (style === 'offer' || cluster.role === ClusterRole.LEADER) {
      sendReply(cluster, session, buffer);
    }
  }
}
