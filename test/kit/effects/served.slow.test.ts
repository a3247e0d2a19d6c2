import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, it } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { connect, type EffectAttempt, runEffects, serve } from '../../../src/kit/mod.ts';
import { CredentialFolder } from '../../../src/operations/internal.ts';
import { ownPorts } from '../../ports.ts';
import { Place, until } from '../../robustness/place.ts';
import { till } from './till.ts';

describe('Effects of a secured member', () => {
  const place = new Place();
  afterEach(() => place.clear());

  it('give up on a provider that hangs, can be retried, and wait for an operator after a restore', async () => {
    const root = place.directory();
    const keys = new CredentialFolder(join(root, 'keys'));
    keys.init();
    keys.create('mailer', 'worker');
    const [address, monitor] = [`127.0.0.1:${ownPorts()}`, ownPorts() + 9];
    const members = [address];
    const attempts: (EffectAttempt & { order: number })[] = [];
    let hangs = true;
    let printed: string | undefined;
    const log = (_: object, message: string) => {
      printed ??= /was restored; `aeron (.*)`/.exec(message)?.[1];
    };
    const start = (dir: string) =>
      serve(till, {
        member: 0,
        members,
        monitor,
        logger: { info: log, warn: log, error: log },
        dir: join(root, dir),
        credentials: keys.pathOf('member'),
        module: new URL('./till.js', import.meta.url),
        effects: {
          charge({ order }, attempt) {
            attempts.push({ ...attempt, order });
            return hangs ? new Promise(() => {}) : 'paid';
          },
        },
      });
    const aeron = async (...args: string[]) => {
      const tool = place.aeron(args, { AERON_CREDENTIALS: keys.pathOf('operator') });
      assert.equal(await tool.exit(120_000), 0, tool.output);
      return tool.output;
    };
    const headers = { Authorization: `Bearer ${readFileSync(join(root, 'keys/metrics.token'), 'utf8').trim()}` };
    const untilMetric = async (name: string) => {
      const pattern = new RegExp(`^aeron_kit_effects_${name}{.*effect="charge"} 1$`, 'm');
      while (!pattern.test(await (await fetch(`http://127.0.0.1:${monitor}/metrics`, { headers })).text())) {
        await setTimeout(100);
      }
    };
    const asClient = { members, credentials: keys.pathOf('client') };

    await using original = await start('original');
    await using shop = await connect<typeof till>(asClient);
    const untilEnded = async (client: typeof shop, count: number) => {
      while ((await client.ended()).length < count) {
        await setTimeout(50);
      }
    };
    await assert.rejects((await runEffects({ ...asClient, effects: { mail() {} } })).closed, {
      code: 'FORBIDDEN_CALL',
    });
    await shop.buy();
    await untilMetric('gave_up');
    await until('both attempts are aborted', () => attempts[1]?.signal.reason?.code === 'EFFECT_TIMEOUT');
    assert.deepEqual(await shop.ended(), []);
    assert.match(
      await aeron('effects', address),
      new RegExp(`${attempts[0]!.key} +charge +gave up +2 .*outcome is unknown`),
    );
    await aeron('backup', address, '--to', join(root, 'backups'));
    hangs = false;
    await aeron('effects', address, 'retry');
    await shop.buy();
    await untilEnded(shop, 2);

    const mails: EffectAttempt[] = [];
    const mail = (_to: string, attempt: EffectAttempt) =>
      mails.push(attempt) === 1 ? new Promise(() => {}) : undefined;
    const asWorker = { members, credentials: keys.pathOf('mailer'), effects: { mail } };
    await using closing = await runEffects(asWorker);
    await shop.greet('ada');
    await until('the mail is being sent', () => mails[0]);
    await using successor = await runEffects(asWorker);
    await closing.close();
    await until('the mail is handed over', () => mails[1]);
    assert.deepEqual([mails[0]!.signal.reason.code, mails[1]!.key], ['CLOSED', mails[0]!.key]);
    await successor.close();
    await shop.close();
    await original.close();

    const before = attempts.length;
    assert.match(await aeron('history', join(root, 'original/till-0')), /outcome {2}charge\(.*paid/);
    await aeron('restore', join(root, 'backups'), '--to', join(root, 'restored/till-0'));
    await using _restored = await start('restored');
    await using again = await connect<typeof till>(asClient);
    assert.equal(await again.buy(), 2);
    await untilMetric('paused');
    assert.match(await aeron('effects', address, 'retry'), /paused because the cluster was restored/);
    assert.equal(attempts.length, before);
    await until('the worker says how to resume', () => printed !== undefined);
    await aeron(...printed!.split(' '));
    await untilEnded(again, 2);
    const keyCountOf = (id: number) => new Set(attempts.filter(({ order }) => order === id).map(({ key }) => key)).size;
    assert.deepEqual([keyCountOf(1), keyCountOf(2)], [1, 2]);
  });
});
