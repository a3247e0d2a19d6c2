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
import type { Facts } from './facts.ts';
import { readMachine } from './machine.ts';
import { readMemberSettings } from './member-settings.ts';
import { readOptions } from './options.ts';
import { findRisks } from './risks.ts';
import { readRunning } from './running.ts';
import { readSpace } from './space.ts';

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
  const facts = await readFacts(platform, line.words.filter(isDirectory));
  const findings = examine(facts);
  const unchecked = findUnchecked(facts);
  const risks = findRisks(readMemberSettings(platform, facts.options, facts.running.observation));
  await show(line, () => ({ data: { findings, unchecked, risks }, text: describe(findings, unchecked, risks) }));
  return findings.length === 0 ? 0 : 1;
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
