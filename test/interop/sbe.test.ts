import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { after, describe, it } from 'node:test';
import { ROOT } from '../../scripts/run.ts';
import { everyTypeSchema } from '../sbe/every-type.ts';
import { REFUSED_SCHEMAS } from '../sbe/refused-schemas.ts';
import { judgeSchemas, type Verdict } from './sbe-judge.ts';

const SEED = Number(process.env['SBE_SEED'] ?? 1);
const MESSAGE_COUNT = 10;
/** A folder with schemas that are not part of this project; see docs/aeron/sbe.md. */
const FOLDER = process.env['SBE_SCHEMAS'];

/** Number of schemas that are compared before the results are printed. */
const PORTION = 20;

const NOTHING = { fault: undefined, refusal: undefined, javaRefusal: undefined, javaUnusable: undefined };

if (FOLDER === undefined) {
  describe(`codecs of ours and of upstream's SBE tool, seed ${SEED}`, compareOwnSchemas);
} else {
  it(`our codecs and those of upstream's SBE tool agree about ${FOLDER}, seed ${SEED}`, () => compareSchemasIn(FOLDER));
}

function compareOwnSchemas(): void {
  const made = mkdtempSync(join(tmpdir(), 'aeron-schemas-'));
  after(() => rmSync(made, { recursive: true }));
  const write = (name: string, text: string) => {
    writeFileSync(join(made, name), text);
    return join(made, name);
  };

  it('generated codecs read and write the same messages', async () => {
    const everyType = ['littleEndian', 'bigEndian'].map((order) => write(`${order}.xml`, everyTypeSchema(order)));
    const paths = [...everyType, ...schemasIn(join(ROOT, 'test/sbe/schemas')), ...schemasIn(join(ROOT, 'schemas'))];
    for (const verdict of await judgeSchemas(paths, SEED, MESSAGE_COUNT)) {
      const { path, fault, refusal, javaRefusal, javaUnusable, compared } = verdict;
      assert.deepEqual({ path, fault, refusal, javaRefusal, javaUnusable }, { path, ...NOTHING });
      assert.ok(compared > 0, path);
    }
  });

  it('invalid schemas are rejected by both, except where ours explains why it is stricter', async () => {
    const paths = REFUSED_SCHEMAS.map(({ text }, index) => write(`refused-${index}.xml`, text));
    for (const [index, { refusal, javaRefusal }] of (await judgeSchemas(paths, SEED, 0)).entries()) {
      const { what, upstream } = REFUSED_SCHEMAS[index]!;
      assert.ok(refusal !== undefined, what);
      assert.equal(javaRefusal === undefined, upstream !== undefined, `${what}: ${javaRefusal}`);
    }
  });
}

async function compareSchemasIn(folder: string): Promise<void> {
  const paths = schemasIn(folder);
  const faults: Verdict[] = [];
  console.log('| schema | kinds of messages | compared | result |\n|---|---|---|---|');
  for (let first = 0; first < paths.length; first += PORTION) {
    for (const verdict of await judgeSchemas(paths.slice(first, first + PORTION), SEED, MESSAGE_COUNT)) {
      const { path, messageCount, compared, fault } = verdict;
      console.log(`| ${relative(folder, path)} | ${messageCount} | ${compared} | ${resultOf(verdict)} |`);
      faults.push(...(fault === undefined ? [] : [verdict]));
    }
  }
  assert.ok(paths.length > 0, `there is no schema in ${folder}`);
  assert.deepEqual(faults, []);
}

/** All schemas in a folder and its subfolders, except those that are included by others. */
function schemasIn(folder: string): string[] {
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.xml') && statSync(join(folder, name)).isFile())
    .sort()
    .map((name) => join(folder, name))
    .filter((path) => readFileSync(path, 'utf8').includes('messageSchema'));
}

function resultOf({ fault, refusal, javaRefusal, javaUnusable }: Verdict): string {
  const short = (text: string) => text.replace(/\s+/g, ' ').slice(0, 160);
  if (fault !== undefined) {
    return `differs: ${short(fault)}`;
  }
  if (refusal !== undefined) {
    return `${javaRefusal === undefined ? 'refused by ours alone' : 'refused by both'}: ${short(refusal)}`;
  }
  if (javaRefusal !== undefined) {
    return `refused by upstream's alone: ${short(javaRefusal)}`;
  }
  return javaUnusable === undefined ? 'same' : `upstream's codecs cannot be used: ${short(javaUnusable)}`;
}
