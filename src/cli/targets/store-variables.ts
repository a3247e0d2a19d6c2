import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileDecoder } from '../../agrona/internal.ts';
import type { Target } from '../arguments.ts';
import { variableLinesOf, variablesOf, warnOfComments } from '../deployment/variables.ts';

const KEY = ['AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY', 'AWS_SESSION_TOKEN'];
const ENDPOINT = ['AWS_ENDPOINT_URL', 'AWS_ENDPOINT_URL_S3'];

/**
 * Sets the AWS_* variables of the target's deployed backup, unless the user names another store or has set an access key
 * for this one. A key without an endpoint is for Amazon S3.
 */
export function loadStoreVariables(target: Target | undefined, location: string): void {
  if (target?.backup !== location) {
    return;
  }
  const deployed = readVariables(target);
  if (process.env['AWS_ACCESS_KEY_ID'] && (hasAny(process.env, ENDPOINT) || !hasAny(deployed, ENDPOINT))) {
    return;
  }
  // The shell's session token would spoil the deployed key, and its AWS_ENDPOINT_URL_S3 would hide the deployed endpoint.
  for (const name of [KEY, ENDPOINT].filter((group) => hasAny(deployed, group)).flat()) {
    delete process.env[name];
  }
  Object.assign(process.env, deployed);
}

function readVariables({
  root,
  name,
  credentials = join(root, 'credentials/operator.key'),
}: Target): NodeJS.ProcessEnv {
  const path = join(dirname(credentials), 'env', name, 'backup.env');
  const text = existsSync(path) ? fileDecoder(path)(readFileSync(path)) : '';
  const lines = variableLinesOf(text).filter((line) => line.name.startsWith('AWS_') && line.value !== '');
  warnOfComments(lines, path);
  return variablesOf(lines);
}

function hasAny(variables: NodeJS.ProcessEnv, names: readonly string[]): boolean {
  return names.some((name) => variables[name]?.trim());
}
