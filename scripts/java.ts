import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { useAeronJdk } from './jdk.ts';
import { ROOT } from './run.ts';

/** The path of an `aeron-all-<version>.jar` to use as the current release. It is never downloaded. */
const NAMED_JAR = process.env['INTEROP_JAR'] || undefined;

/** Releases of upstream that the interop tests use, from Maven Central. They include upstream's samples. */
export const AERON_VERSIONS = {
  /** The release that most tests run against. */
  current: NAMED_JAR === undefined ? '1.47.4' : versionOf(NAMED_JAR),
  /** The release line that the public tutorial uses. */
  tutorial: '1.44.1',
} as const;

/** The version of upstream's SBE tool that ours is compared with. */
const SBE_VERSION = '1.38.1';

export type AeronVersion = (typeof AERON_VERSIONS)[keyof typeof AERON_VERSIONS];

const CACHE = join(ROOT, '.cache', 'java');
const SOURCES = [join(ROOT, 'test', 'interop', 'java'), join(ROOT, 'test', 'bench', 'java')];
/** Sources that use features which `AERON_VERSIONS.tutorial` lacks. */
const CURRENT_SOURCES = join(ROOT, 'test', 'interop', 'java', 'current');
/** Sources that need Aeron 1.51. */
const NEWER_SOURCES = join(ROOT, 'test', 'interop', 'java', 'newer');

/** What makes upstream's components write an event log. */
const AGENT_JAR = join(CACHE, `aeron-agent-${AERON_VERSIONS.tutorial}.jar`);

const SBE_SOURCES = [join(ROOT, 'test', 'interop', 'java', 'sbe')];
const SBE_JAR = join(CACHE, `sbe-all-${SBE_VERSION}.jar`);
const SBE_CLASSES = join(CACHE, `classes-sbe-${SBE_VERSION}`);

/** The main class that runs upstream's SBE tool. */
export const SBE_MAIN = 'SbeJudge';

/** Options of `java` for all main classes of Aeron. */
export const JAVA_OPTIONS: readonly string[] = [
  '--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED',
  '--add-opens=java.base/sun.nio.ch=ALL-UNNAMED',
  '--add-opens=java.base/java.util.zip=ALL-UNNAMED',
  // Tests start many short programs, for which the optimising compiler only costs time. Benchmarks need it.
  ...(process.argv.at(-1)!.endsWith('.test.js')
    ? ['-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-XX:-UsePerfData']
    : ['-XX:+UseParallelGC']),
];

/** Whether `version` is `minimum` or later. */
export function isAtLeast(minimum: string, version: AeronVersion = AERON_VERSIONS.current): boolean {
  return version.localeCompare(minimum, 'en', { numeric: true }) >= 0;
}

/** The `skip` option of a test that needs release `minimum` or later. */
export function skipBefore(minimum: string): string | false {
  return !isAtLeast(minimum) && `needs Aeron ${minimum} or later: set INTEROP_JAR to the path of its aeron-all jar`;
}

/** The class path with the jars of a version, and our own classes compiled against them. */
export function classPath(version: AeronVersion): string {
  return [classesOf(version), jarOf(version)].join(':');
}

/** The option of `java` with which components of `AERON_VERSIONS.tutorial` write an event log. */
export const EVENT_LOG_OPTION = `-javaagent:${AGENT_JAR}`;

/** The class path with upstream's SBE tool, and our classes that run it. */
export function sbeClassPath(): string {
  return [SBE_CLASSES, SBE_JAR].join(':');
}

/**
 * Downloads the jars if they are missing, chooses the JDK, and compiles our Java sources if they have changed.
 * @throws Error when a tool is missing, or a download or the compilation fails
 */
