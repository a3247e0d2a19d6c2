import { timeOfDay } from '../../agrona/internal.ts';
import {
  bytesText,
  countText,
  durationText,
  membersText,
  rateText,
  type ServiceState,
  servicesOf,
  storedIn,
} from '../../console/view/mod.ts';
import {
  type ArchiveView,
  type DriverView,
  type ErrorView,
  type MemberView,
  type Observation,
  Observer,
} from '../../observe/mod.ts';
import { nativePlatform } from '../../platform/native/internal.ts';
import type { CommandLine } from '../arguments.ts';
import { show } from '../output/show.ts';
import { nothingFound } from '../output/show-observed.ts';
import { aligned, emphasised } from '../output/terminal.ts';

const MAX_STREAMS = 20;
const MAX_ERRORS = 5;

/**
 * `aeron top [directory ...]`: shows the members, archives and media drivers on this machine, updated
 * every second on a terminal.
 */
export async function top(line: CommandLine): Promise<number> {
  const observer = new Observer(nativePlatform(), { directories: line.words });
  const rates = new Rates();
  const isWatching = line.flags.watch === true || (process.stdout.isTTY && !line.flags.json);
  return show(
    line,
    () => {
      const observation = observer.observe();
      const { archives, drivers, members } = observation;
      if (line.words.length > 0 && archives.length + drivers.length + members.length === 0) {
        throw nothingFound(observation, line.words);
      }
      rates.begin(observation.timeMs);
      return { data: observation, text: describe(observation, rates) };
    },
    { isWatching },
  );
}

/** Computes the rates of positions between two observations. */
class Rates {
  private before = new Map<string, number>();
  private now = new Map<string, number>();
  private timeMs = 0;
  private elapsedMs = 0;

  begin(timeMs: number): void {
    this.before = this.now;
    this.now = new Map();
    this.elapsedMs = timeMs - this.timeMs;
    this.timeMs = timeMs;
  }

  /**
   * Returns the rate in bytes per second; undefined for the first value.
   * @param key identifies the position
   */
  of(key: string, position = 0): number | undefined {
    this.now.set(key, position);
    const before = this.before.get(key);
    return before === undefined || this.elapsedMs <= 0 ? undefined : ((position - before) * 1000) / this.elapsedMs;
  }
}

function describe(observation: Observation, rates: Rates): string {
  const { host, timeMs, drivers, archives, members, problems } = observation;
  const services = servicesOf({ timeMs, machines: [{ observation }] });
  const errors = [...drivers, ...archives, ...members, ...members.flatMap(({ services }) => services)].flatMap((view) =>
    view.errors.map((error) => ({ ...error, directory: view.directory })),
  );
  const sections = [
    section('SERVICE,VERSION,MEMBERS,CALLS/S,REJECTED/S,SLOWEST,STATE,TIMERS', services.map(rowOfService)),
    section(
      'MEMBER,ROLE,STATE,ELECTION,TERM,COMMITTED,RATE,TO RECORD,TO APPLY,SESSIONS,DIRECTORY',
      members.map((member) => rowOfMember(member, rates)),
    ),
    section(
      'ARCHIVE,RECORDINGS,ACTIVE,SIZE,RATE,DISK FREE,DIRECTORY',
      archives.map((archive) => rowOfArchive(archive, rates)),
    ),
    section('DRIVER,PUBLICATIONS,IMAGES,LOST,DIRECTORY', drivers.map(rowOfDriver)),
    section('STREAM,SESSION,POSITION,RATE,CHANNEL', rowsOfStreams(drivers, rates)),
    section(
      'STREAM,HELD BACK',
      drivers.flatMap(({ publications }) =>
        publications.flatMap(({ heldBackBy, streamId }) =>
          heldBackBy === undefined ? [] : [[`${streamId}`, heldBackBy]],
        ),
      ),
    ),
    ...[false, true].map((areWarnings) =>
      section(
        `${areWarnings ? 'WARNING' : 'ERROR'},TIMES,DIRECTORY,TEXT`,
        errors
          .filter(({ isWarning }) => isWarning === areWarnings)
          .sort((a, b) => b.lastMs - a.lastMs)
          .slice(0, MAX_ERRORS)
          .map(rowOfError),
      ),
    ),
    section(
      'PROBLEM,REASON',
      problems.map(({ directory, reason }) => [directory, reason]),
    ),
  ];
  const found = sections.filter((text) => text !== '');
  return [`${host} ${timeOfDay(timeMs)}\n`, ...(found.length === 0 ? ['nothing runs here\n'] : found)].join('\n');
}

