import { writeFileSync } from 'node:fs';
import type { Service } from '../../../src/kit/mod.ts';
import { buildRelease } from '../../../src/operations/mod.ts';
import { SourceProject } from '../../dev/source-project.ts';

export type Bank = Service<unknown, Record<string, (state: unknown, input: unknown) => unknown>>;

export const bankSource = (parts: string, imports = '') =>
  `import { defineService } from 'aeron-ts/kit'; ${imports} export const bank = defineService({ name: 'bank', ${parts} });`;

/** Builds a service with these properties into a file, and returns its path. */
export async function buildBank(path: string, parts: string, build = buildRelease, imports = ''): Promise<string> {
  using project = new SourceProject({ 'bank.ts': bankSource(parts, imports) });
  writeFileSync(path, (await build(project.pathOf('bank.ts'))).release.bytes);
  return path;
}
