import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { type Files, readFiles } from '../../src/cli/deployment/generated-files.ts';
import type * as deployment from '../../src/deployment/mod.ts';
import { systemClock } from '../../src/operations/internal.ts';
import { ControlPlane } from '../package/deployment/control-plane.ts';
import { Machines } from '../package/deployment/machines.ts';
import { Project } from '../package/deployment/project.ts';
import { World, writeScript } from '../package/deployment/world.ts';
import type { Place } from '../robustness/place.ts';

const NAME = 'tickets-production';
/** Stands in for the gateway, and prints what its version has given it. */
const PROGRAM = 'echo "$(cat edition), $(cat "$AERON_CREDENTIALS"), $EDITION"; exec sleep 3600';

/** Where `up` stores its versions. Of the deployment files in `deploy`, only the gateway is started. */
export interface UpSite {
  /** @param edition is in the program, the key and the variables of the working directory */
  open(code: typeof deployment, edition: number): Promise<deployment.OperationParts>;
  save(file: string): void;
  load(file: string): void;
  /** The editions of the program, the key and the variable with which the gateway was started. */
  started(): Promise<string>;
}

export async function systemdSite(place: Place, deploy: string): Promise<UpSite> {
  const world = new World(place, Project.createEmpty(place));
  const machines = await new Machines(world).start();
  place.onClear(() => machines.lose('a'));
  process.env['PATH'] = `${world.tools}:${process.env['PATH']}`;
  const tar = (...words: string[]) =>
    execFileSync('tar', ['--numeric-owner', '-C', machines.pathOf('a', '/'), ...words]);
  return {
    async open({ MachinesRuntime, systemd }, edition) {
      const parts = partsOf(place, deploy, edition, 'a');
      const runtime = new MachinesRuntime(parts.deployment, systemd(parts.deployment, NAME), parts.operator.signal);
      return { ...parts, runtime };
    },
    save: (file) =>
      tar('-czf', file, 'opt', `var/lib/${NAME}`, `etc/${NAME}`, 'etc/systemd', 'etc/passwd', 'etc/group'),
    load: (file) => tar('-xpzf', file),
    async started() {
      const { child } = world.service('gateway');
      await child.line(/program/);
      return child.output.trim();
    },
  };
}

/** An API server without controllers, so no pod starts. */
export async function kubernetesSite(place: Place, deploy: string): Promise<UpSite> {
  const plane = new ControlPlane(place);
  await plane.start();
  const tools = place.makeDirectory(place.directory());
  writeScript(join(tools, 'docker'), 'echo the registry has this image');
  Object.assign(process.env, plane.variables, { IMAGE: 'tickets', PATH: `${tools}:${process.env['PATH']}` });
  const kubectl = (words: string) =>
    JSON.parse(`${execFileSync('kubectl', ['--namespace', NAME, '--output=json', ...words.split(' ')])}`);
  return {
    async open({ KubernetesRuntime }, edition) {
      const { configuration, ...parts } = partsOf(place, deploy, edition);
      return {
        ...parts,
        runtime: await KubernetesRuntime.open(parts.deployment, { ...parts.operator, configuration }),
      };
    },
    save(file) {
      const objects = [
        kubectl(`get namespace ${NAME}`),
        ...kubectl('get secrets,configmaps,deployments --show-managed-fields').items,
      ];
      const items = objects.map(({ metadata: { resourceVersion, uid, ...metadata }, ...rest }) => ({
        ...rest,
        metadata,
      }));
      writeFileSync(file, gzipSync(JSON.stringify({ apiVersion: 'v1', kind: 'List', items })));
    },
    load: (file) => execFileSync('kubectl', ['create', '--filename=-'], { input: gunzipSync(readFileSync(file)) }),
    async started() {
      const { containers, volumes } = kubectl('get deployment gateway').spec.template.spec;
      const [{ image, envFrom }] = containers;
      const { secretName } = volumes.find((volume: object) => 'secret' in volume).secret;
      const [keys, variables] = kubectl(`get secrets ${secretName} ${envFrom[0].secretRef.name}`).items;
      return `program ${/:(\d)/.exec(image)![1]}, ${atob(keys.data['gateway.key'])}, ${atob(variables.data.EDITION)}`;
    },
  };
}

function partsOf(
  place: Place,
  deploy: string,
  edition: number,
  machine?: string,
): Omit<deployment.OperationParts, 'runtime'> & { configuration: Files } {
  const work = place.directory();
  const [folder, archive] = [join(work, 'program'), join(work, 'program.tar.gz')];
  cpSync(deploy, join(folder, 'deploy'), { recursive: true });
  mkdirSync(join(folder, 'node_modules/.bin'), { recursive: true });
  writeScript(join(folder, 'node_modules/.bin/aeron'), PROGRAM);
  writeFileSync(join(folder, 'edition'), `program ${edition}`);
  execFileSync('tar', ['-czf', archive, '-C', folder, '.']);
  const configuration = readFiles(join(folder, 'deploy/production'));
  const secretsOf = (process: string) => ({
    keys: { [`${process}.key`]: Buffer.from(`key ${edition}`) },
    variables: { EDITION: `variable-${edition}` },
  });
  const secrets = { member: secretsOf('member'), gateway: secretsOf('gateway') };
  const settings = `${edition}`.repeat(6);
  const version = { id: `${`${edition}`.repeat(8)}-${settings}`, archive, configuration, secrets };
  const instances = [
    { name: 'gateway', process: 'gateway', machine },
    { name: 'member-0', process: 'member', memberId: 0, machine },
  ];
  const { signal } = new AbortController();
  return {
    configuration,
    deployment: { name: NAME, target: 'production', members: ['a:9000'], instances, workers: [], timeoutMs: 120_000 },
    source: { settings, secrets, store: undefined, build: async () => version },
    operator: { name: 'ada', clock: systemClock(signal), signal, report() {}, ask: async () => true },
  };
}
