import childProcess from 'node:child_process';
import fs from 'node:fs';
import Module from 'node:module';
import os from 'node:os';
import util from 'node:util';
import { DARWIN_CALLS, DARWIN_ERRNO } from './darwin-calls.ts';
import { errno, failWith, ffi, LINUX_ERRNO, library } from './linux-host.ts';
import { type Arguments, XNU_RULES } from './xnu-rules.ts';

/*
 * A preload that shows macOS to every process and thread of the product:
 *
 *     product ─▶ XNU_RULES ─▶ DARWIN_CALLS ─▶ Linux
 *
 * It does not model APFS, the cache of a device, the scheduler or signals.
 */

/** Build tools choose their binaries by the system. */
const TOOLS = /\/(npm|npx|npm-cli\.js|npx-cli\.js|tsc|rolldown|cli\.mjs)$|\/node_modules\/(typescript|esbuild)\//;
const ONLY_ON_LINUX = /^\/(proc|sys|dev\/shm)(\/|$)/;
const BOOT_ID = fs.readFileSync('/proc/sys/kernel/random/boot_id', 'utf8');
const TRANSLATED = new Map(Object.entries(DARWIN_ERRNO).map(([code, number]) => [LINUX_ERRNO[code]!, number]));

function declare(definition: string): unknown {
  const name = /(\w+)\(/.exec(definition)![1]!;
  const call = DARWIN_CALLS[name];
  if (call === undefined) {
    throw new Error(`the macOS layer has no function ${name}`);
  }
  const real = library.func(definition.replace('__error', '__errno_location'));
  const rules = XNU_RULES[name] ?? [];
  return (...given: Arguments) => {
    const broken = rules.find(([, , isBroken]) => isBroken(...given));
    const result = broken === undefined ? call(real, ...given) : failWith(broken[1]);
    if (result === -1) {
      errno[0] = TRANSLATED.get(errno[0]!) ?? errno[0]!;
    }
    return result;
  };
}

type Wrapped = (name: string, ...rest: unknown[]) => unknown;

function replace(owner: object, name: string, wrap: (real: Wrapped) => Wrapped): void {
  Reflect.set(owner, name, Object.assign(wrap(Reflect.get(owner, name)), Reflect.get(owner, name)));
}

function showErrorNumbers(): void {
  const names = [...util.getSystemErrorMap()];
  const moved = names
    .filter(([, [code]]) => code in DARWIN_ERRNO)
    .map(([, name]) => [-DARWIN_ERRNO[name[0]]!, name] as const);
  const map = new Map([...names.filter(([, [code]]) => !(code in DARWIN_ERRNO)), ...moved]);
  replace(util, 'getSystemErrorMap', () => () => map);
  Object.defineProperty(os.constants, 'errno', { value: { ...os.constants.errno, ...DARWIN_ERRNO } });
}

function install(): void {
  const load = (name: string | null) => (name === null ? { func: declare } : ffi.load(`/absent/${name}`));
  replace(
    Module,
    '_load',
    (real) =>
      (name, ...rest) =>
        name.startsWith('@koromix/koffi-darwin-') ? { ...ffi, load } : real(name, ...rest),
  );
  for (const name of ['exists', 'open', 'readdir', 'readFile', 'readlink', 'stat', 'statfs']) {
    replace(
      fs,
      `${name}Sync`,
      (real) =>
        (path, ...rest) =>
          real(ONLY_ON_LINUX.test(path) ? `/absent${path}` : path, ...rest),
    );
  }
  replace(
    childProcess,
    'execFileSync',
    (real) =>
      (file, ...rest) =>
        file === '/usr/sbin/sysctl' && String(rest[0]) === '-n,kern.bootsessionuuid' ? BOOT_ID : real(file, ...rest),
  );
  replace(os, 'type', () => () => 'Darwin');
  showErrorNumbers();
  Module.syncBuiltinESMExports();
  Object.defineProperty(process, 'platform', { value: 'darwin' });
}

if (!TOOLS.test(process.argv[1] ?? '')) {
  install();
}
