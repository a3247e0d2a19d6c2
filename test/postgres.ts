import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chownSync, existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import pg from 'pg';

const DEBIAN = '/usr/lib/postgresql';
const NOBODY = 65534;
const BIN = [
  ...(existsSync(DEBIAN) ? readdirSync(DEBIAN).map((version) => join(DEBIAN, version, 'bin')) : []),
  ...(process.env['PATH'] ?? '').split(delimiter),
].find((folder) => existsSync(join(folder, 'initdb')));

/** The option `skip` of a test that needs Postgres. */
export const WITHOUT_POSTGRES = BIN === undefined && !process.env['CI'] && 'needs Postgres: apt install postgresql';

/** Starts a private Postgres server on a Unix socket. */
export async function startPostgres() {
  const dir = mkdtempSync(join(tmpdir(), 'pg-'));
  // Postgres does not run as root.
  const options = { cwd: dir, ...(process.getuid?.() === 0 && { uid: NOBODY, gid: NOBODY }) };
  if (options.uid !== undefined) {
    chownSync(dir, NOBODY, NOBODY);
  }
  execFileSync(
    join(BIN!, 'initdb'),
    ['-D', 'data', '-U', 'test', '-A', 'trust', '-E', 'UTF8', '--no-locale', '--no-sync'],
    options,
  );
  const url = `postgres://test@localhost:5432/postgres?host=${encodeURIComponent(dir)}`;
  const pool = new pg.Pool({ connectionString: url }).on('error', () => {});
  let stop = async () => {};
  const start = async () => {
    const server = spawn(join(BIN!, 'postgres'), ['-D', 'data', '-k', dir, '-h', '', '-p', '5432', '-F'], options);
    const exited = once(server, 'exit');
    let output = '';
    server.stderr.on('data', (text) => (output += text));
    stop = async () => {
      server.kill('SIGINT');
      await exited;
    };
    while (!(await pool.query('SELECT 1').catch(() => false))) {
      if (server.exitCode !== null) {
        throw new Error(`Postgres has exited: ${output}`);
      }
      await setTimeout(20);
    }
  };
  await start();
  const dispose = async () => {
    await pool.end();
    await stop();
    rmSync(dir, { recursive: true, force: true });
  };
  return { url, pool, start, stop: () => stop(), [Symbol.asyncDispose]: dispose };
}
