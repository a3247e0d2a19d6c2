import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import { AtomicBuffer } from '../../../../src/agrona/mod.ts';
import {
  PendingServiceMessages,
  serviceIdOfLogMessage,
} from '../../../../src/cluster/consensus/replicated/pending-service-messages.ts';
import { SESSION_HEADER_LENGTH } from '../../../../src/cluster/protocol/mod.ts';

const SERVICE_ID = 3;

interface LogEntry {
  readonly id: bigint;
  readonly text: string;
}

/**
 * Members with one log. Their services offer the same messages, each at its own pace. One member leads; what it has
 * appended and not committed is lost when another one takes over.
 */
class Cluster {
  readonly log: LogEntry[] = [];
  committed = 0;
  leader = 0;
  readonly members = Array.from({ length: 3 }, () => newMember());

  offer(index: number): void {
    const member = this.members[index]!;
    const text = `message ${member.offered++}`;
    const buffer = AtomicBuffer.ofString(text);
    member.pending.enqueue(buffer, 0, buffer.capacity);
  }

  append(count: number): void {
    const { pending } = this.members[this.leader]!;
    let left = count;
    pending.poll(({ clusterSessionId, buffer }) => {
      if (left-- <= 0) {
        return 0;
      }
      const length = buffer.capacity - SESSION_HEADER_LENGTH;
      this.log.push({ id: clusterSessionId, text: buffer.getStringWithoutLength(SESSION_HEADER_LENGTH, length) });
      return this.log.length;
    });
  }

  commit(count: number): void {
    this.committed = Math.min(this.log.length, this.committed + count);
    this.members[this.leader]!.pending.onCommitted(this.committed);
    this.members[this.leader]!.applied = this.committed;
  }

  follow(index: number, count: number): void {
    const member = this.members[index]!;
    if (index !== this.leader) {
      for (let i = 0; i < count && member.applied < this.committed; i++) {
        member.pending.onReplayed(this.log[member.applied++]!.id);
      }
    }
  }

  elect(index: number): void {
    this.members[this.leader]!.pending.restoreUncommitted(this.committed);
    this.log.length = this.committed;
    this.leader = index;
    const member = this.members[index]!;
    while (member.applied < this.committed) {
      member.pending.onReplayed(this.log[member.applied++]!.id);
    }
  }

  /** Restarts a member from its own snapshot. Its service starts from before it had offered any message after that. */
  restart(index: number): void {
    const { pending, applied, offered } = this.members[index]!;
    if (index === this.leader) {
      return;
    }
    const copy = newMember();
    copy.pending.loadState(pending.nextServiceSessionId, pending.logServiceSessionId);
    if (pending.isEmpty) {
      copy.pending.nextServiceSessionId = pending.logServiceSessionId + 1n;
    }
    pending.forEach(({ buffer }) => {
      copy.pending.load(buffer, 0, buffer.capacity);
    });
    copy.pending.verify();
    copy.applied = applied;
    copy.offered = Math.max(offered, applied);
    this.members[index] = copy;
  }
}

function newMember() {
  return { pending: new PendingServiceMessages(SERVICE_ID), offered: 0, applied: 0 };
}

const member = fc.nat(2);
const count = fc.integer({ min: 1, max: 30 });
const step = fc.oneof(
  { weight: 6, arbitrary: fc.tuple(fc.constant('offer' as const), member) },
  { weight: 3, arbitrary: fc.tuple(fc.constant('append' as const), count) },
  { weight: 3, arbitrary: fc.tuple(fc.constant('commit' as const), count) },
  { weight: 3, arbitrary: fc.tuple(fc.constant('follow' as const), member) },
  { weight: 1, arbitrary: fc.tuple(fc.constant('elect' as const), member) },
  { weight: 1, arbitrary: fc.tuple(fc.constant('restart' as const), member) },
);

describe('messages that services send to their own cluster', () => {
  it('are in the log once and in order, whichever member leads or restarts', async () => {
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 150 }), (steps) => {
        const cluster = new Cluster();
        for (const [what, n] of steps) {
          switch (what) {
            case 'follow':
              cluster.follow(n, 3);
              break;
            default:
              cluster[what](n);
          }
        }
        cluster.log.slice(0, cluster.committed).forEach(({ id, text }, index) => {
          assert.equal(text, `message ${index}`);
          assert.equal(serviceIdOfLogMessage(id), SERVICE_ID);
        });
        for (const { pending, applied, offered } of cluster.members) {
          const waiting: string[] = [];
          let byteLength = 0;
          pending.forEach(({ buffer: { capacity }, buffer }) => {
            waiting.push(buffer.getStringWithoutLength(SESSION_HEADER_LENGTH, capacity - SESSION_HEADER_LENGTH));
            byteLength += Math.ceil((8 + capacity) / 8) * 8;
          });
          const expected = Array.from({ length: Math.max(0, offered - applied) }, (_, i) => `message ${applied + i}`);
          assert.deepEqual(waiting, expected, 'only what is not in the log waits');
          assert.equal(pending.byteLength, byteLength);
          const { logServiceSessionId: before } = new PendingServiceMessages(SERVICE_ID);
          assert.equal(pending.logServiceSessionId, cluster.log[applied - 1]?.id ?? before);
        }
      }),
    );
  });

  it('are refused from a snapshot with inconsistent counts', () => {
    const pending = new PendingServiceMessages(0);
    pending.loadState(pending.logServiceSessionId + 3n, pending.logServiceSessionId);
    assert.throws(() => pending.verify(), { code: 'INVALID_SNAPSHOT', message: /nextServiceSessionId/ });
  });

  it('have the same first id as in upstream', () => {
    const pending = new PendingServiceMessages(1);
    assert.equal(pending.logServiceSessionId, -(2n ** 63n) + 2n ** 56n);
    assert.equal(serviceIdOfLogMessage(pending.nextServiceSessionId), 1);
  });
});
