import { absolutePath } from '../../agrona/internal.ts';
import { withProperties } from '../../launch/internal.ts';
import { Observer } from '../../observe/mod.ts';
import type { Platform } from '../../platform/mod.ts';
import { nativePlatform } from '../../platform/native/internal.ts';
import type { CommandLine } from '../arguments.ts';
import { show } from '../output/show.ts';
import { memberTables, readProperties } from '../read-properties.ts';
import { readAddresses } from './addresses.ts';
import { describe } from './describe.ts';
import { examine, findUnchecked } from './examine.ts';
import type { Facts, Finding } from './facts.ts';
import { readMachine } from './machine.ts';
import { readMemberSettings } from './member-settings.ts';
import { readOptions } from './options.ts';
import { findRisks, type Risk } from './risks.ts';
import { readRunning } from './running.ts';
import { readSpace } from './space.ts';
import { describeMachine, trySystemCalls } from './system-calls.ts';

interface Diagnosis {
  readonly findings: readonly Finding[];
  readonly unchecked: readonly string[];
  readonly risks: readonly Risk[];
}

/**
 * `aeron doctor [-Dname=value ...] [properties file ...] [directory ...]`: finds problems of this machine, of the
 * options for a launch, and of running components, and says how to fix them.
 */
export async function doctor(line: CommandLine): Promise<number> {
  const native = nativePlatform();
  const isDirectory = (word: string) => native.files.stat(absolutePath(native, word))?.kind === 'directory';
  const properties = await readProperties(
    'a component',
    { properties: line.properties, words: line.words.filter((word) => !isDirectory(word)) },
    await memberTables(),
  );
  const platform = withProperties(native, properties);
  const failure = await trySystemCalls(platform);
  const { findings, unchecked, risks } = await diagnose(platform, line.words.filter(isDirectory), failure);
  const machine = describeMachine();
  const notes = findings.filter(({ severity }) => severity === 'note');
  const problems = findings.filter(({ severity }) => severity !== 'note');
  await show(line, () => ({
    data: { findings: problems, notes, unchecked, risks, machine },
    text: `${describe(findings, unchecked, risks)}\nChecked with ${machine}.\n`,
  }));
  return problems.length === 0 ? 0 : 1;
}

/** @param failure a system call that has failed. The other checks may need it, but may also name its cause, such as a full disk. */
async function diagnose(
  platform: Platform,
  directories: readonly string[],
  failure: Finding | undefined,
): Promise<Diagnosis> {
  try {
    const facts = await readFacts(platform, directories);
    return {
      findings: [...(failure === undefined ? [] : [failure]), ...examine(facts)],
      unchecked: findUnchecked(facts),
      risks: findRisks(readMemberSettings(platform, facts.options, facts.running.observation)),
    };
  } catch (error) {
    if (failure === undefined) {
      throw error;
    }
    return { findings: [failure], unchecked: ['Nothing else could be checked.'], risks: [] };
  }
}

async function readFacts(platform: Platform, directories: readonly string[]): Promise<Facts> {
  const observation = new Observer(platform, { directories }).observe();
  const drivers = observation.drivers.filter(({ isAlive }) => isAlive);
  const space = readSpace(platform, platform.environment.get('AERON_DIR'), drivers);
  const options = readOptions(platform);
  return {
    machine: readMachine(platform),
    options,
    addresses: await readAddresses(platform, options, drivers, space.forLaunch === undefined),
    running: await readRunning(platform, observation),
    space,
  };
}
