import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runClusterTool } from '../../../src/cluster/tool/mod.ts';
import { MemberLog } from '../../../src/kit/history/member-log.ts';
import { connect, type ServeOptions, type Service } from '../../../src/kit/mod.ts';
import { nativePlatform } from '../../../src/platform/native/mod.ts';
import { MemberFiles } from '../../../src/replay/mod.ts';
import { ownPorts } from '../../ports.ts';
import type { Place } from '../../robustness/place.ts';
import { serve } from '../bundled-serve.ts';

/** Returns a directory that is removed at the end. */
export function temporaryDirectory(place: Place): string {
  const directory = mkdtempSync(join(tmpdir(), 'aeron-history-'));
  place.undoWhateverHappens(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

export function describeLog({ directory }: { directory: string }) {
  using log = new MemberLog(nativePlatform(), directory);
  return { first: log.first, last: log.last, isCommitted: log.isCommitted };
}

export function snapshotFileIn(directory: string): string | undefined {
  using files = new MemberFiles(nativePlatform(), directory);
  const snapshot = files.snapshotsOf(0).at(-1);
  return snapshot && join(files.archiveDir, `${snapshot.recordingId}-0.rec`);
}

/** Serves a service as a single member with short terms, and connects a client. */
export async function served<Defined extends Service>(
  place: Place,
  service: Defined,
  module: URL,
  dir: string,
  consensusModule: NonNullable<ServeOptions['node']>['consensusModule'] = {},
) {
  const members = [`localhost:${ownPorts()}`];
  const node = {
    archive: { segmentFileLength: 256 * 1024 },
    consensusModule: {
      logChannel: 'aeron:udp?term-length=128k',
      purgeLog: false,
      snapshotsInBackground: false,
      ...consensusModule,
    },
  };
  const member = await serve(service, { member: 0, members, dir, module, fileSyncLevel: 0, node });
  place.onClear(member.close);
  const client = await connect<Defined>({ members, name: 'front desk', maxMessageLength: 8192 });
  const stop = async () => {
    await client.close();
    await member.close();
  };
  place.onClear(stop);
  const directory = join(dir, `${service.name}-0`);
  const snapshot = () => {
    const lines: string[] = [];
    const say = (line: string) => lines.push(line);
    const code = runClusterTool(nativePlatform(), [join(directory, 'cluster'), 'snapshot'], { out: say, err: say });
    assert.equal(code, 0, `${lines}`);
  };
  return { client, directory, members, snapshot, stop };
}
