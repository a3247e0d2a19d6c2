import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type BuildOptions, build } from 'rolldown';
import { ROOT } from './run.ts';

const PAGE = join(ROOT, 'playground', 'page');

/** The code with which the playground begins. */
export function exampleSource(): string {
  return readFileSync(join(ROOT, 'playground', 'example.ts'), 'utf8');
}

/** Builds the static files of the playground, by their names. They refer to each other by these names alone. */
export async function playgroundFiles(): Promise<Map<string, string>> {
  const { homepage } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as { readonly homepage: string };
  const define = {
    EXAMPLE_SOURCE: JSON.stringify(exampleSource()),
    REPOSITORY: JSON.stringify(homepage.replace('#readme', '')),
  };
  const [page, worker] = await Promise.all([
    bundle({ input: join(PAGE, 'main.tsx'), tsconfig: join(PAGE, 'tsconfig.json'), transform: { define } }),
    bundle({
      input: join(ROOT, 'playground', 'simulation', 'worker.ts'),
      transform: { target: 'es2022' },
      treeshake: { moduleSideEffects: false },
    }),
  ]);
  return new Map([
    ['index.html', readFileSync(join(PAGE, 'index.html'), 'utf8')],
    ['style.css', readFileSync(join(PAGE, 'style.css'), 'utf8')],
    ['logo.svg', readFileSync(join(ROOT, 'docs', 'pictures', 'logo.svg'), 'utf8')],
    ['page.js', page],
    ['worker.js', worker],
  ]);
}

async function bundle(options: BuildOptions): Promise<string> {
  const { output } = await build({
    ...options,
    cwd: ROOT,
    platform: 'browser',
    write: false,
    logLevel: 'warn',
    output: { format: 'iife', minify: true },
  });
  return output[0].code;
}
