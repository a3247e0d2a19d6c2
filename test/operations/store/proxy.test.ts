import assert from 'node:assert/strict';
import { it } from 'node:test';
import { isExempt } from '../../../src/operations/store/proxy.ts';

it('NO_PROXY lists domains, ports, addresses and subnets', () => {
  for (const [host, exempt, proxied] of [
    ['s3.a.test', ['*', 'b, A.test', '.a.test', '*.a.test', 's3.a.test:443'], ['', '3.a.test', 'a.test:80', 's3']],
    ['10.1.2.3', ['10.1.2.3', '10.1.2.3:443', '10.0.0.0/8'], ['2.3', '10.0.0.0/16', '10.0.0.0/99', '::/0']],
    ['fd00::443', ['fd00::443', '[fd00::443]:443', 'fd00::/8'], ['fd00::']],
  ] as const) {
    assert.deepEqual(
      [...exempt, ...proxied].filter((list) => isExempt(list, host, 443)),
      exempt,
    );
  }
});
