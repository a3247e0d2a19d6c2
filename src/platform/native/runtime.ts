import { AeronError } from '../mod.ts';

interface OtherRuntime {
  readonly name: string;
  /** Its key in `process.versions`, and its command. */
  readonly key: string;
  readonly oldest: readonly [major: number, minor: number];
}

interface DenoGlobal {
  readonly permissions: { querySync(permission: { name: string }): { readonly state: string } };
}

const OLDEST_NODE = 26;
const OTHER_RUNTIMES: readonly OtherRuntime[] = [
  // Bun 1.3 aborts when it collects an object of the FFI library.
  { name: 'Bun', key: 'bun', oldest: [1, 4] },
  { name: 'Deno', key: 'deno', oldest: [2, 8] },
];
const DENO_PERMISSIONS: readonly string[] = ['read', 'write', 'env', 'sys', 'ffi'];

/** undefined on Node.js. */
const runtime: OtherRuntime | undefined = OTHER_RUNTIMES.find(({ key }) => key in process.versions);

/**
 * Call this before running a service for real or writing a member's data. The determinism guard has gaps on Bun and Deno.
 * Bun also ignores heap limits, and its engine computes other results than V8.
 * @throws AeronError NO_NATIVE_PLATFORM on Bun and Deno
 */
export function requireNode(what: string, advice: string = 'start this program with `node`'): void {
  if (runtime !== undefined) {
    throw new AeronError(
      'NO_NATIVE_PLATFORM',
      `${what} needs Node.js, and this is ${runtime.name} ${process.versions[runtime.key]}; ${advice}. ` +
        'Clients can use Bun and Deno: see docs/reference/platforms.md',
    );
  }
}

/** @throws AeronError NO_NATIVE_PLATFORM if the runtime is too old, or Deno lacks permissions */
export function assertRuntimeIsSupported(): void {
  if (runtime === undefined) {
    if (Number.parseInt(process.versions.node, 10) < OLDEST_NODE) {
      throw new AeronError(
        'NO_NATIVE_PLATFORM',
        `Node.js ${process.versions.node} is too old for aeron-ts; install Node.js ${OLDEST_NODE} or later`,
      );
    }
    return;
  }
  const { name, key, oldest } = runtime;
  if (process.platform === 'win32') {
    // Mapping a file needs a function that node.exe exports.
    throw new AeronError(
      'NO_NATIVE_PLATFORM',
      `on Windows, drivers and clients need Node.js, and this is ${name}; start this program with \`node\`, ` +
        "or call a gateway with httpClient of 'aeron-ts/kit/browser'",
    );
  }
  const version = process.versions[key]!;
  const [major = 0, minor = 0] = version.split('.').map(Number);
  if ((major - oldest[0] || minor - oldest[1]) < 0) {
    throw new AeronError(
      'NO_NATIVE_PLATFORM',
      `${name} ${version} is too old for aeron-ts; install ${name} ${oldest.join('.')} or later`,
    );
  }
  const { Deno } = globalThis as { Deno?: DenoGlobal };
  if (Deno && DENO_PERMISSIONS.some((each) => Deno.permissions.querySync({ name: each }).state !== 'granted')) {
    throw new AeronError(
      'NO_NATIVE_PLATFORM',
      'drivers and clients use native code and shared memory, for which Deno needs all permissions; use `deno run -A`, ' +
        "or call a gateway with httpClient of 'aeron-ts/kit/browser', which needs only --allow-net",
    );
  }
}
