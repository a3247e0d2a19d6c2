import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type Artifact, fetchJars } from './java.ts';
import { ROOT } from './run.ts';

const PYTHON_GENERATOR_VERSION: string = '0.29.1';
const GENERATOR: Artifact = ['org.openapitools', 'openapi-generator-cli', '7.27.0'];
/** What a Java client of that generator imports. */
const LIBRARIES: readonly Artifact[] = [
  ['com.fasterxml.jackson.core', 'jackson-annotations', '2.23'],
  ['com.fasterxml.jackson.core', 'jackson-core', '2.23.0'],
  ['com.fasterxml.jackson.core', 'jackson-databind', '2.23.0'],
  ['com.fasterxml.jackson.datatype', 'jackson-datatype-jsr310', '2.23.0'],
  ['jakarta.annotation', 'jakarta.annotation-api', '3.0.0'],
  ['org.openapitools', 'jackson-databind-nullable', '0.2.13'],
];

/** The programs that the clients in each language need. */
const NEEDS = { go: ['go', 'java', 'mvn'], java: ['java', 'mvn'], python: ['python3'] } as const;

/** The option `skip` of a test of generated clients. */
export function skipWithout(language: keyof typeof NEEDS): string | false {
  const isMissing = (program: string): boolean => spawnSync(program, ['--version']).error !== undefined;
  return !process.env['CI'] && NEEDS[language].some(isMissing) && `needs ${NEEDS[language].join(', ')}`;
}

/** The jars of OpenAPI Generator, and of the libraries of its Java clients. They are downloaded on first use. */
export function openApiGenerator(): { readonly jar: string; readonly libraries: readonly string[] } {
  const [jar, ...libraries] = fetchJars([GENERATOR, ...LIBRARIES]);
  return { jar: jar!, libraries };
}

/** The folder with `openapi-python-client`, and a `python` that runs its clients. They are installed on first use. */
export function pythonGenerator(): string {
  const folder = join(ROOT, '.cache', `openapi-python-client-${PYTHON_GENERATOR_VERSION}`);
  const programs = join(folder, 'bin');
  if (!existsSync(join(programs, 'openapi-python-client'))) {
    try {
      execFileSync('python3', ['-m', 'venv', folder]);
      execFileSync(join(programs, 'python'), [
        '-m',
        'pip',
        'install',
        `openapi-python-client==${PYTHON_GENERATOR_VERSION}`,
      ]);
    } catch (cause) {
      throw new Error('cannot install openapi-python-client: is python3 on PATH, with its module venv?', { cause });
    }
  }
  return programs;
}
