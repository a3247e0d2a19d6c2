import { rmSync } from 'node:fs';
import { nativePlatform } from '../src/platform/native/mod.ts';
import { CommonContext } from '../src/protocol/mod.ts';

/** A killed member cannot remove the directory of its driver. @param addresses by member id, as `host:port` */
export function removeDriversOf(name: string, addresses: readonly string[]): void {
  const base = CommonContext.defaultAeronDirectoryName(nativePlatform().environment);
  for (const [id, address] of addresses.entries()) {
    rmSync(`${base}-${name}-${id}-${address.split(':').at(-1)}`, { recursive: true, force: true });
  }
}
