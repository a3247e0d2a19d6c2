import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { it } from 'node:test';
import { loadRelease } from '../../src/kit/code/release/mod.ts';
import { connect, type Service } from '../../src/kit/mod.ts';
import { deployWith } from '../../src/operations/deploy.ts';
import { restore } from '../../src/operations/mod.ts';
import { serve, standby } from '../kit/bundled-serve.ts';
import { feesRelease } from '../kit/releases/fees.ts';
import { ownPorts } from '../ports.ts';
import { issue, MEMBER } from './keys.ts';
import { VISITOR } from './wallets.ts';

type Fees = Service<unknown, object, { who(): string }>;

const WHO = '(state, input, ctx) => String.fromCharCode(...ctx.caller.principal)';
const OPEN = feesRelease(1, { parts: `queries: { who: ${WHO} }` });
const GUARDED = feesRelease(1, { parts: `queries: { who: { access: 'operator', handle: ${WHO} } }` });
const REFUSAL = { code: 'INVALID_CREDENTIALS', message: /AERON_ALLOW_UNSECURED=true/ };

it('A secured member and its standby', async (t) => {
  const dir = mkdtempSync(join(tmpdir(), 'aeron-secured-'));
  t.after(() => rmSync(dir, { recursive: true, force: true }));
  const module = join(dir, 'fees.release');
  writeFileSync(module, OPEN.bytes);
  const members = [`localhost:${ownPorts()}`];
  const options = { member: 0, members, dir };
  const openStandby = (credentials?: string) =>
    standby(loadRelease(OPEN) as Service as Fees, { members, module, credentials, dir: join(dir, 'standby') });

  await t.test('apply rules that are deployed later', async () => {
    const credentials = JSON.stringify(issue('operator:ops'));
    await using _member = await serve(module, { ...options, credentials: JSON.stringify(MEMBER) });
    await using client = await connect<Fees>({ members, credentials });
    await using copy = await openStandby(credentials);
    assert.equal(await copy.who(undefined, VISITOR), '');
    await deployWith(client, GUARDED, { onCopy: false });
    assert.equal(await copy.who(), 'aeron:operator:standby');
    await assert.rejects(copy.who(undefined, VISITOR), { code: 'FORBIDDEN_CALL' });
    await deployWith(client, OPEN, { onCopy: false });
    assert.equal(await copy.who(), '');
  });

  await t.test('refuse to start with missing or empty credentials', async (step) => {
    await assert.rejects(serve(module, options), REFUSAL);
    await assert.rejects(openStandby(), REFUSAL);
    await restore({ from: join(dir, 'fees-0'), to: join(dir, 'restored', 'fees-0') });
    process.env['AERON_CREDENTIALS'] = '';
    step.after(() => delete process.env['AERON_CREDENTIALS']);
    await assert.rejects(serve(module, options), REFUSAL);
    await assert.rejects(serve(module, { ...options, dir: join(dir, 'restored') }), REFUSAL);
  });

  await t.test('run unsecured after one start that allows it', async () => {
    writeFileSync(join(dir, `${GUARDED.hash}.release`), GUARDED.bytes);
    process.env['AERON_ALLOW_UNSECURED'] = 'true';
    for (let start = 0; start < 2; start++) {
      await using _member = await serve(module, options);
      await using copy = await openStandby();
      delete process.env['AERON_ALLOW_UNSECURED'];
      assert.equal(await copy.who(), '');
    }
  });
});
