import {
  AeronError,
  AgentTerminationError,
  type ErrorHandler,
  type IdleStrategy,
  type OptionSources,
  resolveOptions,
} from '../../agrona/internal.ts';
import type { Aeron, ExclusivePublication, Image, Publication } from '../../client/internal.ts';
import { installGuard } from '../../platform/guard/mod.ts';
import type { Platform } from '../../platform/mod.ts';
import { ClusterRole, timeUnitOf } from '../protocol/mod.ts';
import type { Cluster } from './api/cluster.ts';
import type { ClusteredService } from './api/clustered-service.ts';
import { type GivenServiceOptions, SERVICE_OPTIONS } from './api/container-options.ts';
import { ConsensusModuleProxy } from './consensus-module/consensus-module-proxy.ts';
import { type ContainerState, containerStateOf, type ReplayStart } from './container-state.ts';
import { guardedService } from './guarded-service.ts';
import { BoundedLogAdapter } from './log/bounded-log-adapter.ts';
import { ServiceLogHandler } from './log/service-log-handler.ts';
import { withSbeRules } from './replay/cluster-sbe-rules.ts';
import { ServiceSnapshotLoader } from './snapshots/service-snapshot-loader.ts';
import { ContainerClientSession, type SessionParameters } from './state/container-client-session.ts';
import { ServiceCluster } from './state/service-cluster.ts';

/** The environment of a service in a replay. It replaces the media driver and the consensus module. */
export interface ReplaySurroundings {
  /** The role of the member; LEADER by default, so that the service sends all its answers. */
  readonly role?: ClusterRole;
  /** Receives everything that the service sends: answers, timers, messages to the cluster. */
  readonly outbox: Publication;
  /** Receives the answers instead. */
  readonly egress?: Publication | undefined;
  /** That of the member whose log it is. */
  readonly clusterDir?: string;
  readonly platform: Platform;
  readonly idleStrategy: IdleStrategy;
  readonly errorHandler: ErrorHandler;
  /** Called at each position where the log has a snapshot. */
  readonly onSnapshot: (logPosition: number) => void;
}

/** Runs a service on a recorded log, without any other component. */
export class ServiceReplay {
  readonly #service: ClusteredService;
  readonly #cluster: ServiceCluster;
  readonly #adapter: BoundedLogAdapter;
  readonly #endGuard: (() => void) | undefined;

  /** @throws AeronError CONFIGURATION */
  constructor(given: GivenServiceOptions, sources: OptionSources, surroundings: ReplaySurroundings) {
    const { role = ClusterRole.LEADER, outbox, idleStrategy, errorHandler, onSnapshot } = surroundings;
    const options = resolveOptions(SERVICE_OPTIONS, given, sources);
    const service = options.clusteredService!;
    this.#endGuard = options.determinismGuard ? installGuard() : undefined;
    this.#service = withSbeRules(
      options.determinismGuard ? guardedService(service, surroundings.clusterDir) : service,
      surroundings.clusterDir ?? options.clusterDir,
    );
    const proxy = new ConsensusModuleProxy(outbox);
    this.#cluster = new ServiceCluster(options, clientOf(surroundings), proxy, idleStrategy, errorHandler);
    this.#cluster.role = role;
    const handler = new ServiceLogHandler({
      cluster: this.#cluster,
      service: this.#service,
      errorHandler,
      takeSnapshot: onSnapshot,
    });
    handler.isStandby = true;
    this.#adapter = new BoundedLogAdapter(handler, 1);
  }

  /** The cluster as the service sees it. */
  get cluster(): Cluster {
    return this.#cluster;
  }

  get containerState(): ContainerState {
    return containerStateOf(this.#cluster);
  }

  /**
   * Starts the service, from a snapshot if there is one. With a `ContainerState`, that has only the messages of the service.
   * @throws AeronError INVALID_SNAPSHOT; what the service throws
   */
  start(snapshotImage: Image | undefined, from: ReplayStart | ContainerState): void {
    const cluster = this.#cluster;
    const addSession = (parameters: SessionParameters & { readonly isClosing?: boolean }): void => {
      const session = new ContainerClientSession(parameters, cluster);
      session.isCloseRequested = parameters.isClosing ?? false;
      session.connect(cluster.aeron, () => {});
      session.isConnectSettled(cluster.aeron, () => {});
      cluster.sessions.add(session);
    };
    cluster.logPosition = from.logPosition;
    cluster.time = from.timestamp;
    cluster.sessionHeader.leadershipTermId = from.leadershipTermId;
    if ('sessions' in from) {
      from.sessions.forEach(addSession);
      cluster.timeUnit = from.timeUnit;
      cluster.hasNewSbeRules = from.hasNewSbeRules;
    } else if (snapshotImage !== undefined) {
      const loaded = loadContainerState(snapshotImage, cluster.idleStrategy, addSession);
      cluster.timeUnit = timeUnitOf(loaded.timeUnit);
      cluster.hasNewSbeRules = loaded.hasNewSbeRules;
    }
    cluster.during('onStart', () => this.#service.onStart?.(cluster, snapshotImage));
  }

  /** Continues with an image of the log. */
  join(image: Image): void {
    this.#adapter.join(image, Number.MAX_SAFE_INTEGER);
  }

  /** Passes the next fragment of the log to the service, if it begins before `limit`. Returns 0 if there is none. */
  poll(limit = Number.MAX_SAFE_INTEGER): number {
    return this.#adapter.poll(limit);
  }

  /** Makes the service write its state, like for a snapshot. @throws what the service throws */
  writeState(publication: ExclusivePublication): void {
    this.#cluster.promisedCallbacks.check('onTakeSnapshot', this.#service.onTakeSnapshot?.(publication));
  }

  close(): void {
    this.#endGuard?.();
  }
}

/**
 * Reads the container's part of a snapshot. The service's part follows it.
 * @throws AeronError INVALID_SNAPSHOT
 */
export function loadContainerState(
  image: Image,
  idleStrategy: IdleStrategy,
  onSession: ConstructorParameters<typeof ServiceSnapshotLoader>[1] = () => {},
): ServiceSnapshotLoader {
  const loader = new ServiceSnapshotLoader(image, onSession);
  while (!loader.isDone) {
    const fragments = loader.poll();
    if (fragments === 0 && image.isEndOfStream) {
      throw new AeronError('INVALID_SNAPSHOT', `snapshot ended unexpectedly at position ${image.position}`);
    }
    idleStrategy.idle(fragments);
  }
  return loader;
}

/** Returns an Aeron client whose publications all lead to the egress. */
function clientOf({ outbox, egress = outbox, platform, errorHandler }: ReplaySurroundings): Aeron {
  const known: Record<string | symbol, unknown> = {
    isClosed: false,
    context: { platform, errorHandler },
    asyncAddPublication: () => 0,
    getPublication: () => egress,
    asyncRemovePublication: () => {},
  };
  return new Proxy(known, {
    get(target, name) {
      if (!(name in target)) {
        throw new AgentTerminationError(
          `the service uses cluster.aeron.${String(name)}, and a replay has no media driver`,
        );
      }
      return target[name];
    },
  }) as unknown as Aeron;
}
