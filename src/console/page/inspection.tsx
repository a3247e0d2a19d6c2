/** The parts that the pages for state, history and SQL have in common. */
import type { ComponentChild } from 'preact';
import { bytesText, type LogSource, type Question, type When } from '../view/mod.ts';
import type { Asked } from './ask.ts';
import type { Parameters } from './route.ts';
import { localTimeText } from './times.ts';
import { storeToken } from './token.ts';

export function NoSource() {
  return (
    <p class="nothing">
      There is no log of a replicated service on this machine. Open the console of a machine with a member, or name a
      directory, as in <code>aeron console backup --service shop.js</code>.
    </p>
  );
}

interface FormProps {
  readonly sources: readonly LogSource[];
  readonly parameters: Parameters;
  /** Receives the path and the directory, and a function that reads the further fields. */
  readonly onSubmit: (parameters: Parameters, field: (name: string) => string) => void;
  /** The field in place of the path, and the text of the button. */
  readonly subject?: ComponentChild;
  readonly action?: string;
  readonly children?: ComponentChild;
}

/** Asks for a path and a directory. The fields keep what was typed until the URL changes. */
export function QuestionForm({ sources, parameters, onSubmit, subject, action = 'Show', children }: FormProps) {
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    const data = new FormData(event.currentTarget as HTMLFormElement);
    const field = (name: string) => String(data.get(name) ?? '').trim();
    onSubmit({ in: field('in'), path: field('path') }, field);
  };
  const [best] = sources;
  // The list keeps its order when the roles change, so that a choice stays where it is.
  const others = sources.toSorted((a, b) => a.directory.localeCompare(b.directory));
  return (
    <form class="question" onSubmit={submit}>
      {subject ?? (
        <label class="path">
          Path
          <input
            name="path"
            defaultValue={parameters.path ?? ''}
            placeholder={'such as accounts.get("ada")'}
            autoComplete="off"
            autoCapitalize="off"
            spellcheck={false}
          />
        </label>
      )}
      {children}
      {sources.length > 1 && (
        <label>
          Read from
          <select name="in">
            <option value="">{best!.owner}</option>
            {others.map(({ directory, service, owner }) => (
              <option key={directory} value={directory} selected={directory === parameters.in}>
                {service}: {owner} ({directory})
              </option>
            ))}
          </select>
        </label>
      )}
      <button type="submit" class="main">
        {action}
      </button>
    </form>
  );
}

/** The field `time` of a form. */
export function AsOf({ parameters: { time } }: { readonly parameters: Parameters }) {
  const shown = time === undefined ? '' : localTimeText(Number(time));
  return (
    <label>
      As of
      <input name="time" type="datetime-local" step={1} defaultValue={shown} />
    </label>
  );
}

/** Reads that field. A second includes all of its milliseconds. A position remains until a time is typed. */
export function momentIn(typed: string, { position }: Parameters): Parameters {
  return typed === '' ? { position } : { time: `${new Date(typed).getTime() + 999}` };
}

export function whenOf({ position, time }: Parameters): When | undefined {
  return position !== undefined
    ? { position: Number(position) }
    : time === undefined
      ? undefined
      : { timeMs: Number(time) };
}

/** Shows why there is no answer yet: a replay is under way, the token is missing, or something has failed. */
export function Status<Q extends Question>({
  asked,
  work = 'Reading the log …',
}: {
  readonly asked: Asked<Q>;
  readonly work?: string;
}) {
  const { isWaiting, progress, failure, needsToken, askAgain, last } = asked;
  if (needsToken) {
    const submit = (event: SubmitEvent) => {
      event.preventDefault();
      storeToken(String(new FormData(event.currentTarget as HTMLFormElement).get('token')).trim());
      askAgain();
    };
    return (
      <form class="question" onSubmit={submit}>
        <p role="alert">{failure ?? 'The data of a service is shown to readers and operators only.'}</p>
        <label class="path">
          Token printed by aeron console
          <input name="token" type="password" required autoComplete="off" />
        </label>
        <button type="submit">Use the token</button>
      </form>
    );
  }
  if (failure !== undefined) {
    return (
      <div class="notice">
        <p role="alert">{failure}</p>
        <button type="button" onClick={askAgain}>
          Try again
        </button>
      </div>
    );
  }
  if (!isWaiting || (progress === undefined && last !== undefined)) {
    return null;
  }
  const isKnown = progress !== undefined && progress.total > 0;
  const text = isKnown ? `Replaying the log: ${bytesText(progress.done)} of ${bytesText(progress.total)}` : work;
  return (
    <p class="progress">
      <span id="progress">{text}</span>
      <progress
        key={isKnown}
        aria-labelledby="progress"
        {...(isKnown && { value: progress.done, max: progress.total })}
      />
    </p>
  );
}

export function Warnings({ warnings }: { readonly warnings: readonly string[] }) {
  return (
    <>
      {warnings.map((warning) => (
        <p key={warning} class="notice">
          {warning}
        </p>
      ))}
    </>
  );
}
