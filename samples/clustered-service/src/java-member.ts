/** For `--java`: Java runs the media driver, the archive and the consensus module, and this process runs the service. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { ClusteredServiceContainer, ShutdownSignalBarrier } from 'aeron-ts';
import { nativePlatform } from 'aeron-ts/platform/native';
import { CommonContext } from 'aeron-ts/protocol';
import { dir, members } from './settings.ts';

const VERSION = '1.47.4';
const JAR = process.env['AERON_JAR'] || `lib/aeron-all-${VERSION}.jar`;
const OPENS = ['jdk.internal.misc', 'sun.nio.ch', 'java.util.zip'].map(
  (name) => `--add-opens=java.base/${name}=ALL-UNNAMED`,
);

function exitWith(message: string): never {
  console.error(message);
  process.exit(1);
}

export function requireJava(): void {
  const { stdout } = spawnSync('java', ['--version'], { encoding: 'utf8' });
  const version = /\d+/.exec(stdout ?? '')?.[0];
  if (version === undefined || Number(version) < 17) {
    exitWith(
      `--java needs Java 17 or later on the PATH, but found ${version ?? 'none'}. Install it, or leave out --java.`,
    );
  }
  if (Number(version) >= 25 && JAR.endsWith(`-${VERSION}.jar`)) {
    exitWith(`Aeron ${VERSION} does not start on Java ${version}. Put Java 21 first on the PATH, or leave out --java.`);
  }
  if (!existsSync(JAR)) {
    exitWith(
      `--java needs Aeron's jar, but ${JAR} does not exist. Set AERON_JAR to the path of an aeron-all jar, or download it:\n` +
        `  mvn dependency:copy -Dartifact=io.aeron:aeron-all:${VERSION} -DoutputDirectory=lib`,
    );
  }
}

/** Runs a member until a signal arrives, or one of its two processes ends. */
export async function serveOnJava(id: number, serviceModule: URL): Promise<void> {
  requireJava();
  if (members[id] === undefined) exitWith(`the member must be from 0 to ${members.length - 1}, not ${id}`);
  const barrier = new ShutdownSignalBarrier();
  const memory = mkdtempSync(CommonContext.chooseAeronDirectory(nativePlatform(), `java-${id}-`));
  const aeronDirectoryName = join(memory, 'driver');
  const clusterDir = resolve(dir, `member-${id}`, 'cluster');
  const options = [...OPENS, ...properties(id, aeronDirectoryName, clusterDir), '-cp', JAR];
  const java = spawn('java', [...options, 'io.aeron.cluster.ClusteredMediaDriver'], { stdio: 'inherit' });
  const exited = once(java, 'exit').then(([code]) => {
    // Codes above 128 stand for signals.
    if (code > 0 && code < 128) process.exitCode = code;
    barrier.signal();
  });
  const signal = barrier.abortSignal;
  try {
    while (!existsSync(join(aeronDirectoryName, 'cnc.dat'))) await setTimeout(50, undefined, { signal });
    const service = { serviceModule, aeronDirectoryName, clusterDir, determinismGuard: true };
    await using container = await ClusteredServiceContainer.launch(service, { signal });
    console.log(`member ${id} has started on Java: process ${java.pid}`);
    await barrier.await(container);
  } catch (error) {
    // Ctrl-C also reaches Java, which may be gone before the container is.
    if (!signal.aborted) throw error;
  } finally {
    java.kill();
    await exited;
    rmSync(memory, { recursive: true, force: true });
  }
}

function properties(id: number, aeronDirectoryName: string, clusterDir: string): string[] {
  // Ingress, consensus, log, catch-up and archive.
  const endpoints = members.map((member) =>
    [0, 1, 2, 3, 4].map((i) => member.replace(/\d+$/, (port) => String(Number(port) + i))),
  );
  const anyPort = `aeron:udp?endpoint=${members[id]!.replace(/\d+$/, '0')}`;
  return Object.entries({
    'aeron.dir': aeronDirectoryName,
    'aeron.threading.mode': 'SHARED',
    'aeron.term.buffer.sparse.file': true,
    'aeron.term.buffer.length': '1m',
    'aeron.ipc.term.buffer.length': '4m',
    'aeron.archive.dir': resolve(clusterDir, '../archive'),
    'aeron.archive.threading.mode': 'SHARED',
    'aeron.archive.control.channel': `aeron:udp?endpoint=${endpoints[id]![4]}`,
    'aeron.archive.replication.channel': anyPort,
    'aeron.archive.file.sync.level': 1,
    'aeron.archive.catalog.file.sync.level': 1,
    'aeron.cluster.dir': clusterDir,
    'aeron.cluster.member.id': id,
    'aeron.cluster.members': endpoints.map((own, member) => [member, ...own].join()).join('|'),
    'aeron.cluster.ingress.channel': 'aeron:udp',
    'aeron.cluster.log.channel': 'aeron:udp?term-length=4m',
    'aeron.cluster.replication.channel': anyPort,
    'aeron.cluster.file.sync.level': 1,
    'aeron.cluster.leader.heartbeat.timeout': '3s',
  }).map(([name, value]) => `-D${name}=${value}`);
}
