import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { type ConsoleView, patched } from '../../../src/console/view/mod.ts';
import { connect, defineService, runEffects } from '../../../src/kit/mod.ts';
import { serve } from '../../kit/bundled-serve.ts';
import { till } from '../../kit/effects/till.ts';
import { MemberProcesses } from '../../kit/member-processes.ts';
import { type Fees, feesRelease } from '../../kit/releases/fees.ts';
import { ownPorts } from '../../ports.ts';
import { Place } from '../../robustness/place.ts';
import { issue, MEMBER } from '../../security/keys.ts';
import type { SERVED_CAUSES } from './remedies.ts';

const PATIENCE_MS = 120_000;
const credentials = JSON.stringify(issue('operator:ops'));

/** The real commands, for the members in one directory. */
class Tools {
  readonly place = new Place();
  readonly cluster: MemberProcesses;
  #url: Promise<string> | undefined;

  constructor(test: TestContext, size: number) {
    test.after(() => this.place.clear());
    this.cluster = new MemberProcesses(this.place, size);
  }

  start(...words: string[]) {
    return this.place.aeron(words, { AERON_CREDENTIALS: credentials });
  }

  async run(...words: string[]): Promise<void> {
    const child = this.start(...words);
    assert.equal(await child.exit(PATIENCE_MS), 0, child.output);
  }

  /** Runs the command that an advice names. */
  follow(advice: string): Promise<void> {
    return this.run(
      .../run `aeron (.*?)`/i.exec(advice)![1]!.replace('<members>', this.cluster.members.join()).split(' '),
    );
  }

