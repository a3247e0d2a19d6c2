import { dirname } from 'node:path';
import { nativePlatform } from '../src/platform/native/mod.ts';
import { placeDriver } from '../src/protocol/internal.ts';

/** Where tests create the directories of drivers: in shared memory, if it has room. */
export const MEMORY_DIRECTORY = dirname(placeDriver(nativePlatform(), 'test').directory);
