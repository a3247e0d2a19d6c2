import { createHash } from 'node:crypto';
import { dirname } from 'node:path';
import { printable } from '../../agrona/internal.ts';
import { parseMembers } from '../../launch/internal.ts';
import { isStoreUrl } from '../../operations/internal.ts';
import { UsageError } from '../arguments.ts';

export const GATEWAY_PORT = 8080;
export const BACKUP_PORT = 7429;
/** Followed by the id of a member, so that several fit on one machine. */
const MONITOR_PORT_PREFIX = '743';
/** Time for the snapshot that is taken when the whole cluster stops. */
export const STOP_SECONDS = 120;

const MAX_MEMBERS = 10;
const ROLES: readonly unknown[] = ['client', 'gateway', 'worker', 'operator'];
/** What a shell, systemd, Compose, Kubernetes and nginx all take literally. */
const PLAIN = /^[\w@+=:,./[\]-]+$/;
const VARIABLE = /\$(MEMBERS|HOST|PORT|ORIGIN)\b/g;

export interface DeployedTarget {
  readonly members: readonly string[];
  readonly credentials?: string | undefined;
  readonly backup?: string | undefined;
  readonly origin?: string | undefined;
}

/** An entry of `aeron.processes` in package.json, or the backup. */
export interface Process {
  readonly name: string;
  readonly command: string;
  /** The role of its key, which has the name of the process. */
  readonly role: string;
  /** The path that answers 200 once it works. */
  readonly ready: string | undefined;
  /** Variables that get a random value. */
  readonly secrets: readonly string[];
}

/** What the files of all formats are derived from. */
export interface Plan extends DeployedTarget {
  /** The project and the target, as in 'shop-production'. */
  readonly name: string;
  /** Short enough for the name of a user, with that of a process after it. */
  readonly userPrefix: string;
  readonly target: string;
  /** The machine of each member. */
  readonly hosts: readonly string[];
  readonly keyFolder: string;
  readonly variableFolder: string;
  /** In the order in which they start, so the member is first. */
  readonly processes: readonly Process[];
}

/** What differs between the formats. */
export interface Site {
  /** The folder with the keys of the process. */
  readonly keys: string;
  /** The id of the member, or the format's placeholder for it. */
  readonly id: string;
  /** Only where each process has its own address. */
  readonly pods?: { readonly members: readonly string[]; readonly monitorPort: number };
}

export interface Launch {
  readonly command: readonly string[];
  readonly variables: Readonly<Record<string, string>>;
  readonly probe: { readonly port: string; readonly path: string } | undefined;
}

/** @throws UsageError */
export function planOf(project: string, declared: unknown, target: string, settings: DeployedTarget): Plan {
  const { members, origin, credentials = 'credentials/operator.key' } = settings;
  const backup = isStoreUrl(settings.backup ?? '') ? settings.backup : undefined;
  const keyFolder = dirname(credentials);
  for (const value of [target, ...members, keyFolder, backup, origin]) {
    if (value !== undefined && (!PLAIN.test(value) || value.startsWith('-'))) {
      throw new UsageError(
        `'${printable(value)}' cannot be written to deployment files; use only letters, digits and _@+=:,./-`,
      );
    }
  }
  if (members.length > MAX_MEMBERS) {
    throw new UsageError(`deployment files support ${MAX_MEMBERS} members, not ${members.length}; use three or five`);
  }
  const processes = Object.entries(declared ?? {}).map(([name, entry]) => processOf(name, entry));
  const member = processes.find(({ name }) => name === 'member');
  if (member === undefined) {
    throw new UsageError('aeron.processes in package.json needs "member": { "command": "node src/server.ts" }');
  }
  if (backup !== undefined) {
    const command = `aeron backup $MEMBERS --to ${backup} --follow --keep 30d --metrics 0.0.0.0:${BACKUP_PORT}`;
    processes.push({ name: 'backup', command, role: 'operator', ready: '/readyz', secrets: [] });
  }
  const name = `${project}-${target}`
    .toLowerCase()
    .replace(/[^a-z\d]+/g, '-')
    .replace(/^-|-$/g, '')
    .replace(/^\d/, 'app-$&');
  return {
    name: shortened(name, 63),
    userPrefix: shortened(name, 20),
    target,
    members,
    hosts: parseMembers(members).map(({ host }) => host.replace(/[[\]]/g, '')),
    backup,
    origin,
    keyFolder,
    variableFolder: `${keyFolder}/env/${target}`,
    processes: [{ ...member, role: 'member', ready: '/readyz' }, ...processes.filter((each) => each !== member)],
  };
}

