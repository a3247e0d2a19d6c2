import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename, dirname, join } from 'node:path';
import { printable } from '../../agrona/internal.ts';
import { runsSource } from '../../deployment/mod.ts';
import { UsageError } from '../arguments.ts';
import { composeFile } from './compose.ts';
import { type Files, isEdited, outOfDate, readFiles, update } from './generated-files.ts';
import { kubernetesFiles } from './kubernetes.ts';
import { nginxFile } from './nginx.ts';
import { type DeployedTarget, hasGateway, type Plan, planOf } from './plan.ts';
import { createSecrets } from './secrets.ts';
import { systemdFiles } from './systemd.ts';

const SETTINGS = 'lib/settings.sh';
const WAIT_SECONDS = 600;

/** Returns undefined unless the project declares `aeron.processes`. @throws UsageError */
export function readPlan(root: string, target: string, settings: DeployedTarget): Plan | undefined {
  const { name = basename(root), aeron } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8').trimStart());
  return aeron?.processes === undefined ? undefined : planOf(name, aeron.processes, target, settings);
}

/**
 * Writes deploy/<target> and the secrets that it needs, if the project declares `aeron.processes`. Returns lines for the user.
 * @throws UsageError
 */
export function writeDeployment(root: string, target: string, settings: DeployedTarget): string[] {
  const plan = readPlan(root, target, settings);
  if (plan === undefined) {
    return [];
  }
  const folder = `deploy/${target}`;
  const present = readPresent(root, plan);
  const tasks = createSecrets(root, plan);
  const wanted = filesOf(root, plan);
  update(join(root, folder), present, wanted);
  return [
    `Wrote ${folder} for these processes: ${plan.processes.map((each) => each.name).join(', ')}.`,
    ...outOfDate(readPresent(root, plan), wanted).map((path) => keptWarning(plan, path)),
    ...(plan.backup === undefined ? ['None of them takes backups. For that, add --backup s3://bucket/prefix.'] : []),
    ...tasks,
    `To deploy: ${folder}/up systemd (or compose, or kubernetes)`,
  ];
}

/**
 * Returns the files of deploy/<target>.
 * @param used matches the paths that the chosen format needs
 * @throws UsageError if `aeron target add` would change one of those
 */
export function readConfiguration(root: string, plan: Plan, used: RegExp, warn: (text: string) => void): Files {
  const present = readPresent(root, plan);
  const wanted = filesOf(root, plan);
  const paths = outOfDate(present, wanted).filter((path) => used.test(path));
  const stale = paths.find((path) => !(path in present && isEdited(present[path]!)));
  if (stale !== undefined) {
    throw new UsageError(`deploy/${plan.target}/${stale} is out of date. Run: npx aeron target add ${plan.target}`);
  }
  for (const path of paths) {
    warn(keptWarning(plan, path));
  }
  return present;
}

/** @throws UsageError */
export function timeoutMsOf({ target }: Plan, files: Files): number {
  const seconds = /^WAIT_SECONDS=["']?([^\s"']*)/m.exec(files[SETTINGS] ?? '')?.[1] ?? `${WAIT_SECONDS}`;
  if (!/^[1-9]\d{0,5}$/.test(seconds)) {
    throw new UsageError(`WAIT_SECONDS=${printable(seconds)} in deploy/${target}/${SETTINGS} must be from 1 to 999999`);
  }
  return 1000 * Number(seconds);
}

function readPresent(root: string, { name, target }: Plan): Files {
  const folder = `deploy/${target}`;
  const present = readFiles(join(root, folder));
  const earlierName = /^NAME='(.*)'$/m.exec(present[SETTINGS] ?? '')?.[1] ?? name;
  if (earlierName !== name) {
    throw new UsageError(
      `${folder} is for '${earlierName}', and '${name}' would be a new, empty cluster. Change the name in ` +
        `package.json back, or delete ${folder} if nothing is deployed`,
    );
  }
  return present;
}

function keptWarning({ target }: Plan, path: string): string {
  return `WARNING: deploy/${target}/${path} is out of date, and was kept because you edited it. Move it away, add the target again, and repeat your edits.`;
}

function filesOf(root: string, plan: Plan): Files {
  const home = dirname(createRequire(import.meta.url).resolve('aeron-ts/package.json'));
  const samples = readFiles(join(home, 'samples', 'deploy'));
  const hasSource = runsSource(plan.processes.flatMap(({ command }) => command.split(' ')));
  const dockerfile = hasSource ? samples['Dockerfile']! : samples['Dockerfile']!.replace('COPY src src\n', '');
  return {
    ...samples,
    Dockerfile: dockerfile,
    up: scriptOf(root, plan, 'up'),
    restore: scriptOf(root, plan, 'restore-cluster'),
    // Many projects ignore lib/, and a shell cannot read CRLF.
    '.gitignore': '!lib/\n',
    '.gitattributes': '* text=auto eol=lf\n',
    [SETTINGS]: `NAME='${plan.name}'\n# How long a process may take to become ready.\nWAIT_SECONDS=${WAIT_SECONDS}\n`,
    ...systemdFiles(plan),
    'compose.yaml': composeFile(plan),
    ...kubernetesFiles(plan),
    ...(plan.origin !== undefined && hasGateway(plan) && { 'nginx.conf': nginxFile(plan.origin) }),
  };
}

/** Not through npx, which would offer a stranger's package if aeron-ts is not installed. A monorepo has it further up. */
function scriptOf(root: string, { target }: Plan, command: string): string {
  const paths = [0, 1, 2, 3, 4].map((depth) => `${'../'.repeat(depth)}node_modules/aeron-ts/build/dist/aeron.js`);
  const program = paths.find((path) => existsSync(join(root, path))) ?? paths[0];
  return `#!/bin/sh
export INIT_CWD="$PWD"
cd "$(dirname "$0")/../.." && exec node ${program} ${command} --target ${target} "$@"
`;
}
