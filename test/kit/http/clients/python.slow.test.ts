import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { it } from 'node:test';
import { fromJson } from 'aeron-ts/kit/http';
import { pythonGenerator, skipWithout } from '../../../../scripts/client-generators.ts';
import { ROOT } from '../../../../scripts/run.ts';
import { Gateways, PROGRAMS, SERVICES } from './gateways.ts';

const IMPORTS = `import contextlib, httpx, json, time, uuid
from ledger import Client
from ledger.api.commands import transfer
from ledger.models import TaggedBigInt, TransferInput
`;

it('generated Python clients', { skip: skipWithout('python') }, async (test) => {
  const gateways = await Gateways.start(test);
  const python = join(pythonGenerator(), 'python');
  for (const name of SERVICES) {
    const words = ['generate', '--path', `${name}.json`, '--meta', 'none', '--output-path', name, '--fail-on-warning'];
    await gateways.run(python, ['-m', 'openapi_python_client', ...words], { PATH: pythonGenerator() });
  }

  await test.test('buy seats and transfer money, with exact amounts', () =>
    gateways.assertStory(python, [join(PROGRAMS, 'story.py')], { PYTHONPATH: gateways.directory }),
  );

  await test.test('transfer once with the loop of docs/build/http-gateway.md, although answers are lost', async () => {
    const [, loop] = /^```python\n(.*?)^```$/ms.exec(readFileSync(join(ROOT, 'docs/build/http-gateway.md'), 'utf8'))!;
    const url = `${gateways.origin}/ledger`;
    const balance = async (): Promise<bigint> => {
      const request = { method: 'POST', body: '{"account":"bob"}', headers: { 'Content-Type': 'application/json' } };
      return fromJson(await (await fetch(`${url}/balance`, request)).text()) as bigint;
    };
    const before = await balance();
    gateways.losses.push('connection', 'login', 'status');
    await gateways.run(python, ['-c', IMPORTS + loop!.replace('http://localhost:8080', url)]);
    assert.deepEqual([(await balance()) - before, gateways.losses], [123_456_789n, []]);
  });
});
