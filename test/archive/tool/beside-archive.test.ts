import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { runArchiveTool } from '../../../src/archive/tool/mod.ts';
import { SimulatedWorld } from '../../../src/platform/simulated/mod.ts';
import { ArchiveWorld } from '../archive-world.ts';
import { runTool } from './run-tool.ts';

const COMMANDS = [
  'capacity 2097152',
  'checksum CRC-32C',
  'compact',
  'delete-orphaned-segments',
  'mark-invalid 0',
  'mark-valid 0',
  'migrate',
];

describe('runArchiveTool with an invalid command line', () => {
  const { platform } = new SimulatedWorld({ seed: 1 }).host('a', { addresses: ['10.0.0.1'] }).process('tool');
  platform.files.makeDirectories('/node0/archive');
  platform.files.makeDirectories('/node0/cluster');
  platform.files.writeWhole('/node0/archive/archive.catalog', new Uint8Array(64));
  const run = (line: string) => {
    const told = { out: '', err: '' };
    const exitCode = runArchiveTool(platform, line.split(' '), {
      print: (text) => {
        told.out += text;
      },
      err: (text) => {
        told.err += `${text}\n`;
      },
      readLine: () => undefined,
    });
    return { exitCode, ...told, firstLine: told.err.split('\n')[0] };
  };

  it('prints only to the error output', () => {
    for (const [line, complaint] of Object.entries({
      '/nowhere pid': 'ERR: Archive folder not found: /nowhere',
      '--all /node0/archive verify': "ERR: <archive-dir> must be the first argument, not the flag '--all'",
      '/node0/archive': 'ERR: Invalid command',
      '/node0/archive pidd': "ERR: Invalid command 'pidd'; did you mean 'pid'?",
      '/node0/archive pid 7': "ERR: Invalid command: wrong number of arguments for 'pid'",
      '/node0/archive describe-all --verbose': "ERR: 'describe-all' has no flag '--verbose'",
      '/node0/archive verify --checksum CRC-32': "ERR: 'verify' has no flag '--checksum'; did you mean '-checksum'?",
    })) {
      const { exitCode, out, err, firstLine } = run(line);
      assert.deepEqual({ exitCode, out, firstLine }, { exitCode: 255, out: '', firstLine: complaint }, line);
      assert.match(err, /^Usage: /m);
    }
  });

  it('reports at once, for any command, that a directory has no archive', () => {
    const before = platform.clock.epochTimeMs();
    for (const command of ['pid', 'describe', 'errors', 'count-entries', 'verify', 'dump', 'compact', 'capacity']) {
      for (const directory of ['/node0', '/node0/cluster']) {
        const { exitCode, out, err } = run(`${directory} ${command}`);
        assert.deepEqual({ exitCode, out }, { exitCode: 255, out: '' }, command);
        assert.equal(err, `ERR: found no archive in ${directory}; did you mean /node0/archive?\n`);
      }
    }
    assert.equal(run('/node0/archive pid').err, 'ERROR - there is no mark file /node0/archive/archive-mark.dat\n');
    assert.equal(platform.clock.epochTimeMs(), before);
  });

  it('prints its help when asked', () => {
    assert.equal(run('help').exitCode, 0);
    assert.match(run('/node0/archive help').out, /^Usage: /);
  });
});

describe('runArchiveTool beside a running archive', () => {
  it('refuses commands that change recordings, with the reason', () => {
    const world = new ArchiveWorld();
    world.record(10);
    for (const line of COMMANDS) {
      assert.deepEqual(runTool(world.platform, line), {
        out: '',
        err: 'ERROR - an archive is running in /archive: stop it first\n',
        exitCode: 1,
      });
    }
    world.archive.close();
    assert.equal(runTool(world.platform, 'mark-invalid 0').exitCode, 0);
    world.driver.close();
  });

  it('verifies the recordings, but does not mark any as invalid', () => {
    const world = new ArchiveWorld();
    const { recordingId } = world.record(10);
    assert.match(runTool(world.platform, 'verify').out, /\(recordingId=0\) OK/);
    const catalog = () => world.platform.files.readWhole('/archive/archive.catalog');
    const before = catalog();
    const file = world.platform.files.open('/archive/0-0.rec', 'r+');
    file.write(new Uint8Array(8).fill(0x55), 0, 8, 64 + 8);
    file.close();
    const { out, exitCode } = runTool(world.platform, 'verify');
    assert.match(out, /ERR: fragment termOffset/);
    assert.equal(exitCode, 255);
    assert.deepEqual(catalog(), before);
    assert.ok(world.client.getStopPosition(recordingId).block() > 0);
    world.close();
  });
});
