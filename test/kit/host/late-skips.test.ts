import assert from 'node:assert/strict';
import { it } from 'node:test';
import { defineService } from '../../../src/kit/mod.ts';
import { HostedService } from './hosted-service.ts';

it('an empty member skips the calls that it learns of after its service has started', () => {
  const counter = defineService({ name: 'counter', state: () => ({ n: 0 }), commands: { add: (state) => ++state.n } });
  const earlier = new HostedService(counter).begin();
  earlier.result('add');
  const member = new HostedService(counter).start();
  member.platform.files.writeWhole('/data/skipped-calls', new TextEncoder().encode(`${earlier.cluster.logPosition}.0`));
  member.term();
  member.open();
  member.commit();
  member.takeSent();
  assert.match(String(member.result('add')), /^CALL_SKIPPED/);
});
