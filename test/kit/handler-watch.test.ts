import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { MemberDirectory } from '../../src/cluster/files/mod.ts';
import type { AnyService } from '../../src/kit/definition/mod.ts';
import { RunningCall } from '../../src/kit/host/mod.ts';
import { newRunningHandler, runningObserver, watchHandlers } from '../../src/kit/member/handler-watch.ts';
import { listenWhileBlocked } from '../../src/kit/member/skip-listener.ts';
import { defineService } from '../../src/kit/mod.ts';
import { notesOfMembers } from '../../src/launch/thread/borrow-socket.ts';
import { skipCall } from '../../src/operations/internal.ts';
import { type Platform, SocketAddress, StandInNotes } from '../../src/platform/mod.ts';
import { nativePlatform } from '../../src/platform/native/internal.ts';
import { loadKeyring, sealSocket } from '../../src/protocol/internal.ts';
import { freePort } from '../ports.ts';
import { until } from '../robustness/place.ts';
import { issue, MEMBER } from '../security/keys.ts';

const native = nativePlatform();
const OPERATOR = SocketAddress.of('10.0.0.50', 4000);
const service = defineService({
  name: 'slow',
  state: () => ({}),
  commands: { quick() {}, think() {} },
}) as unknown as AnyService;

/** @param asked the call that an operator wants to skip */
function watched(context: TestContext, asked?: string) {
  const warnings: string[] = [];
  let next: (() => void) | undefined;
  // The thread that has launched the member.
  const platform = {
    files: native.files,
    processes: native.processes,
    environment: { warn: (text: string) => warnings.push(text) },
    scheduler: {
      after(_delayMs: number, callback: () => void) {
        next = callback;
        return {
          cancel() {
            next = undefined;
          },
        };
      },
    },
  } as unknown as Platform;
  const pass = (seconds: number): void => {
    for (let i = 0; i < seconds; i++) {
      next!();
    }
  };
  const root = mkdtempSync(join(tmpdir(), 'aeron-watch-'));
  const running = newRunningHandler();
  const file = new RunningCall(root, native);
  const observer = runningObserver(running);
  const run = (name: string, position: number, seconds = 0): void => {
    observer.onBegin?.(`command '${name}'`, undefined, position, 3);
    file.onBegin(`command '${name}'`, undefined, position, 3);
    pass(seconds);
    observer.onEnd?.(undefined, false);
    file.onEnd();
  };
  const end = watchHandlers(service, running, platform, {
    directory: new MemberDirectory(platform.files, root),
    members: ['a:9000'],
    listen: () => (place) => (place === asked ? OPERATOR : undefined),
  });
  context.after(() => {
    end();
    file.close();
    rmSync(root, { recursive: true });
    assert.equal(next, undefined);
  });
  return { warnings, run, pass };
}

describe('A handler that does not return', () => {
  it('is reported by another thread, and left alone', (context) => {
    const { warnings, run, pass } = watched(context);
    run('quick', 32);
    pass(20);
    for (let i = 0; i < 5; i++) {
      run('think', 64 + 32 * i, 4);
    }
    assert.deepEqual(warnings, []);
    run('think', 8352, 3600);
    assert.equal(warnings.length, 1);
    assert.match(warnings[0]!, /^command 'think' of service 'slow' has not returned for 5 s, and blocks this member/);
    assert.match(warnings[0]!, /write 8352\.3 into a file skipped-calls .*aeron-watch-\w+.skipped-calls$/);
  });

  it('is interrupted once if an operator names it, unless the member has completed it before', (context) => {
    const { warnings, run } = watched(context, '8352.3');
    for (const position of [64, 8352, 8352]) {
      run('think', position, 100);
    }
    assert.deepEqual(
      warnings.filter((text) => !text.includes('has not returned')),
      ['interrupting call 8352.3 at the request of 10.0.0.50:4000'],
    );
  });
});

describe('A blocked member with credentials', () => {
  function blocked(context: TestContext, memberCount: number = 1) {
    const address = SocketAddress.of('127.0.0.1', freePort());
    const socket = native.network.openUdp({ bind: address });
    const notes = new StandInNotes();
    notes.addListening(socket);
    notesOfMembers.set('blocked', notes);
    context.after(() => {
      notesOfMembers.delete('blocked');
      socket.close();
    });
    const member = { credentials: JSON.stringify(MEMBER), memberId: 0, memberCount };
    const find = listenWhileBlocked('blocked', address.port, member, native);
    return { address, socket, notes, find };
  }

  it('hears only a member or an operator who names its call', async (context) => {
    context.mock.method(native.environment, 'warn', () => {});
    const { address, find } = blocked(context);
    const members = [`127.0.0.1:${address.port - 1}`];
    const ask = (key: object | undefined, call: string, options: { timeoutMs: number; signal?: AbortSignal }) =>
      assert.rejects(skipCall({ members, credentials: key && JSON.stringify(key), call, ...options }));
    let isHeard = false;
    const timer = setInterval(() => {
      isHeard ||= find('96.0') !== undefined;
    }, 10);
    context.after(() => clearInterval(timer));
    await Promise.all([
      ask(undefined, '96.0', { timeoutMs: 500 }),
      ask(issue('client:shop'), '96.0', { timeoutMs: 500 }),
      ask(issue('operator:ops'), '64.0', { timeoutMs: 500 }),
    ]);
    assert(!isHeard);
    for (const key of [issue('operator:ops'), MEMBER]) {
      const stop = new AbortController();
      const asked = ask(key, '96.0', { timeoutMs: Infinity, signal: stop.signal });
      await until('the request is heard', () => isHeard).finally(() => stop.abort());
      await asked;
      find('96.0');
      isHeard = false;
    }
  });

  it('is not interrupted by a tool that lists too few members, unless that is forced', async (context) => {
    const { address, find } = blocked(context, 3);
    const members = [`127.0.0.1:${address.port - 1}`];
    const request = { members, credentials: JSON.stringify(issue('operator:ops')), call: '96.0', timeoutMs: 30_000 };
    let isHeard = false;
    const timer = setInterval(() => {
      isHeard ||= find('96.0') !== undefined;
    }, 10);
    context.after(() => clearInterval(timer));
    await assert.rejects(skipCall(request), { code: 'SKIP_REFUSED', message: /has 3 members, and the list has 1/ });
    assert(!isHeard);
    const stop = new AbortController();
    const forced = assert.rejects(skipCall({ ...request, force: true, signal: stop.signal }), { name: 'AbortError' });
    await until('the request is heard', () => isHeard).finally(() => stop.abort());
    await forced;
  });

  it('answers no handshake of a peer of its driver, and leaves a closed socket alone', async (context) => {
    const { address, socket, notes, find } = blocked(context);
    const batch = native.network.createReceiveBatch(1, 256);
    const [peer, tool] = [0, 1].map(() => native.network.openUdp({ bind: address.withPort(0) }));
    context.after(() => [peer!.close(), tool!.close()]);
    notes.note(true, () => notes.add(socket, batch.memory, 0, 36, peer!.localAddress));
    for (const each of [peer!, tool!]) {
      sealSocket(each, loadKeyring(JSON.stringify(MEMBER), native), native).send(batch.memory, 0, 32, address);
    }
    await until('the tool is answered', () => find('96.0') === undefined && tool!.receive(batch) > 0);
    assert.equal(peer!.receive(batch), 0);
    notes.forget(socket);
    socket.close();
    assert.equal(find('96.0'), undefined);
  });
});
