import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { withoutComments } from '../../scripts/check/imports.ts';
import { earlierRelease } from '../../scripts/earlier-release.ts';
import { ROOT } from '../../scripts/run.ts';
import { changedTypes, type Declarations } from './changed-types.ts';

const ERROR_CODES = 'Its type has the wording of each advice. names.test.ts has the codes.';

const Access = "It has gained the rule 'server'. Programs write rules, and each earlier one is still valid.";

const APPENDED = 'Fields were appended, as SBE allows, so its BLOCK_LENGTH has grown. Earlier messages still decode.';

const NAMES_PRIVATE_MEMBER = 'This internal class names a private member, which the check removes.';

/** Types that have changed since each commit, and why no program that follows the documentation minds. */
const ACCEPTED = {
  ab2abc82: {
    Access,
    ERROR_CODES,
    MemberHealthDecoder: APPENDED,
    MemberHealthEncoder: APPENDED,
    ConsensusModuleContext:
      'Its `members` have lost internal fields of the consensus core. Their class is not exported.',
  },
  '96850643': {
    Access,
    ERROR_CODES,
    MemberHealthDecoder: APPENDED,
    MemberHealthEncoder: APPENDED,
    'was/driver/streams/image/gap-tracker.d.ts:9': NAMES_PRIVATE_MEMBER,
  },
  '48f40d10': { Access, ERROR_CODES, 'was/driver/streams/image/gap-tracker.d.ts:10': NAMES_PRIVATE_MEMBER },
};

/** The compiler cannot compare two copies of the conditional types of these, so their files must stay as they are. */
const NOT_COMPARABLE = { definePart: 'kit/definition/parts.d.ts', usePages: 'kit/react/mod.d.ts' };

/** The compiler cannot resolve this conditional type for type parameters. It only lets callers of a handler omit `ctx.log`. */
const withoutOptionalLog = (text: string) => text.replace(/WithOptionalLog<(Commands|Queries|Timers)>/g, '$1');

/** Nor can it compare two different conditional types in `migrate`. What is left are the steps that earlier versions accept. */
const withoutRowSteps = (text: string) =>
  text.replace(/ \| (EarlierRowStep|\(Step extends [^()]*EarlierRowStep\))/g, '');

for (const commit of ['ab2abc82', '96850643', '48f40d10'] as const) {
  const dist = earlierRelease(commit);
  const skip =
    dist === undefined && `NOT TESTED: this clone does not have the commit ${commit}; fetch the whole history`;
  describe(`The declarations of ${commit}`, { skip }, () => testDeclarations(dist!, ACCEPTED[commit]));
}

function testDeclarations(dist: string, accepted: object): void {
  const work = mkdtempSync(join(tmpdir(), 'aeron-types-'));
  let earlier: Declarations;
  const current = join(ROOT, 'build', 'src');
  before(() => {
    const cwd = join(dist, '..', '..');
    const options = ['--emitDeclarationOnly', '--noCheck', '--outDir', work, '--tsBuildInfoFile', join(work, 'info')];
    execFileSync(join(cwd, 'node_modules/.bin/tsc'), options, { cwd });
    const definition = join(work, 'src/kit/definition/define-service.d.ts');
    writeFileSync(definition, withoutOptionalLog(readFileSync(definition, 'utf8')));
    const { exports } = JSON.parse(readFileSync(join(cwd, 'package.json'), 'utf8'));
    const entries = Object.values<{ types?: string }>(exports).flatMap(({ types }) => types ?? []);
    earlier = { folder: join(work, 'src'), entries: entries.map((path) => path.replace('./build/src/', '')) };
  });
  after(() => rmSync(work, { recursive: true }));

  function unexpectedChanges(change = (text: string) => text): Map<string, string> {
    const changes = changedTypes(earlier, current, mkdtempSync(join(work, 'check-')), (text) =>
      change(withoutRowSteps(withoutOptionalLog(text))),
    );
    return new Map([...changes].filter(([name]) => !(name in accepted || name in NOT_COMPARABLE)));
  }

  it('compile against the current ones', () => {
    assert.deepEqual(unexpectedChanges(), new Map(), 'keep the old type, and add a new name for the new one');
    for (const path of Object.values(NOT_COMPARABLE)) {
      const [was, now] = [earlier.folder, current].map((folder) =>
        withoutComments(readFileSync(join(folder, path), 'utf8')),
      );
      assert.equal(now!.replace(/\s+/g, ' '), was!.replace(/\s+/g, ' '), path);
    }
  });

  it('do not if a field or the parameter of a method is widened, or an option becomes required', () => {
    const changes = unexpectedChanges((text) =>
      text
        .replace('readonly next?: Key | null | undefined;', 'readonly next?: Key | null | undefined | false;')
        .replace(/(interface ClientSession \{.*?offer\(buffer: MessageBytes)/s, '$1 | number')
        .replace(/(interface ProjectionOptions<.*\{)/, '$1 readonly size: number;'),
    );
    assert.deepEqual([...changes.keys()].sort(), ['ClientSession', 'ProjectionOptions', 'ProjectionPage']);
  });
}
