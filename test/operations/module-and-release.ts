import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../../scripts/run.ts';
import { loadRelease } from '../../src/kit/code/release/mod.ts';
import type { AnyService } from '../../src/kit/definition/mod.ts';
import { mockCluster } from '../../src/kit/testing/mod.ts';
import { buildRelease } from '../../src/operations/build-release.ts';
import { SourceProject } from '../dev/source-project.ts';

/** A service with one command. By default, that calls the export of `m.cjs` with 'de'. */
export interface Program {
  readonly files?: Readonly<Record<string, string>>;
  readonly imports?: string;
  readonly expression?: string;
  /** Packages of this repository to install. */
  readonly packages?: readonly string[];
}

export function projectOf({
  files = {},
  imports = "import m from './m.cjs'",
  expression = "m('de')",
  packages = [],
}: Program): SourceProject {
  const project = new SourceProject({
    's.js': `${imports};
import { defineService } from 'aeron-ts/kit';
export const s = defineService({ name: 's', state: () => ({}), commands: { run: (state, input, ctx) => (${expression}) } });`,
    ...files,
  });
  for (const name of packages) {
    symlinkSync(join(ROOT, 'node_modules', name), project.pathOf(`node_modules/${name}`));
  }
  return project;
}

export async function resultOfModule(project: SourceProject): Promise<unknown> {
  return resultOf((await import(project.pathOf('s.js'))).s);
}

export async function resultOfRelease(project: SourceProject): Promise<unknown> {
  return resultOf(loadRelease((await buildRelease(project.pathOf('s.js'))).release));
}

function resultOf(service: AnyService): unknown {
  return mockCluster(service).call('run', undefined);
}
