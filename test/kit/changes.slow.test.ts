import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, it } from 'node:test';
import { ROOT } from '../../scripts/run.ts';
import { Place } from '../robustness/place.ts';
import { consoleBlocks } from '../samples/console-blocks.ts';
import { ChangingBank } from './changing-bank.ts';

const blocks = consoleBlocks(readFileSync(join(ROOT, 'docs/operate/membership.md'), 'utf8'));

describe('docs/operate/membership.md', () => {
  const place = new Place();
  afterEach(() => place.clear());

  it('changes the leader and the members of a bank, which answers each call once', async () => {
    await using bank = new ChangingBank(place, 4);
    const { cluster } = bank;
    const local = (text: string) =>
      text
        .replace(/\b([a-d]):9000/g, (_, host) => cluster.members['abcd'.indexOf(host)]!)
        .replace('data/', `${cluster.dir}/`);
    const run = (label: string) =>
      bank.measure(label, async () => {
        const { command, output } = blocks.find((block) => block.label === label)!;
        const printed = await bank.aeron(...local(command!).split(' ').slice(2));
        assert(printed.includes(local(output.join('\n'))), `${command} has printed: ${printed}`);
      });
    const JOIN = { JOIN: '1' };
    cluster.listed = 1;
    await Promise.all([cluster.start(0), cluster.start(1, undefined, JOIN), cluster.start(2, undefined, JOIN)]);
    await bank.call(cluster.members.slice(0, 1), 40);
    for (const label of ['add', 'add another', 'list', 'transfer', 'lead']) {
      await run(label);
    }

    await bank.measure('end', () => cluster.processes[0]!.kill('SIGTERM'));
    assert.match(cluster.processes[0]!.output, /oldState=LEADER newState=FOLLOWER/, 'it has handed over');
    const members = [3, 1, 2].map((machine) => cluster.members[machine]).join();
    const replacement = place.node('test/kit/member-main.js', ['0', members, join(cluster.dir, 'd')], JOIN);
    await run('remove');
    await run('replace');
    await assert.rejects(bank.members('add', '1', cluster.members[3]!), /Refused: there is a member 1 at/);

    // The client knows only the member that has gone, and the end of all others ends its session.
    await Promise.all([replacement, ...cluster.processes.slice(1)].map((member) => member.kill('SIGTERM')));
    await Promise.all([cluster.start(1), cluster.start(2)]);
    await bank.end();
  });
});
