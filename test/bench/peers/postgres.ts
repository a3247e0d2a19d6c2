import { execFileSync } from 'node:child_process';
import { chownSync, realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import pg from 'pg';
import type { Stage } from '../../interop/stage.ts';
import { freePort } from '../../ports.ts';
import { DISK } from '../start-program.ts';
import { type CounterCluster, type Peer, until } from './peer.ts';
import { ACCOUNTS, OPENING_BALANCE } from './workload.ts';

const CONNECTIONS = 16;
/** Free space in each page keeps updates out of the index. Locking the lower id first prevents deadlocks. */
const SCHEMA = `
  CREATE TABLE accounts (id int PRIMARY KEY, balance bigint NOT NULL CHECK (balance >= 0)) WITH (fillfactor = 50);
  INSERT INTO accounts SELECT generate_series(0, ${ACCOUNTS - 1}), ${OPENING_BALANCE};
  ANALYZE accounts;
  CREATE FUNCTION transfer(source int, target int, amount int) RETURNS void LANGUAGE plpgsql AS $$
  DECLARE
    change int := CASE WHEN source < target THEN -amount ELSE amount END;
  BEGIN
    UPDATE accounts SET balance = balance + change WHERE id = least(source, target);
    UPDATE accounts SET balance = balance - change WHERE id = greatest(source, target);
  END $$`;
/** Postgres refuses to run as root. */
const NOBODY = 65534;
const AS_USER = process.getuid?.() === 0 ? ['setpriv', `--reuid=${NOBODY}`, `--regid=${NOBODY}`, '--clear-groups'] : [];

/** A primary with two standbys, one of which has synced a transaction before it is acknowledged. Nothing replaces a dead primary. */
export const postgres: Peer<CounterCluster> = {
  name: 'Postgres',
  isSynced: true,
  window: CONNECTIONS,
  program: 'postgres',
  start: async (stage, program) => {
    const { members, pool, close } = await startPostgres(stage, program, CONNECTIONS);
    await pool.query(SCHEMA);
    // Otherwise the files of the new databases would be written back during the measurement.
    execFileSync('sync');
    const balanceOf = async (name: string, text: string): Promise<number> =>
      Number((await pool.query<{ balance: string }>({ name, text })).rows[0]!.balance);
    return {
      members,
      // Each connection has a process of its own.
      pids: () =>
        execFileSync('pgrep', ['-P', members.map(({ pid }) => pid).join()], { encoding: 'utf8' })
          .trim()
          .split('\n')
          .map(Number),
      transfer: ({ from, to, amount }) =>
        pool.query({ name: 'transfer', text: 'SELECT transfer($1, $2, $3)', values: [from, to, amount] }),
      increment: () =>
        balanceOf('increment', 'UPDATE accounts SET balance = balance + 1 WHERE id = 0 RETURNING balance'),
      count: () => balanceOf('count', 'SELECT balance FROM accounts WHERE id = 0'),
      balances: async () => {
        const { rows } = await pool.query<{ balance: string }>('SELECT balance FROM accounts ORDER BY id');
        return rows.map(({ balance }) => Number(balance));
      },
      close,
    };
  },
};

/**
 * Resolves when both standbys follow.
 * @param tuning further settings of all three servers, as `name=value`
 */
export async function startPostgres(
  stage: Stage,
  program: string,
  connections: number,
  tuning: readonly string[] = [],
) {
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
    return stage.program(
      `postgres ${id}`,
      ...commandOf('postgres', '-D', data, ...settings, ...tuning.flatMap((each) => ['-c', each])),
    );
  };
  const primary = startMember(0, 'initdb', '-A', 'trust');
  const options = { host: '127.0.0.1', port, user: 'bench', database: 'postgres' };
  const pool = new pg.Pool({ ...options, max: connections, idleTimeoutMillis: 0 });
  pool.on('error', () => {});
  await until('the start of Postgres', () => pool.query('SELECT 1'));
  const source = ['-h', '127.0.0.1', '-p', `${port}`, '--checkpoint=fast', '--write-recovery-conf'];
  const members = [primary, ...[1, 2].map((id) => startMember(id, 'pg_basebackup', ...source))];
  await until('the standbys of Postgres', async () => {
    const { rowCount } = await pool.query("SELECT 1 FROM pg_stat_replication WHERE sync_state = 'quorum'");
    return rowCount === 2 || undefined;
  });
  const close = async () => {
    await pool.end();
    // Unlike SIGKILL, this ends the other processes of a server too, and frees its shared memory.
    await Promise.all(members.map((member) => member.kill('SIGQUIT')));
  };
  return { members, pool, close };
}