  /** Checks that all three tools show a finding with the same advice, and that none does after the remedy. */
  async check(cause: (typeof SERVED_CAUSES)[number], sentence: RegExp, remedy: (advice: string) => Promise<unknown>) {
    const [advice] = await this.untilConsoleShows(sentence, 1);
    assert.deepEqual(await this.#adviceOfCommands(cause), [advice, advice]);
    await remedy(advice!);
    await this.untilConsoleShows(sentence, 0);
    assert.deepEqual(await this.#adviceOfCommands(cause), [undefined, undefined]);
  }

  #adviceOfCommands(cause: string) {
    return Promise.all(
      ['doctor', 'explain'].map(async (command) => {
        const child = this.place.aeron([command, '--json', this.cluster.dir]);
        await child.exit(PATIENCE_MS);
        return JSON.parse(child.output).findings.find((each: { cause?: string }) => each.cause === cause)?.advice;
      }),
    );
  }

  async untilConsoleShows(sentence: RegExp, count: number): Promise<string[]> {
    this.#url ??= this.place
      .aeron(['console', '--listen', '127.0.0.1:0', this.cluster.dir])
      .line(/^The console is at /, PATIENCE_MS);
    const url = new URL('/live', /http:\S+/.exec(await this.#url)![0]);
    let text = '';
    let view: ConsoleView | undefined;
    const { body } = await fetch(url, { signal: AbortSignal.timeout(PATIENCE_MS) });
    for await (const part of body!.pipeThrough(new TextDecoderStream())) {
      const events = (text + part).split('\n\n');
      text = events.pop()!;
      for (const event of events) {
        view = patched(view, JSON.parse(event.slice('data: '.length))) as ConsoleView;
      }
      const shown = view?.findings?.filter((each) => sentence.test(each.text));
      if (shown?.length === count) {
        return shown.map(({ advice }) => advice);
      }
    }
    assert.fail('the console has exited');
  }
}

describe('The commands doctor, explain and console show the same finding until its advice is followed', () => {
  it('for effects', async (test) => {
    const tools = new Tools(test, 1);
    const { members, dir } = tools.cluster;
    await using _member = await serve(till, { member: 0, members, dir, credentials: JSON.stringify(MEMBER) });
    await using shop = await connect<typeof till>({ members, credentials });
    let isDown = true;
    const effects = { charge: () => (isDown ? Promise.reject(new Error('the provider is down')) : 'paid') };

    await tools.run('effects', members.join(), 'pause');
    await shop.buy();
    await tools.check('paused effects', /are paused: an operator/, (advice) => tools.follow(advice));
    await tools.check('missing worker', /^No worker runs the 'charge'/, async (advice) => {
      assert.match(advice, /runEffects/);
      const worker = await runEffects({ members, credentials: JSON.stringify(issue('worker:pay')), effects });
      tools.place.onClear(() => worker.close());
    });
    await tools.check('failed effects', /^1 'charge' effect of till gave up/, (advice) => {
      isDown = false;
      return tools.follow(advice);
    });
    await shop.breakOutcomes(true);
    await shop.buy();
    await tools.check('kept outcomes', /cannot be applied/, async (advice) => {
      await shop.breakOutcomes(false);
      await tools.follow(advice);
    });
    assert.deepEqual(await shop.ended(), [
      [1, 'paid'],
      [2, 'paid'],
    ]);
  });

  it('for timers', async (test) => {
    const tools = new Tools(test, 1);
    const { members, dir } = tools.cluster;
    const notes = defineService({
      name: 'notes',
      limits: { maxStateLength: 20_000 },
      state: () => ({ text: '' }),
      timers: {
        extend(state, length: number) {
          state.text += 'x'.repeat(length);
        },
      },
      commands: {
        write(state, length: number) {
          state.text = 'x'.repeat(length);
        },
        extendSoon: (_state, length: number, context) => context.after(1, 'extend', length),
      },
    });
    await using _member = await serve(notes, { member: 0, members, dir });
    await using client = await connect<typeof notes>({ members });
    await client.write(15_000);
    await client.extendSoon(10_000);
    const waits = /^1 run of timer 'extend' of service 'notes' failed with STATE_TOO_LARGE, and will be retried/;
    await tools.check('failed timers', waits, (advice) => {
      assert.match(advice, /^Make room/);
      return client.write(0);
    });
    await client.extendSoon(-1);
    await tools.untilConsoleShows(/^1 run of timer 'extend' .* HANDLER_FAILED, and will be retried/, 1);
  });

  it('for a release that hangs', async (test) => {
    const tools = new Tools(test, 1);
    const { members, dir, processes } = tools.cluster;
    const RELEASE = join(dir, 'fees.release');
    writeFileSync(RELEASE, feesRelease(1, { parts: 'commands: { pay: () => 1, remind() { for (;;); } },' }).bytes);
    const start = () =>
      tools.cluster.start(0, 'releases/member-main', { RELEASE, AERON_CREDENTIALS: JSON.stringify(MEMBER) });
    await start();
    await using client = await connect<Fees>({ members, credentials, giveUpAfter: '5m' });
    const skipped = assert.rejects(client.remind(), { code: 'CALL_SKIPPED' });
    await tools.check('busy service', /busy with command 'remind'/, async (advice) => {
      assert.match(advice, /the members log an `aeron skip` command.*interrupts the call/);
      const warning = await processes[0]!.line(/has not returned/, PATIENCE_MS);
      const skip = tools.start(.../'aeron (skip .*?)'/.exec(warning)![1]!.split(' '));
      assert.equal(await skip.exit(PATIENCE_MS), 0, skip.output);
      await skipped;
    });
    assert.equal(await client.pay(), 1);
    await tools.check('suspended handler', /no longer runs command 'remind'/, (advice) => {
      assert.match(advice, /^Deploy a fix/);
      writeFileSync(RELEASE, feesRelease(1).bytes);
      return tools.run('deploy', members.join(), RELEASE, '--no-compare');
    });
    await client.remind();
  });

  it('for an address that the system refuses', { skip: process.platform !== 'linux' }, async (test) => {
    const tools = new Tools(test, 2);
    const { members, processes } = tools.cluster;
    const right = members[1];
    Reflect.set(members, 1, `127.255.255.255:${ownPorts() + 20}`);
    await tools.cluster.start(0);
    await tools.check('refused datagram', /failed to send datagram to 127\.255/, async (advice) => {
      assert.match(advice, /^Check the address/);
      await processes[0]!.kill('SIGKILL');
      Reflect.set(members, 1, right);
      await tools.cluster.start(0);
    });
  });
});

it('A directory in use is found by explain in the output of the second process, which starts once the first has stopped', async (test) => {
  const tools = new Tools(test, 1);
  const { dir, processes } = tools.cluster;
  await tools.cluster.start(0);
  const first = processes[0]!;
  const explainOutput = async () => {
    writeFileSync(join(dir, 'output'), processes[0]!.output);
    const child = tools.start('explain', dir, join(dir, 'output'));
    await child.exit(PATIENCE_MS);
    return child.output;
  };
  await assert.rejects(tools.cluster.start(0));
  assert.match(await explainOutput(), /its directory is in use.*-> Stop that process/s, processes[0]!.output);
  await first.kill('SIGKILL');
  await tools.cluster.start(0);
  assert.doesNotMatch(await explainOutput(), /its directory is in use/);
});
