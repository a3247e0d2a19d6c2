import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { it } from 'node:test';

/** An x64 processor cannot show a missing barrier, so this checks the operations on which the argument in the source rests. */
it('On arm64, a fence is a store-release and then a load-acquire, before a publishing store and after its load', () => {
  const program = `
    Object.defineProperty(process, 'arch', { value: 'arm64' });
    const { AtomicBuffer } = await import('${new URL('../../src/agrona/buffers/atomic-buffer.js', import.meta.url)}');
    const buffer = AtomicBuffer.allocate(8);
    const seen = [];
    for (const name of ['store', 'load']) {
      Atomics[name] = () => seen.push(name + ' at ' + buffer.i32[0]++);
    }
    buffer.putInt64Release(0, 10);
    seen.push('read ' + buffer.getInt64Volatile(0));
    console.log(seen.join());`;
  const output = execFileSync(process.execPath, ['--input-type=module', '-e', program], { encoding: 'utf8' });
  assert.equal(output, 'store at 0,load at 1,store at 10,load at 11,read 10\n');
});
