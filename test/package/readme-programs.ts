import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Child } from '../interop/child.ts';
import { ownPorts } from '../ports.ts';

/** Saves the examples of the README that a project has installed, and runs them with `node`. */
export async function runReadmePrograms(project: string): Promise<void> {
  const readme = readFileSync(join(project, 'node_modules/aeron-ts/README.md'), 'utf8');
  const blocks = [...readme.matchAll(/^```ts\n(.*?)^```$/gms)].map(([, code]) => code!);
  const folder = join(project, 'readme');
  mkdirSync(folder);
  for (const [index, file] of ['kit.ts', 'service.ts', 'main.ts'].entries()) {
    writeFileSync(join(folder, file), blocks[index]!);
  }
  for (const program of ['kit.ts', 'main.ts']) {
    const shop = new Child(program, process.execPath, [program, `localhost:${ownPorts() + 30}`], {}, folder);
    try {
      assert.equal(await shop.exit(120_000), 0, shop.output);
      assert.match(shop.output, /^98$/m);
    } finally {
      if (!shop.ended) await shop.kill();
    }
  }
}
