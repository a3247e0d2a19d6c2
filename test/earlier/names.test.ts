import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { before, describe, it } from 'node:test';
import { type PublicNames, publicNames } from '../../scripts/generate/public-names.ts';
import { ROOT } from '../../scripts/run.ts';
import { RENAMED_CODES } from '../../src/platform/mod.ts';

const FOLDER = join(ROOT, 'test/earlier');
const STATES = readdirSync(FOLDER).filter((name) => /^[0-9a-f]{8}$/.test(name));

/** Names that have gone, and why no program misses them. Nothing that a document names belongs here. */
const GONE: Readonly<Record<string, string>> = {
  'type SimulatedHost.resolve of ./simulation':
    'The simulated network calls it for its own look-ups, which take time now. Programs use `platform.network`.',
};

describe('the exported names of earlier releases', () => {
  let today: Set<string>;
  before(async () => {
    today = new Set(list(await publicNames(ROOT)));
  });

  for (const state of STATES) {
    it(`still exist: those of ${state}`, () => {
      const missing = list(namesOf(state)).filter((name) => !today.has(name) && !Object.hasOwn(GONE, name));
      assert.deepEqual(
        missing,
        [],
        'keep the old name, deprecated, beside the new one; see docs/reference/compatibility.md',
      );
    });
  }

  it('include the old names of error codes, which were renamed only before b98a5020', () => {
    const since = new Set(namesOf('b98a5020').errorCodes);
    const renamed = namesOf('785cb739').errorCodes.filter((code) => !since.has(code));
    assert.deepEqual(Object.keys(RENAMED_CODES), renamed, 'error codes keep their names');
  });
});

function namesOf(state: string): PublicNames {
  return JSON.parse(readFileSync(join(FOLDER, state, 'names.json'), 'utf8')) as PublicNames;
}

function list({ exports, options, commands, metrics, errorCodes }: PublicNames): string[] {
  return [
    ...Object.entries(exports).flatMap(([entry, { values, types }]) => [
      ...values.map((name) => `value ${name} of ${entry}`),
      ...types.map((name) => `type ${name} of ${entry}`),
    ]),
    ...options.map((name) => `option ${name}`),
    ...commands.map((name) => `command ${name}`),
    ...metrics.map((name) => `metric ${name}`),
    ...errorCodes.map((name) => `error code ${name}`),
  ];
}
