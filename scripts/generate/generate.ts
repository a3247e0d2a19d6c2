import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { Option, type OptionTable, renderLocalNetwork, renderOptionTable } from '../../src/agrona/internal.ts';
import { AERON_ARCHIVE_OPTIONS } from '../../src/archive/client/mod.ts';
import { ARCHIVE_OPTIONS } from '../../src/archive/server/mod.ts';
import { LOG_INSPECTOR_OPTIONS, RECORDING_REPLICATOR_OPTIONS } from '../../src/cli/tool-options.ts';
import { AERON_OPTIONS } from '../../src/client/internal.ts';
import { AERON_CLUSTER_OPTIONS } from '../../src/cluster/client/mod.ts';
import { CONSENSUS_MODULE_OPTIONS } from '../../src/cluster/consensus/mod.ts';
import { SERVICE_OPTIONS } from '../../src/cluster/service/mod.ts';
import { STANDBY_OPTIONS } from '../../src/cluster/standby/mod.ts';
import { CLUSTER_TOOL_OPTIONS } from '../../src/cluster/tool/mod.ts';
import { DRIVER_OPTIONS } from '../../src/driver/internal.ts';
import { EVENT_OPTIONS } from '../../src/events/mod.ts';
import { BACKUP_METRICS, METRICS, sampleName } from '../../src/observe/mod.ts';
import { ERROR_CODES } from '../../src/platform/mod.ts';
import { generateTypeScript, parseSchema } from '../../src/sbe/mod.ts';
import { filesBelow, pathFrom } from '../check/imports.ts';
import { ROOT } from '../run.ts';
import { cliReference } from './cli-reference.ts';
import { kitReference } from './kit-reference.ts';
import { table } from './markdown.ts';
import { rejections } from './rejections.ts';

/** Schemas, and the folders that contain their generated codecs. */
const CODECS: ReadonlyArray<readonly [schema: string, folder: string, runtimeModule: string]> = [
  ['test/sbe/orders.xml', 'test/sbe/generated', '../../../src/sbe/mod.ts'],
  ['samples/auction/auction.xml', 'samples/auction/generated', 'aeron-ts/sbe'],
  ['samples/clustered-service/schema.xml', 'samples/clustered-service/src/generated', 'aeron-ts/sbe'],
  ['schemas/aeron-archive-codecs.xml', 'src/archive/codecs', '../../sbe/mod.ts'],
  ['schemas/aeron-archive-mark-codecs.xml', 'src/archive/mark-codecs', '../../sbe/mod.ts'],
  ['schemas/aeron-cluster-codecs.xml', 'src/cluster/codecs', '../../sbe/mod.ts'],
  ['schemas/aeron-cluster-mark-codecs.xml', 'src/cluster/mark-codecs', '../../sbe/mod.ts'],
  ['schemas/aeron-cluster-node-state-codecs.xml', 'src/cluster/node-state-codecs', '../../sbe/mod.ts'],
  ['schemas/aeron-kit-codecs.xml', 'src/kit/codecs', '../../sbe/mod.ts'],
];

/** Components in the order of docs/reference/configuration.md, with their option tables. */
export const COMPONENTS: ReadonlyArray<readonly [title: string, table: OptionTable]> = [
  ['Media driver: `MediaDriver.launch`, `aeron media-driver`', DRIVER_OPTIONS],
  ['Client: `Aeron.connect`', AERON_OPTIONS],
  ['Archive client: `AeronArchive.connect`', AERON_ARCHIVE_OPTIONS],
  ['Archive: `Archive.launch`, `aeron archive`', ARCHIVE_OPTIONS],
  ['Cluster client: `AeronCluster.connect`, `ClusterClient.connect`', AERON_CLUSTER_OPTIONS],
  ['Consensus module: `ConsensusModule.launch`', CONSENSUS_MODULE_OPTIONS],
  ['Clustered service container: `ClusteredServiceContainer.launch`', SERVICE_OPTIONS],
  ['Standby: `ClusterStandby.launch`, `aeron standby`', STANDBY_OPTIONS],
  ['Cluster tool: `aeron cluster-tool`', CLUSTER_TOOL_OPTIONS],
  ['Inspectors: `aeron log-inspector`, `aeron segment-inspector`', LOG_INSPECTOR_OPTIONS],
  ['Replicator: `aeron recording-replicator`', RECORDING_REPLICATOR_OPTIONS],
  ['Event log', EVENT_OPTIONS],
];

/** The content of every generated file that is committed, by path. */
function generatedFiles(): Map<string, string> {
  const files = new Map<string, string>();
  for (const [schema, folder, runtimeModule] of CODECS) {
    // A sample has the files that its own build generates.
    const options = folder.startsWith('samples/')
      ? ({ runtimeModule, importEnding: '.ts' } as const)
      : ({ runtimeModule, importEnding: '.ts', madeBy: 'npm run generate' } as const);
    const xml = readFileSync(join(ROOT, schema), 'utf8');
    for (const [name, content] of generateTypeScript(parseSchema(xml), options)) {
      // The stack itself uses only flyweights.
      if (name !== 'messages.ts' || !folder.startsWith('src/')) {
        files.set(`${folder}/${name}`, content);
      }
    }
  }
  files.set('docs/reference/configuration.md', configuration());
  files.set('docs/reference/errors.md', errors());
  files.set('docs/reference/metrics.md', metrics());
  files.set('docs/reference/cli.md', cliReference());
  files.set('docs/reference/kit-options.md', kitReference());
  return files;
}

