import type { ComponentChild, ComponentType } from 'preact';
import { useEffect, useErrorBoundary, useRef, useState } from 'preact/hooks';
import { ageText, type Finding, findingsOf, headlineOf, membersText, servicesOf } from '../view/mod.ts';
import { ArchivePage } from './archive-page.tsx';
import { ClusterPage } from './cluster-page.tsx';
import { CountersPage } from './counters-page.tsx';
import { ErrorsPage } from './errors-page.tsx';
import { type Live, useLive } from './live.ts';
import { ServicePage } from './service-page.tsx';
import { StreamsPage } from './streams-page.tsx';

type PageName = Finding['page'] | 'service';

const PAGES: Readonly<Record<PageName, { readonly title: string; readonly Content: ComponentType<Live> }>> = {
  service: { title: 'Service', Content: ServicePage },
  cluster: { title: 'Cluster', Content: ClusterPage },
  streams: { title: 'Streams', Content: StreamsPage },
  archive: { title: 'Archive', Content: ArchivePage },
  errors: { title: 'Errors', Content: ErrorsPage },
  counters: { title: 'Counters', Content: CountersPage },
};

/** The pages about services of `aeron-ts/kit`, those about any cluster, and those under "Aeron details". */
const OF_SERVICES: readonly PageName[] = ['service'];
const OF_CLUSTERS: readonly PageName[] = ['cluster', 'archive', 'errors'];
const DETAILS: readonly PageName[] = ['streams', 'counters'];

export function App() {
  const live = useLive();
  const chosen = usePage();
  const main = useRef<HTMLElement>(null);
  if (live === undefined) {
    return (
      <p class="waiting">
        Waiting for the console … A browser connects only six tabs to it: close one if you have more.
      </p>
    );
  }
  const findings = findingsOf(live.view, live.history);
  const services = servicesOf(live.view);
  const page = chosen ?? (services.length > 0 ? 'service' : 'cluster');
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
      <header>
        <nav aria-label="Pages">
          {[...(services.length > 0 || isOfServices ? OF_SERVICES : []), ...OF_CLUSTERS].map((name) => link([name]))}
          {link(DETAILS, 'Aeron details')}
        </nav>
        <Verdict silentMs={live.silentMs} summary={headline} findings={findings} />
        {DETAILS.includes(page) && <nav aria-label="Aeron details">{DETAILS.map((name) => link([name]))}</nav>}
      </header>
      <main id="main" ref={main} tabIndex={-1} aria-label={title} class={live.silentMs > 0 ? 'stale' : undefined}>
        <Guarded key={page} content={<Content {...live} />} />
      </main>
    </>
  );
}

/** An error boundary: if data from another console or a bug breaks one part of the page, the rest remains visible. */
function Guarded({ content }: { readonly content: ComponentChild }) {
  const [error] = useErrorBoundary();
  return error === undefined ? content : <p class="nothing">This cannot be shown: {String(error)}</p>;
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
  const headline = isSilent ? 'The console does not answer' : summary;
  const isWrong = isSilent || findings.length > 0;
  useEffect(() => {
    document.title = `${isWrong ? '⚠ ' : ''}${headline} – Aeron`;
  }, [headline, isWrong]);
  return (
    <section class={`verdict ${severity}`} aria-label="How things are">
      <div role="status">
        <h1>{headline}</h1>
        {isWrong && <span class="unseen">Problems: {findings.length}</span>}
      </div>
      {isSilent ? (
        <p>What you see is {ageText(silentMs)} old. The page continues as soon as the console runs.</p>
      ) : isWrong ? (
        <Findings findings={findings} />
      ) : (
        <p class="all-well">Nothing is wrong.</p>
      )}
    </section>
  );
}

function Findings({ findings }: { readonly findings: readonly Finding[] }) {
  return (
    <ul>
      {findings.slice(0, MAX_FINDINGS).map(({ text, page, severity }, i) => (
        <li key={i} class={severity}>
          <a href={`#${page}`}>{text}</a>
        </li>
      ))}
      {findings.length > MAX_FINDINGS && <li>{findings.length - MAX_FINDINGS} more</li>}
    </ul>
  );
}

const MAX_FINDINGS = 6;

/** Returns the page selected by the URL; undefined if it selects none. */
function usePage(): PageName | undefined {
  const read = () => {
    const name = location.hash.slice(1);
    return Object.hasOwn(PAGES, name) ? (name as PageName) : undefined;
  };
  const [page, setPage] = useState(read);
  useEffect(() => {
    const onChange = () => {
      setPage(read());
      scrollTo(0, 0);
    };
    addEventListener('hashchange', onChange);
    return () => removeEventListener('hashchange', onChange);
  }, []);
  return page;
}
