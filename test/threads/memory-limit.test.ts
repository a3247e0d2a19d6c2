import assert from 'node:assert/strict';
import { totalmem } from 'node:os';
import { describe, it } from 'node:test';
import { findMemoryLimit, heap } from '../../src/threads/mod.ts';

const MIB = 1024 ** 2;
const SLICE = {
  '/proc/self/cgroup': '0::/shop.slice/members.slice/shop-0.service\n',
  '/sys/fs/cgroup/shop.slice/memory.max': `${600 * MIB}\n`,
  '/sys/fs/cgroup/shop.slice/members.slice/memory.max': `${800 * MIB}\n`,
  '/sys/fs/cgroup/shop.slice/members.slice/shop-0.service/memory.max': 'max\n',
};

describe('The memory limit of a process', () => {
  const cases: Array<[name: string, stated: string, own: number, files: Record<string, string>, mib?: number]> = [
    ['is the lowest of its enclosing groups', '', 0, SLICE, 600],
    ['is its own if that is lower', '', 500 * MIB, SLICE, 500],
    [
      'is found in groups of version 1',
      '',
      2 ** 63,
      {
        '/proc/self/cgroup': '5:cpu:/other\n4:blkio,memory:/pod/member\n0::/\n',
        '/sys/fs/cgroup/memory/other/memory.limit_in_bytes': `${200 * MIB}`,
        '/sys/fs/cgroup/memory/pod/memory.limit_in_bytes': `${700 * MIB}`,
        '/sys/fs/cgroup/memory/pod/member/memory.limit_in_bytes': '9223372036854771712',
      },
      700,
    ],
    ['is found at the root of a container', '', 0, { ...SLICE, '/sys/fs/cgroup/memory.max': `${300 * MIB}` }, 300],
    ['is not hidden by one that cannot be enforced', '', MIB, SLICE, 600],
    ['can be stated where it is invisible', '512m', 0, {}, 512],
    ['can be lifted', `${totalmem()}`, 0, SLICE],
    ['does not follow a mistyped value', '2GB', 0, SLICE, 600],
    ['is missing on a system without groups', '', 0, {}],
  ];
  for (const [name, stated, own, files, mib] of cases) {
    it(name, (test) => {
      test.mock.method(process, 'constrainedMemory', () => own);
      assert.equal(
        findMemoryLimit(stated, (path) => files[path]),
        mib && mib * MIB,
      );
    });
  }

  it('bounds the room for a copy, whatever the machine has free', (test) => {
    test.after(() => delete process.env['AERON_MEMORY_LIMIT']);
    process.env['AERON_MEMORY_LIMIT'] = '500m';
    const usage = test.mock.method(process, 'memoryUsage', () => ({ arrayBuffers: 100 * MIB, heapUsed: 20 * MIB }));
    Object.assign(usage, { rss: () => 400 * MIB });
    assert.equal(heap.room, 100 * MIB);
    assert.equal(heap.lackOfMemory(), 'it needs about 240 MiB, and 100 MiB are free');
    assert.equal(heap.lackOfMemory(150 * MIB), 'it needs about 150 MiB, and 100 MiB are free');
    assert.equal(heap.lackOfMemory(70 * MIB), undefined);
  });
});
