import {
  ageText,
  bytesText,
  type ClusterEvent,
  type ClusterState,
  clustersOf,
  countText,
  eventsOf,
  type History,
  type MemberState,
  standbysOf,
} from '../view/mod.ts';
import type { Live } from './live.ts';
import { Operate } from './operate.tsx';
import { Plot } from './plot.tsx';
import { Table } from './table.tsx';
import { momentText } from './times.ts';

const MAX_EVENTS = 50;

/** Shows the leader, lagging members, the causes of elections, and the connected clients. */
export function ClusterPage({ view, history }: Live) {
  const clusters = clustersOf(view);
  const standbys = standbysOf(view);
  if (clusters.length + standbys.length === 0) {
    return (
      <p class="nothing">
        There is no cluster member on this machine. Name its directory, as in <code>aeron console node0/cluster</code>,
        or join the console of another machine with <code>--join http://machine:7420</code>.
      </p>
    );
  }
  return (
    <>
      {clusters.map((cluster) => (
        <Cluster key={cluster.clusterId} cluster={cluster} history={history} nowMs={view.timeMs} />
      ))}
      {standbys.length > 0 && <Standbys standbys={standbys} />}
    </>
  );
}

function Standbys({ standbys }: { readonly standbys: readonly MemberState[] }) {
  return (
    <Table
      caption="Standbys"
      heads={['Host', 'Directory', 'Follows', '#Recorded']}
      rows={standbys.map(({ key, machine, isRunning, view: { directory, standby, appendPosition } }) => ({
        key,
        cells: [
          machine.observation!.host,
          <code key="directory">{directory}</code>,
          !isRunning
            ? 'is down'
            : standby!.sourceMemberId === undefined
              ? standby!.isFollowing
                ? 'a member'
                : 'no member'
              : `member ${standby!.sourceMemberId}`,
          appendPosition === undefined ? '–' : countText(appendPosition),
        ],
      }))}
    />
  );
}

interface ClusterProps {
  readonly cluster: ClusterState;
  readonly history: History;
  readonly nowMs: number;
}

function Cluster({ cluster, history, nowMs }: ClusterProps) {
  const { clusterId, members, leader, logEnd } = cluster;
  const log = history.values(`log/${clusterId}`);
  const lagIn = ({ key }: MemberState) =>
    history.values(`append/${key}`).map((value, i) => (value === null ? null : Math.max(0, (log[i] ?? 0) - value)));
  const followers = members.filter((member) => member !== leader);
  const services = members.flatMap(({ key, view }) =>
    view.services.map(({ serviceId, report }) => {
      const commits = history.values(`commit/${key}`);
      const values = history
        .values(`service/${key}/${serviceId}`)
        .map((value, i) => (value === null ? null : Math.max(0, (commits[i] ?? 0) - value)));
      return { label: `${report?.name ?? serviceId} on member ${view.memberId}`, values };
    }),
  );
  const { timesMs } = history;
  return (
    <section aria-labelledby={`cluster-${clusterId}`}>
      <h2 id={`cluster-${clusterId}`}>
        Cluster {cluster.name}
        <small>
          {leader !== undefined && `term ${leader.view.leadershipTermId}, `}log of {bytesText(logEnd)}
        </small>
      </h2>
      <ol class="members">
        {members.map((member) => (
          <Member key={member.key} member={member} cluster={cluster} />
        ))}
      </ol>
      <div class="plots">
        <Plot
          title="Log written per second"
          timesMs={timesMs}
          lines={[{ label: 'now', values: history.rates(`log/${clusterId}`) }]}
          text={bytesText}
        />
        <Plot
          title="Follower lag"
          timesMs={timesMs}
          lines={followers.map((member) => ({ label: `member ${member.view.memberId}`, values: lagIn(member) }))}
          text={bytesText}
        />
        <Plot title="Service lag" timesMs={timesMs} lines={services} text={bytesText} />
      </div>
      <Operate cluster={cluster} />
      <h3>Elections and snapshots</h3>
      <Events events={eventsOf(cluster, history)} nowMs={nowMs} />
      <Sessions members={members} />
    </section>
  );
}

/** The minimum length of the log section that is drawn, so that a lag of a few messages does not look large. */
const MIN_SPAN = 1_000_000;

