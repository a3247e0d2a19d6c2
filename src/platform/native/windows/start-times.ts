import { win32 } from './win32.ts';

const TIME_OF_DAY_INFORMATION = 3;
/** Indexes of 64-bit fields in that structure. */
const BOOT_TIME = 0;
const BOOT_TIME_BIAS = 4;
/** SYNCHRONIZE | PROCESS_QUERY_LIMITED_INFORMATION */
const QUERY_ACCESS = 0x10_1000;
const WAIT_TIMEOUT = 258;

/** When Windows started; empty if it does not tell. Setting the clock moves the reported time, and its bias by as much. */
export function bootTime(): string {
  const fields = new BigInt64Array(6);
  const status = win32().NtQuerySystemInformation(TIME_OF_DAY_INFORMATION, fields, fields.byteLength, null);
  return status === 0 ? String(fields[BOOT_TIME]! - fields[BOOT_TIME_BIAS]!) : '';
}

/** When a running process started. One that has exited can still be opened while anybody has its handle. */
export function processStartTime(pid: number): string | undefined {
  const api = win32();
  const handle = api.OpenProcess(QUERY_ACCESS, 0, pid);
  if (handle === 0) {
    return undefined;
  }
  const [created, unused] = [new BigUint64Array(1), new BigUint64Array(1)];
  const isRunning =
    api.WaitForSingleObject(handle, 0) === WAIT_TIMEOUT &&
    api.GetProcessTimes(handle, created, unused, unused, unused) !== 0;
  api.CloseHandle(handle);
  return isRunning ? String(created[0]) : undefined;
}
