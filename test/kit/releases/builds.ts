import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { gunzipSync } from 'node:zlib';
import { earlierRelease, PREVIOUS_RELEASE } from '../../../scripts/earlier-release.ts';
import { parseRelease, type Release } from '../../../src/kit/code/release/mod.ts';
import { buildRelease } from '../../../src/operations/build-release.ts';
import { SourceProject } from '../../dev/source-project.ts';
import { EARLIER } from '../../earlier/states.ts';

/** The builds of the first two are stored, so they exist only for the sources that the tests had then. */
export type Tool = '65bcaec4' | 'ab2abc82' | typeof PREVIOUS_RELEASE | 'today';

/** Returns a module as this version of aeron-ts builds it. */
export async function buildWith(tool: Tool, entry: string): Promise<Release> {
  if (tool !== 'today' && tool !== PREVIOUS_RELEASE) {
    return storedBuild(tool, dirname(entry));
  }
  const build: typeof buildRelease =
    tool === 'today' ? buildRelease : (await import(pathToFileURL(`${earlierRelease()}/admin.js`).href)).buildRelease;
  return parseRelease((await build(entry)).release.bytes);
}

function storedBuild(commit: string, cwd: string): Release {
  const files = globSync(['*.{js,cjs,ts}', 'prices.json', 'node_modules/{rates,tax}/**/*.*'], { cwd }).sort();
  const sources = createHash('sha256');
  for (const file of files) {
    sources.update(readFileSync(join(cwd, file)));
  }
  const builds = JSON.parse(gunzipSync(readFileSync(join(EARLIER, commit, 'data/builds.gz'))).toString());
  const text: string | undefined = builds[sources.digest('hex').slice(0, 16)];
  assert(
    text !== undefined,
    `${commit} has no stored build of these ${files.join(', ')}; test with ${PREVIOUS_RELEASE}`,
  );
  return parseRelease(new TextEncoder().encode(text));
}

interface FeesBuild {
  /** Top-level code. */
  readonly before?: string;
  /** Properties that replace those of the definition. */
  readonly parts?: string;
}

/** Builds the service of `feesRelease` from a project with a CommonJS package, a class, `**` and `parseInt`. */
export async function buildFees(
  tool: Tool,
  fee: number,
  { before = '', parts = '' }: FeesBuild = {},
): Promise<Release> {
  using project = new SourceProject({
    'node_modules/rates/package.json': '{}',
    'node_modules/rates/index.js': "module.exports = (text) => new Function('x', 'return x')(parseInt(text)) ** 1;",
    'fees.ts': `${before}
      import { defineService } from 'aeron-ts/kit';
      import rate from 'rates';
      class Tariff { fee = () => rate('${fee}'); }
      export const fees = defineService({
        name: 'fees',
        state: () => ({ count: 0, total: 0 }),
        commands: {
          pay(state) {
            const fee = new Tariff().fee();
            state.total += fee;
            return { number: ++state.count, fee };
          },
        },
        queries: { totals: ({ count, total }) => ({ count, total }) },
        ${parts}
      });`,
  });
  return await buildWith(tool, project.pathOf('fees.ts'));
}
