import { AeronError, listenAddressOf, MILLISECOND_NS } from '../agrona/internal.ts';
import { MAX_READY_BACKLOG_MS } from '../cluster/protocol/mod.ts';
import type { MemberView, Observation } from '../observe/mod.ts';
import type { Platform } from '../platform/mod.ts';
import { loadKeyring } from '../protocol/internal.ts';
import { type MonitorServer, startMonitorServer } from './monitor-server.ts';

/** Requests share an observation for this long, so that they cannot keep the process busy reading files. */
const FRESH_NS = 250 * MILLISECOND_NS;
/** A handler that has been running for this long makes its member unready. */
const STALL_MS = 5000;
const UNAUTHORIZED = {
  status: 401,
  contentType: 'text/plain',
  text: 'Send the contents of metrics.token from `aeron credentials` as a bearer token.\n',
};
const RUNNING_STATES = ['ACTIVE', 'SNAPSHOT', 'SUSPENDED'];

/**
 * Serves `/healthz`, `/readyz` and `/metrics` for a member of this process, which may not have started yet. Health does not
 * depend on the cluster: restarting a member that replays its log or lacks a quorum would only prolong the outage.
 * @param given the address; by default that of AERON_MONITOR. Without either, there is no server.
 * @param directories those of the member's consensus module and archive
 * @param credentials those of the member. With them, `/metrics` needs the bearer token from `metrics.token`.
 * @throws AeronError CONFIGURATION
 */
export async function monitorMember(
  given: string | number | undefined,
  directories: readonly string[],
  platform: Platform,
  credentials?: string,
): Promise<MonitorServer | undefined> {
  const text = String(given ?? platform.environment.get('AERON_MONITOR') ?? '');
  if (text === '') {
    return undefined;
  }
  const address = listenAddressOf(text);
  if (address === undefined) {
    throw new AeronError(
      'CONFIGURATION',
      `option monitor (AERON_MONITOR) = '${text}' must be a port, or address:port, such as '0.0.0.0:7421'`,
    );
  }
  const { Observer, renderMetrics } = await import('../observe/mod.ts');
  const { clock } = platform;
  let observer = new Observer(platform, { directories });
  let last: Observation | undefined;
  let lastNs = 0;
  const observe = () => {
    if (last === undefined || clock.nanoTime() - lastNs >= FRESH_NS) {
      // An observer searches its directories only every ten seconds.
      observer = last?.members.length === 0 ? new Observer(platform, { directories }) : observer;
      last = observer.observe();
      lastNs = clock.nanoTime();
    }
    return last;
  };
  const isAuthorized = credentials === undefined ? () => true : tokenCheck(credentials, platform);
  const routes = {
    '/healthz': () => probe('ok'),
    '/readyz': () => {
      const [member] = observe().members;
      return probe(readinessOf(member), {
        role: member?.role,
        electionState: member?.electionState,
        reason: member && reasonOf(member),
      });
    },
    '/metrics': (accept: string | undefined, authorization = '') =>
      isAuthorized(authorization) ? renderMetrics(observe(), accept) : UNAUTHORIZED,
  };
  return startMonitorServer(address, routes, 'give each member its own TCP port in the option monitor (AERON_MONITOR)');
}

/** Returns a check of the Authorization header, which follows changes of the credentials. */
function tokenCheck(credentials: string, platform: Platform): (authorization: string) => boolean {
  const { clock, cryptography } = platform;
  let keyring = loadKeyring(credentials, platform);
  let loadedNs = clock.nanoTime();
  return (authorization) => {
    if (clock.nanoTime() - loadedNs >= FRESH_NS) {
      loadedNs = clock.nanoTime();
      try {
        keyring = loadKeyring(credentials, platform);
      } catch {
        // The driver reports a damaged file, and also keeps the earlier keys.
      }
    }
    const given = Buffer.from(authorization.replace(/^Bearer +/i, ''));
    return (
      keyring.allowsPlaintext ||
      keyring.metricsTokens.some((token) => cryptography!.areEqual(Buffer.from(token), given))
    );
  };
}

function probe(status: string, details = {}) {
  const text = JSON.stringify({ status, ...details });
  return { status: status === 'ok' ? 200 : 503, contentType: 'application/json', text };
}

function reasonOf({ services, unhealthyReason }: MemberView): string | undefined {
  const handler = services.find(({ busyWith }) => (busyWith?.forMs ?? 0) >= STALL_MS)?.busyWith?.handler;
  return unhealthyReason ?? (handler && `${handler} has not returned`);
}

/** A healthy member is ready while it leads, or follows a leader with which it has caught up. */
function readinessOf(member: MemberView | undefined): string {
  if (member === undefined || !member.isAlive || !member.services.every(({ isAlive }) => isAlive)) {
    return member?.standsStill ? 'stalled' : 'not running';
  }
  if (member.unhealthyReason !== undefined) {
    return 'unhealthy';
  }
  if (member.standsStill || member.services.some(({ busyWith }) => (busyWith?.forMs ?? 0) >= STALL_MS)) {
    return 'stalled';
  }
  if (member.electionState !== 'CLOSED') {
    return 'in election';
  }
  if (member.role !== 'LEADER' && (member.backlogMs ?? 0) > MAX_READY_BACKLOG_MS) {
    return 'catching up';
  }
  return RUNNING_STATES.includes(member.state ?? '') ? 'ok' : 'not running';
}
