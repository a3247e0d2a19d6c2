import { join } from 'node:path';
import { pathFrom } from '../check/imports.ts';
import { OLDEST_NODE } from '../node-version.ts';
import { builtTests, ROOT } from '../run.ts';

/** `ci` has the checks that only CI runs as tests, such as the mutants and the fuzzer. */
export type Suite = 'quick' | 'slow' | 'interop' | 'browser' | 'ci';

/** A test file by its name, such as 'kit/host/timers', and the version of Node.js for it: by default, the one that is running. */
export interface TestRun {
  readonly name: string;
  readonly node?: string;
}

/** The folders of test/ that are slow, like every `*.slow.test.ts`. They pack the package, need root, or kill processes. */
const SLOW_FOLDERS = ['package', 'faults', 'network', 'robustness'];

/** Slow tests start hundreds of processes, which is faster with the compile cache that Node.js 20 lacks. */
export const NEWEST_NODE = '26';

/** What CI runs a second time, because it depends on the version: system calls, memory, threads, the guard, proxies and HTTP. */
const REPEATED: readonly (readonly [node: string | undefined, pattern: RegExp])[] = [
  [NEWEST_NODE, /^platform\/(native|memory|doorbell|determinism-guard|guard-advice)$|^agrona\/atomic-buffer$/],
  [NEWEST_NODE, /^(threads|scripts|kit\/(encoding|state|release))\//],
  [NEWEST_NODE, /^kit\/(http\/(handler|node-listener|http-client)|testing\/guard|smoke)$/],
  [OLDEST_NODE, /^(kit\/smoke|operations\/store\/sealed-object)$/],
  [undefined, /^(platform\/thread\.slow|package\/package|kit\/sockets\/socket\.slow)$/],
];

/** What only `.ci/run --all` runs. `npm run check` fails if this matches a test that the guarantees name. */
const ONLY_WITH_ALL: readonly RegExp[] = [
  /^kit\/(testing\/planted-bugs|changes|contract\/(faults\.property|clients)|releases\/(processes|stuck|memory|stock|rows|rebuilt-image))\.slow$/,
  /^kit\/(upgrade\/(rollout|switch)|full-(memory|disk)|host\/(members-differ|dispute)|history\/(history|tables)|table\/million-rows)\.slow$/,
  /^(security\/(suites|processes)|launch\/(verify-determinism|node)|observe\/explain\/(situations|remedies-served))\.slow$/,
  /^(cli\/transfer\/processes|playground\/play|samples\/shop-payments|cluster\/consensus\/(extension|missing-files))\.slow$/,
  /^operations\/(store\/seaweed|continuous\/(bad-input|services|retention|standby))\.slow$/,
  /^package\/(next|samples|template-from-git|deployment\/(systemd|compose|buildah|files|kubernetes.*|matrix-.*))$/,
  /^package\/upgrade\/\w+-(shop|ledger)\.slow$/,
  /^browser\/(shop|grid|playground|service)$/,
  /^(cli\/(remote-reading|history|operate|targets|standby)|launch\/(components|commands)|kit\/history\/committed)\.slow$/,
  /^(operations\/(cluster-admin|continuous\/commands)|runtimes\/runtimes|docs\/cluster-tutorial)\.slow$/,
  /^ci\/other-mutants$/,
  /^platform\/emulation\/windows-all-/,
];

/** The interop tests of every CI run: Java in every slot, the stored formats, upgrades, and the quickest other files. */
const CORE_INTEROP =
  /^interop\/(matrix|earlier-(release|rules)|move-to-releases|sbe|archive-files|driver-(samples|names)|persistent-subscription|cluster-(kit|extension))$/;

/** These fill two cores by themselves. Beside other tests, their idle processes leave no time for the work, and steps time out. */
const ALONE =
  /^package\/(deployment\/(kubernetes|matrix-|systemd$|compose$)|upgrade\/\w+-(shop|ledger)|template-from-git)|\/windows-all-/;

/** The names of all test files. */
export function allTests(): string[] {
  return builtTests('test').map((file) => pathFrom(join(ROOT, 'build', 'test'), file).replace(/\.test\.js$/, ''));
}

export function builtFileOf(name: string): string {
  return join(ROOT, 'build', 'test', `${name}.test.js`);
}

export function suiteOf(name: string): Suite {
  const folder = name.split('/')[0]!;
  if (folder === 'interop' || folder === 'browser' || folder === 'ci') {
    return folder;
  }
  return name.endsWith('.slow') || SLOW_FOLDERS.includes(folder) ? 'slow' : 'quick';
}

/** Whether `.ci/run` runs a test without `--all`. */
export function isInDefaultCi(name: string): boolean {
  return suiteOf(name) === 'interop' ? CORE_INTEROP.test(name) : !ONLY_WITH_ALL.some((pattern) => pattern.test(name));
}

/** Whether a test runs after the others, with the machine to itself. */
export function runsAlone(name: string): boolean {
  return ALONE.test(name);
}

/** The runs of a test in CI. */
export function ciRunsOf(name: string): TestRun[] {
  // That test compares its own version with the newest.
  const isOnNewest = ['slow', 'ci'].includes(suiteOf(name)) && name !== 'ci/same-run';
  const nodes = new Set([isOnNewest ? NEWEST_NODE : undefined]);
  for (const [node, pattern] of REPEATED) {
    if (pattern.test(name)) {
      nodes.add(node);
    }
  }
  return [...nodes].map((node) => ({ name, node }));
}
