import assert from 'node:assert/strict';
import { it } from 'node:test';
import { MemberDirectory } from '../../src/cluster/files/mod.ts';
import type { AnyService } from '../../src/kit/definition/mod.ts';
import { newRunningHandler, runningObserver, watchHandlers } from '../../src/kit/member/handler-watch.ts';
import { defineService } from '../../src/kit/mod.ts';
import type { Platform } from '../../src/platform/mod.ts';

it('A handler that does not return is reported by another thread', () => {
  const warnings: string[] = [];
  let next: (() => void) | undefined;
  // The thread that has launched the member.
  const platform = {
    environment: { warn: (text: string) => warnings.push(text) },
    scheduler: {
      after(_delayMs: number, callback: () => void) {
        next = callback;
        return {
          cancel() {
            next = undefined;
          },
        };
      },
    },
  } as unknown as Platform;
  const pass = (seconds: number) => {
    for (let i = 0; i < seconds; i++) {
      next!();
    }
  };

  const service = defineService({
    name: 'slow',
    state: () => ({}),
    commands: { quick() {}, think() {} },
  }) as unknown as AnyService;
  const running = newRunningHandler();
  const observer = runningObserver(running);
  const run = (name: string, seconds = 0) => {
    observer.onBegin?.(`command '${name}'`, undefined, 8352, 3);
    pass(seconds);
    observer.onEnd?.(undefined, false);
  };
  const end = watchHandlers(service, running, platform, {
    directory: new MemberDirectory(platform.files, '/data/slow-0'),
    members: ['a:9000'],
    limitMs: () => 30_000,
  });

  run('quick');
  pass(20);
  for (let i = 0; i < 5; i++) {
    run('think', 4);
  }
  assert.deepEqual(warnings, []);
  run('think', 20);
  assert.equal(warnings.length, 1);
  assert.match(warnings[0]!, /^command 'think' of service 'slow' has not returned for 5 s, and blocks this member/);
  assert.match(warnings[0]!, /write 8352\.3 into a file skipped-calls .* \/data\/slow-0\/skipped-calls$/);
  end();
  assert.equal(next, undefined);
});
