import { existsSync, realpathSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { isAbsolute, join, relative } from 'node:path';
import { messageOf, printable, withSlashes } from '../../agrona/internal.ts';
import { createBackupKeys, describeBackupKeys, isStoreUrl } from '../../operations/internal.ts';
import { type CommandLine, type Target, UsageError } from '../arguments.ts';
import { writeDeployment } from '../deployment/write-deployment.ts';
import { aligned } from '../output/terminal.ts';
import { setJsonValue } from './edit-json.ts';
import { devTarget } from './select-cluster.ts';
import {
  ADD_EXAMPLE,
  addressesOf,
  deployedAs,
  findUsualKey,
  isClusterMembers,
  type Project,
  parseTarget,
  readProject,
  readTarget,
} from './target.ts';

type Line = CommandLine<Record<'backup' | 'origin' | 'credentials' | 'data', string>>;

/** `aeron target [list | add <name> [members]]`. */
export async function target({ words, flags }: Line): Promise<number> {
  const [action = 'list', name, members, ...rest] = words;
  if (action === 'list' && name === undefined && Object.keys(flags).length === 0) {
    return list(readProject());
  }
  if (action !== 'add' || name === undefined || name.includes(':') || rest.length > 0) {
    throw new UsageError(
      `needs list, or add with a name and the members, as in: ${ADD_EXAMPLE}\nTo remove a target, delete it from package.json.`,
    );
  }
  await add(readProject(), name, members, flags);
  return 0;
}

/** The completion scripts read the first column. */
function list(project: Project): number {
  const targets = [devTarget() ?? []].flat();
  let exitCode = 0;
  for (const name of Object.keys(project.entries)) {
    try {
      targets.push(readTarget(project, name));
    } catch (error) {
      console.error(`aeron target: ${messageOf(error)}`);
      exitCode = 1;
    }
  }
  if (targets.length > 0) {
    console.log(aligned([['NAME', 'MEMBERS', 'KEY', 'BACKUP', 'ORIGIN'], ...targets.map(rowOf)]).join('\n'));
  } else if (exitCode === 0) {
    console.error(`This project has no targets. Add one, as in: ${ADD_EXAMPLE}`);
  }
  return exitCode;
}

function rowOf(target: Target): string[] {
  const { name, root, credentials, backup, origin } = target;
  return [name, addressesOf(target).join(), credentials, backup, origin].map((cell = '-') =>
    printable(cell.startsWith(join(root, '/')) ? relative(root, cell) : cell),
  );
}

/** Changes only the given fields of a target that exists. */
async function add(project: Project, name: string, members: string | undefined, flags: Line['flags']): Promise<void> {
  const { root, path, entries } = project;
  const before = Object.hasOwn(entries, name) ? entries[name] : undefined;
  const isUpdate = before?.constructor === Object;
  if (!isUpdate && members === undefined) {
    throw new UsageError(`the new target '${printable(name)}' needs its members, as in: ${ADD_EXAMPLE}`);
  }
  const usualKey = isUpdate ? undefined : findUsualKey();
  const fields = fieldsOf(root, members, { ...(usualKey && { credentials: relative('.', usualKey) }), ...flags });
  const added = parseTarget(root, name, { ...(isUpdate && (before as object)), ...fields });
  refuseSharedPrefix(project, added);
  // In a fresh clone, a new pair could not read the backups that exist. All targets share one pair.
  const lacksKeys =
    isStoreUrl(added.backup ?? '') &&
    Object.values(entries).some((entry) => isStoreUrl(String(Object(entry).backup))) &&
    !['upload', 'restore'].some((kind) => existsSync(join(root, `credentials/backup/${kind}.key`)));
  const keys =
    isStoreUrl(added.backup ?? '') && !lacksKeys
      ? await createBackupKeys(relative('.', join(root, 'credentials')))
      : undefined;
  // First, so that a refusal leaves the target unchanged.
  const deployed = deployedAs(added);
  const deployment = deployed === undefined ? [] : writeDeployment(root, name, deployed);
  const at = ['aeron', 'targets', name];
  const changes = { ...fields, ...(flags.origin && { origin: added.origin }) };
  replaceFile(
    path,
    isUpdate
      ? Object.entries(changes).reduce((text, [key, value]) => setJsonValue(text, [...at, key], value), project.text)
      : setJsonValue(project.text, at, changes),
  );
  console.log(
    `${isUpdate ? 'Updated' : 'Added'} target '${name}' (${addressesOf(added).join(', ')}) in ${relative('.', path)}. ` +
      `Use it with --target ${name}.`,
  );
  if (keys?.created) {
    console.log(describeBackupKeys(keys));
  }
  if (lacksKeys) {
    console.error(
      'WARNING: credentials/backup has no keys. Copy them from where the target was added, or if no target has a backup yet, run: aeron credentials backup-keys',
    );
  }
  for (const line of deployment) {
    console.log(line);
  }
  if (added.credentials === undefined) {
    console.error(`It has no key. If the cluster is secured, run: aeron target add ${name} --credentials <file>`);
  } else if (!existsSync(added.credentials)) {
    console.error(printable(`WARNING: its key ${added.credentials} does not exist on this machine.`));
  }
}

/** A cluster that is restored under the other name would add a timeline, which the next restore then takes. */
function refuseSharedPrefix({ entries }: Project, { name, backup = '' }: Target): void {
  const trimmed = (url: unknown): string => String(url).replace(/\/+$/, '');
  const other = Object.keys(entries).find(
    (each) => each !== name && trimmed(Object(entries[each]).backup) === trimmed(backup),
  );
  if (isStoreUrl(backup) && other !== undefined) {
    throw new UsageError(
      printable(`${backup} is the backup of target '${other}'; give '${name}' another prefix with --backup`),
    );
  }
}

/** Paths on the command line are relative to the working directory, and those in package.json to that file. */
function fieldsOf(root: string, members: string | undefined, flags: Line['flags']): Record<string, unknown> {
  const fromRoot = (path: string | undefined): string | undefined =>
    !path || isAbsolute(path) || isStoreUrl(path) ? path : withSlashes(relative(root, path)) || '.';
  const fields = {
    members: members === undefined || isClusterMembers(members) ? members : members.trim().split(/\s*,\s*/),
    credentials: fromRoot(flags.credentials),
    backup: fromRoot(flags.backup),
    origin: flags.origin,
    data: fromRoot(flags.data),
  };
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined));
}

/** A full disk must not truncate package.json. */
function replaceFile(path: string, text: string): void {
  const real = realpathSync(path);
  const partial = `${real}.${process.pid}`;
  try {
    writeFileSync(partial, text, { mode: statSync(real).mode });
    renameSync(partial, real);
  } catch (error) {
    rmSync(partial, { force: true });
    throw new UsageError(`cannot write ${path}: ${messageOf(error)}`);
  }
}
