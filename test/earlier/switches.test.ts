import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { gunzipSync } from 'node:zlib';
import { ROOT } from '../../scripts/run.ts';
import { AtomicBuffer } from '../../src/agrona/mod.ts';
import { ClusterRole } from '../../src/cluster/mod.ts';
import { loadRelease, parseRelease, ReleaseStore } from '../../src/kit/code/release/mod.ts';
import { KitService } from '../../src/kit/host/mod.ts';
import { HostedService } from '../kit/host/hosted-service.ts';

/** As `store/store-switches.mjs` writes it. */
interface Run {
  readonly code: string;
  readonly snapshot?: string[] | undefined;
  readonly entries: ReadonlyArray<{
    readonly position: number;
    readonly timeMs: number;
    readonly stateHash: string;
    readonly snapshot?: string[];
    readonly timer?: string;
    readonly appVersion?: number;
    readonly message?: string;
    readonly session?: { readonly id: number; readonly principal: string };
  }>;
}

const bytesOf = (base64: string) => new Uint8Array(Buffer.from(base64, 'base64'));

/** Checks the replicated state after each entry, and returns the last state of the service. */
function replay({ code, snapshot, entries }: Run): unknown {
  const program = loadRelease(parseRelease(new TextEncoder().encode(code)));
  const member = new HostedService(program);
  const releases = new ReleaseStore(member.platform.files, { trustsLog: () => true });
  const service = new KitService(program, [], undefined, { releases });
  Object.assign(member.cluster, { role: ClusterRole.FOLLOWER, scheduleTimer: () => true });
  member.cluster.context.serviceId = 0;
  Object.assign(member, { service }).start(snapshot?.map(bytesOf));
  for (const { position, timeMs, stateHash, timer, appVersion, message, session } of entries) {
    const timestamp = BigInt(timeMs);
    Object.assign(member.cluster, { logPosition: position, time: timestamp });
    if (timer !== undefined) {
      service.onTimerEvent(BigInt(timer), timestamp);
    } else if (message === undefined) {
      service.onNewLeadershipTermEvent({ appVersion, timestamp } as never);
    } else {
      const from =
        session && Object.assign(member.session(session.id), { encodedPrincipal: bytesOf(session.principal) });
      const bytes = bytesOf(message);
      service.onSessionMessage(from, timestamp, AtomicBuffer.copyOf(bytes), 0, bytes.length);
    }
    assert.equal(
      createHash('sha256').update(service.replicated).digest('hex').slice(0, 16),
      stateHash,
      `at ${position}`,
    );
  }
  assert.deepEqual(member.errors, []);
  return service.core.state.raw;
}

describe('A log in which 65bcaec4 changed the code gives the same state after each entry', () => {
  const file = join(ROOT, 'test/earlier/65bcaec4/data/switches.gz');
  const recorded: Record<string, Run[]> = JSON.parse(gunzipSync(readFileSync(file)).toString());
  for (const [path, last, pauseCount] of [
    ['stop', { count: 2, total: 300 }, 0],
    ['previous', { count: 3, total: 400 }, 2],
    ['deploy', { count: 4, total: 600 }, 4],
    ['image', { count: 5, total: 600 }, 2],
  ] as const) {
    it(`${path}, also from a snapshot in each pause`, () => {
      const runs = recorded[path]!.toSorted((a, b) => a.entries.at(-1)!.position - b.entries.at(-1)!.position);
      assert.deepEqual(runs.map(replay).at(-1), last);
      const { code, entries } = runs.at(-1)!;
      const fromPauses = entries.flatMap(({ snapshot }, index) =>
        snapshot ? [replay({ code, snapshot, entries: entries.slice(index + 1) })] : [],
      );
      assert.deepEqual(fromPauses, new Array(pauseCount).fill(last));
    });
  }
});
