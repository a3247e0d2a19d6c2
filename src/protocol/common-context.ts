import {
  AeronError,
  AtomicBuffer,
  isLockedByOwner,
  ManyToOneRingBuffer,
  MILLISECOND_NS,
  NULL_VALUE,
  withFile,
} from '../agrona/internal.ts';
import type { Platform } from '../platform/mod.ts';

import { CncFile, CncNotReady } from './cnc-file.ts';
import { META_DATA_LENGTH, OWNER_FIELDS, PID_FIELD_OFFSET } from './cnc-file-descriptor.ts';
import { TERMINATE_DRIVER } from './commands/control-protocol-events.ts';
import * as TerminateDriver from './commands/terminate-driver-flyweight.ts';

export { chooseAeronDirectory, defaultAeronDirectoryName } from './aeron-directory.ts';

/*
 * The contents of an Aeron directory:
 *
 *     <aeron directory>/
 *       cnc.dat                            the driver's command and control file
 *       loss-report.dat
 *       publications/<id>.logbuffer        log buffers to which clients publish
 *       images/<id>.logbuffer              log buffers of received streams
 */
export const PUBLICATIONS_DIRECTORY = 'publications';
export const IMAGES_DIRECTORY = 'images';
export const LOG_BUFFER_SUFFIX = '.logbuffer';
export const LOSS_REPORT_FILE_NAME = 'loss-report.dat';

/** The time without a heartbeat after which a driver is considered dead, in milliseconds. */
export const DEFAULT_DRIVER_TIMEOUT_MS = 10_000;

const MAX_CLIENT_NAME_LENGTH = 100;

/** Interval between checks of a file that is not ready yet. */
const AWAIT_SLEEP_NS = MILLISECOND_NS;

/**
 * Whether a driver is alive: it has locked its `cnc.dat`, or, if it is one of upstream's, its last heartbeat there is
 * no older than `driverTimeoutMs`. Waits that long for a file that is still being created. `logger` receives upstream's
 * messages about the result. A damaged file means that there is no driver, and so does one that is incomplete because
 * its driver, or the machine, has died.
 * @throws AeronError DRIVER_TIMEOUT when a live driver does not complete the file in time, CNC_VERSION
 */
export function isDriverActive(
  platform: Platform,
  aeronDirectoryName: string,
  driverTimeoutMs: number,
  logger: (message: string) => void = () => {},
): boolean {
  const path = CncFile.pathIn(aeronDirectoryName);
  const deadlineMs = platform.clock.epochTimeMs() + driverTimeoutMs;
  for (;;) {
    const cncFile = tryMapUndamaged(platform, aeronDirectoryName, logger);
    if (cncFile === undefined) {
      return false;
    }
    if (cncFile instanceof CncFile) {
      logger(`INFO: Aeron CnC file exists: ${path}`);
      try {
        return cncFile.isOwnerAlive(platform) ?? hasHeartbeat(platform, cncFile, driverTimeoutMs, logger);
      } finally {
        cncFile.close();
      }
    }
    if (cncFile !== CncNotReady.NOT_INITIALISED) {
      return false;
    }
    const isLate = platform.clock.epochTimeMs() > deadlineMs;
    if (isCreatorDead(platform, path, isLate)) {
      return false;
    }
    if (isLate) {
      throw new AeronError(
        'DRIVER_TIMEOUT',
        `${cncFile}: ${path}; a driver has begun to start there and has not finished within ${driverTimeoutMs} ms ` +
          '(aeron.driver.timeout): if it is dead, delete the directory or start with aeron.dir.delete.on.start',
      );
    }
    platform.park(AWAIT_SLEEP_NS);
  }
}

/**
 * Requests the termination of a driver. `token` is passed to its termination validator. Returns false when there is no
 * driver or its command buffer is full.
 * @throws AeronError CNC_VERSION, INVALID_CNC
 */
export function requestDriverTermination(
  platform: Platform,
  aeronDirectoryName: string,
  token: Uint8Array = new Uint8Array(0),
): boolean {
  const cncFile = CncFile.tryMap(platform, aeronDirectoryName);
  if (!(cncFile instanceof CncFile)) {
    return false;
  }
  try {
    const toDriver = new ManyToOneRingBuffer(cncFile.toDriverBuffer);
    const message = AtomicBuffer.allocate(TerminateDriver.computeLength(token.length));
    const clientId = toDriver.nextCorrelationId();
    TerminateDriver.encode(message, 0, { clientId, correlationId: NULL_VALUE, token });
    return toDriver.write(TERMINATE_DRIVER, message, 0, message.capacity);
  } finally {
    cncFile.close();
  }
}

/**
 * Whether the process that started to create a file no longer exists. Its id is among the first fields of the file.
 * @param isLate whether the file should be complete by now. Only then is the process id checked, because it may be that
 *   of another container
 */
function isCreatorDead(platform: Platform, path: string, isLate: boolean): boolean {
  const metaData = AtomicBuffer.allocate(META_DATA_LENGTH);
  withFile(platform.files, path, 'r', (file) => file.read(metaData.u8, 0, metaData.capacity, 0));
  const isAlive = isLockedByOwner(platform, path, metaData, OWNER_FIELDS);
  const pid = Number(metaData.getBigInt64(PID_FIELD_OFFSET));
  return isAlive === undefined ? isLate && (pid <= 0 || !platform.processes.isAlive(pid)) : !isAlive;
}

function tryMapUndamaged(
  platform: Platform,
  aeronDirectoryName: string,
  logger: (message: string) => void,
): CncFile | CncNotReady | undefined {
  try {
    return CncFile.tryMap(platform, aeronDirectoryName);
  } catch (error) {
    if (AeronError.is(error) && error.code === 'INVALID_CNC') {
      logger(`WARNING: ${error.message}`);
      return undefined;
    }
    throw error;
  }
}

function hasHeartbeat(
  platform: Platform,
  cncFile: CncFile,
  driverTimeoutMs: number,
  logger: (message: string) => void,
): boolean {
  const { clock } = platform;
  const toDriver = new ManyToOneRingBuffer(cncFile.toDriverBuffer);
  const heartbeatMs = toDriver.consumerHeartbeatTime();
  const ageMs = clock.epochTimeMs() - heartbeatMs;
  logger(`INFO: Aeron toDriver consumer heartbeat age is (ms): ${ageMs}`);
  if (ageMs >= -driverTimeoutMs) {
    return ageMs <= driverTimeoutMs;
  }
  // The clock was set back after this heartbeat. Another one follows if the driver is still alive.
  const deadlineNs = clock.nanoTime() + driverTimeoutMs * MILLISECOND_NS;
  while (toDriver.consumerHeartbeatTime() === heartbeatMs) {
    if (clock.nanoTime() >= deadlineNs) {
      return false;
    }
    platform.park(AWAIT_SLEEP_NS);
  }
  return true;
}

/** Checks an option named `clientName`. Returns the reason why the name is invalid; undefined when it is valid. */
export function checkClientName(name: string): string | undefined {
  return name.length > MAX_CLIENT_NAME_LENGTH
    ? `has ${name.length} characters of at most ${MAX_CLIENT_NAME_LENGTH}`
    : undefined;
}
