import type { SocketAddress } from '../mod.ts';
import { libc } from './libc.ts';
import { allocateLasting } from './native-memory.ts';
import { decodeAddress } from './native-socket-address.ts';
import { copyFrom, pointerAt } from './native-structures.ts';
import type { LookUpAttempt } from './repeated-look-up.ts';

const DO_NOT_WAIT = 1;
const IN_PROGRESS = -100;
const EAI_AGAIN = -3;
const SOCK_DGRAM = 2;

const HINTS_OFFSET = 64;
const LIST_OFFSET = 112;
const NAME_OFFSET = 120;
const RESULT_OFFSET = 24;
const STATUS_OFFSET = 32;
const ADDRINFO_LENGTH = 48;
const ADDRESS_LENGTH_OFFSET = 16;
const ADDRESS_OFFSET = 24;
const NEXT_OFFSET = 40;

/** The requests of this thread that have not been found to be complete. */
const underWay = new Set<AddressRequest>();

/**
 * A name lookup that the C library does in a thread of its own (getaddrinfo_a), and its result.
 *
 *     0       8         16      24       32       64      112       120
 *     +-------+---------+-------+--------+--------+-------+---------+--------+
 *     | name  | service | hints | result | status | hints | request | text   |
 *     +-------+---------+-------+--------+--------+-------+---------+--------+
 *       struct gaicb: pointers, and 0 or why        struct    list     of the
 *       there is no result                          addrinfo  of one   name
 *
 *     struct addrinfo    0        4        8         12         16          20    24       32       40     48
 *                        +--------+--------+---------+----------+-----------+-----+--------+--------+------+
 *                        | flags  | family | type    | protocol | addr. len |     | address, name   | next |
 *                        +--------+--------+---------+----------+-----------+-----+--------+--------+------+
 */
export class AddressRequest implements LookUpAttempt {
  isWorthRepeating = false;
  readonly #address: number;
  readonly #result: BigUint64Array;
  readonly #status: Int32Array;
  #addresses: readonly SocketAddress[] | undefined;

  private constructor(host: string) {
    const name = new TextEncoder().encode(host);
    const memory = allocateLasting(NAME_OFFSET + name.length + 1);
    const view = new DataView(memory.arrayBuffer);
    const putPointer = (offset: number, to: number) => view.setBigUint64(offset, BigInt(memory.address + to), true);
    putPointer(0, NAME_OFFSET);
    putPointer(16, HINTS_OFFSET);
    view.setInt32(HINTS_OFFSET + 8, SOCK_DGRAM, true);
    putPointer(LIST_OFFSET, 0);
    new Uint8Array(memory.arrayBuffer).set(name, NAME_OFFSET);
    this.#address = memory.address;
    this.#result = new BigUint64Array(memory.arrayBuffer, RESULT_OFFSET, 1);
    this.#status = new Int32Array(memory.arrayBuffer, STATUS_OFFSET, 1);
  }

  static begin(host: string): AddressRequest {
    for (const request of underWay) {
      request.addresses();
    }
    const request = new AddressRequest(host);
    if (libc().getaddrinfo_a!(DO_NOT_WAIT, request.#address + LIST_OFFSET, 1, 0) === 0) {
      underWay.add(request);
    } else {
      // The system lacks memory or threads for the request.
      request.isWorthRepeating = true;
      request.#end([]);
    }
    return request;
  }

  addresses(): readonly SocketAddress[] | undefined {
    if (this.#addresses === undefined) {
      const status = Atomics.load(this.#status, 0);
      const result = Number(Atomics.load(this.#result, 0));
      // The two are written without a memory barrier, so the status may be visible before the result.
      if (status !== IN_PROGRESS && (status !== 0 || result !== 0)) {
        underWay.delete(this);
        this.isWorthRepeating = status === EAI_AGAIN;
        this.#end(status === 0 ? takeAddresses(result) : []);
      }
    }
    return this.#addresses;
  }

  #end(addresses: readonly SocketAddress[]): void {
    this.#addresses = addresses;
    libc().free(this.#address);
  }
}

function takeAddresses(first: number): SocketAddress[] {
  const addresses = new Map<string, SocketAddress>();
  for (let at = first; at !== 0;) {
    const info = copyFrom(at, ADDRINFO_LENGTH);
    const bytes = copyFrom(pointerAt(info, ADDRESS_OFFSET), info.getUint32(ADDRESS_LENGTH_OFFSET, true));
    const address = decodeAddress(new Uint8Array(bytes.buffer), 0);
    if (address !== undefined) {
      addresses.set(address.key, address);
    }
    at = pointerAt(info, NEXT_OFFSET);
  }
  libc().freeaddrinfo(first);
  return [...addresses.values()];
}
