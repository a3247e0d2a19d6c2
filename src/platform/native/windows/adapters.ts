import type { NetworkInterface } from '../../mod.ts';
import { libc } from '../libc.ts';
import { allocateLasting } from '../native-memory.ts';
import { decodeAddress } from '../native-socket-address.ts';
import { copyFrom, pointerAt } from '../native-structures.ts';
import { systemError } from '../system-error.ts';
import { errnoOf, wideTextAt, win32 } from './win32.ts';

/** GAA_FLAG_SKIP_ANYCAST | GAA_FLAG_SKIP_MULTICAST | GAA_FLAG_SKIP_DNS_SERVER */
const UNICAST_ONLY = 0xe;
const ERROR_BUFFER_OVERFLOW = 111;
const ERROR_NO_DATA = 232;
const NO_MULTICAST = 0x10;
const TYPE_LOOPBACK = 24;
const STATUS_UP = 1;

export function listAdapters(): NetworkInterface[] {
  const length = Uint32Array.of(16 * 1024);
  for (;;) {
    const { address } = allocateLasting(length[0]!);
    try {
      const error = win32().GetAdaptersAddresses(0, UNICAST_ONLY, null, address, length);
      if (error === 0 || error === ERROR_NO_DATA) {
        return readList(address, 112).flatMap(readAdapter);
      }
      if (error !== ERROR_BUFFER_OVERFLOW) {
        throw systemError('list', 'the network interfaces', errnoOf(error));
      }
    } finally {
      libc().free(address);
    }
  }
}

/**
 *     IP_ADAPTER_ADDRESSES          4       8      24          72     92      100    104      108          112
 *                                   | index | next | addresses | name | flags | type | status | IPv6 index |
 *
 *     IP_ADAPTER_UNICAST_ADDRESS    8      16         24           56              57
 *                                   | next | sockaddr | its length | prefix length |
 */
function readAdapter(adapter: DataView): NetworkInterface[] {
  return readList(pointerAt(adapter, 24), 57).map((entry) => {
    const { buffer } = copyFrom(pointerAt(entry, 16), entry.getInt32(24, true));
    const address = decodeAddress(new Uint8Array(buffer), 0)!;
    return {
      name: wideTextAt(pointerAt(adapter, 72)),
      index: adapter.getUint32(address.family === 4 ? 4 : 108, true) || adapter.getUint32(4, true),
      address,
      prefixLength: Math.min(entry.getUint8(56), 8 * address.bytes.length),
      isUp: adapter.getUint32(104, true) === STATUS_UP,
      isLoopback: adapter.getUint32(100, true) === TYPE_LOOPBACK,
      supportsMulticast: (adapter.getUint32(92, true) & NO_MULTICAST) === 0,
    };
  });
}

function readList(first: number, entryLength: number): DataView[] {
  const entries: DataView[] = [];
  for (let at = first; at !== 0; at = pointerAt(entries.at(-1)!, 8)) {
    entries.push(copyFrom(at, entryLength));
  }
  return entries;
}
