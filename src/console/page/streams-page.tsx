import type { DriverView, ImageView, LossView, PublicationView } from '../../observe/mod.ts';
import { bytesText, countText, nameOf } from '../view/mod.ts';
import type { Live } from './live.ts';
import { Plot } from './plot.tsx';
import { ratesOf } from './rates.ts';
import { Table } from './table.tsx';
import { momentText } from './times.ts';

/** Shows the streams that each driver sends and receives, and what limits their flow. */
export function StreamsPage({ view, before, history }: Live) {
  const drivers = view.machines.flatMap(({ observation }) =>
    (observation?.drivers ?? []).map((driver) => ({
      driver,
      name: nameOf(observation!, driver.directory),
      host: observation!.host,
      nowMs: observation!.timeMs,
    })),
  );
  if (drivers.length === 0) {
    return <p class="nothing">There is no media driver on this machine.</p>;
  }
  const lines = (name: string) =>
    drivers.map(({ driver, name: label, host }) => ({
      label,
      values: history.rates(`${name}/${host}:${driver.directory}`),
    }));
  return (
    <>
      <div class="plots">
        <Plot title="Sent per second" timesMs={history.timesMs} lines={lines('sent')} text={bytesText} />
        <Plot title="Received per second" timesMs={history.timesMs} lines={lines('received')} text={bytesText} />
      </div>
      {drivers.map(({ driver, name, host, nowMs }) => (
        <section key={`${host}:${driver.directory}`}>
          <h2>
            Driver of {name}
            <small>
              {host}, <code>{driver.directory}</code>
              {driver.isAlive ? `, process ${driver.pid}` : ', is down'}
            </small>
          </h2>
          <Publications driver={driver} rates={ratesOf(before, view, host, driver.directory, 'publications')} />
          <Images driver={driver} rates={ratesOf(before, view, host, driver.directory, 'images')} />
          {driver.losses.length > 0 && <Losses losses={driver.losses} nowMs={nowMs} />}
        </section>
      ))}
    </>
  );
}

type Rates = ReadonlyMap<string, number>;

function Publications({ driver, rates }: { readonly driver: DriverView; readonly rates: Rates }) {
  const isHeldBack = ({ heldBackBy }: PublicationView) => Number(heldBackBy !== undefined);
  return (
    <Table
      caption="Publications"
      nothing="No publications."
      heads={['Stream', 'Channel', '#Per second', '#Position', '#Window', '#NAKs', 'Limited by']}
      rows={driver.publications
        .toSorted((a, b) => isHeldBack(b) - isHeldBack(a) || a.streamId - b.streamId)
        .map((each) => ({
          key: each.registrationId,
          isMarked: each.heldBackBy !== undefined,
          cells: [
            <Stream key="stream" stream={each} />,
            <code key="channel">{each.channel}</code>,
            bytesText(rates.get(each.registrationId) ?? 0),
            numberText(each.position),
            each.limit === undefined || each.position === undefined
              ? '–'
              : bytesText(Math.max(0, each.limit - each.position)),
            numberText(each.naksReceived),
            each.heldBackBy ?? 'nobody',
          ],
        }))}
    />
  );
}

function Images({ driver, rates }: { readonly driver: DriverView; readonly rates: Rates }) {
  return (
    <Table
      caption="Images"
      nothing="Nothing is received from the network."
      heads={['Stream', 'Channel', '#Per second', '#Position', '#Missing', '#NAKs', '#Slowest subscriber']}
      rows={driver.images.map((each) => ({
        key: each.registrationId,
        cells: [
          <Stream key="stream" stream={each} />,
          <code key="channel">{each.channel}</code>,
          bytesText(rates.get(each.registrationId) ?? 0),
          numberText(each.position),
          bytesText(Math.max(0, (each.highestPosition ?? 0) - (each.position ?? 0))),
          numberText(each.naksSent),
          slowestText(each),
        ],
      }))}
    />
  );
}

function Losses({ losses, nowMs }: { readonly losses: readonly LossView[]; readonly nowMs: number }) {
  return (
    <Table
      caption="Loss"
      heads={['Stream', 'Channel', 'From', '#Bytes', '#Count', 'First', 'Last']}
      rows={losses.map((each) => ({
        key: `${each.sessionId}/${each.streamId}/${each.source}/${each.firstMs}`,
        cells: [
          <Stream key="stream" stream={each} />,
          <code key="channel">{each.channel}</code>,
          each.source,
          bytesText(each.bytes),
          countText(each.count),
          momentText(each.firstMs, nowMs),
          momentText(each.lastMs, nowMs),
        ],
      }))}
    />
  );
}

function Stream({ stream }: { readonly stream: { readonly streamId: number; readonly sessionId: number } }) {
  return (
    <>
      <b>{stream.streamId}</b> <small>session {stream.sessionId}</small>
    </>
  );
}

function slowestText({ subscribers, position = 0 }: ImageView): string {
  if (subscribers.length === 0) {
    return 'none';
  }
  const lag = Math.max(0, position - Math.min(...subscribers.map((each) => each.position)));
  return lag === 0 ? 'up to date' : `behind by ${bytesText(lag)}`;
}

function numberText(value: number | undefined): string {
  return value === undefined ? '–' : countText(value);
}
