import assert from 'node:assert/strict';
import { copyFileSync, mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { MemberDirectory } from '../../src/cluster/files/mod.ts';
import { listenForSkip } from '../../src/kit/member/skip-listener.ts';
import { withProperties } from '../../src/launch/internal.ts';
import { CredentialFolder, skipCall } from '../../src/operations/internal.ts';
import { SocketAddress } from '../../src/platform/mod.ts';
import { nativePlatform } from '../../src/platform/native/mod.ts';
import { parseCredentials } from '../../src/protocol/internal.ts';
import type { Credentials } from '../../src/protocol/security/credentials.ts';
import { freePort } from '../ports.ts';
import { sealedPair } from './sealed-pair.ts';

function newFolder(t: TestContext) {
  const dir = mkdtempSync(join(tmpdir(), 'aeron-credentials-'));
  t.after(() => rmSync(dir, { recursive: true }));
  const folder = new CredentialFolder(dir);
  folder.init();
  return { dir, folder, read: (name: string) => parseCredentials(readFileSync(folder.pathOf(name), 'utf8')) };
}

function isAccepted(key: Credentials, member: Credentials): boolean {
  const { a, b } = sealedPair(key, member, 'any');
  a.send('hello');
  return b.received.length > 0;
}

describe('aeron credentials', () => {
  it('keeps an old key valid until it is retired, and never revives a revoked one', (t) => {
    const { folder, read } = newFolder(t);
    const keys: ReturnType<typeof read>[] = [];
    const accepted = () =>
      keys
        .map((key) => {
          const { a, b } = sealedPair(key, read('member'), 'client:web');
          a.send('hello');
          return b.received.length;
        })
        .join('');
    for (const [action, name, expected, state] of [
      ['create', 'web', '1', 'valid'],
      ['rotate', 'web', '11', 'rotating'],
      ['retire', 'web', '01', 'valid'],
      ['rotate', 'member', '011', 'rotating'],
      ['retire', 'member', '001', 'valid'],
      ['revoke', 'web', '000', 'revoked'],
      ['create', 'web', '0001', 'valid'],
    ] as const) {
      folder[action](name);
      if (action === 'create' || action === 'rotate') {
        keys.push(read('web'));
      }
      assert.deepEqual([accepted(), folder.list().find((each) => each.name === name)!.state], [expected, state]);
    }
    assert.equal(statSync(folder.pathOf('web')).mode & 0o777, 0o600);
  });

  for (const action of ['revoke', 'retire'] as const) {
    it(`can ${action} keys from another copy of the folder, and later keys work at once`, (t) => {
      const [laptop, server] = [newFolder(t), newFolder(t)];
      copyFileSync(laptop.folder.pathOf('member'), server.folder.pathOf('member'));
      laptop.folder.rotate('operator');
      server.folder[action]('operator');
      const deployed = server.read('member');
      server.folder[action === 'revoke' ? 'create' : 'rotate']('operator', 'operator');
      for (const member of [deployed, server.read('member')]) {
        const keys = [laptop.read('operator'), server.read('operator'), laptop.read('client')];
        assert.deepEqual(
          keys.map((key) => isAccepted(key, member)),
          [false, true, true],
        );
      }
    });
  }

  it('locks out everything from a lost folder by rotating the secret', (t) => {
    const [lost, next] = [newFolder(t), newFolder(t)];
    copyFileSync(lost.folder.pathOf('member'), next.folder.pathOf('member'));
    const ignored = join(next.dir, '.gitignore');
    rmSync(ignored);
    lost.folder.create('web');
    next.folder.create('web');
    assert.match(readFileSync(ignored, 'utf8'), /^\*\.key$/m);
    const accepted = () =>
      [lost.read('member'), lost.read('web'), next.read('web')].map((key) => isAccepted(key, next.read('member')));
    next.folder.rotate('member');
    assert.deepEqual(accepted(), [true, true, true]);
    next.folder.retire('member');
    assert.deepEqual(accepted(), [false, false, true]);
  });

  it('refuses mistakes, and changes nothing', (t) => {
    const { folder, read } = newFolder(t);
    folder.rotate('member');
    const before = read('member');
    assert.throws(() => folder.init(), /exists already/);
    assert.throws(() => folder.create('member'), /exists already/);
    assert.throws(() => folder.create('../x'), /1 to 40/);
    assert.throws(() => folder.create('x', 'member'), /one of operator, client/);
    assert.throws(() => folder.rotate('member'), /not finished/);
    assert.throws(() => folder.revoke('nobody'), /no valid credential/);
    assert.deepEqual(read('member'), before);
  });
});

describe('aeron skip with a secured member', () => {
  it('obeys only an operator', async (t) => {
    const { dir, folder } = newFolder(t);
    const platform = withProperties(nativePlatform(), new Map(), () => {});
    const port = freePort();
    const members = [`127.0.0.1:${port - 1}`];
    const directory = new MemberDirectory(platform.files, dir);
    const member = {
      directory,
      members,
      memberId: 0,
      memberCount: 1,
      consensusAddress: SocketAddress.of('127.0.0.1', port),
      credentials: folder.pathOf('member'),
    };
    const listening = listenForSkip({ title: 'a command', place: '96.0', attempts: 2 }, member, platform);
    const skip = (credentials: string | undefined, timeoutMs: number) =>
      skipCall({ members, credentials, call: '96.0', timeoutMs });
    await Promise.all(
      [undefined, folder.pathOf('client')].map((each) => assert.rejects(skip(each, 500), /nothing was skipped/)),
    );
    await skip(folder.pathOf('operator'), 10_000);
    await listening;
    assert.equal(directory.read('skipped-calls'), '96.0');
  });
});
