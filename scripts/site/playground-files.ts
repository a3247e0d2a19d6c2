import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { brotliCompressSync } from 'node:zlib';
import { type BuildOptions, build, type OutputOptions, type Plugin } from 'rolldown';
import { stripTypes } from '../../playground/simulation/strip-types.ts';
import { ROOT } from '../run.ts';

/** Static files, by their names. They refer to each other by these names alone. */
export type Files = ReadonlyMap<string, Buffer>;

const PAGE = join(ROOT, 'playground', 'page');
const SIMULATION = join(ROOT, 'playground', 'simulation');

/** Only docs/reference/configuration.md is made of the descriptions of options. They would be a twentieth of the download. */
const withoutDescriptions: Plugin = {
  name: 'without-descriptions',
  transform: {
    filter: { id: /\/src\/.*(?:options|context)\.ts$/ },
    handler: (code) =>
      code.replace(/\bdescription:\s*(?:(['"`])(?:\\.|(?!\1)[^\\])*\1\s*\+?\s*)+,/g, "description: '',"),
  },
};

/** The playground has no credentials, so it never opens an encrypted socket. */
const withoutEncryption: Plugin = {
  name: 'without-encryption',
  transform: {
    filter: { id: /\/security\/sealed-socket\.ts$/ },
    handler: (code) => code.replace(/^export class SealedSocket \{.*?^\}/ms, 'export const SealedSocket = undefined;'),
  },
};

/** The code with which the playground begins. */
export function exampleSource(): string {
  return readFileSync(join(ROOT, 'playground', 'example.ts'), 'utf8');
}

export async function playgroundFiles(): Promise<Files> {
  const { homepage } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as { readonly homepage: string };
  const define = {
    EXAMPLE_SOURCE: JSON.stringify(exampleSource()),
    EXAMPLE_SCRIPT: JSON.stringify(stripTypes(exampleSource())),
    REPOSITORY: JSON.stringify(homepage.replace('#readme', '')),
  };
  const transform = { define, target: 'es2022' };
  const treeshake = { moduleSideEffects: false };
  const [page, worker, stripper] = await Promise.all([
    bundle({ input: join(PAGE, 'main.tsx'), transform, tsconfig: join(PAGE, 'tsconfig.json') }),
    bundle({
      input: join(SIMULATION, 'worker.ts'),
      transform,
      treeshake,
      plugins: [withoutDescriptions, withoutEncryption],
    }),
    bundle({ input: join(SIMULATION, 'strip-types.ts'), transform }, 'stripper'),
  ]);
  return new Map([
    ['index.html', readFileSync(join(PAGE, 'index.html'))],
    ['style.css', readFileSync(join(PAGE, 'style.css'))],
    ['logo.svg', readFileSync(join(ROOT, 'docs', 'pictures', 'logo.svg'))],
    ['page.js', page],
    ['worker.js', worker],
    ['strip-types.js', stripper],
  ]);
}

/** Adds `<name>.br` for each file. Servers that compress while they send do not take the seconds that this needs. */
export function withBrotli(files: Files): Files {
  return new Map([...files, ...[...files].map(([name, bytes]) => [`${name}.br`, brotliCompressSync(bytes)] as const)]);
}

/** @param name the global variable that gets the exports */
async function bundle(options: BuildOptions, name?: string): Promise<Buffer> {
  const config: { readonly licencesOf: NonNullable<OutputOptions['banner']> } = await import(
    pathToFileURL(join(ROOT, 'rolldown.config.js')).href
  );
  const { output } = await build({
    ...options,
    cwd: ROOT,
    platform: 'browser',
    write: false,
    logLevel: 'warn',
    output: { format: 'iife', name, minify: true, banner: config.licencesOf },
  });
  return Buffer.from(output[0].code);
}
