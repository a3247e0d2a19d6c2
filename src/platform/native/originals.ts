import childProcess from 'node:child_process';
import crypto from 'node:crypto';
import fs from 'node:fs';
import os from 'node:os';

/*
 * Functions of Node.js as they were when the platform was loaded. The determinism guard (platform/guard) changes named
 * imports too, but the platform must also work when it is called inside callbacks of a service.
 */

export const {
  accessSync,
  closeSync,
  existsSync,
  fdatasyncSync,
  fstatSync,
  fsyncSync,
  ftruncateSync,
  lstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  readSync,
  renameSync,
  rmdirSync,
  rmSync,
  statfsSync,
  statSync,
  unlinkSync,
  writeFileSync,
  writeSync,
} = fs;
export const { execFileSync } = childProcess;
export const { randomFillSync } = crypto;
export const { hostname, tmpdir, userInfo } = os;
export const { env } = process;
export const cwd = process.cwd.bind(process);
export {
  clearImmediate,
  clearTimeout,
  epochTimeMs,
  performanceNow,
  setImmediate,
  setTimeout,
} from '../timers/mod.ts';
