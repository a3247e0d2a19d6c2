import assert from 'node:assert/strict';
import { readMemberSettings } from '../../../src/cli/doctor/member-settings.ts';
import { readOptions } from '../../../src/cli/doctor/options.ts';
import { findRisks, type Risk } from '../../../src/cli/doctor/risks.ts';
import { Observer } from '../../../src/observe/mod.ts';
import type { Platform } from '../../../src/platform/mod.ts';

/** The risks that `aeron doctor` finds in the environment and a directory, which must have a member. */
export function risksOn(platform: Platform, directory = '/cluster'): Risk[] {
  const options = readOptions(platform);
  assert.deepEqual(options.refusals, []);
  const members = readMemberSettings(platform, options, new Observer(platform, { directories: [directory] }).observe());
  assert(members.length > 0);
  return findRisks(members);
}

export function namesOf(risks: readonly Risk[]): string[] {
  return risks.map(({ what }) => what.split(':')[0]!);
}
