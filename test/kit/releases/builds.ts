import { pathToFileURL } from 'node:url';
import { earlierRelease } from '../../../scripts/earlier-release.ts';
import { parseRelease, type Release } from '../../../src/kit/code/release/mod.ts';
import { buildRelease } from '../../../src/operations/build-release.ts';
import { SourceProject } from '../../dev/source-project.ts';

export type Tool = '65bcaec4' | 'ab2abc82' | 'today';

export const skip = earlierRelease('65bcaec4') === undefined && 'this clone has no history';

/** Builds a module as this version of aeron-ts does. */
export async function buildWith(tool: Tool, entry: string, rules?: number): Promise<Release> {
  const build: typeof buildRelease =
    tool === 'today'
      ? buildRelease
      : (await import(pathToFileURL(`${earlierRelease(tool)}/admin.js`).href)).buildRelease;
  return parseRelease((await build(entry, { rules })).release.bytes);
}

interface FeesBuild {
  /** Top-level code. */
  readonly before?: string;
  /** Properties that replace those of the definition. */
  readonly parts?: string;
  readonly rules?: number;
}

/** Builds the service of `feesRelease` from a project with a CommonJS package, a class, `**` and `parseInt`. */
export async function buildFees(
  tool: Tool,
  fee: number,
  { before = '', parts = '', rules }: FeesBuild = {},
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
  return await buildWith(tool, project.pathOf('fees.ts'), rules);
}
