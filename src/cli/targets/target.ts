import { existsSync, readFileSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { didYouMean, messageOf, printable, withSlashes } from '../../agrona/internal.ts';
import { Members } from '../../cluster/protocol/mod.ts';
import { parseMembers } from '../../launch/internal.ts';
import { isStoreUrl, packageRootOf, parseStoreUrl } from '../../operations/internal.ts';
import { describeCredentials } from '../../protocol/internal.ts';
import { type Target, UsageError } from '../arguments.ts';
import type { DeployedTarget } from '../deployment/plan.ts';

/** The name of the cluster that `aeron dev` runs. */
export const DEV = 'dev';
export const ADD_EXAMPLE = 'aeron target add production a:9000,b:9000,c:9000';
const OPTIONAL_FIELDS = ['credentials', 'backup', 'origin', 'data'] as const;

export interface TargetMember {
  readonly id: number;
  /** Where clients reach it: 'a:9000'. */
  readonly address: string;
}

/** The nearest package.json, with its targets. Each is validated on use, so that a bad one does not block the others. */
export interface Project {
  readonly root: string;
  readonly path: string;
  readonly text: string;
  readonly entries: Readonly<Record<string, unknown>>;
}

/** @throws UsageError */
export function readProject(): Project {
  const root = packageRootOf(process.cwd());
  if (root === undefined) {
    throw new UsageError(`targets are kept in package.json, and there is none in or above ${process.cwd()}`);
  }
  const path = join(root, 'package.json');
  try {
    const text = readFileSync(path, 'utf8');
    const { aeron = {} } = objectOf(JSON.parse(text.trimStart()), 'its content');
    const { targets = {} } = objectOf(aeron, '"aeron"');
    return { root, path, text, entries: objectOf(targets, '"aeron.targets"') };
  } catch (error) {
    throw new UsageError(printable(`cannot read the targets in ${path}: ${messageOf(error)}`));
  }
}

/** @param origin where the name comes from, such as '--target'. @throws UsageError */
export function readTarget({ root, path, entries }: Project, name: string, origin = '--target'): Target {
  const names = Object.keys(entries);
  if (!names.includes(name)) {
    const known = names.length === 0 ? `; add one, as in: ${ADD_EXAMPLE}` : `; it has ${names.join(', ')}`;
    throw new UsageError(
      printable(`${path} has no target '${name}' (${origin})${didYouMean(name, [...names, DEV]) || known}`),
    );
  }
  try {
    return parseTarget(root, name, entries[name]);
  } catch (error) {
    throw new UsageError(printable(`target '${name}' in ${path} is invalid: ${messageOf(error)}`));
  }
}

/** The valid targets of the project. A command that names no target must not fail because of package.json. */
export function usableTargets(): Target[] {
  const project = unlessInvalid(readProject);
  return Object.keys(project?.entries ?? {}).flatMap((name) => unlessInvalid(() => readTarget(project!, name)) ?? []);
}

/** The operator's key in its usual place, if the project or the working directory has one. */
export function findUsualKey(): string | undefined {
  const path = resolve(packageRootOf(process.cwd()) ?? '.', 'credentials/operator.key');
  return existsSync(path) ? path : undefined;
}

/** @throws UsageError; AeronError */
export function parseTarget(root: string, name: string, entry: unknown): Target {
  if (name === DEV) {
    throw new UsageError(`the name '${DEV}' is reserved for the cluster of \`aeron dev\`; choose another`);
  }
  if (!/^[a-z\d][\w.-]*$/i.test(name)) {
    throw new UsageError(`the name '${printable(name)}' must be letters and digits, with any of . _ - after the first`);
  }
  const { members, ...optional } = objectOf(entry, 'it');
  const known = ['members', ...OPTIONAL_FIELDS];
  for (const [field, value] of Object.entries(optional)) {
    if (!known.includes(field)) {
      throw new UsageError(`there is no field '${field}'${didYouMean(field, known) || `; use ${known.join(', ')}`}`);
    }
    if (typeof value !== 'string' || value === '') {
      throw new UsageError(`"${field}" must be a non-empty string`);
    }
  }
  const { credentials, backup, origin, data = 'data' } = optional as Partial<Record<string, string>>;
  if (credentials !== undefined && describeCredentials(credentials) === '(hidden)') {
    throw new UsageError('"credentials" must be the path of a file. To pass its contents, set AERON_CREDENTIALS');
  }
  if (backup !== undefined && (isStoreUrl(backup) || /(^|\/)s3:/i.test(backup))) {
    parseStoreUrl(backup);
  }
  return {
    name,
    root,
    members: membersText(members),
    credentials: credentials && resolve(root, credentials),
    backup: backup && (isStoreUrl(backup) ? backup : resolve(root, backup)),
    origin: origin && parseOrigin(origin),
    data: resolve(root, data),
  };
}

export function membersOf({ members }: Target): TargetMember[] {
  return isClusterMembers(members)
    ? Members.parse(members).all.map(({ id, endpoints }) => ({ id, address: endpoints.ingress }))
    : members.split(',').map((address, id) => ({ id, address }));
}

export function addressesOf(target: Target): string[] {
  return membersOf(target).map(({ address }) => address);
}

/** Undefined for other port layouts, with which the templates cannot start members. */
export function deployedAs(target: Target): DeployedTarget | undefined {
  const credentials = target.credentials && withSlashes(relative(target.root, target.credentials));
  return isClusterMembers(target.members) ? undefined : { ...target, members: addressesOf(target), credentials };
}

/** Whether a list has the format of upstream's `aeron.cluster.members`. */
export function isClusterMembers(members: string): boolean {
  return /^\d+,/.test(members);
}

function membersText(members: unknown): string {
  if (typeof members === 'string' && isClusterMembers(members)) {
    Members.parse(members);
    return members;
  }
  if (!Array.isArray(members) || members.length === 0) {
    const found = JSON.stringify(members) ?? 'missing';
    throw new UsageError(`"members" is ${found}, but must be a list such as ["a:9000", "b:9000", "c:9000"]`);
  }
  return parseMembers(members)
    .map(({ host, port }) => `${host}:${port}`)
    .join();
}

function parseOrigin(text: string): string {
  if (!/^https?:\/\/[^/?#@,]+\/?$/i.test(text) || !URL.canParse(text)) {
    throw new UsageError(
      `the origin '${printable(text)}' must be a URL without a path, such as https://shop.example.com`,
    );
  }
  return new URL(text).origin;
}

function objectOf(value: unknown, what: string): Record<string, unknown> {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    throw new UsageError(
      `${what} must be an object; the format is "aeron": { "targets": { "production": { "members": ["a:9000"] } } }`,
    );
  }
  return value as Record<string, unknown>;
}

function unlessInvalid<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (error instanceof UsageError) {
      return undefined;
    }
    throw error;
  }
}
