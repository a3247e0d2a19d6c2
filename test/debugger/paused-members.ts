import assert from 'node:assert/strict';
import { join } from 'node:path';
import { it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { ROOT } from '../../scripts/run.ts';
import { SourceProject } from '../dev/source-project.ts';
import { Child } from '../interop/child.ts';
import { ownPorts } from '../ports.ts';
import { InspectorClient } from './inspector-client.ts';

const FILES = {
  'kit.js': `import { defineService } from 'aeron-ts/kit';
    export const counter = defineService({ name: 'counter', state: () => ({ count: 40 }), commands: { add(state) {
      return ++state.count; } }, queries: { get(state) {
      return state.count; } } });`,
  'raw.js': `let count = 40;
    export default { onStart() {}, onTakeSnapshot() {}, onSessionMessage(session) {
      session.offer(Buffer.from(String(++count))); } };`,
  'member.js': `import { serveMember } from 'aeron-ts'; import { serve } from 'aeron-ts/kit'; import { counter } from './kit.js';
    const [kind, address] = process.argv.slice(2);
    const options = { member: 0, members: [address], dir: 'data', credentials: 'credentials/member.key' };
    const member = await (kind === 'serveMember' ? serveMember({ ...options, service: new URL('./raw.js', import.meta.url) })
      : serve(counter, { ...options, ...(kind === 'module' && { module: new URL('./kit.js', import.meta.url) }) }));
    console.log('started');
    await member.closed;`,
  'client.js': `import { connectCluster } from 'aeron-ts'; import { connect } from 'aeron-ts/kit';
    const [kind, address] = process.argv.slice(2);
    const options = { members: [address], credentials: 'credentials/client.key' };
    const client = await (kind === 'serveMember' ? connectCluster(options) : connect(options));
    if (kind === 'serveMember') {
      const replies = client.messages();
      for (let i = 0; i < 2; i++) { await client.send('add'); console.log('answer', String(Buffer.from((await replies.next()).value.data))); }
    } else {
      console.log('answer', await client.add());
      console.log('answer', (await client.get()) + 1);
    }
    await client.close();`,
};

/** Pauses a member that was started with `node --inspect` in two calls, the first time for `pauseMs`. */
export function testPausedMembers(pauseMs: number): void {
  for (const [index, kind] of ['module', 'definition', 'serveMember'].entries()) {
    it(`ends neither the member nor the waiting call: ${kind}`, async () => {
      using project = new SourceProject(FILES);
      const node = (...words: string[]) => new Child(words.join(' '), process.execPath, words, {}, project.directory);
      assert.equal(await node(join(ROOT, 'build/dist/aeron.js'), 'credentials', 'init').exit(), 0);
      const [address, port] = [`localhost:${ownPorts() + 10 * index}`, ownPorts() + 100 + index];
      const member = node(`--inspect=127.0.0.1:${port}`, 'member.js', kind, address);
      await member.line(/^started/);
      using editor = await InspectorClient.attach(port, true);
      // The thread of the member may attach after the main thread, which has the definition too.
      await sleep(1000);
      for (const line of kind === 'serveMember' ? [3] : [3, 4]) {
        await editor.breakAt(kind === 'serveMember' ? 'raw.js' : 'kit.js', line);
      }
      const client = node('client.js', kind, address);
      for (const [call, ms] of [pauseMs, 2000].entries()) {
        await editor.paused();
        await sleep(ms);
        assert.equal(await editor.evaluate(kind === 'serveMember' ? 'count' : 'state.count'), 40 + call);
        await editor.resume();
        if (call === 0) {
          await client.line(/^answer 41/);
        }
      }
      editor[Symbol.dispose]();
      assert.equal(await client.exit(), 0, client.output);
      assert.match(client.output, /^answer 42/m);
      assert.doesNotMatch(member.output, /aeron skip|has been blocked|interrupted/);
      assert.equal(await member.kill('SIGTERM'), 0);
    });
  }
}
