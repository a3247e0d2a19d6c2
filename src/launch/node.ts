import { AeronError, formatError } from '../agrona/internal.ts';
import { derivedPlatform, type Platform, StandInNotes } from '../platform/mod.ts';
import { nativePlatform, requireNode } from '../platform/native/internal.ts';
import { debugging, followDebugger, type Properties, withProperties } from '../threads/mod.ts';
import { loadComponents } from './components.ts';
import { newErrorPrinter } from './error-printer.ts';
import { findIgnoredSettings } from './ignored-settings.ts';
import type { LaunchSettings } from './launch-settings.ts';
import { type Log, logMessage, logTargetOf, newLog, warnTo } from './log.ts';
import { NodeInThisThread } from './loop/node-in-this-thread.ts';
import { NodeLoop, type NodeReports, type RunningNode } from './node-loop.ts';
import { amongThreads, byThread, connected, type NodeParts } from './node-parts.ts';
import { newServiceLogSink } from './service-lines.ts';
import { runInThread } from './thread/node-in-thread.ts';
import { launchTogether } from './thread/nodes-together.ts';
import { startStandIn } from './thread/start-stand-in.ts';

/** One or more components that were launched together, and end together. */
export class LaunchedNode {
  /** The directory of the media driver; undefined if the node has none. */
  readonly aeronDirectoryName: string | undefined;
  /**
   * Resolves when the node has ended, after `close` or by itself. Rejects if a component failed, for instance when an
   * archive has lost its driver, or when the thread has crashed.
   */
  readonly ended: Promise<void>;
  readonly #node: RunningNode;

  /** Used by the `launch` methods of the subclasses. */
  constructor(node: RunningNode) {
    this.#node = node;
    this.aeronDirectoryName = node.facts.aeronDirectoryName;
    this.ended = node.ended;
  }

