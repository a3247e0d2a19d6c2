import assert from 'node:assert/strict';
import { appendFileSync, mkdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { ROOT } from '../../scripts/run.ts';
import { nativePlatform } from '../../src/platform/native/mod.ts';
import { CommonContext } from '../../src/protocol/mod.ts';
import { Child } from '../interop/child.ts';
import { PACKAGE, PackedProject } from '../package/packed-project.ts';
import { ownPorts } from '../ports.ts';
import { Place } from '../robustness/place.ts';
import { patternOf } from '../samples/console-blocks.ts';

/** A code block, and the file name at the end of the sentence before it. */
const BLOCK = /(?:`([\w.]+)`:\n\n)?^```(\w+) *(\w*)\n(.*?)^```$/gms;

/** A folder as after the tutorial's `npm install`, without the time for a build from git. */
function installedFolder(place: Place): string {
  const project = new PackedProject();
  place.onClear(() => project.remove());
  const bin = join(project.directory, 'node_modules', '.bin');
  mkdirSync(bin);
  symlinkSync(join(project.folder, PACKAGE.bin.aeron), join(bin, 'aeron'));
  return project.directory;
}

describe('docs/aeron/cluster-tutorial.md', () => {
  it('works when a reader saves each file and runs each command', async (t) => {
    const place = new Place();
    t.after(() => place.clear());
    const folder = installedFolder(place);
    const memory = CommonContext.defaultAeronDirectoryName(nativePlatform().environment);
    for (const id of [0, 1, 2]) {
      place.onClear(() => rmSync(`${memory}-member-${id}-${ownPorts() + 10 * id}`, { recursive: true, force: true }));
    }
    const page = readFileSync(join(ROOT, 'docs/aeron/cluster-tutorial.md'), 'utf8').replace(
      /localhost:90(\d0)/g,
      (_, offset) => `localhost:${ownPorts() + Number(offset)}`,
    );
    const members = new Map<string, Child>();
    let leader = '';
    let shutdowns = 0;
    for (const [, file, language, label, body] of page.matchAll(BLOCK)) {
      if (language !== 'console') {
        assert.ok(file, `no file is named for:\n${body}`);
        appendFileSync(join(folder, file), body!);
        continue;
      }
      const awaited: Array<() => Promise<unknown>> = [];
      for (const step of body!.replaceAll('<leader>', leader).split(/^\$ /m).slice(1)) {
        const [command = '', ...lines] = step.trimEnd().split('\n');
        const script = label === 'members' ? `exec ${command}` : command;
        const child = new Child(command, 'sh', ['-c', script], { NODE_TEST_CONTEXT: undefined }, folder);
        place.onClear(() => child.kill());
        // Ids and positions differ from run to run, but prices must not.
        const expected = lines.map((line) => (command.includes('bid.ts') ? new RegExp(`^${line}$`) : patternOf(line)));
        awaited.push(...expected.map((pattern) => () => child.line(pattern)));
        if (label === 'members') {
          members.set(command, child);
          continue;
        }
        assert.equal(await child.exit(), 0, child.output);
        leader = /^\s*(\d)\b.*\bleader\b/im.exec(command.includes('aeron members') ? child.output : '')?.[1] ?? leader;
        if (command.endsWith('shutdown')) {
          shutdowns++;
          assert.deepEqual(await Promise.all([...members.values()].map((member) => member.exit())), [0, 0, 0]);
        }
      }
      await Promise.all(awaited.map((wait) => wait()));
    }
    assert.equal(shutdowns, 1);
  });
});
