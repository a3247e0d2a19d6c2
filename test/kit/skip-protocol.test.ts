import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { MemberDirectory } from '../../src/cluster/files/mod.ts';
import { RunningCall, readInterruptedCall } from '../../src/kit/host/running-call.ts';
import { InterruptedStart } from '../../src/kit/member/interrupted-start.ts';
import { listenForSkip } from '../../src/kit/member/skip-listener.ts';
import { defineService } from '../../src/kit/mod.ts';
import { skipCall } from '../../src/operations/internal.ts';
import { SocketAddress } from '../../src/platform/mod.ts';
import { nativePlatform } from '../../src/platform/native/internal.ts';
import { ownPorts } from '../ports.ts';

const shop = defineService({ name: 'shop', state: () => ({}), commands: { sell() {} }, queries: { list() {} } });
const platform = nativePlatform();

function newDirectory(context: TestContext): MemberDirectory {
  const root = mkdtempSync(join(tmpdir(), 'aeron-skip-'));
  context.after(() => rmSync(root, { recursive: true }));
  return new MemberDirectory(platform.files, root);
}

describe('Skipping a call', () => {
  it('is offered only for a command that the member has never completed', (context) => {
    const directory = newDirectory(context);
    const exitIn = (completed: readonly number[], position: number, title = "command 'sell'") => {
      const running = new RunningCall(directory.root, platform);
      for (const each of completed) {
        running.onBegin("command 'sell'", undefined, each, 0);
        running.onEnd();
      }
      running.onBegin(title, undefined, position, 0);
      running.close();
      return readInterruptedCall(shop, directory, platform);
    };
    assert.deepEqual(exitIn([64], 128), { title: "command 'sell' of service 'shop'", place: '128.0', attempts: 1 });
    assert.equal(exitIn([64], 128)?.attempts, 2);
    assert.equal(exitIn([64, 128], 192, "query 'list'"), undefined);
    assert.deepEqual([exitIn([], 64), exitIn([64], 128)], [undefined, undefined]);
  });

  it('is awaited on hold only after a retry with the same code and memory, and never twice in a row', async (context) => {
    context.mock.method(platform.environment, 'warn', () => {});
    const directory = newDirectory(context);
    const consensusAddress = SocketAddress.of('127.0.0.1', ownPorts() + 1);
    const member = { directory, consensusAddress, memberId: 0, memberCount: 1, members: ['a:9000'] };
    const call = { title: "command 'sell'", place: '128.0', attempts: 1 };
    const start = async (setup: string) => {
      const hold = await new InterruptedStart(call, member, setup, platform).next(AbortSignal.abort());
      call.attempts += hold ? 0 : 1;
      return hold ? 'holds' : 'runs';
    };
    const starts = [];
    for (const setup of ['old', 'old', 'old', 'new', 'new', 'new']) {
      starts.push(await start(setup));
    }
    assert.deepEqual(starts, ['runs', 'holds', 'runs', 'runs', 'holds', 'runs']);
    directory.replace('skipped-calls', '128.0');
    assert.equal(await start('new'), 'runs');
  });

  it('needs every member to report that call, unless it is forced', async (context) => {
    context.mock.method(platform.environment, 'warn', () => {});
    const directory = newDirectory(context);
    directory.replace('skipped-calls', '32.0');
    const port = ownPorts();
    const [crashed, silent] = [`127.0.0.1:${port}`, `127.0.0.1:${port + 5}`];
    const consensusAddress = SocketAddress.of('127.0.0.1', port + 1);
    const member = { directory, consensusAddress, memberId: 0, memberCount: 2, members: [crashed, silent] };
    let isDone = false;
    const crashLoop = (async () => {
      while (!isDone && !directory.read('skipped-calls')!.includes('128.0')) {
        await listenForSkip({ title: "command 'sell'", place: '128.0', attempts: 1 }, member, platform);
      }
    })();
    const request = { members: crashed, call: '128.0', timeoutMs: Infinity };
    try {
      for (const [mistake, message] of [
        [{}, /has 2 members, and the list has 1/],
        [{ members: [crashed, crashed] }, /both member 0/],
        [{ members: [crashed, silent], timeoutMs: 300 }, /nothing was skipped/],
        [{ call: '64.0', force: true }, /crashed in call 128\.0, not in 64\.0/],
      ] as const) {
        await assert.rejects(skipCall({ ...request, ...mistake }), { code: 'SKIP_REFUSED', message });
        assert.equal(directory.read('skipped-calls'), '32.0');
      }
      await skipCall({ ...request, force: true });
      assert.equal(directory.read('skipped-calls'), '32.0\n128.0');
    } finally {
      isDone = true;
      await crashLoop;
    }
  });
});
