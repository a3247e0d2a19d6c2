import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, describe, it } from 'node:test';
import { pathToFileURL } from 'node:url';
import { connect, serve } from 'aeron-ts/kit';
import { ROOT } from '../../scripts/run.ts';
import { isValidSnapshot, RecordingLog } from '../../src/cluster/files/mod.ts';
import { Observer } from '../../src/observe/mod.ts';
import { nativePlatform } from '../../src/platform/native/mod.ts';
import { ledger } from '../kit/ledger.ts';
import { ownPorts } from '../ports.ts';
import { Place, until } from '../robustness/place.ts';

const PORT = ownPorts();
const MEMBERS = [`localhost:${PORT}`];
const MODULE = join(ROOT, 'build/test/kit/ledger.js');
const PAGE = readFileSync(join(ROOT, 'docs/operate/standbys.md'), 'utf8');
/** Only the CLI reference describes backups in one file. */
const OF_REFERENCE = /ledger\.tar\.gz/;

describe('the commands of docs/operate/standbys.md', () => {
  const place = new Place();
  const directory = mkdtempSync(join(tmpdir(), 'aeron-standby-'));
  place.undoWhateverHappens(() => rmSync(directory, { recursive: true, force: true }));
  after(() => place.clear());
  const environment = { AERON_DIR: place.directory(), AERON_ARCHIVE_FILE_SYNC_LEVEL: '0' };
  const notRun = new Set(PAGE.match(/(?<=^ {4}npx aeron ).*/gm));

  /** Starts a command of the page, with the addresses and files of this test. */
  const start = (command: string, module = MODULE) => {
    assert(PAGE.includes(`    npx aeron ${command}\n`) || OF_REFERENCE.test(command), `the page has no '${command}'`);
    notRun.delete(command);
    const words = command
      .replace('a:9000,b:9000,c:9000', MEMBERS.join())
      .replace('d:9000', `localhost:${PORT + 10}`)
      .replace('build/ledger.release', module)
      .replace(/(?<= )(standby|data|site|ledger\.tar\.gz)(?=\/| |$)/g, (name) => join(directory, name));
    // The bundle starts in a fraction of the time.
    return place.node('dist/aeron.js', words.split(' '), environment);
  };
  const run = async (command: string): Promise<string> => {
    const child = start(command);
    assert.equal(await child.exit(), 0, child.output);
    return child.output;
  };
  const serveIn = async (name: string) => {
    const consensusModule = { acceptStandbySnapshots: true, snapshotsInBackground: false };
    const options = {
      member: 0,
      members: MEMBERS,
      fileSyncLevel: 0,
      node: { consensusModule, archive: { segmentFileLength: '4m' } },
    } as const;
    const member = await serve(ledger, { ...options, dir: join(directory, name) });
    place.undoWhateverHappens(() => rmSync(member.aeronDirectoryName, { recursive: true, force: true }));
    place.onClear(member.close);
    const client = await connect<typeof ledger>({ members: MEMBERS });
    place.onClear(client.close);
    return { client, close: () => client.close().then(member.close) };
  };
  const FOLLOW = 'standby a:9000,b:9000,c:9000 --dir standby';
  const WITH_SERVICE = `${FOLLOW} --service build/ledger.release --address d:9000`;

  it('follow a cluster, take its snapshots, and make a new cluster', async () => {
    const first = await serveIn('data');
    await first.client.deposit({ account: 'ada', amount: 5n });
    const killed = start(FOLLOW);
    await killed.line(/The standby follows member 0 from position 0$/);
    const [observed] = new Observer(nativePlatform(), { directories: [join(directory, 'standby')] }).observe().members;
    assert.deepEqual(observed?.standby, { isFollowing: true, sourceMemberId: 0 });
    await killed.kill('SIGKILL');

    const next = join(directory, 'next.mjs');
    writeFileSync(
      next,
      `import * as old from '${pathToFileURL(MODULE)}'; export const ledger = { ...old.ledger, version: 2 };`,
    );
    const refused = start(WITH_SERVICE, next);
    assert.equal(await refused.exit(), 1);
    assert.match(refused.output, /calls that were answered by version 1 of service 'ledger', and this is version 2/);

    const standby = start(WITH_SERVICE);
    await standby.line(/The standby follows member 0 from position [1-9]/);
    await first.client.deposit({ account: 'ada', amount: 2n });
    await run('cluster-tool data/ledger-0/cluster standby-snapshot');
    const position = /\d+$/.exec(await standby.line(/The standby has taken a snapshot at position/))![0];
    const recordingLog = join(directory, 'data/ledger-0/cluster');
    await until('the copy of the member', () =>
      RecordingLog.read(nativePlatform(), recordingLog).some(
        (entry) => isValidSnapshot(entry) && entry.serviceId === -1 && entry.logPosition === Number(position),
      ),
    );
    await run('backup a:9000,b:9000,c:9000 --file ledger.tar.gz');
    assert.match(await run('restore ledger.tar.gz --check'), /ledger\.tar\.gz has the state of the service 'ledger'/);
    await first.close();
    await standby.kill('SIGKILL');

    const restored = await run('restore standby --to site/ledger-0');
    assert.match(restored, /has the state of the service 'ledger' up to position/);
    assert.match(restored, /It is a standby: the cluster may have acknowledged calls after that entry/);
    const second = await serveIn('site');
    assert.equal(await second.client.balance('ada'), 7n);
    assert.deepEqual([...notRun], []);
  });
});
