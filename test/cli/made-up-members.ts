import assert from 'node:assert/strict';
import type { Procedure } from '../../src/agrona/internal.ts';
import { Aeron, type BlockHandler } from '../../src/client/internal.ts';
import { type Asking, MemberArchive } from '../../src/cluster/admin/mod.ts';
import { Questions } from '../../src/cluster/admin/questions.ts';
import {
  MessageHeaderEncoder,
  NewLeadershipTermEventEncoder,
  SessionMessageHeaderEncoder,
} from '../../src/cluster/codecs/mod.ts';
import type { IdentityRecord } from '../../src/cluster/files/mod.ts';
import { Members } from '../../src/cluster/protocol/mod.ts';
import { MediaDriver } from '../../src/launch/internal.ts';
import { ClusterHealth } from '../../src/operations/internal.ts';
import { AeronError } from '../../src/platform/mod.ts';
import { sbeBuffer } from '../../src/sbe/mod.ts';
import { newRecording, Stream } from '../archive/server/recorded.ts';
import type { Shell } from './shell.ts';

export const FIRST_MS = Date.UTC(2026, 0, 31);

/** Returns the option `clusterMembers` for members on the hosts h0, h1, and so on. */
export function listOf(...ids: number[]): string {
  return ids.map((id) => `${id},h${id}:1,h${id}:2,h${id}:3,h${id}:4,h${id}:5`).join('|');
}

/** Returns a message of session 7, as it is in the log. */
export function sessionMessage(text: string, timeMs = FIRST_MS): Uint8Array {
  const bytes = Buffer.concat([Buffer.alloc(32), Buffer.from(text)]);
  new SessionMessageHeaderEncoder()
    .wrapAndApplyHeader(sbeBuffer(bytes), 0, new MessageHeaderEncoder())
    .clusterSessionId(7n)
    .timestamp(BigInt(timeMs));
  return bytes;
}

function* done<T>(result: T): Procedure<T> {
  yield* [];
  return result;
}

/** Takes the place of the network for commands that ask members about their logs, or copy them. */
export class MadeUpMembers {
  clusterMembers = listOf(0, 1, 2);
  /** An entry of 96 bytes for each character, one per second: a digit begins that term, and a letter is a message. */
  log = '0ab';
  identity: IdentityRecord | undefined;
  skippedCalls: string | undefined;
  firstMs = FIRST_MS;
  /** Returns the cluster time; undefined as from members of an earlier release. */
  timeMs = (): number | undefined => undefined;
  leaderOf = (_memberId: number) => 0;
  /** Returns how far a member has recorded the log; undefined if it does not answer. */
  positionOf = (_memberId: number): number | undefined => 0;
  backlogMsOf = (_memberId: number): number | undefined => undefined;
  /** The number of drivers, clients and connections that were not closed. */
  open = 0;

  constructor(shell: Shell) {
    shell.replace(MediaDriver, {
      launchEmbedded: async () => ({ ...this.#resource(), aeronDirectoryName: '/embedded' }),
    });
    shell.replace(Aeron, {
      connect: async ({ aeronDirectoryName }: MediaDriver) => {
        assert.equal(aeronDirectoryName, '/embedded');
        return this.#resource();
      },
    });
    shell.replace(ClusterHealth, { divergence: async () => undefined });
    shell.replace(Questions.prototype, {
      run(this: Questions<object>) {
        return done(this.answers.push({ offer: {} }));
      },
    });
    shell.replace(MemberArchive, {
      connect: ({ context }: Asking) => done(this.#connect(Number(/^h(\d):2$/.exec(context.endpoints[0]!)![1]))),
    });
  }

  #resource() {
    const close = () => void this.open--;
    this.open++;
    return { close, [Symbol.dispose]: close, [Symbol.asyncDispose]: close };
  }

  #connect(memberId: number) {
    const position = () =>
      this.positionOf(memberId) ?? assert.fail(new AeronError('BACKUP_FAILED', 'no member answers'));
    const ask = () => ({
      memberId,
      leaderMemberId: this.leaderOf(memberId),
      clusterMembers: this.clusterMembers,
      members: Members.parse(this.clusterMembers),
      lineage: this.identity,
      skippedCalls: this.skippedCalls,
      timeMs: this.timeMs(),
      backlogMs: this.backlogMsOf(memberId),
      logRecordingId: 0,
      snapshots: [],
    });
    position();
    const offer = ask();
    const log = this.#frames();
    return {
      ...this.#resource(),
      offer,
      query: () => done(Object.assign(offer, ask())),
      resuming: (attempt: () => Procedure) => attempt(),
      archive: {
        getRecordingPosition: () => done(position()),
        getMaxRecordedPosition: () => done(log.position),
        listRecording: (_: number, take: (recording: object) => void) => done(take(newRecording())),
      },
      replay: (_recording: object, _params: object, use: (image: object) => Procedure) =>
        use({ blockPoll: (onBlock: BlockHandler) => onBlock(log.term, 0, log.position, 0, 0) }),
      read: (_image: object, _to: number, poll: () => number) => done(poll()),
    };
  }

  #frames(): Stream {
    const stream = new Stream();
    for (const [index, character] of [...this.log].entries()) {
      const timeMs = this.firstMs + 1_000 * index;
      if (/\d/.test(character)) {
        const bytes = new Uint8Array(64);
        new NewLeadershipTermEventEncoder()
          .wrapAndApplyHeader(sbeBuffer(bytes), 0, new MessageHeaderEncoder())
          .leadershipTermId(Number(character))
          .termBaseLogPosition(stream.position)
          .timestamp(BigInt(timeMs));
        stream.add(bytes);
      } else {
        stream.add(sessionMessage(character, timeMs));
      }
    }
    return stream;
  }
}
