import { AeronError, messageOf } from '../../agrona/internal.ts';
import { changedMemberCount } from '../../cluster/protocol/mod.ts';
import {
  addressOf,
  type ClusterNode,
  heap,
  type MemberNode,
  MemberSite,
  moduleUrl,
  requireNode,
  type ServedMember,
} from '../../launch/internal.ts';
import { defaultPlatform } from '../../platform/mod.ts';
import { outlineOf, thisThread } from '../code/definition/mod.ts';
import { keepRelease, loadRelease, readRelease } from '../code/release/mod.ts';
import { type AnyService, checkNames, type Service } from '../definition/mod.ts';
import { readInterruptedCall, readServiceNote, writeServiceNote } from '../host/mod.ts';
import { newRunningHandler, watchHandlers } from './handler-watch.ts';
import { type Hold, InterruptedStart } from './interrupted-start.ts';
import { hostedService } from './node-options.ts';
import { OPTIONS, type ServeOptions } from './serve-options.ts';
import { describeInterruption, listenWhileBlocked } from './skip-listener.ts';
import { awaitStopSnapshot } from './stop-snapshot.ts';

/** Starts a member; see `serve`. */
export async function launchMember(given: Service | string | URL, options: ServeOptions): Promise<ServedMember> {
  requireNode('a cluster member');
  if (thisThread.isLoadingService) {
    throw new AeronError(
      'CONFIGURATION',
      'it starts a member, and every member would load it again; define the service in a separate module, and start the member elsewhere',
    );
  }
  checkNames('serve', options, OPTIONS);
  const { service, release, program } = programOf(given, options);
  if (typeof service.state !== 'function') {
    throw new AeronError(
      'CONFIGURATION',
      'the first parameter of serve must be a service created by defineService, or the path of a release',
    );
  }
  const site = new MemberSite(options, service.name, program);
  const { platform, files, fullDisk, credentials } = site;
  const warn = (text: string): void => platform.environment.warn(text);
  const startWorker =
    options.effects === undefined
      ? undefined
      : (await import('../effect-worker.ts')).prepareMemberWorker(options, warn);
  return site.serve(readServiceNote(files.root, platform), async () => {
    let module =
      release === undefined
        ? program
        : moduleUrl(await fullDisk.retry(() => keepRelease(release, files.root, platform.files)));
    const stopSignal = new Int32Array(new SharedArrayBuffer(4));
    const running = newRunningHandler();
    const launch = async (hold?: Hold): Promise<ClusterNode> => {
      // Tools still need the earlier module for the log before the first release.
      const code = release === undefined ? { module } : { module: undefined, ...readServiceNote(files.root, platform) };
      const { determinismGuard = true } = options;
      const isUnsecured = credentials === undefined;
      writeServiceNote(files.root, { ...code, name: service.name, determinismGuard, isUnsecured }, platform);
      try {
        const hosting = { module, hold, stopSignal, running, policy: { credentials, program } };
        return await site.launch(await hostedService(service, options, site, hosting));
      } catch (error) {
        if (module === undefined || !AeronError.hasCode(error, 'COPY_DIFFERS')) {
          throw error;
        }
        warn(
          `${messageOf(error)}. The given one runs in this thread, which is slower; import it from that module to use a worker thread`,
        );
        module = undefined;
        return launch();
      }
    };
    let start = await interruptedStartOf(service as AnyService, options, site);
    let hold = await start?.next();
    let closeWorker: (() => Promise<void>) | undefined;
    let endWatch: (() => void) | undefined;
    return {
      async launch(): Promise<MemberNode> {
        const node = await launch(hold);
        closeWorker ??= hold === undefined ? startWorker?.(site.aeronDirectoryName) : undefined;
        endWatch ??= watchHandlers(service as AnyService, running, platform, {
          directory: files,
          members: options.members,
          listen: () => {
            const member = { credentials, memberId: options.member, memberCount: memberCountOf(site, options.members) };
            return listenWhileBlocked(node.aeronDirectoryName, site.address.port + 1, member, platform);
          },
        });
        return { node, hold };
      },
      async beforeRelaunch(signal: AbortSignal, isInterrupted: boolean): Promise<void> {
        if (isInterrupted) {
          start = await interruptedStartOf(service as AnyService, options, site);
        }
        hold = await (isInterrupted ? start?.afterInterruption(signal) : start?.next(signal));
      },
      async beforeStop({ ended }: ClusterNode): Promise<void> {
        await closeWorker?.();
        return options.snapshotOnStop === false || hold ? undefined : awaitStopSnapshot(stopSignal, ended, platform);
      },
      onClosed(): void {
        endWatch?.();
        void closeWorker?.();
        const call = readInterruptedCall(service as AnyService, files, platform);
        if (call !== undefined) {
          warn(describeInterruption(call, options.members));
        }
      },
    };
  });
}

/** Returns undefined unless the member has exited during a call. */
async function interruptedStartOf(
  service: AnyService,
  { member: memberId, members }: ServeOptions,
  site: MemberSite,
): Promise<InterruptedStart | undefined> {
  const { files, address, credentials, platform } = site;
  const call = readInterruptedCall(service, files, platform);
  if (call === undefined) {
    return undefined;
  }
  const consensusAddress = (await addressOf(address.host, platform)).withPort(address.port + 1);
  const memberCount = memberCountOf(site, members);
  const member = {
    directory: files,
    consensusAddress,
    memberId,
    memberCount,
    members,
    credentials,
  };
  return new InterruptedStart(call, member, `${outlineOf(service).textHash} ${heap.limit}`, platform);
}

function memberCountOf({ files, platform }: MemberSite, members: readonly string[]): number {
  return changedMemberCount(files.root, platform, files.clusterDir) ?? members.length;
}

/** @throws AeronError CONFIGURATION, MISSING_RELEASE, INVALID_RELEASE, RELEASE_LOAD_FAILED */
function programOf(given: Service | string | URL, { module }: ServeOptions) {
  if (typeof given !== 'string' && !(given instanceof URL)) {
    return { service: given, program: module === undefined ? undefined : moduleUrl(module) };
  }
  if (module !== undefined) {
    throw new AeronError('CONFIGURATION', `option module = ${module} has no use with the release ${given}; remove it`);
  }
  const program = moduleUrl(given);
  const release = readRelease(program, defaultPlatform().files);
  return { service: loadRelease(release), release, program };
}
