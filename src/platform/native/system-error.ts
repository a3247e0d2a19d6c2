import { constants } from 'node:os';
import util from 'node:util';
import { type AeronErrorCode, PlatformError } from '../mod.ts';
import { libc } from './libc.ts';
import { isWindows } from './system.ts';

/** Advice for errors whose standard text does not say what to do. */
const HINTS: Readonly<Record<string, string>> = {
  EADDRINUSE: 'another socket has this port; choose another one, or port 0 to let the system choose',
  EADDRNOTAVAIL: 'no interface of this machine has this address',
  EAFNOSUPPORT:
    'this machine has no addresses of this family, or systemd blocks them for the service: see RestrictAddressFamilies, which ' +
    'needs AF_INET, AF_INET6 and AF_NETLINK',
  EHOSTUNREACH:
    'check the route and the firewall; on macOS, also let the program that has started Node.js use the local network',
  EMFILE: 'this process has too many open files; raise `ulimit -n`',
  ENFILE: 'the machine has too many open files',
  ENODEV: 'there is no such interface, or it cannot do this',
};

/**
 * Creates an error from the system's error number, such as "cannot bind 127.0.0.1:20123: Address already in use
 * (EADDRINUSE); ...".
 */
export function systemError(operation: string, subject: string, errno = libc().errno[0]!): PlatformError {
  const [code, words] = (isWindows ? lookUpOnWindows(errno) : lookUp(errno)) ?? [`ERRNO_${errno}`, 'unknown error'];
  return new PlatformError(code as AeronErrorCode, operation, describe(operation, subject, code, words));
}

/** Creates an error from one that node:fs threw. */
export function fileError(operation: string, path: string, cause: unknown): PlatformError {
  if (cause instanceof PlatformError) {
    return cause;
  }
  const { code = 'EIO', errno, message } = cause as NodeJS.ErrnoException;
  const words = (errno === undefined ? undefined : lookUp(-errno)?.[1]) ?? message;
  return new PlatformError(code as AeronErrorCode, operation, describe(operation, path, code, words), { cause });
}

function lookUp(errno: number): [code: string, words: string] | undefined {
  if (util.getSystemErrorMap !== undefined) {
    return util.getSystemErrorMap().get(-errno);
  }
  // Deno 2.8 has no such map.
  const code = Object.entries(constants.errno).find(([, number]) => number === errno)?.[0];
  return code === undefined ? undefined : [code, libc().strerror(errno)];
}

/** There, libuv does not use the numbers of the C library. */
function lookUpOnWindows(errno: number): [code: string, words: string] | undefined {
  const numbers: Readonly<Record<string, number>> = constants.errno;
  return errno < 0
    ? [`ERRNO_${-errno}`, `an error of Windows, which \`net helpmsg ${-errno}\` explains`]
    : [...util.getSystemErrorMap().values()].find(([code]) => numbers[code] === errno);
}

/** The text is capitalised as the system prints it, 'Address already in use', because scripts search for it. */
function describe(operation: string, subject: string, code: string, words: string): string {
  const hint = HINTS[code];
  return `cannot ${operation} ${subject}: ${words.charAt(0).toUpperCase()}${words.slice(1)} (${code})${hint === undefined ? '' : `; ${hint}`}`;
}
