import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { nativePlatform } from '../../src/platform/native/mod.ts';
import { CommonContext } from '../../src/protocol/mod.ts';
import { ownPorts } from '../ports.ts';
import { Place } from '../robustness/place.ts';

export const PATIENCE_MS = 120_000;

/** Addresses, a directory and processes for one test. */
export function newSite(context: TestContext, memberCount: number) {
  const place = new Place();
  context.after(() => place.clear());
  const root = mkdtempSync(join(tmpdir(), 'aeron-admin-'));
  place.undoWhateverHappens(() => rmSync(root, { recursive: true, force: true }));
  const members = Array.from({ length: memberCount }, (_, id) => `localhost:${ownPorts() + 5 * id}`);
  const environment = { AERON_DIR: place.directory() };
  return {
    place,
    root,
    members,
    /** Starts a member of the service `notes` as a process. */
    start(id: number, data: string, variables: NodeJS.ProcessEnv = {}) {
      const args = [`${id}`, members.join(), join(root, data), new URL('./notes.js', import.meta.url).href];
      // `serve` ignores AERON_DIR, and a killed member cannot remove the directory of its driver.
      const driver = `${CommonContext.defaultAeronDirectoryName(nativePlatform().environment)}-notes-${id}-${ownPorts() + 5 * id}`;
      place.undoWhateverHappens(() => rmSync(driver, { recursive: true, force: true }));
      return place.node('test/kit/upgrade/member-main.js', args, { ...environment, ...variables });
    },
    /** Runs a command, checks its exit code, and returns its output. */
    async aeron(exitCode: number, ...args: string[]): Promise<string> {
      const command = place.aeron(args, environment);
      assert.equal(await command.exit(PATIENCE_MS), exitCode, command.output);
      return command.output;
    },
  };
}
