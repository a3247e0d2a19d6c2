import { instancesOf, type Launch, launchOf, type Plan, STOP_SECONDS } from './plan.ts';

/** Returns the Compose file, which is the same on every machine. */
export function composeFile(plan: Plan): string {
  const data = `/var/lib/${plan.name}/data:/app/data`;
  const services = plan.processes.flatMap((process) => {
    const keys = `/etc/${plan.name}/${process.name}`;
    const volumes = [`${keys}:/keys:ro`, ...(process.name === 'member' ? [data] : [])];
    return instancesOf(plan, process).map(({ name, id }) =>
      serviceOf(plan, name, launchOf(plan, process, { keys: '/keys', id }), `${keys}.env`, volumes),
    );
  });
  return `# For Compose 2.30 or later. Each service has a profile, so that a machine starts only those that are named.
name: ${plan.name}

x-process: &process
  image: ${plan.name}
  pull_policy: never
  # Members exchange UDP on ephemeral ports, which cannot be published.
  network_mode: host
  init: true
  shm_size: 1gb
  stop_grace_period: ${STOP_SECONDS}s
  ulimits: { nofile: 65536 }
  cap_drop: [ALL]
  security_opt: ['no-new-privileges:true']
  # The default driver does not rotate its files.
  logging: { driver: local }

services:
${services.join('\n')}
`;
}

function serviceOf(plan: Plan, name: string, launch: Launch, variableFile: string, volumes: readonly string[]): string {
  const { command, variables, probe } = launch;
  const healthcheck = probe && [
    'healthcheck:',
    `  test: [CMD, bash, deploy/${plan.target}/lib/probe.sh, ${probe.port}${probe.path}]`,
    '  interval: 5s',
    '  start_period: 1m',
  ];
  return [
    `  ${name}:`,
    '<<: *process',
    `profiles: [only-${name}]`,
    `entrypoint: ${JSON.stringify(command)}`,
    'restart: unless-stopped',
    'environment:',
    ...Object.entries(variables).map(([variable, value]) => `  ${variable}: "${value}"`),
    `env_file: [{ path: ${variableFile}, format: raw, required: false }]`,
    `volumes: ${JSON.stringify(volumes)}`,
    ...(healthcheck ?? []),
  ].join('\n    ');
}
