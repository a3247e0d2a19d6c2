import { AERON_ARCHIVE_OPTIONS, LOCAL_CONTROL_OPTIONS } from '../../archive/client/mod.ts';
import { SERVICE_OPTIONS } from '../../cluster/service/mod.ts';
import { ClusteredServiceContainer } from '../../launch/internal.ts';
import type { CommandLine } from '../arguments.ts';
import { requiredService } from '../flags.ts';
import { readProperties } from '../read-properties.ts';
import { runNode } from './run-node.ts';

/**
 * `aeron clustered-service-container --service module.ts [-Dname=value ...] [properties file ...]`: a container with the service
 * that the module exports, until a signal or the cluster ends it. `--definition module.ts` is for a service of aeron-ts/kit.
 */
export async function clusteredServiceContainer(
  line: CommandLine<{ service: string; definition: string }>,
): Promise<number> {
  const definition = line.flags.definition;
  const kit = definition === undefined ? undefined : await import('./defined-service.ts');
  const tables = [SERVICE_OPTIONS, AERON_ARCHIVE_OPTIONS, LOCAL_CONTROL_OPTIONS, ...(kit?.OWN_OPTIONS ?? [])];
  const properties = await readProperties('the clustered service container', line, tables);
  const service = kit?.definedService(definition!, properties) ?? { serviceModule: requiredService(line.flags) };
  return runNode(line, 'clustered service container', properties, (settings) =>
    ClusteredServiceContainer.launch(service, settings),
  );
}
