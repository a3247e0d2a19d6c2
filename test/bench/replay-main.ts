/** Applies the log of the ledger from its beginning up to a position, as the copy of a service does. `history-main.ts` times it. */
import { join } from 'node:path';
import type { AnyService } from '../../src/kit/definition/mod.ts';
import { KitService } from '../../src/kit/host/mod.ts';
import { nativePlatform } from '../../src/platform/native/mod.ts';
import { LogCopy } from '../../src/replay/mod.ts';
import { ledger } from './ledger.ts';

const [directory, position] = process.argv.slice(2);
const files = { archiveDir: join(directory!, 'archive'), clusterDir: join(directory!, 'cluster') };
const clusteredService = new KitService(ledger as AnyService);
const options = { clusteredService, clusterDir: files.clusterDir, determinismGuard: true };
const copy = new LogCopy(nativePlatform(), files, options, console.error, 0);
copy.follow(Number(position));
copy.close();
