import type { ErrorView } from '../../observe/mod.ts';
import { ageText, countText, memberName } from '../view/mod.ts';
import type { Live } from './live.ts';
import { momentText } from './times.ts';

interface Logged extends ErrorView {
  /** The component that logged the error. */
  readonly by: string;
  readonly nowMs: number;
}

/** Shows the error logs of drivers, archives, consensus modules and services. */
export function ErrorsPage({ view }: Live) {
  const all = view.machines.flatMap(({ observation }): Logged[] => {
    if (observation === undefined) {
      return [];
    }
    const { host, timeMs, drivers, archives, members } = observation;
    const logged = (by: string, errors: readonly ErrorView[]) =>
      errors.map((error) => ({ ...error, by: `${by} on ${host}`, nowMs: timeMs }));
    return [
      ...drivers.flatMap(({ directory, errors }) => logged(`driver ${directory}`, errors)),
      ...archives.flatMap(({ archiveId, errors }) => logged(`archive ${archiveId}`, errors)),
      ...members.flatMap((member) => [
        ...logged(memberName(member), member.errors),
        ...member.services.flatMap((service) =>
          logged(`service ${service.report?.name ?? service.serviceId} of ${memberName(member)}`, service.errors),
        ),
      ]),
    ];
  });
  const newestFirst = all.sort((a, b) => b.lastMs - a.lastMs);
  return (
    <>
      <Log title="Errors" errors={newestFirst.filter(({ isWarning }) => !isWarning)} />
      <Log title="Warnings" errors={newestFirst.filter(({ isWarning }) => isWarning)} />
    </>
  );
}

function Log({ title, errors }: { readonly title: string; readonly errors: readonly Logged[] }) {
  return (
    <section>
      <h2>
        {title} <small>{errors.length}</small>
      </h2>
      {errors.length === 0 && <p class="nothing">None since the components were started.</p>}
      <ul class="errors">
        {errors.map((error) => (
          <Entry key={`${error.by}${error.firstMs}${error.text}`} error={error} />
        ))}
      </ul>
    </section>
  );
}

function Entry({ error: { by, text, count, firstMs, lastMs, nowMs } }: { readonly error: Logged }) {
  const [message = '', ...stack] = text.split('\n');
  const times = count === 1 ? 'once' : `${countText(count)} times, first ${momentText(firstMs, nowMs)}`;
  return (
    <li>
      <p>
        <time dateTime={new Date(lastMs).toISOString()}>{momentText(lastMs, nowMs)}</time>
        <small>
          {ageText(nowMs - lastMs)} ago, {times}, {by}
        </small>
      </p>
      {stack.length === 0 ? (
        <code>{message}</code>
      ) : (
        <details>
          <summary>
            <code>{message}</code>
          </summary>
          <pre>{stack.join('\n')}</pre>
        </details>
      )}
    </li>
  );
}
