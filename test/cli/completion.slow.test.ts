import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { AERON_MAIN, ROOT } from '../../scripts/run.ts';

const MAIN = join(ROOT, 'build', AERON_MAIN);

function isInstalled(shell: string): boolean {
  return spawnSync(shell, ['--version']).status === 0;
}

/** Programs that read the script for a shell, and print what can follow some words. */
const SHELLS = {
  bash: (script: string, words: readonly string[]) => `${script}
COMP_WORDS=(${quoted(words)}) COMP_CWORD=${words.length - 1}
_aeron
printf '%s\\n' "\${COMPREPLY[@]}"`,
  // zsh completes only on a terminal. Here, functions of its own print what they are given.
  zsh: (script: string, words: readonly string[]) => `compdef() { }
${script}
_describe() { print -l \${\${(P)2}%%:*} }
compadd() { while [[ $1 != -- ]] shift; shift; print -l -- $@ }
_files() { }
words=(${quoted(words)}) CURRENT=${words.length} PREFIX='${words.at(-1)}'
_aeron`,
  fish: (script: string, words: readonly string[]) => `${script}
complete -C '${words.join(' ')}' | string replace -r '\\t.*' ''`,
};

function quoted(words: readonly string[]): string {
  return words.map((word) => `'${word}'`).join(' ');
}

for (const [shell, programOf] of Object.entries(SHELLS)) {
  const skip = !isInstalled(shell) && !process.env['CI'] && `${shell} is not installed`;
  describe(`aeron completion ${shell}`, { skip }, () => {
    let script = '';
    const cwd = mkdtempSync(join(tmpdir(), 'aeron-completion-'));
    const env = { ...process.env, PATH: `${cwd}:${process.env['PATH']}` };
    after(() => rmSync(cwd, { recursive: true }));
    before(() => {
      writeFileSync(join(cwd, 'aeron'), `#!/bin/sh\nexec '${process.execPath}' '${MAIN}' "$@"`, { mode: 0o755 });
      writeFileSync(join(cwd, 'package.json'), '{"aeron":{"targets":{"staging":{"members":["a:9000"]}}}}');
      script = spawnSync(process.execPath, [MAIN, 'completion', shell], { encoding: 'utf8' }).stdout;
    });
    const complete = (...words: string[]) => {
      const { stdout, stderr } = spawnSync(shell, ['-c', programOf(script, words)], { cwd, env, encoding: 'utf8' });
      assert.equal(stderr, '');
      return stdout
        .trim()
        .split('\n')
        .filter((word) => word.startsWith(words.at(-1)!));
    };

    it('completes the targets of the project', () => {
      assert.deepEqual(complete('aeron', 'deploy', '--target', 's'), ['staging']);
    });

    it('completes commands, flags, the commands of tools, and properties', () => {
      assert.deepEqual(complete('aeron', 'err'), ['error-stat']);
      assert.deepEqual(complete('aeron', 'archive-tool', 'archive', 'count'), ['count-entries']);
      assert.deepEqual(complete('aeron', 'loss-stat', '--j'), ['--json']);
      assert.deepEqual(complete('aeron', 'media-driver', '-Daeron.mtu'), ['-Daeron.mtu.length=']);
    });
  });
}
