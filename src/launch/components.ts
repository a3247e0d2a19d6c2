import {
  type AgentInvoker,
  createIdleStrategy,
  type ErrorHandler,
  findOption,
  type IdleStrategy,
  type OptionTable,
} from '../agrona/internal.ts';
import type { GivenArchiveOptions } from '../archive/server/mod.ts';
import type { ConsensusModuleExtension, ConsensusModuleOptions } from '../cluster/consensus/mod.ts';
import type { GivenServiceOptions } from '../cluster/service/mod.ts';
import type { StandbyOptions } from '../cluster/standby/mod.ts';
import type { GivenDriverOptions } from '../driver/internal.ts';
import type { Platform } from '../platform/mod.ts';
import type { ServiceModule } from '../threads/mod.ts';
import { loadAuthenticator } from './authenticator-module.ts';
import { loadChecked } from './load-checked.ts';
import type { NodeParts } from './node-parts.ts';
import { loadSupplierModule } from './supplier-module.ts';

/** The options that a node sets for each of its components. */
export interface ComponentWorld {
  readonly platform: Platform;
  readonly logger: (text: string) => void;
  readonly errorHandler: ErrorHandler;
}

/** An archive, a consensus module, a standby or a service container, whose code has been loaded. */
export interface ClientComponent {
  /** The name for log messages: 'archive', 'consensus module', 'standby' or 'service 0'. */
  readonly name: string;
  /** Whether the whole node ends when this component ends. */
  readonly isVital: boolean;
  readonly options: Partial<ComponentWorld>;
  /** Returns the idle strategy set by the options, or undefined. */
  idleStrategy(platform: Platform): IdleStrategy | undefined;
  /** @param world its `idleStrategy` runs the other components of the thread while this one waits */
  launch(world: ComponentWorld & { readonly idleStrategy: IdleStrategy }): {
    readonly invoker: AgentInvoker;
    readonly facts?: { readonly archiveDir: string; readonly archiveId: bigint };
  };
}

export type Components = Awaited<ReturnType<typeof loadComponents>>;

/**
 * Loads the code of the given components into this thread, and no other code.
 * @param serviceName the name that messages use for the service, in place of its id
 * @throws AeronError CONFIGURATION when a module has no service
 */
export async function loadComponents(
  { driver, archive, consensusModule, standby, services = [] }: NodeParts,
  platform: Platform,
  serviceName?: string,
) {
  // Sequential, because Jest's module loader fails when two concurrent imports share modules.
  const loadedDriver = driver && (await loadDriver(driver, platform));
  const clients: ClientComponent[] = [];
  if (archive !== undefined) {
    clients.push(await loadArchive(archive, platform));
  }
  if (consensusModule !== undefined) {
    clients.push(await loadConsensusModule(consensusModule, platform));
  }
  if (standby !== undefined) {
    clients.push(await loadStandby(standby));
  }
  for (const service of services) {
    const container = await loadServiceContainer(service, platform);
    const isNamed = serviceName !== undefined && services.length === 1;
    clients.push(isNamed ? { ...container, name: `service '${serviceName}'` } : container);
  }
  return { driver: loadedDriver, clients };
}

async function loadDriver(given: GivenDriverOptions, platform: Platform) {
  const { DRIVER_MODULES, DRIVER_OPTIONS, DriverEngine } = await import('../driver/internal.ts');
  let options = given;
  for (const [option, supplier, result] of DRIVER_MODULES) {
    const module = findOption(DRIVER_OPTIONS, option, given, platform);
    if (module !== undefined && given[supplier] === undefined) {
      options = { ...options, [supplier]: (await loadSupplierModule(module, option, result)).default };
    }
  }
  return {
    options,
    /** @param onTermination called when a client terminates the driver, unless the options have a `terminationHook` */
    launch: (world: ComponentWorld, onTermination: () => void) =>
      DriverEngine.launch({ ...options, ...world, terminationHook: options.terminationHook ?? onTermination }),
  };
}

