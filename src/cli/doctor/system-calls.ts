import { mkdtempSync, rmSync } from 'node:fs';
import { release, type } from 'node:os';
import { dirname, join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { AtomicBuffer, messageOf, SECOND_NS } from '../../agrona/internal.ts';
import { type Platform, SocketAddress, type UdpSocket } from '../../platform/mod.ts';
import { ReadableAlarm } from '../../platform/native/internal.ts';
import { placeDriver } from '../../protocol/internal.ts';
import { packageInfo } from '../package-info.ts';
import type { Finding } from './facts.ts';

const FILE_LENGTH = 256 * 1024;
const MARK = 0x5eed;
/** Longer than the default limit of macOS. */
const LONG_DATAGRAM_LENGTH = 16 * 1024;
const PATIENCE_MS = 20_000;
const LOOPBACK = SocketAddress.of('127.0.0.1', 0);

interface Trial {
  readonly platform: Platform;
  /** Returns the path of a file in a new directory below that one. */
  fileIn(parent: string): string;
  openSocket(): UdpSocket;
}

/** The calls on which every component depends, by what they do. */
const STEPS: Readonly<Record<string, (trial: Trial) => void | Promise<void>>> = {
  'call the C library': ({ platform }) => platform.park(1),
  'share a mapped file'({ platform, fileIn }) {
    const { files } = platform;
    const path = fileIn(dirname(placeDriver(platform, 'doctor').directory));
    const written = files.createMapped(path, FILE_LENGTH, { sparse: true });
    const read = files.map(path, { readOnly: true });
    try {
      written.populate(0, FILE_LENGTH);
      AtomicBuffer.over(written).putInt64Release(FILE_LENGTH - 8, MARK);
      expect(AtomicBuffer.over(read).getInt64Volatile(FILE_LENGTH - 8) === MARK, 'one mapping does not show the other');
      written.sync();
    } finally {
      written.unmap();
      read.unmap();
    }
  },
  async 'reserve, lock and sync a file'({ platform: { environment, files }, fileIn }) {
    const file = files.open(fileIn(environment.temporaryDirectory), 'wx+');
    try {
      file.allocate(0, FILE_LENGTH);
      expect(file.tryLock?.() !== false, 'the lock was refused');
      file.write(Uint8Array.of(1), 0, 1, 0);
      file.sync(true);
      file.beginSync(false);
      await until(() => !file.isSyncing(), 'the sync does not end');
    } finally {
      file.close();
    }
  },
  'send and receive a datagram': ({ platform, openSocket }) => exchange(platform, openSocket(), openSocket(), 64),
  'answer on a connected socket'({ platform, openSocket }) {
    const [from, to] = [openSocket(), openSocket()];
    // An equal address in another object, like the source of a received datagram.
    expect(from.connect(to.localAddress.withPort(to.localAddress.port)), 'the socket does not connect');
    exchange(platform, from, to, LONG_DATAGRAM_LENGTH);
  },
  async 'wake a thread'({ platform, openSocket }) {
    const socket = openSocket();
    const alarm = new ReadableAlarm(socket.descriptor);
    let hasRung = false;
    try {
      await until(() => alarm.set(() => (hasRung = true)), 'the thread does not start');
      socket.send(platform.allocate(1), 0, 1, socket.localAddress);
      await until(() => hasRung, 'the thread does not wake up');
    } finally {
      alarm.close();
    }
  },
};

/** Describes this machine in one line, for a bug report. */
export function describeMachine(): string {
  const { arch, versions } = process;
  return `aeron-ts ${packageInfo().version}, Node.js ${versions.node}, ${type()} ${release()} on ${arch}`;
}

/** Makes the real system calls, in temporary files and on loopback. Returns the first step that fails; undefined if none does. */
export async function trySystemCalls(platform: Platform): Promise<Finding | undefined> {
  const cleanUps: (() => void)[] = [];
  const trial: Trial = {
    platform,
    fileIn(parent) {
      const directory = makeDirectoryIn(platform, parent);
      cleanUps.push(() => rmSync(directory, { recursive: true, force: true }));
      return join(directory, 'trial');
    },
    openSocket() {
      const socket = platform.network.openUdp({ bind: LOOPBACK });
      cleanUps.push(() => socket.close());
      return socket;
    },
  };
  try {
    for (const [name, step] of Object.entries(STEPS)) {
      try {
        await step(trial);
      } catch (error) {
        const what = `this machine cannot ${name}: ${messageOf(error)}. If its settings do not explain that, report this output as a bug`;
        return { severity: 'error', what };
      }
    }
    return undefined;
  } finally {
    for (const cleanUp of cleanUps) {
      cleanUp();
    }
  }
}

function makeDirectoryIn({ environment, files }: Platform, parent: string): string {
  try {
    files.makeDirectories(parent);
    return mkdtempSync(join(parent, 'doctor-aeron-'));
  } catch (error) {
    const advice =
      parent === environment.temporaryDirectory ? '; set TMPDIR to a directory that this user can write to' : '';
    throw new Error(messageOf(error) + advice);
  }
}

function exchange(platform: Platform, from: UdpSocket, to: UdpSocket, length: number): void {
  const poller = platform.network.createPoller();
  const batch = platform.network.createReceiveBatch(1, length);
  try {
    poller.add(to);
    expect(from.send(platform.allocate(length), 0, length, to.localAddress), 'the system does not take the datagram');
    poller.wait(SECOND_NS);
    expect(
      poller.isReadable(to) && to.receive(batch) === 1,
      `nothing arrives at ${to.localAddress}: check the firewall`,
    );
    expect(batch.lengths[0] === length && batch.source(0).key === from.localAddress.key, 'the datagram has changed');
  } finally {
    poller.close();
  }
}

async function until(isDone: () => boolean, problem: string): Promise<void> {
  for (let waitedMs = 0; !isDone(); waitedMs += 5) {
    expect(waitedMs < PATIENCE_MS, problem);
    await setTimeout(5);
  }
}

function expect(condition: boolean, problem: string): void {
  if (!condition) {
    throw new Error(problem);
  }
}
