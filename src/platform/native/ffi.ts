import { createRequire } from 'node:module';
import { AeronError } from '../mod.ts';
import { adviceForBundle } from './thread-file.ts';

/** The part of the FFI library koffi that this project uses. */
export interface Ffi {
  /** @param name - a shared library; null for the process itself, which has the C library loaded */
  load(name: string | null): FfiLibrary;
  /** A view of memory, without copying. The memory is not freed with the view. */
  view(address: number, length: number): ArrayBuffer;
  address(arrayBuffer: ArrayBuffer): bigint;
}

export interface FfiLibrary {
  /** @param definition - a declaration in C, such as `int close(int)` */
  func(definition: string): (...args: readonly unknown[]) => unknown;
}

/**
 * Loads koffi's binary for this machine from its own package. The package `koffi` would do the same, but some package
 * managers refuse to install it because it has an install script.
 */
export function loadFfi(): Ffi {
  // The optional dependency is missing on unsupported machines, and when package managers are told to omit it.
  const name = `@koromix/koffi-${process.platform}-${process.arch}`;
  try {
    return createRequire(import.meta.url)(name);
  } catch (cause) {
    const { code, message } = cause as NodeJS.ErrnoException;
    throw new AeronError(
      'NO_NATIVE_PLATFORM',
      `cannot load the package ${name}, which drivers, clients and archives need: ${message.split('\n')[0]}; ${adviceFor(code)}`,
      { cause },
    );
  }
}

export function functionsOf(library: FfiLibrary, definitions: readonly string[]): Record<string, unknown> {
  return Object.fromEntries(definitions.map((definition) => [nameOf(definition), library.func(definition)]));
}

export function nameOf(definition: string): string {
  return /(\w+)\(/.exec(definition)![1]!;
}

function adviceFor(code: string | undefined): string {
  switch (code) {
    case 'ERR_DLOPEN_DISABLED':
      return 'start Node.js without --no-addons, and with --allow-addons if it has --permission';
    case 'ERR_ACCESS_DENIED':
      return 'let Node.js read node_modules, with --allow-fs-read';
    default:
      return adviceForBundle() ?? 'install again on this machine, with optional dependencies';
  }
}
