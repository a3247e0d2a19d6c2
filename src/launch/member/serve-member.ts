import { AeronError } from '../../agrona/internal.ts';
import { requireNode } from '../../platform/native/internal.ts';
import { checkNames } from '../../platform/options/mod.ts';
import { isLoadingService, moduleUrl } from '../../threads/mod.ts';
import { MEMBER_OPTIONS, type MemberOptions } from './member-options.ts';
import { MemberSite } from './member-site.ts';
import { retentionOf } from './retention.ts';
import { hasFallenBehind, type MemberNode, type ServedMember } from './served-member.ts';
import { deferSignals } from './signals-during-start.ts';

export interface ServeMemberOptions extends MemberOptions {
  /**
   * A module whose default export is the service, its class or a factory: `new URL('./service.ts', import.meta.url)`. The
   * member loads it in a worker thread, and again whenever it has to restart from a snapshot.
   */
  readonly service: string | URL;
  /**
   * Whether a graceful stop has the cluster take a snapshot, so that the next start can have other code. All members pause for it.
   * By default, it is taken when a stop ends the quorum, or when a member returns with other code. true takes one at every stop.
   */
  readonly snapshotOnStop?: boolean;
  /**
   * The value from an ANSWERS_CHANGED error; by default AERON_ACCEPT_CHANGED_REPLAY. The member then starts although changed code
   * replays its log to other results. The value names that code, so it accepts no later change.
   */
  readonly acceptChangedReplay?: string;
  /**
   * What happens when the replies, timers or errors of the service differ between members, or its constructor is not deterministic.
   * 'enforce': a member that differs stops answering, and such a constructor fails. 'warn' (the default): they get a warning. 'off'
   * is for a service that replies by role or by wall clock. See docs/operate/divergence.md.
   */
  readonly compareResults?: 'enforce' | 'warn' | 'off';
}

/**
 * Starts a cluster member for a `ClusteredService`, with production defaults: fsync, fast failover, automatic snapshots, log
 * purging, the determinism guard and a verified replay. Its data is in `<dir>/member-<id>`.
 *
 *     const member = await serveMember({
 *       member: 0,
 *       members: ['a:9000', 'b:9000', 'c:9000'],
 *       dir: 'data',
 *       service: new URL('./service.ts', import.meta.url),
 *     });
 *     await member.closed;
 *
 * Resolves when this member has started, even if there is no leader yet. SIGTERM and SIGINT stop it gracefully.
 *
 * @throws AeronError CONFIGURATION, also for a service that cannot write or load a snapshot; INVALID_CREDENTIALS,
 *   INVALID_DURATION, EADDRINUSE, EADDRNOTAVAIL, STORAGE_SPACE; and as `ClusterNode.launch`
 */
export async function serveMember(options: ServeMemberOptions): Promise<ServedMember> {
  requireNode('a cluster member');
  checkNames('serveMember', options, {
    ...MEMBER_OPTIONS,
    service: true,
    snapshotOnStop: true,
    acceptChangedReplay: true,
    compareResults: true,
  });
  if (isLoadingService()) {
    throw new AeronError(
      'CONFIGURATION',
      'it calls serveMember, so the member would start itself again; move the service into a module of its own',
    );
  }
  const { service, snapshotOnStop = true, acceptChangedReplay: accepted, compareResults = 'warn' } = options;
  if (!['enforce', 'warn', 'off'].includes(compareResults)) {
    throw new AeronError(
      'CONFIGURATION',
      `option compareResults = ${compareResults} must be 'enforce', 'warn' or 'off'`,
    );
  }
  if (typeof service !== 'string' && !(service instanceof URL)) {
    throw new AeronError(
      'CONFIGURATION',
      `option service is of type ${typeof service}, but must be the location of a module whose default export is the service, as in ` +
        "new URL('./service.ts', import.meta.url)",
    );
  }
  const serviceModule = moduleUrl(service);
  const site = new MemberSite(options, undefined, serviceModule);
  const { clusterId, appVersion } = options.node?.consensusModule ?? {};
  const deferStopSnapshot = (options.snapshotOnStop ?? options.node?.consensusModule?.snapshotOnStop) === undefined;
  const hosted = {
    service: { serviceModule, needsSnapshots: true, clusterId, appVersion, replayCheck: { accepted, compareResults } },
    consensusModule: {
      snapshotOnStop,
      deferStopSnapshot,
      ...retentionOf(options.retention, site.platform)?.consensusModule,
    },
  };
  const launch = async (): Promise<MemberNode> => ({
    // Changed code that cannot load an outdated snapshot asks for that of the leader.
    node: await site
      .launch(hosted)
      .catch((error) => (hasFallenBehind(error) ? site.launch(hosted) : Promise.reject(error))),
  });
  return deferSignals(() => site.serve(undefined, async () => ({ launch })));
}
