import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { ownPorts } from '../../ports.ts';
import { outputOf, WITHOUT_WINE, Wine } from './wine.ts';

const LEFT_OUT: readonly string[] = [
  // Windows has no batch calls, so this suite would repeat the other.
  'without batch calls',
  // Wine 8 does not report ICMP errors reliably. windows-rules-main.ts injects them.
  'are reported to a connected socket',
  // Wine 8 binds a UDP socket to any address, also for node:dgram.
  'that no interface has',
  // Wine keeps the rules of Linux: a socket gets the groups of all others, and loopback has no IPv6 multicast.
  'only the members of its own group',
  'multicast over IPv6',
];

describe('Under Wine', { skip: WITHOUT_WINE }, () => {
  let wine: Wine;
  before(() => {
    wine = new Wine();
  });
  after(() => wine[Symbol.dispose]());

  async function passedIn(program: string, ...options: string[]): Promise<number> {
    const output = await outputOf(wine.start(program, [], ['--test-reporter=spec', ...options]));
    return Number(/ pass (\d+)$/m.exec(output)![1]);
  }

  it('the platform keeps its contract', async () => {
    const options = ['--test-name-pattern=the platform contract', `--test-skip-pattern=${LEFT_OUT.join('|')}`];
    assert.ok((await passedIn('test/platform/native.test.js', ...options)) > 80);
  });

  it('the platform follows the rules of Windows', async () => {
    assert.ok((await passedIn('test/platform/windows-rules-main.js')) > 0);
  });

  it('the command line copes with the shells, paths and editors of Windows', async () => {
    assert.ok((await passedIn('test/cli/windows-habits-main.js')) > 0);
  });

  it("the README's example sells two tickets", async () => {
    assert.match(await outputOf(wine.start('../samples/tickets/kit-main.ts', [`localhost:${ownPorts()}`])), /^98$/m);
  });
});