async function loadArchive(given: GivenArchiveOptions, platform: Platform): Promise<ClientComponent> {
  const { ARCHIVE_OPTIONS, ArchiveEngine } = await import('../archive/server/mod.ts');
  const loaded = await loadAuthenticator(findOption(ARCHIVE_OPTIONS, 'authenticatorModule', given, platform));
  const options = {
    ...given,
    authenticatorSupplier: given.authenticatorSupplier ?? loaded.default,
    authorisationServiceSupplier: given.authorisationServiceSupplier ?? loaded.authorisationServiceSupplier,
    archiveClientContext: { credentialsSupplier: loaded.credentialsSupplier, ...given.archiveClientContext },
  };
  return {
    name: 'archive',
    isVital: true,
    options,
    idleStrategy: (platform) => idleStrategyOf(ARCHIVE_OPTIONS, options, platform),
    launch: (world) => {
      const { invoker, archiveDir, archiveId } = ArchiveEngine.launch({ ...options, ...world });
      return { invoker, facts: { archiveDir, archiveId } };
    },
  };
}

async function loadConsensusModule(given: ConsensusModuleOptions, platform: Platform): Promise<ClientComponent> {
  const { CONSENSUS_MODULE_OPTIONS, ConsensusModuleEngine } = await import('../cluster/consensus/mod.ts');
  const loaded = await loadAuthenticator(findOption(CONSENSUS_MODULE_OPTIONS, 'authenticatorModule', given, platform));
  const options = {
    ...given,
    authenticatorSupplier: given.authenticatorSupplier ?? loaded.default,
    authorisationServiceSupplier: given.authorisationServiceSupplier ?? loaded.authorisationServiceSupplier,
    consensusModuleExtension:
      given.consensusModuleExtension ??
      (await loadExtension(findOption(CONSENSUS_MODULE_OPTIONS, 'extensionModule', given, platform))),
    credentialsSupplier: given.credentialsSupplier ?? loaded.credentialsSupplier,
    archiveContext: { credentialsSupplier: loaded.credentialsSupplier, ...given.archiveContext },
  };
  return {
    name: 'consensus module',
    isVital: false,
    options,
    idleStrategy: (platform) => idleStrategyOf(CONSENSUS_MODULE_OPTIONS, options, platform),
    launch: (world) => ({ invoker: ConsensusModuleEngine.launch({ ...options, ...world }).invoker }),
  };
}

async function loadExtension(module: string | undefined) {
  type Exports = { readonly default: () => ConsensusModuleExtension };
  return module
    ? (await loadSupplierModule<Exports>(module, 'the extension', 'a ConsensusModuleExtension')).default
    : undefined;
}

async function loadStandby(options: StandbyOptions): Promise<ClientComponent> {
  const { StandbyEngine } = await import('../cluster/standby/mod.ts');
  return {
    name: 'standby',
    isVital: false,
    options,
    idleStrategy: () => options.idleStrategy,
    launch: (world) => StandbyEngine.launch({ ...options, ...world }),
  };
}

async function loadServiceContainer(
  given: ServiceModule | GivenServiceOptions,
  platform: Platform,
): Promise<ClientComponent> {
  const { ServiceContainerEngine, SERVICE_OPTIONS, misspelledCallbacks } = await import('../cluster/service/mod.ts');
  const isGuarded = findOption(SERVICE_OPTIONS, 'determinismGuard', given, platform) === true;
  const check = (loaded: GivenServiceOptions): GivenServiceOptions => {
    for (const warning of misspelledCallbacks(loaded.clusteredService)) {
      platform.environment.warn(warning);
    }
    return loaded;
  };
  const service = 'serviceModule' in given ? await loadChecked(given, isGuarded, check) : check(given);
  const { credentialsSupplier } = await loadAuthenticator(
    findOption(SERVICE_OPTIONS, 'authenticatorModule', given, platform),
  );
  const options = {
    credentialsSupplier,
    ...service,
    archiveContext: { credentialsSupplier, ...service.archiveContext },
  };
  return {
    name: `service ${options.serviceId ?? 0}`,
    isVital: false,
    options,
    idleStrategy: (platform) => idleStrategyOf(SERVICE_OPTIONS, options, platform),
    launch: (world) => ServiceContainerEngine.launch({ ...options, ...world }),
  };
}

function idleStrategyOf(
  table: OptionTable,
  options: { readonly idleStrategy?: IdleStrategy | undefined; readonly idleStrategyName?: string | undefined },
  platform: Platform,
): IdleStrategy | undefined {
  const name = findOption(table, 'idleStrategyName', options, platform);
  return options.idleStrategy ?? (name === undefined ? undefined : createIdleStrategy(name as string, platform));
}
