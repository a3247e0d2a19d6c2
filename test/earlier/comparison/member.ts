import { AtomicBuffer } from '../../../src/agrona/mod.ts';
import * as Log from '../../../src/cluster/codecs/mod.ts';
import type { ClusteredService, ServiceReplay } from '../../../src/cluster/service/mod.ts';
import type { Platform } from '../../../src/platform/mod.ts';

export interface Entry {
  readonly position: number;
  readonly bytes: Uint8Array;
}

/** What the consensus module keeps across a restart. */
export interface Progress {
  position: number;
  time: bigint;
  readonly timers: Map<bigint, bigint>;
}

const SESSION_ID = 1;
const SERVICE_SESSION_ID = -1;
const UNFRAGMENTED = 0xc0;
const scratch = AtomicBuffer.allocate(1024);
const START = [scratch, 0, new Log.MessageHeaderEncoder()] as const;

/** The only member of a cluster. A version's own `ServiceReplay` is the container, and this class plays the consensus module. */
export class Member {
  readonly entries: Entry[] = [];
  readonly replies: Uint8Array[] = [];
  readonly errors: unknown[] = [];
  readonly progress: Progress;
  readonly #offers: Uint8Array[] = [];
  readonly #container: ServiceReplay;
  #entry!: Entry;
  #isReplaying = false;

  constructor(
    Container: typeof ServiceReplay,
    platform: Platform,
    service: ClusteredService,
    progress: Progress,
    snapshot?: readonly Uint8Array[],
  ) {
    this.progress = progress;
    const { onStart, onSessionOpen } = service;
    service.onStart = (cluster) => {
      const scheduleTimer = (id: bigint, deadline: bigint) => this.#isReplaying || !!progress.timers.set(id, deadline);
      Object.assign(cluster, { offer: offerTo(this.#offers), scheduleTimer });
      onStart?.call(service, cluster, snapshot && (imageOf([...snapshot]) as never));
    };
    service.onSessionOpen = (session, time) => {
      Object.assign(session, { offer: offerTo(this.replies) });
      onSessionOpen?.call(service, session, time);
    };
    this.#container = new Container(
      { clusteredService: service, determinismGuard: true, clusterDir: '/data/cluster' },
      {},
      {
        platform,
        outbox: { maxMessageLength: 1 << 20, maxPayloadLength: 1 << 20, isConnected: true } as never,
        idleStrategy: { alias: 'noop', idle() {}, reset() {} },
        errorHandler: (error) => this.errors.push(error),
        onSnapshot() {},
      },
    );
  }

  start(logPosition: number): void {
    this.#container.start(undefined, { logPosition, leadershipTermId: 0, timestamp: this.progress.time });
    const boundedControlledPoll = (onFragment: OnFragment) =>
      deliver(onFragment, this.#entry.bytes, this.#entry.position);
    this.#container.join({ boundedControlledPoll } as never);
  }

  beginTerm(): void {
    const event = new Log.NewLeadershipTermEventEncoder().wrapAndApplyHeader(...START);
    this.#append(event.timestamp(this.progress.time).logPosition(this.progress.position).appVersion(1));
  }

  openSession(): void {
    const event = new Log.SessionOpenEventEncoder().wrapAndApplyHeader(...START);
    event.clusterSessionId(SESSION_ID).timestamp(this.progress.time).responseChannel('aeron:ipc');
    this.#append(event.putEncodedPrincipal(new Uint8Array(0)));
  }

  send(message: Uint8Array, sessionId: number = SESSION_ID): void {
    const header = new Log.SessionMessageHeaderEncoder().wrapAndApplyHeader(...START);
    this.#append(
      header.clusterSessionId(BigInt(sessionId)).timestamp(this.progress.time),
      message,
      sessionId !== SESSION_ID,
    );
  }

  /** Lets time pass, and then fires the timers that are due. */
  advance(ms: number): void {
    const { progress } = this;
    progress.time += BigInt(ms);
    for (const [id, deadline] of progress.timers) {
      if (deadline <= progress.time) {
        progress.timers.delete(id);
        this.#append(
          new Log.TimerEventEncoder()
            .wrapAndApplyHeader(...START)
            .correlationId(id)
            .timestamp(progress.time),
        );
      }
    }
  }

  replay(entry: Entry): void {
    this.#isReplaying = true;
    this.#apply(entry);
    this.#isReplaying = false;
    this.#offers.length = 0;
  }

  snapshot(): Uint8Array[] {
    const messages: Uint8Array[] = [];
    this.#container.writeState({ maxMessageLength: 65536, offer: offerTo(messages) } as never);
    return messages;
  }

  close(): void {
    this.#container.close();
  }

  /** `ctx.random()` depends on the position, so the service's own messages must not move the entries after them. */
  #append({ limit }: { readonly limit: number }, message: Uint8Array = new Uint8Array(0), isOwn = false): void {
    const { progress } = this;
    progress.position += isOwn ? 32 : 1024 - (progress.position % 1024);
    const entry = { position: progress.position, bytes: Uint8Array.of(...scratch.copyBytes(0, limit), ...message) };
    scratch.u8.fill(0);
    this.entries.push(entry);
    this.#apply(entry);
    for (const offer of this.#offers.splice(0)) {
      this.send(offer, SERVICE_SESSION_ID);
    }
  }

  #apply(entry: Entry): void {
    this.#entry = entry;
    try {
      this.#container.poll();
    } catch (error) {
      this.errors.push(error);
    }
  }
}

type OnFragment = (buffer: AtomicBuffer, offset: number, length: number, header: object) => unknown;

function deliver(onFragment: OnFragment, bytes: Uint8Array, position = 0): number {
  onFragment(AtomicBuffer.copyOf(bytes), 0, bytes.length, { flags: UNFRAGMENTED, position });
  return 1;
}

function offerTo(messages: Uint8Array[]): (buffer: AtomicBuffer, offset: number, length: number) => number {
  return (buffer, offset, length) => messages.push(buffer.copyBytes(offset, length));
}

function imageOf(messages: Uint8Array[]): object {
  return {
    get isEndOfStream() {
      return messages.length === 0;
    },
    poll: (onFragment: OnFragment) => deliver(onFragment, messages.shift()!),
  };
}
