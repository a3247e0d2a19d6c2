import { execFileSync } from 'node:child_process';
import { chownSync, realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { freePort } from '../../ports.ts';
import { DISK } from '../start-program.ts';
import { loadClient, type Peer, until, VALUE } from './peer.ts';

interface Pool {
  on(event: 'error', handler: () => void): void;
  query(query: string | { name: string; text: string; values: string[] }): Promise<{ rowCount: number }>;
  end(): Promise<void>;
}

const CONNECTIONS = 50;
/** Postgres refuses to run as root. */
const NOBODY = 65534;
const AS_USER = process.getuid?.() === 0 ? ['setpriv', `--reuid=${NOBODY}`, `--regid=${NOBODY}`, '--clear-groups'] : [];

/** A primary with two standbys, one of which has synced a transaction before it is acknowledged. Nothing replaces a dead primary. */
export const postgres: Peer = {
  name: 'Postgres, INSERT',
  syncs: 'yes',
  timeout: 'takes another tool',
  program: 'postgres',
  start: async (stage, program) => {
    const commandOf = (name: string, ...args: string[]): [string, string[]] => {
      const [first, ...rest] = [...AS_USER, join(dirname(realpathSync(program)), name), ...args];
      return [first!, rest];
    };
    const port = freePort();
    const startMember = (id: number, tool: string, ...args: string[]) => {
      const data = stage.directory(DISK);
      if (AS_USER.length > 0) {
        chownSync(dirname(data), NOBODY, NOBODY);
      }
      execFileSync(...commandOf(tool, '-D', data, '-U', 'bench', '--no-sync', ...args), { cwd: '/' });
      const settings = ['-p', `${id === 0 ? port : freePort()}`, '-k', '', '-c', 'synchronous_standby_names=ANY 1 (*)'];
      return stage.program(`postgres ${id}`, ...commandOf('postgres', '-D', data, ...settings));
    };
    const primary = startMember(0, 'initdb', '-A', 'trust');
    const { Pool } = loadClient('pg', '8.16.3') as { Pool: new (options: object) => Pool };
    const options = { host: '127.0.0.1', port, user: 'bench', database: 'postgres' };
    const pool = new Pool({ ...options, max: CONNECTIONS, idleTimeoutMillis: 0 });
    pool.on('error', () => {});
    await until('the start of Postgres', () => pool.query('SELECT 1'));
    const source = ['-h', '127.0.0.1', '-p', `${port}`, '--checkpoint=fast', '--write-recovery-conf'];
    const members = [primary, ...[1, 2].map((id) => startMember(id, 'pg_basebackup', ...source))];
    await until('the standbys of Postgres', async () => {
      const { rowCount } = await pool.query("SELECT 1 FROM pg_stat_replication WHERE sync_state = 'quorum'");
      return rowCount === 2 || undefined;
    });
    await pool.query('CREATE TABLE writes (value text)');
    const insert = { name: 'insert', text: 'INSERT INTO writes VALUES ($1)', values: [VALUE] };
    return {
      members,
      // Each connection has a process of its own.
      pids: () =>
        execFileSync('pgrep', ['-P', members.map(({ pid }) => pid).join()], { encoding: 'utf8' })
          .trim()
          .split('\n')
          .map(Number),
      write: () => pool.query(insert),
      close: async () => {
        await pool.end();
        // Unlike SIGKILL, this ends the other processes of a server too, and frees its shared memory.
        await Promise.all(members.map((member) => member.kill('SIGQUIT')));
      },
    };
  },
};
