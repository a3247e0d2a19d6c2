import { AeronError, messageOf } from '../../agrona/internal.ts';
import { ARCHIVE_OPTIONS } from '../../archive/server/mod.ts';
import { SERVICE_OPTIONS } from '../../cluster/service/mod.ts';
import { STANDBY_OPTIONS } from '../../cluster/standby/mod.ts';
import { DRIVER_OPTIONS } from '../../driver/internal.ts';
import { appVersionOf } from '../../kit/host/mod.ts';
import { launchStandbyIn, type ServiceModule } from '../../launch/internal.ts';
import { definitionIn, parseAddresses, serviceOf } from '../../operations/internal.ts';
import { type AdminLine, adminOptionsOf } from '../admin-options.ts';
import { UsageError } from '../arguments.ts';
import { readProperties } from '../read-properties.ts';

/** `aeron standby <members> --dir <directory>`: follows the log of a cluster until a signal ends it. */
export async function standby(line: AdminLine<{ dir: string; service: string; address: string }>): Promise<number> {
  const { flags } = line;
  const [members, ...words] = line.words;
  const directory = flags.dir;
  if (members === undefined || directory === undefined) {
    throw new UsageError(
      'needs the members of the cluster and --dir, as in: aeron standby a:9000,b:9000 --dir standby',
    );
  }
  const module = flags.service;
  const archiveEndpoint = flags.address;
  if (archiveEndpoint !== undefined && (module === undefined || !/^.+:[1-9]\d*$/.test(archiveEndpoint))) {
    throw new UsageError(
      '--address needs --service, and a host and a port at which the members reach this machine, as in d:9000',
    );
  }
  const tables = [STANDBY_OPTIONS, DRIVER_OPTIONS, ARCHIVE_OPTIONS, SERVICE_OPTIONS];
  const properties = await readProperties('the standby', { ...line, words }, tables);
  const logger = (text: string) => console.log(`${new Date().toISOString()} ${text}`);
  const errorHandler = (error: unknown) => console.error(`${new Date().toISOString()} ${messageOf(error)}`);
  const endpoints = parseAddresses(members).map(({ consensus }) => consensus);
  const { credentials, credentialsSupplier } = await adminOptionsOf(line);
  const custom = credentialsSupplier && { credentialsSupplier, clusterArchiveContext: { credentialsSupplier } };
  const options = {
    driver: { credentials },
    standby: { clusterConsensusEndpoints: endpoints.join(), archiveEndpoint, logger, errorHandler, ...custom },
    services: module === undefined ? [] : [await containerOf(module, credentials)],
  };
  const barrier = await line.trapSignals();
  const settings = {
    inThisThread: custom !== undefined,
    properties,
    signal: barrier.abortSignal,
    logger: (text: string) => console.error(text),
  };
  for (;;) {
    await using node = await launchStandbyIn(directory, options, settings);
    logger(`Started a standby in ${directory}`);
    try {
      await barrier.await(node);
      return 0;
    } catch (error) {
      if (!isBehind(error)) {
        throw error;
      }
    }
  }
}

/** A service of the kit gets the options that it has in a member. */
async function containerOf(module: string, credentials: string | undefined): Promise<ServiceModule> {
  const definition = await definitionIn(module);
  const options = definition && {
    appVersion: appVersionOf(definition),
    determinismGuard: true,
    snapshotChannel: 'aeron:ipc?alias=snapshot|term-length=4m',
  };
  return { ...(await serviceOf(module, { credentials })), ...options };
}

function isBehind(error: unknown): boolean {
  return AeronError.is(error) && (error.code === 'STANDBY_BEHIND' || isBehind(error.cause));
}
