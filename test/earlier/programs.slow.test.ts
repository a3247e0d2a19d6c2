import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { ROOT } from '../../scripts/run.ts';
import { Child } from '../interop/child.ts';
import { PackedProject } from '../package/packed-project.ts';
import { ownPorts } from '../ports.ts';
import { copyTree, STATES } from './states.ts';

const LONG_MS = 120_000;
const PORT_BASE = ownPorts();

/**
 * The programs that are run, by state, with their arguments and their last line. All others are only compiled. A program whose files
 * are the same in several states runs with the first.
 */
const PROGRAMS: Readonly<
  Record<string, ReadonlyArray<readonly [file: string, words: readonly string[], prints: RegExp]>>
> = {
  '785cb739': [
    ['samples/hello.js', [], /^hello$/],
    ['samples/record-and-replay.js', ['recorded', String(PORT_BASE)], /^recording 0 of stream 1001/],
    ['samples/counter/main.js', ['counted', 'to', 'be'], /^to: 1, be: 1$/],
    ['classes.js', [], /^done$/],
    ['engines.js', ['engines', String(PORT_BASE + 20)], /^schema of 1 message$/],
  ],
  b98a5020: [
    ['samples/hello.js', [], /^hello$/],
    ['samples/counter/main.js', ['counted', 'to', 'be'], /^to: 1, be: 1$/],
    ['classes.js', [], /^done$/],
    ['engines.js', ['engines', String(PORT_BASE + 30)], /^own code: NO_SUCH_LOT$/],
    ['kit.js', ['kit', String(PORT_BASE + 40)], /^a2 is free: true$/],
  ],
  cd6ada45: [['samples/hello.js', [], /^hello$/]],
  '65bcaec4': [['samples/hello.js', [], /^hello$/]],
  ab2abc82: [['samples/counter/main.js', ['counted', 'to', 'be'], /^to: 1, be: 1$/]],
};

describe('programs written for earlier releases', () => {
  let project: PackedProject;
  const memory = mkdtempSync(join(existsSync('/dev/shm') ? '/dev/shm' : tmpdir(), 'aeron-earlier-'));
  const children: Child[] = [];
  before(() => {
    project = new PackedProject();
    for (const library of ['express', 'fastify', 'pg', 'zod']) {
      symlinkSync(join(ROOT, 'node_modules', library), join(project.directory, 'node_modules', library));
    }
  });
  after(async () => {
    await Promise.allSettled(children.map((child) => (child.ended ? undefined : child.kill('SIGKILL'))));
    project.remove();
    rmSync(memory, { recursive: true, force: true, maxRetries: 10, retryDelay: 20 });
  });

  for (const state of STATES) {
    it(`compile unchanged and work with the current package: those of ${state}`, async () => {
      copyTree(state, 'programs', join(project.directory, state));
      assert.equal(project.compile(state, { outDir: `build/${state}`, rootDir: state, skipLibCheck: true }), '');
      for (const [file, words, prints] of PROGRAMS[state] ?? []) {
        const environment = { AERON_DIR: join(memory, state), COUNTER_PORT_BASE: String(PORT_BASE + 10) };
        const child = new Child(
          `${file} of ${state}`,
          process.execPath,
          [join('build', state, file), ...words.map((word, index) => (index === 0 ? `${word}-${state}` : word))],
          environment,
          project.directory,
        );
        children.push(child);
        await child.line(prints, LONG_MS);
        assert.equal(await child.exit(LONG_MS), 0, child.output);
      }
    });
  }
});