export function launchOf(plan: Plan, { name, command, ready }: Process, { keys, id, pods }: Site): Launch {
  const monitorPort = `${pods?.monitorPort ?? MONITOR_PORT_PREFIX + id}`;
  const known: Record<string, string> = {
    MEMBERS: (pods ?? plan).members.join(),
    HOST: pods ? '0.0.0.0' : '127.0.0.1',
    PORT: `${GATEWAY_PORT}`,
    ORIGIN: plan.origin ?? `http://localhost:${GATEWAY_PORT}`,
  };
  const words = command.split(/ +/).map((word) => word.replace(VARIABLE, (_, variable) => known[variable]!));
  if (words[0] === 'aeron') {
    words[0] = 'node_modules/.bin/aeron';
  }
  const launch = (port: string | number, own: Record<string, string>, ...more: string[]): Launch => ({
    command: [...words, ...more],
    variables: { NODE_ENV: 'production', MEMBERS: known['MEMBERS']!, AERON_CREDENTIALS: `${keys}/${name}.key`, ...own },
    probe: ready === undefined ? undefined : { port: `${port}`, path: ready },
  });
  switch (name) {
    case 'member':
      return launch(monitorPort, { AERON_MONITOR: `0.0.0.0:${monitorPort}` }, id);
    case 'gateway':
      return launch(GATEWAY_PORT, known);
    case 'backup':
      // /tmp may be in memory.
      return launch(BACKUP_PORT, { AERON_BACKUP_KEY: `${keys}/upload.key`, ...(!pods && { TMPDIR: '/var/tmp' }) });
    default:
      return launch(
        '',
        hasGateway(plan) ? { GATEWAY_URL: `http://${pods ? 'gateway' : '127.0.0.1'}:${GATEWAY_PORT}` } : {},
      );
  }
}

/** Where a process runs with systemd and Compose: a member on its machine, the backup on the first two, and others on all. */
export function instancesOf({ hosts }: Plan, { name }: Process): { name: string; id: string; hosts: string[] }[] {
  return name === 'member'
    ? hosts.map((host, id) => ({ name: `member-${id}`, id: `${id}`, hosts: [host] }))
    : [{ name, id: '', hosts: [...new Set(hosts)].slice(0, name === 'backup' ? 2 : undefined) }];
}

export function hasGateway({ processes }: Plan): boolean {
  return processes.some(({ name }) => name === 'gateway');
}

function processOf(name: string, entry: unknown): Process {
  const refusal = (text: string) => new UsageError(`aeron.processes.${printable(name)} in package.json ${text}`);
  if (!/^[a-z]{1,10}$/.test(name) || name === 'backup' || name === 'restore') {
    throw refusal("needs another name: 1 to 10 lower-case letters, and neither 'backup' nor 'restore'");
  }
  const { command, role = 'client', ready, secrets = [], ...others } = Object(entry) as Record<string, unknown>;
  if (typeof command !== 'string' || !PLAIN.test(command.replace(VARIABLE, 'x').replaceAll(' ', ''))) {
    throw refusal(
      'needs a "command" such as "node src/worker.ts", with no shell syntax but $MEMBERS, $HOST, $PORT and $ORIGIN',
    );
  }
  const [unknown] = Object.keys(others);
  if (unknown !== undefined) {
    throw refusal(`has the unknown field '${printable(unknown)}'; use command, role, ready and secrets`);
  }
  if (!ROLES.includes(role)) {
    throw refusal(`has the role ${JSON.stringify(role)}; use one of ${ROLES.join(', ')}`);
  }
  if (ready !== undefined && (name !== 'gateway' || typeof ready !== 'string' || !/^\/[\w./-]*$/.test(ready))) {
    throw refusal(`has "ready": ${JSON.stringify(ready)}; only the gateway takes it, as a path such as "/readyz"`);
  }
  if (!Array.isArray(secrets) || !secrets.every((each) => /^[A-Z_][A-Z\d_]*$/.test(each))) {
    throw refusal(`has "secrets": ${JSON.stringify(secrets)}; list names of variables, as in ["SESSION_SECRET"]`);
  }
  return { name, command: command.trim(), role: role as string, ready, secrets };
}

function shortened(name: string, length: number): string {
  const hash = createHash('sha256').update(name).digest('hex').slice(0, 4);
  return name.length <= length ? name : `${name.slice(0, length - 5)}-${hash}`;
}
