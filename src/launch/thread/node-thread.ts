import { Console } from 'node:console';
import { parentPort, workerData } from 'node:worker_threads';
import { AeronError } from '../../agrona/internal.ts';
import { derivedPlatform, type LogLine, StandInNotes } from '../../platform/mod.ts';
import { nativePlatform } from '../../platform/native/internal.ts';
import {
  DirectOutput,
  describeError,
  followDebugger,
  listenForDebugger,
  received,
  withProperties,
} from '../../threads/mod.ts';
import { loadComponents } from '../components.ts';
import { newErrorPrinter } from '../error-printer.ts';
import { newLog } from '../log.ts';
import { NodeLoop } from '../node-loop.ts';
import { whenAbandoned } from './abandon-node.ts';
import { runWithEventLoop } from './event-loop-turns.ts';
import { ControlWord, type FromThread, type ToThread } from './node-in-thread.ts';

/**
 * The maximum number of pending callbacks. Further ones are dropped, because errors caused by a peer must not exhaust
 * the memory of a busy thread.
 */
const MAX_PENDING_CALLS = 2000;
/** How long the thread waits for open timers and sockets after its components have ended, in milliseconds. */
const PATIENCE_MS = 1000;

await runNode(workerData as ToThread);

/** Launches the components of a node, reports that they are ready, and runs them until they end or are told to end. */
async function runNode({ node, properties, control, standIn }: ToThread): Promise<void> {
  // The output of a worker goes through the event loop, which is blocked while the node runs.
  const [stdout, stderr] = [new DirectOutput(1), new DirectOutput(2)];
  globalThis.console = new Console({ stdout, stderr });
  process.stdout.write = stdout.write.bind(stdout);
  process.stderr.write = stderr.write.bind(stderr);
  const say = (message: FromThread) => parentPort!.postMessage(message);
  const { parts, reports, warn, log, lines } = received(node, (callbackId, given) => {
    if (Atomics.load(control, ControlWord.PENDING_CALLS) < MAX_PENDING_CALLS) {
      Atomics.add(control, ControlWord.PENDING_CALLS, 1);
      say({
        kind: 'call',
        callbackId,
        given: given.map((each) => (typeof each === 'string' ? each : describeError(each))),
      });
    }
  });
  const platform = derivedPlatform(withProperties(nativePlatform(), properties, warn), {
    standIn: standIn && new StandInNotes(standIn),
    workHints: new Map(),
    serviceLog: {
      level: log.level,
      write(line: LogLine): boolean {
        // The other half is kept for errors and warnings.
        const hasRoom = Atomics.load(control, ControlWord.PENDING_CALLS) < MAX_PENDING_CALLS / 2;
        hasRoom && lines.logger(JSON.stringify(line));
        return hasRoom;
      },
    },
  });
  let loop: NodeLoop | undefined;
  const isToldToEnd = () => {
    if (control[ControlWord.PREPARE] !== 0 && loop?.prepareToClose() === true) {
      Atomics.store(control, ControlWord.PREPARE, 0);
      say({ kind: 'prepared' });
    }
    return Atomics.load(control, ControlWord.END) !== 0;
  };
  try {
    if (parts.services !== undefined) {
      followDebugger();
      listenForDebugger();
    }
    const components = await loadComponents(parts, platform, log.service);
    Atomics.store(control, ControlWord.HAS_LOADED, 1);
    const { errorHandler = newErrorPrinter(platform.clock, newLog(log, platform.clock)) } = reports;
    loop = new NodeLoop(components, platform, { ...reports, errorHandler }, isToldToEnd);
    whenAbandoned((reason) => {
      try {
        loop?.close();
        say({ kind: 'failed', error: describeError(new AeronError('NODE_ENDED', reason)) });
      } finally {
        process.exit();
      }
    });
    say({ kind: 'ready', facts: loop.facts });
    await runWithEventLoop(loop, platform.clock, (text) => errorHandler('asynchronous work of a service', text));
    say({ kind: 'ended' });
  } catch (error) {
    say({ kind: 'failed', error: describeError(error) });
  }
  // The thread exits earlier by itself, unless a service has left timers or sockets open.
  platform.scheduler.after(PATIENCE_MS, () => process.exit());
}
