import { formatSize, MIB, parseSize } from '../../agrona/internal.ts';
import { bytesText } from '../../console/view/mod.ts';
import { describeShortage, driverFilesLength } from '../../driver/internal.ts';
import { ChannelUri } from '../../protocol/internal.ts';
import type { Facts, Finding } from './facts.ts';

const TERMS_OF_LOG = 3;
/** The memory of a process, apart from its files in shared memory. */
const PROCESS_LENGTH = 128 * MIB;
/**
 * The size above which leftover files of dead drivers are reported. They are also reported if they use a
 * tenth of the file system.
 */
const MAX_REMAINS = 256 * MIB;
const SHARED_MEMORY = '/dev/shm';

export function checkSpace(facts: Facts): Finding[] {
  return [...checkFallback(facts), ...checkLaunch(facts)];
}

function checkFallback({ machine, space: { fallbackReason } }: Facts): Finding[] {
  if (fallbackReason === undefined) {
    return [];
  }
  const what = `${fallbackReason}, so members and clients that start now use the temporary directory, which can be too slow for production`;
  const advice = machine.isContainer
    ? 'docker run --shm-size=1g ...'
    : `df -h ${SHARED_MEMORY}   # must be a writable tmpfs with 1 GB free; in a container, use --shm-size=1g`;
  return [{ severity: 'warning', what, advice }];
}

/** Checks whether a driver has space for its files, and for one log of each type that the options allow. */
function checkLaunch(facts: Facts): Finding[] {
  const { forLaunch, fallbackReason } = facts.space;
  const { driver } = facts.options;
  if (forLaunch === undefined || driver === undefined) {
    return [];
  }
  const { directory, freeLength, isInMemory, totalLength } = forLaunch;
  const filesLength = driverFilesLength(driver, totalLength);
  const logLength = longestLogOf(facts.options);
  const neededLength = filesLength + logLength;
  const advice = enlarge(facts, directory, totalLength - freeLength + neededLength);
  const findings: Finding[] = [];
  if (freeLength < filesLength) {
    const what = `a driver needs ${bytesText(filesLength)} for its files, and there are ${bytesText(freeLength)} for ${directory}`;
    findings.push({ severity: 'error', what, advice });
  } else if (freeLength < neededLength && fallbackReason === undefined) {
    const what = `${describeShortage(logLength, freeLength - filesLength)}: ${directory}`;
    findings.push({ severity: 'warning', what, advice });
  }
  if (isInMemory === false && fallbackReason === undefined) {
    findings.push({
      severity: 'warning',
      what: `${directory} is on a disk, to which the system writes every message`,
      advice: `-Daeron.dir=${SHARED_MEMORY}/${directory.split('/').at(-1)}`,
    });
  }
  const { memoryLimit = Infinity } = facts.machine;
  if (isInMemory && memoryLimit < neededLength + PROCESS_LENGTH) {
    findings.push({
      severity: 'warning',
      what:
        `the limit of memory is ${bytesText(memoryLimit)}, and files in shared memory count: with a log of ` +
        `${bytesText(logLength)}, the system ends the process`,
      advice: `docker run --memory=${roundUp(neededLength + PROCESS_LENGTH)} ...`,
    });
  }
  return findings;
}

/** Finds running drivers whose logs can outgrow their file system. */
export function checkLogs(facts: Facts): Finding[] {
  return facts.space.logs
    .filter(({ availableLength, length }) => length > availableLength)
    .map(({ availableLength, directory, length }) => ({
      severity: 'warning',
      what: `${describeShortage(length, availableLength)}: ${directory}`,
      advice: enlarge(facts, directory, length + availableLength),
    }));
}

export function checkRemains({ machine: { system }, space: { remains } }: Facts): Finding[] {
  const sum = remains.reduce((total, { length }) => total + length, 0);
  if (!remains.some(({ totalLength }) => sum >= Math.min(MAX_REMAINS, totalLength / 10))) {
    return [];
  }
  const directories = remains.map(({ directory }) => directory);
  const places = remains.length === 1 ? 'a directory' : `${remains.length} directories`;
  const what = `media drivers that have ended left ${bytesText(sum)} in ${places}`;
  const list =
    system === 'other' ? directories.map((each) => `'${each.replaceAll("'", "''")}'`).join() : directories.join(' ');
  return [{ severity: 'warning', what, advice: `rm -r ${list}` }];
}

function longestLogOf({ consensusModule, driver }: Facts['options']): number {
  const ofCluster = consensusModule && ChannelUri.parse(consensusModule.logChannel).get('term-length');
  const { ipcTermBufferLength = 0, publicationTermBufferLength = 0 } = driver ?? {};
  return TERMS_OF_LOG * Math.max(ipcTermBufferLength, publicationTermBufferLength, parseSize(ofCluster ?? '0'));
}

function enlarge({ machine: { isContainer } }: Facts, directory: string, length: number): string {
  if (!directory.startsWith(`${SHARED_MEMORY}/`)) {
    return `df -h ${directory.slice(0, directory.lastIndexOf('/'))}   # free space there, or choose shorter terms`;
  }
  return isContainer
    ? `docker run --shm-size=${roundUp(length)} ...`
    : `sudo mount -o remount,size=${roundUp(length)} ${SHARED_MEMORY}`;
}

function roundUp(length: number): string {
  return formatSize(2 ** Math.ceil(Math.log2(length)));
}
