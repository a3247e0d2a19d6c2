import assert from 'node:assert/strict';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, describe, it } from 'node:test';
import { fileURLToPath } from 'node:url';
import { connect } from '../../../src/kit/mod.ts';
import { ClusterAdmin } from '../../../src/operations/mod.ts';
import type { Child } from '../../interop/child.ts';
import { MemberProcesses } from '../../kit/member-processes.ts';
import { type Bank, buildBank } from '../../kit/releases/bank-project.ts';
import { Place } from '../../robustness/place.ts';
import { issue, MEMBER } from '../../security/keys.ts';

const ROWS = Number(process.env['TRANSFER_ROWS'] ?? 20_000);
const PATIENCE_MS = 240_000;
const IMPORTS = `import { table } from 'aeron-ts/kit'; import { z } from '${fileURLToPath(import.meta.resolve('zod'))}';
  const orders = table(z.object({ id: z.number(), pin: z.string(), cents: z.bigint(), at: z.date() }), { key: 'id', unique: { byPin: 'pin' } });`;
const PARTS = `state: () => ({ orders }), hidden: ['pin'], queries: { size: (s) => s.orders.size },
  commands: { remove: (s, id) => s.orders.delete(id) }`;

describe('aeron import and aeron export', () => {
  const place = new Place();
  after(() => place.clear());

  it('move each row once, although the importer and the leader are killed', async (context) => {
    const cluster = new MemberProcesses(place, 3);
    const { members, dir } = cluster;
    const credentials = JSON.stringify(issue('operator:ops'));
    const RELEASE = await buildBank(join(dir, 'bank.release'), PARTS, undefined, IMPORTS);
    const start = (id: number): Promise<void> =>
      cluster.start(id, 'releases/member-main', { RELEASE, AERON_CREDENTIALS: JSON.stringify(MEMBER) });
    await Promise.all([0, 1, 2].map(start));
    await using client = await connect<Bank>({ members, credentials });
    const aeron = (line: string, key: string = credentials): Child =>
      place.aeron(
        line.split(' ').map((word) => word.replace('~', dir)),
        { AERON_CREDENTIALS: key },
      );
    const outputOf = async (child: Child, code: number = 0): Promise<string> => {
      assert.equal(await child.exit(PATIENCE_MS), code, child.output);
      context.diagnostic(child.output.slice(0, 600));
      return child.output;
    };
    const untilSize = async (least: number, importer: Child): Promise<void> => {
      while (((await client['size']!()) as number) < least) {
        assert.ok(!importer.ended, importer.output);
      }
    };
    const lines = Array.from({ length: ROWS }, (_, id) => `${id},secret${id},${-id},${new Date(id).toJSON()}\r\n`);
    const fileFrom = (first: number): string => `\ufeffid,pin,cents,at\r\n${lines.slice(first).join('')}`;
    writeFileSync(join(dir, 'in.csv'), fileFrom(0));
    const importing = `import orders ~/in.csv --members ${members}`;
    const clientKey = JSON.stringify(issue('client:shop'));
    assert.match(await outputOf(aeron(importing, clientKey), 1), /operator's key/);
    await outputOf(aeron(`export orders ~/refused.csv --members ${members}`, clientKey), 1);

    const first = aeron(importing);
    await untilSize(ROWS / 5, first);
    await first.kill('SIGKILL');
    await client['remove']!(0);
    // The export starts from this snapshot, and can apply the later batches only if it has the progress.
    await new ClusterAdmin({ members, credentials }).snapshot();
    const second = aeron(importing);
    await untilSize(ROWS / 2, second);
    const { leader } = cluster;
    await cluster.processes[leader]!.kill('SIGKILL');
    assert.match(await outputOf(second), /Imported [1-9].* Skipped [1-9]/);

    assert.match(
      await outputOf(aeron(`export orders ~/out.csv --with-hidden --members ${members}`)),
      /at position \d+/,
    );
    assert.ok(readFileSync(join(dir, 'out.csv'), 'utf8') === fileFrom(1));
    const survivor = `~/bank-${cluster.leader}`;
    assert.match(await outputOf(aeron(`export orders ~/out.jsonl --dir ${survivor}`)), /left out: pin/);
    assert.doesNotMatch(readFileSync(join(dir, 'out.jsonl'), 'utf8'), /secret/);
    assert.deepEqual(
      readdirSync(dir).filter((name) => /refused|partial/.test(name)),
      [],
    );
    writeFileSync(join(dir, 'fix.csv'), 'id,cents,pin\n1,777,secret-new\n');
    const replacing = `import orders ~/fix.csv --replace --members ${members}`;
    const unconfirmed = await outputOf(aeron(replacing), 1);
    assert.match(unconfirmed, /pin: \(hidden\) -> \(hidden\).*cents: -1n -> 777n.*add --yes/s);
    assert.doesNotMatch(unconfirmed, /secret/);
    assert.match(await outputOf(aeron(`${replacing} --yes`)), /Replaced 1 row and added 0 rows/);
    writeFileSync(join(dir, 'forms.csv'), ',id,cents,at\n7,2,(5),46053\n');
    const forms = `import orders ~/forms.csv --replace --members ${members} --skip unnamed --null none --dates at=`;
    assert.match(await outputOf(aeron(`${forms}excel`), 1), /--dates has 'at=excel'/);
    assert.match(await outputOf(aeron(`${forms}serial1900`), 1), /-2n -> -5n.* -> .*2026-01-31T00:00/s);
    const changes = await outputOf(aeron(`history ${survivor} orders.get(1).cents`));
    assert.match(changes, /aeron:import.*777n/s);
    const history = await outputOf(aeron(`history ${survivor} --limit 3`));
    assert.match(history, /operator:ops.*aeron:import/);
    assert.doesNotMatch(history + changes, /secret/);
    assert.doesNotMatch(cluster.processes.map(({ output }) => output).join(), /MEMBERS_DIFFER|HANDLER_FAILED/);
  });
});
