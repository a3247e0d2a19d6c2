import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { fileDecoder } from '../../agrona/internal.ts';
import {
  buildArtifact,
  nodeVersionsOfImage,
  runBuildScript,
  type Secrets,
  type Source,
  type Store,
  type Version,
} from '../../deployment/mod.ts';
import { UsageError } from '../arguments.ts';
import { OLDEST_WORKING_NODE } from '../package-info.ts';
import { launchOf, type Plan, type Process } from './plan.ts';
import { variableLinesOf, variablesOf, warnOfComments } from './variables.ts';

/** systemd, Compose and Kubernetes read only this form in the same way. */
const VALUE = /^[^"'\s\\][^\p{Cc}\\]*$/u;

/**
 * Reads the keys and variables of a project, which is built only on demand.
 * @param directory a temporary folder
 * @throws UsageError
 */
export function sourceOf(
  root: string,
  plan: Plan,
  configuration: Version['configuration'],
  directory: string,
  signal: AbortSignal,
): Source {
  const { target, processes } = plan;
  const secrets = Object.fromEntries(processes.map((each) => [each.name, secretsOf(root, plan, each)]));
  const installed = Object.entries(configuration).filter(([path]) => !/^(lib\/|up$|restore$)/.test(path));
  const settings = createHash('sha256')
    .update(JSON.stringify([installed.sort(), secrets]))
    .digest('hex')
    .slice(0, 8);
  const build = async (architectures: readonly string[], onMachines?: readonly number[]): Promise<Version> => {
    const nodeVersions = onMachines ?? nodeVersionsOfImage(configuration['Dockerfile'] ?? '');
    const oldest = Math.min(...nodeVersions);
    if (oldest < OLDEST_WORKING_NODE) {
      const advice =
        onMachines === undefined
          ? `Write FROM node:${OLDEST_WORKING_NODE}-slim in deploy/${target}/Dockerfile`
          : 'Upgrade it on each machine';
      throw new UsageError(
        `nothing was changed, because the servers have Node.js ${oldest}, and need ${OLDEST_WORKING_NODE} or later. ${advice}`,
      );
    }
    const problem = await runBuildScript(root, console.log, signal);
    if (problem !== undefined) {
      throw new UsageError(`nothing was changed, because ${problem}`);
    }
    const commands = Object.fromEntries(
      processes.map((it) => [it.name, launchOf(plan, it, { keys: '', id: '0' }).command]),
    );
    const { archive, hash } = await buildArtifact({
      root,
      target,
      commands,
      variables: Object.values(secrets).flatMap(({ variables }) => Object.values(variables)),
      architectures,
      nodeVersions,
      directory,
      report: console.log,
      signal,
    });
    return { id: `${hash.slice(0, 8)}-${settings}`, archive, configuration, secrets };
  };
  let built: Promise<Version> | undefined;
  const store = plan.backup === undefined ? undefined : { url: plan.backup, variables: secrets['backup']!.variables };
  return { settings, secrets, store, build: (...servers) => (built ??= build(...servers)) };
}

export function storeOf(root: string, { backup, variableFolder }: Plan): Store | undefined {
  return backup === undefined
    ? undefined
    : { url: backup, variables: readVariables(root, `${variableFolder}/backup.env`) };
}

function secretsOf(root: string, { keyFolder, variableFolder }: Plan, { name }: Process): Secrets {
  const paths = [`${keyFolder}/${name}.key`, ...(name === 'backup' ? ['credentials/backup/upload.key'] : [])];
  return {
    keys: Object.fromEntries(paths.map((path) => [basename(path), readSecret(root, path)])),
    variables: readVariables(root, `${variableFolder}/${name}.env`),
  };
}

function readVariables(root: string, path: string): Record<string, string> {
  const lines = variableLinesOf(fileDecoder(path)(readSecret(root, path)));
  const invalid = lines.find(({ value }) => !VALUE.test(value));
  if (invalid !== undefined) {
    throw new UsageError(
      `line ${invalid.number} of ${path} needs a value, written as NAME=value without quotes or backslashes. Delete the line if it needs none`,
    );
  }
  warnOfComments(lines, path);
  return variablesOf(lines);
}

function readSecret(root: string, path: string): Buffer {
  if (!existsSync(resolve(root, path))) {
    throw new UsageError(`there is no ${path}; git ignores it, so copy it from where the target was added`);
  }
  return readFileSync(resolve(root, path));
}
