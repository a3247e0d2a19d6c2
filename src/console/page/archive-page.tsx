import type { ArchiveView, Observation, RecordingView } from '../../observe/mod.ts';
import {
  ageText,
  bytesText,
  countText,
  type History,
  nameOf,
  purgeableIn,
  storedBytes,
  storedIn,
} from '../view/mod.ts';
import type { Live } from './live.ts';
import { Plot } from './plot.tsx';
import { Table } from './table.tsx';
import { momentText } from './times.ts';

/** Shows the recordings of archives, their growth, and data that is no longer needed. */
export function ArchivePage({ view, history }: Live) {
  const archives = view.machines.flatMap(({ observation }) =>
    (observation?.archives ?? []).map((archive) => ({ archive, observation: observation! })),
  );
  if (archives.length === 0) {
    return <p class="nothing">There is no archive on this machine.</p>;
  }
  return (
    <>
      <div class="plots">
        <Plot
          title="Recorded per second"
          timesMs={history.timesMs}
          lines={archives.map(({ archive, observation }) => ({
            label: nameOf(observation, archive.driverDirectory),
            values: history.rates(seriesOf(archive, observation)),
          }))}
          text={bytesText}
        />
      </div>
      {archives.map(({ archive, observation }) => (
        <Archive key={seriesOf(archive, observation)} archive={archive} observation={observation} history={history} />
      ))}
    </>
  );
}

interface ArchiveProps {
  readonly archive: ArchiveView;
  readonly observation: Observation;
  readonly history: History;
}

function Archive({ archive, observation, history }: ArchiveProps) {
  const { diskFree, diskSize, recordings, recordingCount } = archive;
  const purgeable = purgeableIn(archive, observation);
  return (
    <section>
      <h2>
        Archive of {nameOf(observation, archive.driverDirectory)}
        <small>
          {observation.host}, <code>{archive.directory}</code>
          {archive.isAlive ? '' : ', is down'}
        </small>
      </h2>
      <dl class="facts">
        <div>
          <dt>Recordings</dt>
          <dd>
            {bytesText(storedIn(archive))} <small>in {countText(recordingCount)}</small>
          </dd>
        </div>
        {diskFree !== undefined && (
          <div>
            <dt>Free disk space</dt>
            <dd>
              {bytesText(diskFree)} {diskSize !== undefined && <small>of {bytesText(diskSize)}</small>}
            </dd>
          </div>
        )}
        <div>
          <dt>Full in</dt>
          <dd>{fullText(diskFree, history.rates(seriesOf(archive, observation)))}</dd>
        </div>
        <div>
          <dt>Purgeable</dt>
          <dd>{bytesText(purgeable.reduce((sum, each) => sum + each.bytes, 0))}</dd>
        </div>
      </dl>
      <Table
        caption="Recordings"
        nothing="This archive has recorded nothing."
        heads={['Id', 'State', 'Stream', 'Channel', '#Length', '#On disk', '#Segments', 'Started']}
        rows={recordings.toReversed().map((recording) => ({
          key: recording.recordingId,
          cells: [
            recording.recordingId,
            recording.state,
            recording.streamId,
            <code key="channel">{recording.channel}</code>,
            lengthText(recording),
            bytesText(storedBytes(recording)),
            countText(recording.segments),
            momentText(recording.startMs, observation.timeMs),
          ],
        }))}
      />
      {purgeable.length > 0 && (
        <>
          <Table
            caption="Purgeable"
            heads={['Recording', '#Bytes', 'Description']}
            rows={purgeable.map(({ recordingId, bytes: length, reason }) => ({
              key: `${recordingId}${reason}`,
              cells: [recordingId, bytesText(length), reason],
            }))}
          />
          <p class="nothing">
            No member needs this to start. A member that has been away since then, and a backup, may still want to copy
            it.
          </p>
        </>
      )}
    </section>
  );
}

function seriesOf({ directory }: ArchiveView, { host }: Observation): string {
  return `archive/${host}:${directory}`;
}

function lengthText({ position, startPosition }: RecordingView): string {
  return position === undefined ? '–' : bytesText(position - startPosition);
}

/** Estimates when the disk will be full, based on the growth in the last minutes. */
function fullText(diskFree: number | undefined, rates: readonly (number | null)[]): string {
  const known = rates.filter((rate) => rate !== null);
  if (diskFree === undefined || known.length < MIN_SAMPLES) {
    return 'not known yet';
  }
  const mean = known.reduce((sum, rate) => sum + rate, 0) / known.length;
  return mean < 1 ? 'not growing' : ageText((diskFree / mean) * 1000);
}

/** The minimum number of samples for an estimate. Less than a minute of data is not representative. */
const MIN_SAMPLES = 60;
