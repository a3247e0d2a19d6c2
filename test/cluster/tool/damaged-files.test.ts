import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import { AeronError } from '../../../src/agrona/mod.ts';
import { ClusterComponentType, ClusterMarkFile, RecordingLog } from '../../../src/cluster/files/mod.ts';
import { CLUSTER_TOOL, runClusterTool } from '../../../src/cluster/tool/mod.ts';
import type { Platform } from '../../../src/platform/mod.ts';
import { SimulatedWorld } from '../../../src/platform/simulated/mod.ts';
import { damage, damaged } from '../../damage.ts';

const DIR = '/cluster';

/** The files of a member that does not run. */
function place(): Platform {
  const { platform } = new SimulatedWorld({ seed: 1 }).host('a').process('tool');
  platform.files.makeDirectories(DIR);
  for (const [filename, type] of [
    [ClusterMarkFile.FILENAME, ClusterComponentType.CONSENSUS_MODULE],
    [ClusterMarkFile.filenameForService(0), ClusterComponentType.CONTAINER],
  ] as const) {
    const errorBufferLength = ClusterMarkFile.ERROR_BUFFER_MIN_LENGTH;
    const options = { platform, markFileDir: DIR, filename, type, errorBufferLength, timeoutMs: 1000 };
    const file = ClusterMarkFile.claim({ ...options, clusterId: 0, logger: () => {} });
    file.signalReady(platform.clock.epochTimeMs());
    file.close();
  }
  const log = new RecordingLog(platform, DIR, true);
  log.appendTerm(7, 0, 0, 1n);
  for (const serviceId of [0, -1]) {
    const position = { termBaseLogPosition: 0, logPosition: 640 };
    log.appendSnapshot({ recordingId: 9 + serviceId, leadershipTermId: 0, ...position, timestamp: 2n, serviceId });
  }
  log.appendTerm(7, 1, 960, 3n);
  log.close();
  return platform;
}

describe('runClusterTool on damaged files', () => {
  it('always ends with an error message', async () => {
    const names = place().files.list(DIR);
    const commands = CLUSTER_TOOL.commands.map((command) =>
      command === 'recovery-plan' ? 'recovery-plan 1' : command,
    );
    await fc.assert(
      fc.property(fc.constantFrom(...names), damage, fc.constantFrom(...commands), (name, harm, command) => {
        const platform = place();
        const path = `${DIR}/${name}`;
        platform.files.writeWhole(path, damaged(platform.files.readWhole(path), harm));
        const before = platform.clock.epochTimeMs();
        let said = '';
        const out = (line: string) => {
          said += `${line}\n`;
        };
        try {
          const exitCode = runClusterTool(platform, [DIR, ...command.split(' ')], { out });
          assert(exitCode === 0 || said !== '', `${command} fails without a message`);
        } catch (error) {
          assert(AeronError.is(error), String((error as Error).stack));
          said = error.message;
          assert.match(said, /\/cluster\/|the member does not run/, 'it says where');
        }
        assert.doesNotMatch(said, /RangeError|TypeError|undefined|NaN|DataView/);
        assert(platform.clock.epochTimeMs() - before < 20_000);
      }),
      {
        numRuns: 200,
        examples: [
          ['cluster-mark-service-0.dat', { kind: 'flipped bits', at: [0.000022, 0] }, 'errors'],
          ['cluster-mark.dat', { kind: 'truncated', at: 0.000023 }, 'validate-recording-log'],
        ],
      },
    );
  });
});
