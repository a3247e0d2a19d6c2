import { type AnyService, CallError, defineService, Rejection, topic } from '../../src/kit/definition/mod.ts';
import { encode } from '../../src/kit/encoding/mod.ts';
import { mapTables, table } from '../../src/kit/table/mod.ts';
import type { Draw } from '../../src/simulation/draw.ts';
import type { Problem } from '../report.ts';

/** The name of the edited module in stack traces. */
const FILE = 'service.ts';
const MAX_PROBLEM_LENGTH = 600;
const KIT = { CallError, defineService, Rejection, table, topic };

export interface UserCode {
  readonly service: AnyService;
  /** One step of the client, as in `simulate` of aeron-ts/kit/testing. */
  readonly workload: (client: object, draw: Draw) => unknown;
}

/**
 * Compiles the edited module. Returns a function that evaluates it: each member has its own variables, and loses them
 * when it is killed. Both throw the errors of the code.
 * @param script the module after `stripTypes`
 */
export function compile(script: string): () => UserCode {
  // biome-ignore lint/security/noGlobalEval: running the reader's code is the purpose; unlike `Function`, it keeps line numbers
  const evaluate = globalThis.eval(`(function (require, exports) {${script}\n})\n//# sourceURL=${FILE}`);
  return () => {
    const exports: Record<string, unknown> = {};
    const defined: AnyService[] = [];
    const kit = {
      ...KIT,
      defineService: (definition: never) => {
        defined.push(defineService(definition) as unknown as AnyService);
        return defined.at(-1);
      },
    };
    evaluate((name: string) => importOf(name, kit), exports);
    const [service] = defined;
    if (service === undefined || defined.length > 1) {
      throw new Error(`The code must call defineService once, not ${defined.length} times.`);
    }
    const { workload } = exports;
    if (typeof workload !== 'function') {
      throw new Error('The code must export what the client does: export async function workload(client, draw) {}');
    }
    // A member with an initial state that is not plain data would end at its start.
    encode(mapTables(service.state(), () => null));
    return { service, workload: workload as UserCode['workload'] };
  };
}

/** Says in words what went wrong, and in which line of the edited code. */
export function problemOf(error: unknown): Problem {
  if (!(error instanceof Error)) {
    return { text: `The code has thrown ${String(error)}`.slice(0, MAX_PROBLEM_LENGTH), line: undefined };
  }
  const { message, stack, cause, loc } = error as Error & { readonly loc?: { readonly line: number } };
  if (loc !== undefined) {
    return { text: message.replace(/ \(\d+:\d+\)$/, ''), line: loc.line };
  }
  const line = /\bservice\.ts:(\d+)/.exec(`${(cause as Error | undefined)?.stack}${stack}`)?.[1];
  // The determinism guard names the caller, for which the line stands here.
  const text = message.replace(/, by .*?:\d+:\d+\)?(?=: )/, '').slice(0, MAX_PROBLEM_LENGTH);
  return { text, line: line === undefined ? undefined : Number(line) };
}

function importOf(name: string, kit: object): object {
  if (name !== 'aeron-ts/kit') {
    throw new Error(`The playground cannot import '${name}'. It has ${Object.keys(KIT).join(', ')} of 'aeron-ts/kit'.`);
  }
  return kit;
}
