import { LOG_LEVELS } from '../../agrona/internal.ts';
import { LINES_PER_SECOND } from '../../cluster/service/mod.ts';
import { launchOf, type Plan, type Process, STOP_SECONDS } from './plan.ts';

/** journald's default limit, which remains for the lines that do not come from the service's log. */
const JOURNAL = { intervalSeconds: 30, lines: 10_000 };
/** In one interval. journald counts all levels together, and each may begin with a burst of one second. */
const SERVICE_LINES = LOG_LEVELS.indexOf('off') * LINES_PER_SECOND * (JOURNAL.intervalSeconds + 1);
const LOG_LIMIT = `# Above all that the service's log admits, because journald would drop errors too.
LogRateLimitIntervalSec=${JOURNAL.intervalSeconds}
LogRateLimitBurst=${SERVICE_LINES + JOURNAL.lines}
`;

/** Returns a unit for each process, by its path. */
export function systemdFiles(plan: Plan): Record<string, string> {
  return Object.fromEntries(
    plan.processes.map((process) => [
      `systemd/${plan.name}-${process.name}${process.name === 'member' ? '@' : ''}.service`,
      unitOf(plan, process),
    ]),
  );
}

function unitOf(plan: Plan, process: Process): string {
  const keys = `/etc/${plan.name}/${process.name}`;
  const { command, variables } = launchOf(plan, process, { keys, id: '%i' });
  const isMember = process.name === 'member';
  const ofMember = `ReadWritePaths=/var/lib/${plan.name}/data
${LOG_LIMIT}# Not "always": \`aeron cluster-tool shutdown --target ${plan.target}\` ends the members with 0, and they should stay down then.
Restart=on-failure`;
  const environment = Object.entries(variables).map(([name, value]) => `Environment=${name}=${value}`);
  return `[Unit]
Description=${plan.name} ${process.name}${isMember ? ' %i' : ''}
Wants=network-online.target
After=network-online.target time-sync.target
# Keep trying, also while the name of a machine cannot be looked up.
StartLimitIntervalSec=0

[Service]
User=${plan.userPrefix}-${process.name}
WorkingDirectory=/opt/${plan.name}/current
${environment.join('\n')}
EnvironmentFile=${keys}.env
ExecStart=/usr/bin/env ${command.join(' ')}
${isMember ? ofMember : 'Restart=always'}
RestartSec=1
TimeoutStopSec=${STOP_SECONDS}
# Leaders and gateways have a socket for each client.
LimitNOFILE=65536
UMask=0077
NoNewPrivileges=yes
ProtectSystem=strict
ProtectHome=yes
PrivateTmp=yes

[Install]
WantedBy=multi-user.target
`;
}
