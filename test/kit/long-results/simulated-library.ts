import assert from 'node:assert/strict';
import type { AnyService } from '../../../src/kit/definition/mod.ts';
import { type HostOptions, KitService } from '../../../src/kit/host/mod.ts';
import { SimulatedThread } from '../../../src/kit/testing/simulated-thread.ts';
import { Draw } from '../../../src/simulation/internal.ts';
import { SimulatedService } from '../simulated-service.ts';
import { bytesOf, library } from './library.ts';

interface LibraryOptions extends Pick<HostOptions, 'heap'> {
  readonly seed?: number;
  readonly memberCount?: number;
  readonly service?: unknown;
  /** Whether every query exceeds its time on the member, so that a copy answers it. */
  readonly isSlow?: boolean;
  readonly onCopy?: () => void;
}

export function simulatedLibrary(options: LibraryOptions = {}): SimulatedService {
  const { seed = 1, memberCount = 1, service = library, isSlow = false, heap, onCopy } = options;
  const program = service as AnyService;
  const site: SimulatedService = new SimulatedService(program, {
    seed,
    memberCount,
    newService(_, endpoints) {
      const thread = new SimulatedThread(
        Draw.seeded(seed, 'copies'),
        () => site.world.now,
        () => host,
        () => {
          onCopy?.();
          return program;
        },
      );
      thread.runWithin = (_limitMs, task) => {
        isSlow || task();
        return !isSlow;
      };
      const host: KitService = new KitService(
        program,
        endpoints,
        isSlow || onCopy ? thread : undefined,
        heap && { heap },
      );
      return host;
    },
  });
  return site;
}

/** `assert.deepEqual` would print all bytes. */
export function assertBytes(bytes: Uint8Array, edition: number, length: number): void {
  assert.equal(bytes.length, length);
  assert(Buffer.compare(bytes, bytesOf(edition, length)) === 0, `the bytes are not those of edition ${edition}`);
}
