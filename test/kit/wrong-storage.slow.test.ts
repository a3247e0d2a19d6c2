import assert from 'node:assert/strict';
import { renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, it } from 'node:test';
import { MemberDirectory, readIdentity } from '../../src/cluster/files/mod.ts';
import { connect } from '../../src/kit/mod.ts';
import { nativePlatform } from '../../src/platform/native/internal.ts';
import { Place, until } from '../robustness/place.ts';
import type { ledger } from './ledger.ts';
import { MemberProcesses } from './member-processes.ts';

const PATIENCE_MS = 120_000;

describe('Acknowledged calls survive', () => {
  const place = new Place();
  afterEach(() => place.clear());

  function newBank() {
    const bank = new MemberProcesses(place, 3);
    const directory = (id: number) => join(bank.dir, `ledger-${id}`);
    return {
      bank,
      directory,
      start: (...ids: number[]) => Promise.all(ids.map((id) => bank.start(id))),
      stop: (...ids: number[]) => Promise.all(ids.map((id) => bank.processes[id]!.kill('SIGTERM'))),
      async clusterId() {
        const read = (id: number) => readIdentity(new MemberDirectory(nativePlatform().files, directory(id)))?.cluster;
        return until('all members know the cluster id', () => read(0) && read(1) && read(2));
      },
      async deposit(amount: bigint) {
        await using client = await connect<typeof ledger>(bank);
        return (await client.deposit({ account: 'a', amount })).balance;
      },
    };
  }

  it('when a disk is replaced while a second member lags and the third one is down', async () => {
    const { bank, clusterId, deposit, directory, start, stop } = newBank();
    await start(0, 1, 2);
    await deposit(1n);
    await clusterId();
    await stop(2);
    await deposit(100n);
    await stop(0, 1);
    rmSync(directory(1), { recursive: true });
    await start(1, 2);
    await bank.processes[1]!.line(/has started without data, while member 2 has data/, PATIENCE_MS);
    assert.equal(bank.leader, -1);
    await start(0);
    assert.equal(await deposit(1n), 102n);
  });

  it('when a member starts on the volume of a cluster that has had more elections', async () => {
    const { bank, clusterId, deposit, directory, start, stop } = newBank();
    const run = async (amount: bigint) => {
      await start(0, 1, 2);
      await deposit(amount);
      const id = await clusterId();
      await stop(0, 1, 2);
      return id;
    };
    await run(5n);
    const staging = await run(5n);
    renameSync(directory(2), join(bank.dir, 'staging'));
    rmSync(directory(0), { recursive: true });
    rmSync(directory(1), { recursive: true });
    const production = await run(100n);
    rmSync(directory(2), { recursive: true });
    renameSync(join(bank.dir, 'staging'), directory(2));
    await start(2, 0, 1);
    await bank.processes[2]!.line(new RegExp(`cluster ${staging}.* cluster ${production}`), PATIENCE_MS);
    assert.equal(await deposit(1n), 101n);
  });
});
