import { AeronError, messageOf } from '../../../agrona/internal.ts';
import { type AnyService, rowStepOf } from '../../definition/mod.ts';
import { TrackedState } from '../../state/mod.ts';
import { lengthOfTables } from '../../table/mod.ts';
import type { Deploy, DeployFailure } from '../machine/releases.ts';
import type { ServiceCore } from '../machine/service-core.ts';
import { isTimerSuspended } from '../machine/suspension.ts';
import { sharesState } from './release-code.ts';
import { type RowFacts, rowProblems } from './row-check.ts';
import { migrationProblems, shapeProblems } from './state-shape.ts';

/** A failure has to fit into one message of a service. */
const MAX_MESSAGE_LENGTH = 2400;
const OWN_CODES = new Set([
  'MISSING_RELEASE',
  'INVALID_RELEASE',
  'RELEASE_LOAD_FAILED',
  'STATE_MISMATCH',
  'WRONG_SERVICE',
]);

/**
 * Returns why the next code must not take over. Only leaders ask, so stricter checks in a later aeron-ts do not affect replays.
 * @param deploy undefined for a definition with `previous`
 * @param checksRows whether `stateSchema` runs even if there is no migration
 */
export function checkState(
  old: ServiceCore,
  next: ServiceCore,
  deploy: Deploy | undefined,
  checksRows = true,
  facts: RowFacts = {},
): DeployFailure | undefined {
  if (deploy !== undefined && next.service.name !== old.service.name) {
    return switchFailure(
      new AeronError(
        'WRONG_SERVICE',
        `it has service '${next.service.name}', and the cluster runs '${old.service.name}'`,
      ),
    );
  }
  const problems = codeProblems(old, sharesState(old, next.service, deploy) ? forSharedState(next, checksRows) : next);
  if (problems.length === 0) {
    problems.push(...lengthProblems(old, next), ...rowProblems(old, next, facts));
  }
  return problems.length === 0 ? undefined : switchFailure(new AeronError('STATE_MISMATCH', problems.join('\n')));
}

/** A new index must not leave a service that refuses every insert. */
function lengthProblems(old: ServiceCore, { service, state, stateLength }: ServiceCore): string[] {
  const hasGrown = lengthOfTables(state.tables) > lengthOfTables(old.state.tables) && stateLength > old.stateLength;
  const problem = hasGrown ? lengthProblem(service, stateLength) : undefined;
  return problem === undefined ? [] : [problem];
}

export function lengthProblem({ limits: { maxStateLength } }: AnyService, stateLength: number): string | undefined {
  return stateLength > maxStateLength
    ? `its tables and indexes bring the state to ${stateLength} bytes, and limits.maxStateLength is ${maxStateLength}; raise that limit`
    : undefined;
}

interface Candidate {
  readonly service: AnyService;
  readonly state: { readonly raw: unknown };
}

/** A validator may change its input, so it never gets the state that is in use. */
export function forSharedState({ service, state }: Candidate, checksRows: boolean): Candidate {
  const { stateSchema, ...unchecked } = service;
  return checksRows && stateSchema
    ? { service, state: new TrackedState(state.raw) }
    : { service: unchecked as AnyService, state };
}

function codeProblems(old: ServiceCore, { service: next, state }: Candidate): string[] {
  const { version, migrate } = old.service;
  const step = Object.keys(migrate).find((from) => Number(from) >= next.version);
  const problems =
    step === undefined
      ? shapeProblems(
          old.service,
          next,
          state.raw,
          Array.from(old.timers, (timer) => timer.name).filter((timer) => !isTimerSuspended(old, timer)),
        )
      : [
          `it has version ${next.version}, and migrate[${step}] has converted the state since; deploy that code as version ` +
            `${version + 1}, with a migration that converts the state back. In production, \`aeron restore --before-migration\` returns to the earlier data, without the calls since`,
        ];
  return [...problems, ...migrationProblems(next, old.state.raw, state.raw), ...effectProblems(old, next)];
}

export function effectProblems({ outbox }: ServiceCore, next: AnyService): string[] {
  return outbox
    .names()
    .filter((effect) => !Object.hasOwn(next.effects, effect))
    .map((effect) => `effects.${effect} was removed, but has pending effects; keep it until they have ended`);
}

/** The members of an earlier log format would run a row step twice on the same row. */
export function formatFailure({ rules, service: old }: ServiceCore, next: AnyService): DeployFailure | undefined {
  const hasRowStep = Object.entries(next.migrate).some(
    ([from, step]) => Number(from) >= old.version && rowStepOf(step) !== undefined,
  );
  const message =
    'it has a row step, and a member is stopped or runs an earlier aeron-ts. Start all members with this aeron-ts';
  return hasRowStep && !rules.ownRows ? { code: 'UPGRADE_FAILED', message } : undefined;
}

export function switchFailure(error: unknown): DeployFailure {
  const code = AeronError.is(error) && OWN_CODES.has(error.code) ? error.code : 'UPGRADE_FAILED';
  const stack = error instanceof Error && error.cause instanceof Error ? String(error.cause.stack) : '';
  const line = /\n +at (?!.*(?:node:|file:)).*:\d+:\d+\)?/.exec(stack)?.[0] ?? '';
  return { code, message: (messageOf(error) + line).slice(0, MAX_MESSAGE_LENGTH) };
}
