import assert from 'node:assert/strict';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { runScript } from './core-script.ts';
import { RuleStory } from './rule-story.ts';

/**
 * Each script has commands, a line of dashes, and what follows from the commands. `UPDATE=1` writes the results instead
 * of comparing them: review the diff.
 */
const SCRIPTS = join(import.meta.dirname, '../../../../../test/cluster/consensus/core/scripts');

describe('the consensus core in scripts', () => {
  for (const name of readdirSync(SCRIPTS).filter((file) => file.endsWith('.txt'))) {
    it(name.replace('.txt', '').replaceAll('-', ' '), () => {
      const path = join(SCRIPTS, name);
      const expected = readFileSync(path, 'utf8');
      const actual = runScript(expected, name.startsWith('rule-') ? new RuleStory() : undefined);
      if (process.env['UPDATE'] === '1') {
        writeFileSync(path, actual);
      } else {
        assert.equal(actual, expected);
      }
    });
  }
});
