import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { brotliCompressSync } from 'node:zlib';
import { type BuildOptions, build, type OutputOptions, type Plugin } from 'rolldown';
import { stripTypes } from '../../playground/simulation/strip-types.ts';
import { ROOT } from '../run.ts';

/** Static files, by their names. They refer to each other by these names alone. */
export type Files = ReadonlyMap<string, Buffer>;

const PAGE = join(ROOT, 'playground', 'page');
const SIMULATION = join(ROOT, 'playground', 'simulation');

/** Only docs/reference/configuration.md is made of the descriptions of options. They would be a twentieth of the download. */
const withoutDescriptions: Plugin = {
  name: 'without-descriptions',
  transform: {
    filter: { id: /\/src\/.*(?:options|context)\.ts$/ },
    handler: (code) =>
      code.replace(/\bdescription:\s*(?:(['"`])(?:\\.|(?!\1)[^\\])*\1\s*\+?\s*)+,/g, "description: '',"),
  },
};

/**
 * Exports, by file, that return undefined or are never called unless an option is set. Neither a story nor edited code can set
 * those options: credentials, event logs, tracing, name resolvers, loss injection, other flow and congestion control, extensions,
 * `retention`, `maxReplayNs`, `snapshotsInBackground` and `snapshotOnStop`. Nor does the playground run gateways, standbys, a debugger, effects, imports or history tools, follow tables, or switch to a
 * second version. Its services have neither Zod nor a thread of their own, and the kit's offers are not watched.
 */
const UNREACHABLE: Readonly<Record<string, readonly string[]>> = {
  'security/sealed-socket.ts': ['SealedSocket'],
  'events/open-event-log.ts': ['openDriverEventLog', 'openArchiveEventLog', 'openClusterEventLog'],
  'conductor/command-events.ts': ['logCommand'],
  'media/frame-events.ts': ['logFrame', 'logNak'],
  'sessions/message-events.ts': ['logMessage'],
  'peers/consensus-events.ts': ['ConsensusEvents'],
  'names/open-names.ts': ['openNames'],
  'loss-injection/loss-configuration.ts': ['createLossGenerator'],
  'loss-injection/debug-send-channel-endpoint.ts': ['DebugSendChannelEndpoint'],
  'loss-injection/debug-receive-channel-endpoint.ts': ['DebugReceiveChannelEndpoint'],
  'flow-control/custom-flow-control.ts': ['newCustomFlowControl'],
  'extension/extension-host.ts': ['ExtensionHost'],
  'media/transport-security.ts': ['TransportSecurity'],
  'congestion-control/cubic-congestion-control.ts': ['CubicCongestionControl'],
  'congestion-control/congestion-window.ts': ['CongestionWindow'],
  'congestion-control/round-trip.ts': ['RoundTrip'],
  'image/gap-tracker.ts': ['GapTracker'],
  'network/paced-transmitter.ts': ['PacedTransmitter'],
  'media/adaptive-channel.ts': ['isAdaptiveChannel'],
  'flow-control/adaptive-multicast-flow-control.ts': ['AdaptiveMulticastFlowControl'],
  'security/packets.ts': ['PacketCipher'],
  'security/standalone.ts': ['loadKeyring', 'sealSocket'],
  'conductor/stream-events.ts': ['logRevoke', 'logRemoval'],
  'driver/module-guard.ts': ['ModuleGuard', 'supply'],
  'clients/session-events.ts': ['SessionEvents'],
  'flow-control/min-multicast-flow-control.ts': ['MinMulticastFlowControl'],
  'flow-control/tagged-multicast-flow-control.ts': ['TaggedMulticastFlowControl'],
  'administration/erase-session.ts': ['EraseSession'],
  'member/stop-snapshot.ts': ['StopSnapshot'],
  'replicated/missing-offers.ts': ['watchOffers'],
  'client/effect-runner.ts': ['EffectRunner'],
  'machine/effect-requests.ts': ['applyEffectRequest'],
  'machine/import-batch.ts': ['importBatch'],
  'machine/readings.ts': ['chooseReadings', 'knownFieldsOf'],
  'machine/schema-outline.ts': ['outlineOf', 'requiredFieldsOf'],
  'machine/followed-tables.ts': ['followTables', 'markGaps'],
  'definition/table-topic.ts': ['withRowsQueries'],
  'state/call-notes.ts': ['mayChange', 'notesOf'],
  'switch/state-check.ts': ['checkState', 'formatFailure'],
  'switch/row-check.ts': ['RowScan', 'rowProblems'],
  'switch/agreement.ts': ['Agreement'],
  'switch/migration-check.ts': ['migrationReportOf', 'MigrationCheck'],
  'switch/trial.ts': ['Trial'],
  'switch/trial-run.ts': ['TrialRun'],
  'switch/table-planner.ts': ['TablePlanner'],
  'switch/table-preparation.ts': ['TablePreparation'],
  'switch/conversions.ts': ['Conversions'],
  'table/conversion.ts': ['TableConversion', 'lacksIndexedField'],
  'table/index-sizes.ts': ['repairedSizes'],
  'table/row-schema.ts': ['filledRow'],
  'table/state-tables.ts': ['misfitKey', 'withOpenTables'],
  'machine/snapshot.ts': ['migratedCore', 'sharingCore'],
  'switch/version-in-log.ts': ['cannotFollow', 'answeredByOther'],
  'machine/table-conversions.ts': ['withConvertedRows', 'converting'],
  'switch/image-install.ts': ['ImageInstall'],
  'host/graceful-stop.ts': ['GracefulStop'],
  'leader/slow-queries.ts': ['SlowQueries'],
  'host/copies.ts': ['Copies'],
  'host/page-keeper.ts': ['PageKeeper'],
  'host/captured-state.ts': ['isCheapToCapture', 'captureState'],
  'table/page-arena.ts': ['PageArena', 'PageSlabs', 'borrowPages'],
  'snapshots/later-snapshot.ts': ['LaterSnapshot'],
  'snapshots/snapshot-deferral.ts': ['SnapshotDeferral'],
  'leader/heap-watch.ts': ['HeapWatch'],
  'leader/expiry.ts': ['Expiry'],
  'switch/state-shape.ts': ['withoutUnusedFields'],
  'table/zod-tests.ts': ['FieldTests', 'fieldTestsOf'],
  'table/zod-shortcut.ts': ['ZodShortcut'],
  'tracing/call-span.ts': ['CallSpan', 'startCallSpan'],
  'encoding/decode-list.ts': ['decodeOutcomesAsJson'],
  'encoding/json-writer.ts': ['JsonWriter'],
  'state/view-mirror.ts': ['ViewMirror'],
  'divergence/copy-verifier.ts': ['CopyVerifier'],
  'divergence/standby-verifier.ts': ['StandbyVerifier'],
  'congestion-control/adaptive-congestion-control.ts': ['AdaptiveCongestionControl'],
};

const withoutUnreachable: Plugin[] = Object.entries(UNREACHABLE).map(([file, names]) => ({
  name: `without ${file}`,
  transform: {
    filter: { id: new RegExp(`/${file}$`) },
    handler: (code) => {
      const declaration = new RegExp(`^export (?:class|function) (${names.join('|')})\\b.*?^\\}$`, 'gms');
      if (code.match(declaration)?.length !== names.length) {
        throw new Error(`${file} does not declare ${names.join(', ')}; update UNREACHABLE`);
      }
      // Without other exports, the module's tables go too.
      if (code.match(/^export (?!type|interface)/gm)?.length === names.length) {
        return names.map((name) => `export function ${name}() {}`).join('\n');
      }
      return code.replace(declaration, 'export function $1() {}');
    },
  },
}));

/** The methods, by file, that only a deploy, an import, a switch to a second version or a user's SBE codecs call. */
const UNREACHABLE_METHODS: Readonly<Record<string, readonly string[]>> = {
  'switch/start-check.ts': ['onDefinition', 'lacksDefaults', 'verify'],
  'switch/switch.ts': [
    'apply',
    '#resume',
    '#migrate',
    'try',
    'judge',
    'newConversions',
    'runWithin',
    '#prepare',
    '#finishConversions',
    '#announced',
  ],
  'switch/coordinator.ts': ['apply', '#nextStep', '#try', '#decide'],
  'machine/releases.ts': ['#answer', '#refusalOf', '#begin', 'apply', 'end', '#resume'],
  'machine/imports.ts': ['#status', '#add', '#checkMark'],
  'switch/release-code.ts': ['load', 'migrate'],
  'replay/cluster-sbe-rules.ts': ['#refusing', '#choose', '#guess', '#read', '#warn'],
};

const withoutUnreachableMethods: Plugin[] = Object.entries(UNREACHABLE_METHODS).map(([file, names]) => ({
  name: `without methods of ${file}`,
  transform: {
    filter: { id: new RegExp(`/${file}$`) },
    handler: (code) => {
      const method = new RegExp(`^  (${names.join('|')})[(<].*?^  \\}$`, 'gms');
      if (code.match(method)?.length !== names.length) {
        throw new Error(`${file} does not declare ${names.join(', ')}; update UNREACHABLE_METHODS`);
      }
      return code.replace(method, '  $1() {}');
    },
  },
}));

/** Members use only a static method of this class. */
const withoutReplayMerge: Plugin = {
  name: 'without-replay-merge',
  transform: {
    filter: { id: /\/replay-merge\.ts$/ },
    handler: (code) =>
      code.replace(/^(export class ReplayMerge)\b.*?(static liveAddWindow.*?\}).*?^\}$/ms, '$1 { $2 }'),
  },
};

/** Only tests enforce these rules. */
const withoutWindowsFileRules: Plugin = {
  name: 'without-windows-file-rules',
  transform: {
    filter: { id: /\/windows-file-rules\.ts$/ },
    handler: (code) => code.replace(/^(export class WindowsFileRules)\b.*?^\}$/ms, '$1 { static ifEnforced() {} }'),
  },
};

/** The code with which the playground begins. */
export function exampleSource(): string {
  return readFileSync(join(ROOT, 'playground', 'example.ts'), 'utf8');
}

export async function playgroundFiles(): Promise<Files> {
  const define = {
    EXAMPLE_SOURCE: JSON.stringify(exampleSource()),
    EXAMPLE_SCRIPT: JSON.stringify(stripTypes(exampleSource())),
  };
  const transform = { define, target: 'es2025' };
  const treeshake = { moduleSideEffects: false, manualPureFunctions: ['defineEvents'] };
  const [page, worker, stripper] = await Promise.all([
    bundle({ input: join(PAGE, 'main.tsx'), transform, tsconfig: join(PAGE, 'tsconfig.json') }),
    bundle({
      input: join(SIMULATION, 'worker.ts'),
      transform,
      treeshake,
      plugins: [
        withoutDescriptions,
        withoutUnreachable,
        withoutUnreachableMethods,
        withoutReplayMerge,
        withoutWindowsFileRules,
      ],
    }),
    bundle({ input: join(SIMULATION, 'strip-types.ts'), transform }, 'stripper'),
  ]);
  return new Map([
    ['index.html', readFileSync(join(PAGE, 'index.html'))],
    ['style.css', readFileSync(join(PAGE, 'style.css'))],
    ['logo.svg', readFileSync(join(ROOT, 'docs', 'pictures', 'logo.svg'))],
    ['page.js', page],
    ['worker.js', worker],
    ['strip-types.js', stripper],
  ]);
}

/** Adds `<name>.br` for each file. Servers that compress while they send do not take the seconds that this needs. */
export function withBrotli(files: Files): Files {
  return new Map([...files, ...[...files].map(([name, bytes]) => [`${name}.br`, brotliCompressSync(bytes)] as const)]);
}

/** @param name the global variable that gets the exports */
async function bundle(options: BuildOptions, name?: string): Promise<Buffer> {
  const config: { readonly licencesOf: NonNullable<OutputOptions['banner']> } = await import(
    pathToFileURL(join(ROOT, 'rolldown.config.js')).href
  );
  const { output } = await build({
    ...options,
    cwd: ROOT,
    platform: 'browser',
    write: false,
    logLevel: 'warn',
    output: { format: 'iife', name, minify: true, banner: config.licencesOf },
  });
  return Buffer.from(output[0].code);
}