  /** Closes the components in reverse order. Resolves when they have ended, even if `ended` rejects. */
  close(): Promise<void> {
    return this.#node.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}

/**
 * Launches the components of a node in worker threads, on the event loop, or to be run by the caller, depending on
 * options and settings. Resolves when all components have started.
 * @param name the name of the threads
 * @throws AeronError CONFIGURATION, NODE_ENDED, START_FAILED, THREAD_ENDED; and whatever the components throw
 */
export async function launchNode(name: string, given: NodeParts, settings: LaunchSettings): Promise<RunningNode> {
  if (isOfCluster(given) || given.archive !== undefined) {
    requireNode(`the component ${name}`);
  }
  const { signal, threads = 'one' } = settings;
  const properties = propertiesOf(settings);
  const ownPlatform = given.driver?.platform ?? given.archive?.platform;
  const platform = withProperties(settings.platform ?? ownPlatform ?? nativePlatform(), properties);
  const isNative = settings.platform === undefined && ownPlatform === undefined;
  if (isNative && isOfCluster(given)) {
    debugging(); // Its threads inherit the result.
  }
  const parts = connected(given, platform);
  const target = logTargetOf({ ...settings.log, member: memberIdOf(parts, platform) }, platform.environment);
  const log = newLog(target, platform.clock);
  const serviceLog = newServiceLogSink(target, platform.clock);
  const reports = reportsOf(parts, settings, platform, log);
  const warn = settings.log === undefined ? (text: string) => platform.environment.warn(text) : warnTo(log);
  for (const warning of findIgnoredSettings(given, settings, platform)) {
    warn(warning);
  }
  const inThisThread = async (group: NodeParts, standIn?: StandInNotes) => {
    if (isNative && group.services !== undefined) {
      followDebugger();
    }
    const own = derivedPlatform(withProperties(platform, new Map(), warn), {
      standIn,
      serviceLog,
      workHints: new Map(),
    });
    return new NodeInThisThread(new NodeLoop(await loadComponents(group, own, target.service), own, reports));
  };
  const launchGroup = async (group: NodeParts, standIn: StandInNotes | undefined): Promise<RunningNode> => {
    const hasObjects = group.services?.some((service) => !('serviceModule' in service));
    if (settings.inThisThread || settings.platform !== undefined || hasObjects) {
      return (await inThisThread(group, standIn)).runOnEventLoop(platform.scheduler);
    }
    // The thread prints errors itself: a client may cause more errors than it could send to this thread.
    const isPrinted = settings.errorHandler === undefined && isOfCluster(parts);
    const ownReports = isPrinted ? { logger: reports.logger } : reports;
    const lines = { logger: (json: string): void => void serviceLog.write(JSON.parse(json)) };
    return runInThread(
      name,
      { parts: group, reports: ownReports, warn, log: target, lines },
      properties,
      standIn,
      signal,
    );
  };
  const launch = async (group: NodeParts): Promise<RunningNode> => {
    // If the media driver of a member is silent, the other members consider it dead. While another component blocks the
    // loop, the driver is silent.
    const isMember = group.driver !== undefined && group.consensusModule !== undefined;
    if (!isMember || !isNative) {
      return launchGroup(group, undefined);
    }
    const notes = new StandInNotes();
    const node = await launchGroup(group, notes);
    startStandIn(name, node, notes, warn);
    return node;
  };
  const { driver, archive } = parts;
  const isInvoked = !isOfCluster(parts) && (driver ?? archive)?.threadingMode === 'INVOKER';
  const groups = byThread(parts, threads);
  if (groups.length > 1 && (isInvoked || settings.inThisThread || settings.platform !== undefined)) {
    // Each of them would block the others in this thread while it starts.
    throw new AeronError(
      'CONFIGURATION',
      'option threads must not be set when the components run in the thread that launches them: leave out `inThisThread`, ' +
        '`platform` and `threadingMode` INVOKER, or `threads`',
    );
  }
  if (isInvoked) {
    return inThisThread(parts);
  }
  refuseInvoker(parts, platform);
  const node = await (groups.length === 1
    ? launch(parts)
    : launchTogether(groups, (group) => launch(amongThreads(group, platform)), platform.files));
  hearFailure(name, node, parts, reports, settings);
  return node;
}

function propertiesOf({ properties = new Map(), timeouts }: LaunchSettings): Properties {
  return timeouts === undefined
    ? properties
    : new Map([...properties, ['aeron.timeouts', { value: timeouts, origin: 'option timeouts' }]]);
}

function memberIdOf({ consensusModule }: NodeParts, { environment }: Platform): number | undefined {
  return (
    consensusModule && (consensusModule.clusterMemberId ?? Number(environment.get('AERON_CLUSTER_MEMBER_ID') ?? 0))
  );
}

function reportsOf(parts: NodeParts, settings: LaunchSettings, { clock }: Platform, log: Log): NodeReports {
  const hasLog = settings.log !== undefined;
  const {
    logger = hasLog ? (text) => logMessage(log, text) : () => {},
    errorHandler = hasLog || isOfCluster(parts) ? newErrorPrinter(clock, log) : () => {},
  } = settings;
  return { logger, errorHandler };
}

/**
 * Passes the failure of a node to its error handlers, so that programs need not check `ended`. A driver or an archive
 * may have no handler. In that case the failure ends the process, as every unhandled rejection does.
 */
function hearFailure(
  name: string,
  { ended }: RunningNode,
  parts: NodeParts,
  { errorHandler }: NodeReports,
  settings: LaunchSettings,
): void {
  const { driver, archive } = parts;
  if (isOfCluster(parts) || settings.errorHandler !== undefined) {
    // The failed component has already reported the cause.
    ended.catch((error) => error.code === 'COMPONENT_FAILED' || errorHandler(name, formatError(error)));
  } else if (archive?.errorHandler !== undefined || driver?.errorHandler !== undefined) {
    ended.catch(archive?.errorHandler ?? driver?.errorHandler);
  }
}

function isOfCluster({ consensusModule, standby, services }: NodeParts): boolean {
  return consensusModule !== undefined || standby !== undefined || services !== undefined;
}

/**
 * Rejects the threading mode INVOKER if it comes from an environment variable or a property: no code would run the component.
 * @throws AeronError CONFIGURATION
 */
function refuseInvoker(parts: NodeParts, { environment }: Platform): void {
  if (isOfCluster(parts) || (parts.driver !== undefined && parts.archive !== undefined)) {
    return;
  }
  const variable = parts.driver !== undefined ? 'AERON_THREADING_MODE' : 'AERON_ARCHIVE_THREADING_MODE';
  const value = environment.get(variable)?.trim();
  if ((parts.driver ?? parts.archive)?.threadingMode === undefined && value?.toUpperCase() === 'INVOKER') {
    throw new AeronError(
      'CONFIGURATION',
      `option threadingMode = '${value}' (from ${environment.originOf(variable)}): in a thread or process of its own, nothing would ` +
        'run it; leave it at SHARED, or set INVOKER in the code that calls the invoker',
    );
  }
}
