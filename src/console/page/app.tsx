import type { ComponentChild, ComponentType } from 'preact';
import { useEffect, useErrorBoundary, useRef } from 'preact/hooks';
import { ageText, clustersOf, type Finding, headlineOf, membersText, servicesOf } from '../view/mod.ts';
import { ArchivePage } from './archive-page.tsx';
import { ClusterPage } from './cluster-page.tsx';
import { CountersPage } from './counters-page.tsx';
import { ErrorsPage } from './errors-page.tsx';
import { HistoryPage } from './history-page.tsx';
import { type PageProps, useLive } from './live.ts';
import logo from './logo.svg';
import { useRoute } from './route.ts';
import { ServicePage } from './service-page.tsx';
import { SqlPage } from './sql-page.tsx';
import { StatePage } from './state-page.tsx';
import { StreamsPage } from './streams-page.tsx';

type PageName = Finding['page'] | 'service' | 'state' | 'history' | 'sql';

const PAGES: Readonly<Record<PageName, { readonly title: string; readonly Content: ComponentType<PageProps> }>> = {
  service: { title: 'Service', Content: ServicePage },
  state: { title: 'State', Content: StatePage },
  history: { title: 'History', Content: HistoryPage },
  sql: { title: 'SQL', Content: SqlPage },
  cluster: { title: 'Cluster', Content: ClusterPage },
  streams: { title: 'Streams', Content: StreamsPage },
  archive: { title: 'Archive', Content: ArchivePage },
  errors: { title: 'Errors', Content: ErrorsPage },
  counters: { title: 'Counters', Content: CountersPage },
};

/** The pages about services of `aeron-ts/kit`, those about any cluster, and those under "Aeron details". */
const OF_SERVICES: readonly PageName[] = ['service', 'state', 'history', 'sql'];
const OF_CLUSTERS: readonly PageName[] = ['cluster', 'archive', 'errors'];
const DETAILS: readonly PageName[] = ['streams', 'counters'];

export function App() {
  const live = useLive();
  const { name: chosen, parameters } = useRoute();
  const main = useRef<HTMLElement>(null);
  // A link may replace the element that has the focus. The keyboard then continues at the content, and not at the top.
  useEffect(() => {
    if (Object.keys(parameters).length > 0 && document.activeElement === document.body) {
      main.current?.focus({ preventScroll: true });
    }
  }, [chosen, JSON.stringify(parameters)]);
  if (live === undefined) {
    return (
      <p class="waiting">Waiting for the console … Browsers allow six connections per host, so close any extra tabs.</p>
    );
  }
  const { findings = [] } = live.view;
  const services = servicesOf(live.view);
  const hasLogs = (live.view.sources?.length ?? 0) > 0;
  const first = services.length > 0 ? 'service' : hasLogs && clustersOf(live.view).length === 0 ? 'state' : 'cluster';
  const page = Object.hasOwn(PAGES, chosen) ? (chosen as PageName) : first;
  const { title, Content } = PAGES[page];
  const isOfServices = OF_SERVICES.includes(page);
  const headline =
    isOfServices && services.length > 0
      ? services.map((service) => `${service.report.name}: ${membersText(service)}`).join('. ')
      : headlineOf(live.view);
  const link = (names: readonly PageName[], text = PAGES[names[0]!].title) => (
    <a
      key={text}
      href={`#${names[0]}`}
      aria-current={names.includes(page) ? (names.length > 1 ? 'true' : 'page') : undefined}
    >
      {text}
      <Count findings={findings.filter((finding) => names.includes(finding.page))} />
    </a>
  );
  return (
    <>
      <button type="button" class="skip" onClick={() => main.current?.focus()}>
        Skip to the content
      </button>
      <header class={isOfServices && page !== 'service' ? 'compact' : undefined}>
        <nav aria-label="Pages">
          <span class="logo" style={{ backgroundImage: `url("${CSS.escape(logo)}")` }} />
          {[...(services.length > 0 || hasLogs || isOfServices ? OF_SERVICES : []), ...OF_CLUSTERS].map((name) =>
            link([name]),
          )}
          {link(DETAILS, 'Aeron details')}
        </nav>
        <Verdict silentMs={live.silentMs} summary={headline} findings={findings} />
        {DETAILS.includes(page) && <nav aria-label="Aeron details">{DETAILS.map((name) => link([name]))}</nav>}
      </header>
      <main id="main" ref={main} tabIndex={-1} aria-label={title} class={live.silentMs > 0 ? 'stale' : undefined}>
        <Guarded key={page} content={<Content {...live} parameters={parameters} />} />
      </main>
    </>
  );
}

/** An error boundary: if data from another console or a bug breaks one part of the page, the rest remains visible. */
function Guarded({ content }: { readonly content: ComponentChild }) {
  const [error] = useErrorBoundary();
  return error === undefined ? content : <p class="nothing">Cannot display this page: {String(error)}</p>;
}

function Count({ findings }: { readonly findings: readonly Finding[] }) {
  return findings.length === 0 ? null : (
    <span class={`count ${findings[0]!.severity}`}>
      {findings.length}
      <span class="unseen"> {findings.length === 1 ? 'finding' : 'findings'}</span>
    </span>
  );
}

/**
 * The most important facts: the leader, and the problems. Screen readers announce changes of the leader and of the
 * number of problems, but not every new value.
 */
function Verdict({
  silentMs,
  summary,
  findings,
}: {
  readonly silentMs: number;
  readonly summary: string;
  readonly findings: readonly Finding[];
}) {
  const isSilent = silentMs > 0;
  const severity = isSilent ? 'alarm' : (findings[0]?.severity ?? 'fine');
  const headline = isSilent ? 'The console is not responding' : summary;
  const isWrong = isSilent || findings.length > 0;
  useEffect(() => {
    document.title = `${isWrong ? '⚠ ' : ''}${headline} – Aeron`;
  }, [headline, isWrong]);
  return (
    <section class={`verdict ${severity}`} aria-label="Status">
      <div role="status">
        <h1>{headline}</h1>
        {isWrong && <span class="unseen">Problems: {findings.length}</span>}
      </div>
      {isSilent ? (
        <p>This data is {ageText(silentMs)} old. The page reconnects automatically.</p>
      ) : isWrong ? (
        <Findings findings={findings} />
      ) : (
        <p class="all-well">No problems found.</p>
      )}
    </section>
  );
}

function Findings({ findings }: { readonly findings: readonly Finding[] }) {
  return (
    <ul>
      {findings.slice(0, MAX_FINDINGS).map(({ text, advice, page, severity }, i) => (
        <li key={i} class={severity}>
          <a href={`#${page}`}>{text}</a>
          <span class="advice">
            {advice.split('`').map((part, at) => (at % 2 === 0 ? part : <code key={at}>{part}</code>))}
          </span>
        </li>
      ))}
      {findings.length > MAX_FINDINGS && <li>{findings.length - MAX_FINDINGS} more</li>}
    </ul>
  );
}

const MAX_FINDINGS = 6;