export function prepareJava(): void {
  const versions = Object.values(AERON_VERSIONS);
  fetchJars([
    ...versions
      .filter((version) => !existsSync(jarOf(version)))
      .map((version) => ['io.aeron', 'aeron-all', version] as const),
    ['io.aeron', 'aeron-agent', AERON_VERSIONS.tutorial],
    ['uk.co.real-logic', 'sbe-all', SBE_VERSION],
  ]);
  // After the download, because only the machine's own JDK trusts the certificates that were added to it.
  useAeronJdk();
  for (const version of versions) {
    const folders = [
      ...SOURCES,
      ...(isAtLeast('1.47', version) ? [CURRENT_SOURCES] : []),
      ...(isAtLeast('1.51', version) ? [NEWER_SOURCES] : []),
    ];
    compile(folders.filter(existsSync), jarOf(version), classesOf(version));
  }
  compile(SBE_SOURCES, SBE_JAR, SBE_CLASSES);
}

function versionOf(jar: string): string {
  const version = /^aeron-all-(\d+\.\d+\.\d+.*)\.jar$/.exec(basename(jar))?.[1];
  if (version === undefined || !existsSync(jar)) {
    throw new Error(`INTEROP_JAR must be the path of an existing aeron-all-<version>.jar, not '${jar}'`);
  }
  return version;
}

function jarOf(version: AeronVersion): string {
  if (NAMED_JAR !== undefined && version === AERON_VERSIONS.current) {
    return resolve(NAMED_JAR);
  }
  return join(CACHE, `aeron-all-${version}.jar`);
}

function classesOf(version: AeronVersion): string {
  return join(CACHE, `classes-${version}`);
}

export type Artifact = readonly [group: string, name: string, version: string];

/** Returns the paths of jars. Downloads all missing ones at once, since Maven takes seconds to start. */
export function fetchJars(artifacts: readonly Artifact[]): string[] {
  const paths = artifacts.map(([, name, version]) => join(CACHE, `${name}-${version}.jar`));
  const missing = artifacts.filter((_, index) => !existsSync(paths[index]!));
  if (missing.length === 0) {
    return paths;
  }
  need('mvn', ['-version'], 'Maven, to download jars');
  mkdirSync(CACHE, { recursive: true });
  const items = missing.map(
    ([group, name, version]) =>
      `<artifactItem><groupId>${group}</groupId><artifactId>${name}</artifactId><version>${version}</version></artifactItem>`,
  );
  const project = join(CACHE, 'pom.xml');
  writeFileSync(
    project,
    `<project>
  <modelVersion>4.0.0</modelVersion><groupId>interop</groupId><artifactId>jars</artifactId><version>1</version>
  <build><plugins><plugin><artifactId>maven-dependency-plugin</artifactId><configuration>
    <outputDirectory>\${basedir}</outputDirectory><artifactItems>${items.join('')}</artifactItems>
  </configuration></plugin></plugins></build>
</project>`,
  );
  const copied = spawnSync('mvn', ['-B', '-q', '-f', project, 'dependency:copy'], { encoding: 'utf8' });
  if (copied.status !== 0) {
    const names = missing.map((artifact) => artifact.join(':')).join(', ');
    throw new Error(`interop needs ${names}, which Maven could not download:\n${copied.stdout}`);
  }
  return paths;
}

function compile(folders: readonly string[], jar: string, target: string): void {
  const sources = folders.flatMap((folder) =>
    readdirSync(folder)
      .filter((name) => name.endsWith('.java'))
      .map((name) => join(folder, name)),
  );
  const newest = Math.max(...sources.map((source) => statSync(source).mtimeMs));
  const stamp = join(target, 'compiled');
  if (existsSync(stamp) && statSync(stamp).mtimeMs > newest) {
    return;
  }
  mkdirSync(target, { recursive: true });
  const result = spawnSync('javac', ['-nowarn', '-cp', jar, '-d', target, ...sources], {
    encoding: 'utf8',
  });
  if (result.status !== 0) {
    throw new Error(`javac failed to compile the interop sources against ${jar}:\n${result.stderr}`);
  }
  writeFileSync(stamp, '');
}

function need(command: string, args: readonly string[], what: string): void {
  const result = spawnSync(command, args, { stdio: 'ignore' });
  if (result.error !== undefined || result.status !== 0) {
    throw new Error(`interop needs ${what}: cannot run '${command}'; install it and put it on the PATH`);
  }
}
