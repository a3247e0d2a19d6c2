import { type Call, countText } from '../view/mod.ts';
import { useAnswer } from './ask.ts';
import { NoSource, QuestionForm, Status, Warnings } from './inspection.tsx';
import type { PageProps } from './live.ts';
import { linkTo, type Parameters } from './route.ts';
import { momentText } from './times.ts';

/** The maximum number of changes that are drawn for one call. */
const MAX_CHANGES = 500;

interface Place {
  readonly directory: string;
  readonly parameters: Parameters;
  readonly nowMs: number;
}

/** Shows the calls that have changed a value, the latest calls of all, or one call with everything that it has changed. */
export function HistoryPage({ view: { sources = [], timeMs }, parameters }: PageProps) {
  if (sources.length === 0) {
    return <NoSource />;
  }
  const place = { directory: parameters.in ?? sources[0]!.directory, parameters, nowMs: timeMs };
  const show = (given: Parameters) => {
    location.hash = linkTo('history', given);
  };
  return (
    <div key={JSON.stringify(parameters)}>
      <QuestionForm sources={sources} parameters={parameters} onSubmit={show} />
      {parameters.call === undefined ? <Calls {...place} /> : <OneCall {...place} />}
    </div>
  );
}

function Calls(place: Place) {
  const { directory, parameters } = place;
  const { path, before } = parameters;
  const asked = useAnswer({ kind: 'history', directory, path, before });
  const answer = asked.last?.answer;
  const calls = answer?.calls ?? asked.progress?.calls ?? [];
  if (asked.needsToken || asked.failure !== undefined) {
    return <Status asked={asked} />;
  }
  return (
    <section aria-labelledby="calls">
      <h2 id="calls">
        {path === undefined ? 'All calls' : <code>{path}</code>}
        <small>
          {path !== undefined && 'the calls that changed it, '}
          {answer === undefined ? 'partial results' : 'newest first'}
        </small>
      </h2>
      <p class="links">
        {path !== undefined && <a href={linkTo('state', { in: parameters.in, path })}>Current value</a>}
        {before === undefined ? (
          <button type="button" onClick={asked.askAgain}>
            Refresh
          </button>
        ) : (
          <a href={linkTo('history', { in: parameters.in, path })}>Latest calls</a>
        )}
      </p>
      <Status asked={asked} />
      <Warnings warnings={answer?.warnings ?? []} />
      {answer?.calls.length === 0 && <p class="nothing">The log has no such call.</p>}
      <ol class="calls">
        {calls.map((call) => (
          <Entry key={call.id} call={call} {...place} />
        ))}
      </ol>
      {answer?.hasMore && (
        <p class="links">
          <a href={linkTo('history', { in: parameters.in, path, before: calls.at(-1)?.id })}>Earlier calls</a>
        </p>
      )}
    </section>
  );
}

function OneCall(place: Place) {
  const asked = useAnswer({ kind: 'call', directory: place.directory, id: place.parameters.call! });
  const call = asked.last?.answer;
  return (
    <>
      <Status asked={asked} />
      {call !== undefined && (
        <section aria-labelledby="call">
          <h2 id="call">
            Call {call.id} <small>with everything that it changed</small>
          </h2>
          <ol class="calls">
            <Entry call={call} {...place} />
          </ol>
        </section>
      )}
    </>
  );
}

function Entry({ call, parameters, nowMs }: { readonly call: Call } & Place) {
  const { id, timeMs, position, name, input, answer, changes } = call;
  const { in: directory, path } = parameters;
  const more = call.moreChanges + Math.max(0, changes.length - MAX_CHANGES);
  return (
    <li class={answer.kind}>
      <time dateTime={new Date(timeMs).toJSON()}>{momentText(timeMs, nowMs)}</time>
      <div>
        <p>
          <a href={linkTo('history', { in: directory, call: id })}>
            <strong>{name}</strong>
          </a>{' '}
          {input.type !== 'undefined' && <code>{input.text}</code>} <small>{callerText(call)}</small>
        </p>
        <Answer answer={answer} />
        <ul aria-label="Changes">
          {changes.slice(0, MAX_CHANGES).map(({ path: changed, before, after }) => (
            <li key={changed}>
              <a href={linkTo('history', { in: directory, path: changed.replace(/\.?splice\(\d+, \d+\)$/, '') })}>
                <code>{changed}</code>
              </a>{' '}
              {before === undefined ? <small>added</small> : after === undefined && <small>removed</small>}{' '}
              {before !== undefined && <code class="before">{before.text}</code>}
              {before !== undefined && after !== undefined && ' → '}
              {after !== undefined && <code class="after">{after.text}</code>}
            </li>
          ))}
          {more > 0 && <li class="kind">and {countText(more)} more</li>}
        </ul>
      </div>
      <a class="then" href={linkTo('state', { in: directory, path, position: `${position}` })}>
        state after call
      </a>
    </li>
  );
}

function Answer({ answer }: Pick<Call, 'answer'>) {
  if (answer.kind === 'result') {
    return answer.value.type === 'undefined' ? null : (
      <p>
        <small>returned</small> <code>{answer.value.text}</code>
      </p>
    );
  }
  return (
    <p>
      <small>{answer.kind === 'rejection' ? 'rejected with' : 'failed with'}</small> <b>{answer.code}</b>{' '}
      {answer.kind === 'failure'
        ? answer.message
        : answer.details.type !== 'undefined' && <code>{answer.details.text}</code>}
    </p>
  );
}

function callerText({ kind, caller }: Call): string {
  if (caller === undefined) {
    return kind === 'outcome' ? 'the outcome of an effect' : 'by a timer';
  }
  const client = caller.name ?? `client ${caller.clientId}`;
  const who = caller.user === undefined ? client : `user ${caller.user} through ${client}`;
  return caller.principal === undefined ? `by ${who}` : `by ${who}, as ${caller.principal}`;
}
