import { type Deployment, type Instance, TASK_COMMAND } from '../runtime.ts';

/** What differs between systemd and Compose, as bash. It runs with a version's id in `$version`, and its folder in `$folder`. */
export interface Manager {
  readonly format: 'systemd' | 'compose';
  /** Runs in the folder. */
  readonly install: string;
  readonly isInstalled: string;
  readonly uninstall: string;
  userOf(process: string): string;
  start(instance: Instance): string;
  stop(instance: Instance): string;
  remove(instance: Instance): string;
  logs(instance: Instance): string;
  /** Prints an id of the running process, or fails. */
  runId(instance: Instance): string;
  task(member: Instance): string;
}

export function systemd({ name, target, instances }: Deployment, userPrefix: string): Manager {
  const userOf = (process: string): string => `${userPrefix}-${process}`;
  const unitOf = (instance: Instance): string => `${name}-${instance.name.replace('-', '@')}.service`;
  const templateOf = (instance: Instance): string => unitOf(instance).replace(/@\d+/, '@');
  const fileOf = (instance: Instance): string => {
    const isShared = instances.some(
      (it) => it !== instance && it.machine === instance.machine && it.process === instance.process,
    );
    return `/etc/systemd/system/${isShared ? unitOf(instance) : templateOf(instance)}`;
  };
  const users = new Set(instances.map(({ process }) => userOf(process)));
  return {
    format: 'systemd',
    install: `command -v node > /dev/null || { echo 'install Node.js in /usr/bin or /usr/local/bin' >&2; exit 1; }
      ln -sfn /var/lib/${name}/data data
      for user in ${[...users].join(' ')}; do id $user &> /dev/null || useradd --system --user-group --shell /bin/false $user; done`,
    isInstalled: 'true',
    uninstall: 'true',
    userOf,
    start: (instance) => `cp $folder/deploy/${target}/systemd/${templateOf(instance)} ${fileOf(instance)}.new
      sync ${fileOf(instance)}.new
      mv ${fileOf(instance)}.new ${fileOf(instance)}
      [ ${fileOf(instance)} = /etc/systemd/system/${unitOf(instance)} ] || rm -f /etc/systemd/system/${unitOf(instance)}
      systemctl daemon-reload
      systemctl enable --quiet ${unitOf(instance)}
      systemctl restart ${unitOf(instance)}`,
    stop: (instance) => `if [ -e ${fileOf(instance)} ] || [ -e /etc/systemd/system/${templateOf(instance)} ]; then
        systemctl disable --quiet --now ${unitOf(instance)}
      fi`,
    remove: (instance) => `rm -f ${fileOf(instance)}; systemctl daemon-reload`,
    logs: (instance) => `journalctl --no-pager --lines 30 --unit ${unitOf(instance)}`,
    runId: (instance) =>
      `systemctl is-active --quiet ${unitOf(instance)} && systemctl show --property InvocationID --value ${unitOf(instance)}`,
    task: () => `cd $folder
      export AERON_CREDENTIALS=/etc/${name}/versions/$version/member/member.key HOME=$folder
      exec setpriv --reuid ${userOf('member')} --regid ${userOf('member')} --clear-groups ${TASK_COMMAND.join(' ')}`,
  };
}

export function compose({ name, target }: Deployment): Manager {
  const command = `docker compose --file $folder/deploy/${target}/compose.yaml`;
  const withContainer = (instance: Instance, action: string): string => {
    const labels = [`project=${name}`, `service=${instance.name}`, 'oneoff=False'];
    const filters = labels.map((label) => `--filter label=com.docker.compose.${label}`).join(' ');
    return `docker ps --all --quiet ${filters} | xargs -r -n 1 docker ${action}`;
  };
  return {
    format: 'compose',
    // User 1000 of the containers may be somebody's account on the machine.
    install: `docker build --tag ${name}:$version --file deploy/${target}/Dockerfile .
      install -d -m 700 /etc/${name} /var/lib/${name}`,
    isInstalled: `docker image inspect ${name}:$version &> /dev/null`,
    uninstall: `docker image rm ${name}:$version &> /dev/null || true`,
    userOf: () => '1000',
    start: (instance) => `${command} up --detach --force-recreate ${instance.name}`,
    stop: (instance) => withContainer(instance, 'stop'),
    remove: (instance) => withContainer(instance, 'rm'),
    logs: (instance) => `${withContainer(instance, 'logs --tail 30')} 2>&1`,
    runId: (instance) =>
      `${withContainer(instance, "inspect --format '{{.State.Status}}:{{.State.StartedAt}}'")} | grep ^running`,
    task: (member) => `exec ${command} run --rm -T --entrypoint ${TASK_COMMAND[0]} ${member.name} ${TASK_COMMAND[1]}`,
  };
}
