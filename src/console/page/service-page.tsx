import type { ComponentChild } from 'preact';
import {
  bytesText,
  countText,
  durationText,
  type History,
  rateText,
  type ServiceState,
  servicesOf,
  shareText,
} from '../view/mod.ts';
import { Effects } from './effects.tsx';
import type { Live } from './live.ts';
import { Plot } from './plot.tsx';
import { Table } from './table.tsx';

/** Shows what each service of `aeron-ts/kit` does: its calls, rejections, topics and clients. */
export function ServicePage({ view, history }: Live) {
  const services = servicesOf(view);
  if (services.length === 0) {
    return (
      <p class="nothing">
        No kit service started with <code>serve</code> was found. Other services are on the page{' '}
        <a href="#cluster">Cluster</a>.
      </p>
    );
  }
  return services.map((service) => <Service key={service.cluster.clusterId} service={service} history={history} />);
}

function Service({ service, history }: { readonly service: ServiceState; readonly history: History }) {
  const { cluster, report, versions, slowest, isOfLeader, running, unseen } = service;
  const { clusterId, leader } = cluster;
  return (
    <section aria-labelledby={`service-${clusterId}`}>
      <h2 id={`service-${clusterId}`}>
        {report.name}
        <small>
          {versions.length === 1 ? 'version' : 'versions'} {versions.join(' and ')}
          {leader !== undefined && `, member ${leader.view.memberId} leads`}
        </small>
      </h2>
      {!isOfLeader && (
        <p class="nothing">
          {running === 0
            ? 'All visible members are down. These are the last reported statistics.'
            : 'These statistics are from a follower. Only the leader runs queries and serves topics.'}
        </p>
      )}
      {unseen > 0 && (
        <p class="nothing">
          To see the members on other machines, start a console there and add <code>--join http://machine:7420</code>{' '}
          here.
        </p>
      )}
      <dl class="facts">
        <Fact name="Calls per second">{rateText(service.callsPerSecond)}</Fact>
        <Fact name="Slowest handler">
          {slowest?.name ?? '–'} {slowest !== undefined && <small>p99 {durationText(slowest.p99Ns)}</small>}
        </Fact>
        <Fact name="State size">
          <small>about</small> {bytesText(report.stateLength)}
        </Fact>
        <Fact name="Pending timers">{countText(report.timers)}</Fact>
        <Fact name="Clients">{countText(report.clients.reduce((sum, each) => sum + each.connections, 0))}</Fact>
      </dl>
      <div class="beside">
        <Table
          caption="Handlers"
          heads={['Name', '#Per second', '#p50', '#p99', '#Time']}
          rows={report.handlers.map(({ kind, name, perSecond, p50Ns, p99Ns, timeShare }) => ({
            key: `${kind} ${name}`,
            cells: [
              <>
                {name} <span class="kind">{kind}</span>
              </>,
              rateText(perSecond),
              durationText(p50Ns),
              durationText(p99Ns),
              shareText(timeShare),
            ],
          }))}
        />
        <Plot
          title="Calls per second"
          timesMs={history.timesMs}
          lines={[
            { label: 'all', values: history.values(`calls/${clusterId}`) },
            { label: 'rejected', values: history.values(`rejections/${clusterId}`) },
          ]}
          text={rateText}
        />
      </div>
      <Effects report={report} />
      <div class="beside thirds">
        <Table
          caption="Rejections"
          heads={['Code', '#Per second', '#Total']}
          nothing="None since the member started."
          rows={report.handlers
            .flatMap(({ kind, name, rejections }) => rejections.map((each) => ({ ...each, kind, name })))
            .sort((a, b) => b.count - a.count)
            .map(({ code, kind, name, perSecond, count }) => ({
              key: `${kind} ${name} ${code}`,
              cells: [
                <>
                  {code} <span class="kind">{name}</span>
                </>,
                rateText(perSecond),
                countText(count),
              ],
            }))}
        />
        <Table
          caption="Topics"
          heads={['Name', '#Per second', '#Subscribers']}
          nothing="Nothing was published yet."
          rows={report.topics.map(({ name, perSecond, followers }) => ({
            key: name,
            cells: [name, rateText(perSecond), countText(followers)],
          }))}
        />
        <Table
          caption="Clients"
          heads={['Name', '#Per second', '#Time']}
          nothing="None is connected."
          rows={report.clients
            .toSorted((a, b) => a.name.localeCompare(b.name))
            .map(({ name, perSecond, connections, timeShare }) => ({
              key: name,
              cells: [
                <>
                  {name} {connections > 1 && <span class="kind">× {connections}</span>}
                </>,
                rateText(perSecond),
                shareText(timeShare),
              ],
            }))}
        />
      </div>
    </section>
  );
}

function Fact({ name, children }: { readonly name: string; readonly children: ComponentChild }) {
  return (
    <div>
      <dt>{name}</dt>
      <dd>{children}</dd>
    </div>
  );
}
