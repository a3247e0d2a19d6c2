import { Readable } from 'node:stream';
import type { TestEvent } from 'node:test/reporters';
import { spec } from 'node:test/reporters';
import { inspect } from 'node:util';

/** What the end of the report shows of an error. Differences come first in its message, and the output of processes last. */
const MAX_LINES = 60;
const MAX_VALUE_LENGTH = 1000;

type Failure = Extract<TestEvent, { type: 'test:fail' }>['data'];

/** A test that has failed, after the suites that it is in. */
interface FailedTest {
  readonly titles: readonly string[];
  readonly failure: Failure;
}

/**
 * The report of Node's `spec`. When tests have failed, it ends with their names and the beginning of each error, for those who see
 * only its last lines.
 */
export default async function* report(source: AsyncIterable<TestEvent>): AsyncGenerator<string> {
  const failures: FailedTest[] = [];
  let titles: string[] = [];
  const events = async function* () {
    for await (const event of source) {
      if (event.type === 'test:start') {
        titles = [...titles.slice(0, event.data.nesting), event.data.name];
      }
      // A suite fails with its tests.
      if (event.type === 'test:fail' && failureTypeOf(event.data) !== 'subtestsFailed') {
        const { name, nesting } = event.data;
        failures.push({ titles: [...titles.slice(0, nesting), name], failure: event.data });
      }
      yield event;
    }
  };
  yield* Readable.from(events()).pipe(new spec());
  if (failures.length > 0) {
    yield `\n${failures.map(describe).join('\n')}\nfailed: ${failures.length}\n`;
  }
}

const failureTypeOf = ({ details }: Failure) => (details.error as { failureType?: string }).failureType;

function describe({ titles, failure: { file, line, details } }: FailedTest): string {
  const reason = details.error.cause ?? details.error;
  return `FAILED ${titles.join(' > ')} (${file ?? 'no file'}:${line ?? 0})\n${textOf(reason)}\n`;
}

function textOf(reason: unknown): string {
  const { message = String(reason), ...rest } = reason as Partial<Error>;
  const { generatedMessage, actual, expected } = rest as Record<string, unknown>;
  const shown = (value: unknown) => inspect(value, { depth: 5 }).slice(0, MAX_VALUE_LENGTH);
  const values = generatedMessage === false ? `${shown(actual)} instead of ${shown(expected)}\n` : '';
  return (values + message).split('\n').slice(0, MAX_LINES).join('\n');
}