function Member({ member, cluster }: { readonly member: MemberState; readonly cluster: ClusterState }) {
  const { view, machine, isRunning } = member;
  const lagOf = ({ view: { appendPosition } }: MemberState) =>
    appendPosition === undefined ? undefined : Math.max(0, cluster.logEnd - appendPosition);
  const span = Math.max(MIN_SPAN, ...cluster.members.map((each) => (lagOf(each) ?? 0) * 1.25));
  const isLeader = member === cluster.leader;
  const isElecting = isRunning && view.electionState !== undefined && view.electionState !== 'CLOSED';
  const role = !isRunning
    ? machine.problem === undefined
      ? 'is down'
      : 'unreachable'
    : isElecting
      ? view.electionState!.toLowerCase().replaceAll('_', ' ')
      : isLeader
        ? 'leader'
        : (view.role ?? 'unknown').toLowerCase();
  const lag = lagOf(member);
  const lagText = lag === undefined ? 'position unknown' : lag === 0 ? 'up to date' : `behind by ${bytesText(lag)}`;
  return (
    <li class={isRunning ? (isLeader ? 'leader' : undefined) : 'dead'}>
      <h3>
        Member {view.memberId} <span class="role">{role}</span>
      </h3>
      <div class="lane" aria-hidden="true">
        <i style={{ width: `${100 * (1 - (lag ?? span) / span)}%` }} />
      </div>
      <p class="lag">{isLeader ? (view.isOverloaded ? 'overloaded' : 'writes the log') : lagText}</p>
      <dl>
        <Fact name="Term" value={view.leadershipTermId} />
        <Fact name="Recorded" value={view.appendPosition} />
        <Fact name="Committed" value={view.commitPosition} />
        {view.services.map(({ serviceId, report, isAlive, position }) => (
          <div key={serviceId} class={isAlive ? undefined : 'wrong'}>
            <dt>Service {report?.name ?? serviceId}</dt>
            <dd>{isAlive ? (position === undefined ? 'running' : countText(position)) : 'is down'}</dd>
          </div>
        ))}
        {view.backlogMs !== undefined && <Fact name="Backlog, ms" value={view.backlogMs} />}
        <Fact name="Elections" value={view.elections} />
        <Fact name="Snapshots" value={view.snapshots} />
        <div>
          <dt>State</dt>
          <dd>{(view.state ?? 'unknown').toLowerCase()}</dd>
        </div>
        <div class="place">
          <dt>{machine.observation!.host}</dt>
          <dd>
            <code>{view.directory}</code>, process {view.pid}
            {view.version !== undefined && `, Aeron ${view.version}`}
          </dd>
        </div>
      </dl>
    </li>
  );
}

function Fact({ name, value }: { readonly name: string; readonly value: number | undefined }) {
  return (
    <div>
      <dt>{name}</dt>
      <dd>{value === undefined ? '–' : countText(value)}</dd>
    </div>
  );
}

function Events({ events, nowMs }: { readonly events: readonly ClusterEvent[]; readonly nowMs: number }) {
  if (events.length === 0) {
    return <p class="nothing">No leadership terms yet.</p>;
  }
  return (
    <ol class="events">
      {events.slice(0, MAX_EVENTS).map(({ type, timeMs, leadershipTermId, position, leaderMemberId, reason }) => (
        <li key={`${type}${leadershipTermId}${position}`} class={type}>
          <time dateTime={new Date(timeMs).toISOString()}>{momentText(timeMs, nowMs)}</time>
          <span>
            {type === 'snapshot' ? (
              <>
                <strong>Snapshot</strong> at position {countText(position ?? 0)}
              </>
            ) : (
              <>
                <strong>Term {leadershipTermId}</strong>
                {leaderMemberId === undefined ? ' began' : `: member ${leaderMemberId} leads`}
                {reason !== undefined && `, because: ${reason}`}
              </>
            )}
          </span>
          <small>{ageText(nowMs - timeMs)} ago</small>
        </li>
      ))}
    </ol>
  );
}

function Sessions({ members }: { readonly members: readonly MemberState[] }) {
  const sessions = members.flatMap(({ view }) => view.sessions);
  return (
    <>
      <h3>
        Clients <small>{sessions.length}</small>
      </h3>
      {sessions.length === 0 ? (
        <p class="nothing">No client is connected, or the leader does not show its clients.</p>
      ) : (
        <ul class="sessions">
          {sessions.map(({ sessionId, label }) => (
            <li key={sessionId}>
              <b>{sessionId}</b> <code>{label}</code>
            </li>
          ))}
        </ul>
      )}
    </>
  );
}