function configuration(): string {
  const withoutEffect = COMPONENTS.flatMap(([title, table]) =>
    Object.entries(table)
      .filter(([, { type }]) => type === Option.WITHOUT_EFFECT)
      .map(([name, { property, variables, description }]) => {
        const names = property === undefined ? [] : [property, ...variables];
        const knobs = names.map((knob) => `\`${knob}\``).join('<br>');
        return `| ${title.split(':')[0]} | \`${name}\` | ${knobs} | ${description} |`;
      }),
  );
  return `# Engine options

Generated from the option tables by \`npm run generate\`.

Every component takes one options object. An option that is not set there is taken from its environment variable, or
has its default. \`aeron media-driver\` and the other commands also accept properties, from files and as
\`-Dname=value\`, which take precedence over environment variables. Sizes can be written with k, m and g, durations with
ns, us, ms and s. A misspelt name is an error that suggests the most similar one.

Properties files are in UTF-8, and have Java's format: a line for each option, such as \`aeron.dir=/dev/shm/aeron\`. Write whole paths:
only a shell replaces \`~\` and \`$HOME\`.

${COMPONENTS.map(([title, table]) => `## ${title}\n\n${renderOptionTable(table)}`).join('\n')}
## Timeouts for a local network

With \`timeouts\` = \`local-network\` (\`aeron.timeouts\`, \`AERON_TIMEOUTS\`), these options have other defaults. Explicit
values take precedence. [Failover](../concepts/failover.md) explains the effect.

| component | option | default | in a local network | reason |
|---|---|---|---|---|
${COMPONENTS.flatMap(([title, table]) => renderLocalNetwork(title.split(':')[0]!, table)).join('\n')}

## Options without effect

These options of upstream have no effect here. They accept any value, so that a configuration of upstream can be used
unchanged, and setting one logs a warning. So do the threading modes SHARED_NETWORK and DEDICATED.

| component | option | property, variable | why |
|---|---|---|---|
${withoutEffect.join('\n')}
`;
}

function errors(): string {
  const rows = Object.entries(ERROR_CODES).map(([code, texts]) => [`\`${code}\``, ...texts]);
  return `# Errors

Generated from the table of error codes by \`npm run generate\`.

Every error has a \`code\`. Logs and the error log of a component show it in brackets: \`AeronError [ACTIVE_DRIVER]: ...\`. Its
message names the value, the limit and the option; its causes follow. A code that begins with E and has no underscore
is the name of an error of the operating system; those that are not listed here are explained by the message alone.
Warnings begin with \`WARN - \`: the component continues to work.

Codes never change their names. Programs find an error by its code with \`AeronError.hasCode(error, 'ACTIVE_DRIVER')\`, where
the compiler notices misspelt codes.

For a kit call, check \`error.outcome\` as well: after \`CANCELLED\` or \`CLOSED\`, the call
[may have been applied](../concepts/exactly-once.md#unknown-outcomes). The kit's own [rejections](#rejections) are listed separately.

${table(['code', 'what happened', 'what to do'], rows)}

${rejections()}
`;
}

function metrics(): string {
  const sections = [...METRICS, BACKUP_METRICS].map(({ title, labels, metrics }) => {
    const names = labels.map((label) => `\`${label}\``).join(', ');
    const rows = metrics.map((metric) => `| \`${sampleName(metric)}\` | ${metric.type} | ${metric.help} |`);
    return `## ${title}\n\nLabels: ${names || 'none'}.\n\n| metric | type | description |\n|---|---|---|\n${rows.join('\n')}\n`;
  });
  return `# Metrics

Generated from the table of metrics by \`npm run generate\`.

\`aeron metrics\` exports Prometheus metrics for the drivers, archives and members of a machine, TypeScript or Java,
by reading their files:

    npx aeron metrics --listen 0.0.0.0:7421 [directory ...]

Without \`--listen\`, it listens on localhost. With no directories, it discovers local processes. Then add the machines to \`prometheus.yml\`:

    rule_files: [aeron-alerts.yml]
    scrape_configs:
      - job_name: aeron
        static_configs: [{ targets: ['node-a:7421', 'node-b:7421', 'node-c:7421'] }]

[aeron-alerts.yml](../monitoring/aeron-alerts.yml) has alerts, such as for a cluster without a leader, or an unreachable machine.
[aeron-dashboard.json](../monitoring/aeron-dashboard.json) is a dashboard to import into Grafana.

Clusters with the same id need different jobs, or a label \`cluster\` at their targets. Prometheus then calls the id
\`exported_cluster\`, which the alerts and the dashboard support.

Each member of a kit service reports its own statistics once per second, so
take the maximum over the members, not the sum:

    max by (service_name, name) (rate(aeron_kit_calls_total[1m]))

Names, labels and units of metrics stay the same in later versions. A stopped component reports only that it is down.

${sections.join('\n')}`;
}

/** Generated files that are out of date, and files among them that are no longer generated. */
export function staleFiles(): string[] {
  const files = generatedFiles();
  const read = (path: string) => existsSync(join(ROOT, path)) && readFileSync(join(ROOT, path), 'utf8');
  const existing = CODECS.map(([, folder]) => join(ROOT, folder))
    .filter(existsSync)
    .flatMap(filesBelow);
  const paths = new Set([...files.keys(), ...existing.map((file) => pathFrom(ROOT, file))]);
  return [...paths].filter((path) => read(path) !== files.get(path));
}

/** `npm run generate`: updates the generated files. */
export function generate(): void {
  const files = generatedFiles();
  for (const path of staleFiles()) {
    const content = files.get(path);
    if (content === undefined) {
      rmSync(join(ROOT, path));
    } else {
      mkdirSync(dirname(join(ROOT, path)), { recursive: true });
      writeFileSync(join(ROOT, path), content);
    }
    console.log(`${content === undefined ? 'removed' : 'wrote'} ${path}`);
  }
}