function section(head: string, rows: ReadonlyArray<readonly string[]>): string {
  if (rows.length === 0) {
    return '';
  }
  const [first, ...others] = aligned([head.split(','), ...rows]);
  return [emphasised(first!), ...others, ''].join('\n');
}

function rowOfService(service: ServiceState): string[] {
  const { report, slowest, versions } = service;
  return [
    report.name,
    versions.join(', '),
    membersText(service),
    rateText(service.callsPerSecond),
    rateText(service.rejectionsPerSecond),
    slowest === undefined ? '' : `${slowest.name}, p99 ${durationText(slowest.p99Ns)}`,
    bytesText(report.stateLength),
    countText(report.timers),
  ];
}

function rowOfMember(member: MemberView, rates: Rates): string[] {
  const { appendPosition, commitPosition, directory, services } = member;
  const applied = services.flatMap(({ position }) => position ?? []);
  return [
    member.standby === undefined ? `${member.memberId}` : 'standby',
    member.isAlive ? (member.role ?? '') : 'has ended',
    member.state ?? '',
    member.electionState ?? '',
    `${member.leadershipTermId ?? ''}`,
    commitPosition?.toLocaleString('en-US') ?? '',
    formatRate(rates.of(directory, commitPosition)),
    formatLag(commitPosition, appendPosition),
    formatLag(commitPosition, applied.length === 0 ? undefined : Math.min(...applied)),
    `${member.sessions.length}`,
    directory,
  ];
}

function rowOfArchive(archive: ArchiveView, rates: Rates): string[] {
  const { archiveId, diskFree, directory, isAlive } = archive;
  const active = archive.recordings.filter(({ state }) => state === 'active');
  return [
    isAlive ? archiveId : `${archiveId} has ended`,
    `${archive.recordingCount}`,
    `${active.length}`,
    bytesText(storedIn(archive)),
    formatRate(rateOfArchive(archive, rates)),
    diskFree === undefined ? '' : bytesText(diskFree),
    directory,
  ];
}

/** Adds up how fast the recordings grow; undefined when the archive is seen for the first time. */
function rateOfArchive({ directory, recordings }: ArchiveView, rates: Rates): number | undefined {
  let sum = 0;
  for (const { recordingId, position } of recordings) {
    if (position !== undefined) {
      sum += Math.max(0, rates.of(`${directory} recording ${recordingId}`, position) ?? 0);
    }
  }
  return rates.of(directory) === undefined ? undefined : sum;
}

function rowOfDriver({ directory, images, isAlive, losses, pid, publications }: DriverView): string[] {
  const lost = losses.reduce((sum, { bytes }) => sum + bytes, 0);
  return [
    isAlive ? `${pid}` : `${pid} has ended`,
    `${publications.length}`,
    `${images.length}`,
    bytesText(lost),
    directory,
  ];
}

/** Formats the streams of all drivers, the fastest first. */
function rowsOfStreams(drivers: readonly DriverView[], rates: Rates): string[][] {
  return drivers
    .flatMap(({ directory, images, publications }) =>
      [...publications, ...images].map((stream) => ({
        ...stream,
        rate: rates.of(`${directory} ${stream.registrationId}`, stream.position),
      })),
    )
    .sort((a, b) => (b.rate ?? 0) - (a.rate ?? 0))
    .slice(0, MAX_STREAMS)
    .map(({ channel, position, rate, sessionId, streamId }) => [
      `${streamId}`,
      `${sessionId}`,
      position?.toLocaleString('en-US') ?? '',
      formatRate(rate),
      channel,
    ]);
}

function rowOfError({ count, directory, lastMs, text }: ErrorView & { readonly directory: string }): string[] {
  return [timeOfDay(lastMs), `${count}`, directory, text.split('\n')[0]!];
}

function formatRate(rate: number | undefined): string {
  return rate === undefined ? '' : `${bytesText(rate)}/s`;
}

/** Formats the distance between `position` and `end`, if both are known. */
function formatLag(end: number | undefined, position: number | undefined): string {
  return end === undefined || position === undefined ? '' : bytesText(Math.max(0, end - position));
}
