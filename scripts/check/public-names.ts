import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { PACKAGE_MODULES } from '../../src/kit/code/release/host-modules.ts';
import { type Declaration, DeclarationFile } from './declarations.ts';
import { filesBelow, pathFrom, type SourceFile } from './imports.ts';

/** Our names for the client API of Java's Aeron, and for the parts of Agrona that its programs use, where no page shows them. */
const JAVA_CLIENT_API: readonly string[] = Object.values({
  'io.aeron':
    'AeronCounters BufferBuilder ChannelUriStringBuilder ControlledFragmentAssembler ImageControlledFragmentAssembler ' +
    'ImageFragmentAssembler NULL_VALUE',
  'io.aeron.exceptions': 'ChannelEndpointError ClientTimeoutError ConductorServiceTimeoutError DriverTimeoutError',
  'io.aeron.logbuffer, protocol': 'DataHeaderFlyweight FrameDescriptor LogBufferDescriptor',
  'io.aeron.security': 'NullCredentialsSupplier',
  'io.aeron.status': 'ChannelEndpointStatus LocalSocketAddressStatus',
  'io.aeron.archive.client':
    'NULL_POSITION RecordingEventsAdapter RecordingEventsListener RecordingEventsPoller RecordingPos REPLAY_ALL_AND_FOLLOW',
  'io.aeron.cluster.client, service': 'ClusterTerminationError EgressPoller SESSION_HEADER_LENGTH',
  'org.agrona.concurrent':
    'AgentRunner BackoffIdleStrategy BusySpinIdleStrategy NoOpIdleStrategy SleepingIdleStrategy SleepingMillisIdleStrategy ' +
    'YieldingIdleStrategy',
}).flatMap((names) => names.split(' '));

/** The exports of each entry of a built package, such as 'aeron-ts/kit'. */
export type Entries = ReadonlyMap<string, ReadonlyMap<string, Declaration>>;

export function readEntries(root: string): Entries {
  const manifest = readFileSync(join(root, 'package.json'), 'utf8');
  const targets: Record<string, { readonly types?: string }> = JSON.parse(manifest).exports;
  return new Map(
    Object.entries(targets).flatMap(([entry, { types }]) =>
      types === undefined ? [] : [[`aeron-ts${entry.slice(1)}`, DeclarationFile.of(join(root, types)).exports()]],
    ),
  );
}

/** The words in the code of the manual. */
export function namesInManual(root: string): Set<string> {
  const pages = [join(root, 'README.md'), ...filesBelow(join(root, 'docs'))].filter((path) =>
    /^(?!docs\/internals\/).*\.md$/.test(pathFrom(root, path)),
  );
  const code = pages.flatMap((path) => readFileSync(path, 'utf8').match(/^```tsx?\n[\s\S]*?^```|`[^`\n]+`/gm) ?? []);
  return new Set(code.flatMap((text) => text.match(/\w+/g) ?? []));
}

/** The names that must be exported: those that samples, templates, generated codecs and stored releases import, and Java's. */
export function requiredNames(root: string): Set<string> {
  const imports = ['samples', 'src/cluster/codecs', 'src/archive/codecs', 'src/archive/mark-codecs']
    .flatMap((folder) => filesBelow(join(root, folder)))
    .filter((path) => /\.tsx?$/.test(path))
    .flatMap((path) => [
      ...readFileSync(path, 'utf8').matchAll(/^(?:im|ex)port (?:type )?\{([^}]*)\} from '(?:aeron-ts|[./]+\/sbe\/)/gm),
    ]);
  return new Set([
    ...imports.flatMap(([, list]) => list!.split(',').flatMap((each) => /^\s*(?:type )?(\w+)/.exec(each)?.[1] ?? [])),
    ...PACKAGE_MODULES.values().flatMap(Object.keys),
    ...JAVA_CLIENT_API,
  ]);
}

/** Reports each export that is neither shown, nor required, nor in the signature of such a name, and each required name that is missing. */
export function exportProblems(entries: Entries, shown: ReadonlySet<string>, required: ReadonlySet<string>): string[] {
  const exported = [...entries].flatMap(([entry, names]) => [...names].map(([name, what]) => ({ entry, name, what })));
  const pending = exported.filter(({ name }) => shown.has(name) || required.has(name)).map(({ what }) => what);
  const needed = new Set<string>();
  for (const { id, mentions } of pending) {
    if (!needed.has(id)) {
      needed.add(id);
      pending.push(...mentions());
    }
  }
  return [
    ...exported
      .filter(({ what }) => !needed.has(what.id))
      .map(
        ({ entry, name }) =>
          `${entry} exports ${name}, which no page, sample or signature uses. Show it in the manual, or remove the export.`,
      ),
    ...[...required.difference(new Set(exported.map(({ name }) => name)))].map(
      (name) => `No entry exports ${name}, which samples, generated codecs, stored releases or Java's client API need.`,
    ),
  ];
}

/** A name is either supported or deleted. Only generated codecs repeat the deprecations of their schema. */
export function handwrittenDeprecations(sources: readonly SourceFile[]): string[] {
  return sources
    .filter(({ text }) => !/^\/\/ Generated /.test(text) && /^\s*\/?\*.*@deprecated\b/m.test(text))
    .map(({ path }) => `${path} has @deprecated. Delete the name, and give the upgrade step in the changelog.`);
}
