import { ChildProcess } from 'node:child_process';
import { appendFileSync, mkdirSync } from 'node:fs';
import { Session } from 'node:inspector';
import { createRequire, syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';

/*
 * Loaded before a test file that looks for generated faults. A suite or a test case is identified by its place in the file: '2.0.' is the
 * first one in the third suite, and '' is the whole file.
 *
 *     TEST_CASES=2.0.,3.     runs only these
 *     TEST_RECORDS=folder    writes what each of them executes into this folder
 */

/** A line of `cases.jsonl` in the folder of records. What other threads and processes have executed is in the folder `case-<id>`. */
export interface CaseRecord {
  readonly id: string;
  readonly durationMs: number;
  readonly result: unknown;
}

const GRACE_MS = 2000;

type Body = (...args: unknown[]) => unknown;

const { TEST_CASES: wanted, TEST_RECORDS: folder } = process.env;
// The processes that a test starts load this file too.
delete process.env['TEST_CASES'];
delete process.env['TEST_RECORDS'];

const session = new Session();
let suite = '';
let count = 0;
let isLoading = true;

if (folder !== undefined) {
  session.connect();
  session.post('Profiler.enable');
  session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true });
  process.env['NODE_V8_COVERAGE'] = join(folder, 'case-');
  const { kill } = ChildProcess.prototype;
  // A process that is killed writes no coverage. The process of a task also ends when it loses its parent.
  ChildProcess.prototype.kill = function (signal) {
    if (signal !== 'SIGKILL' || !this.connected || !this.spawnargs.some((word) => word.endsWith('task-relay.js'))) {
      return kill.call(this, signal);
    }
    this.disconnect();
    setTimeout(() => kill.call(this, signal), GRACE_MS).unref();
    this.once('exit', () => this.emit('close', null, signal));
    return true;
  };
}
if (wanted !== undefined || folder !== undefined) {
  const test: Record<'describe' | 'it' | 'before', Body> = createRequire(import.meta.url)('node:test');
  const { describe, it, before } = test;
  test.describe = (...args) => declare(describe, args, inSuite);
  test.it = (...args) => declare(it, args, recorded);
  test.before = (body, ...rest) => before(recorded(suite, body as Body), ...rest);
  syncBuiltinESMExports();
}

/** Declares a suite or a case, whose body is the last argument, if it is wanted. Its title begins with its id. */
function declare(original: Body, args: unknown[], wrap: (id: string, body: Body) => Body): unknown {
  const id = `${suite}${count++}.`;
  const isWanted = wanted?.split(',').some((each) => each.startsWith(id) || id.startsWith(each)) ?? true;
  return isWanted ? original(`${id} ${args[0]}`, ...args.slice(1, -1), wrap(id, args.at(-1) as Body)) : undefined;
}

function inSuite(id: string, body: Body): Body {
  return (...args) => {
    const outer = { suite, count };
    [suite, count] = [id, 0];
    const result = body(...args);
    ({ suite, count } = outer);
    return result;
  };
}

function recorded(id: string, body: Body): Body {
  if (folder === undefined) {
    return body;
  }
  return async (context) => {
    if (isLoading) {
      isLoading = false;
      write(folder, '', performance.now());
    }
    mkdirSync((process.env['NODE_V8_COVERAGE'] = join(folder, `case-${id}`)), { recursive: true });
    const startMs = performance.now();
    await body(context);
    write(folder, id, performance.now() - startMs);
  };
}

/** Writes what was executed since the last call. */
function write(folder: string, id: string, durationMs: number): void {
  session.post('Profiler.takePreciseCoverage', (_, coverage) => {
    const result = coverage.result.filter(({ url }) => url.includes('/build/'));
    appendFileSync(join(folder, 'cases.jsonl'), `${JSON.stringify({ id, durationMs, result })}\n`);
  });
}
