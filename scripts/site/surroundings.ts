import { join } from 'node:path';
import { ROOT } from '../run.ts';

/** What the fragments of code on a page take for granted, so that they can be compiled. */
interface Surroundings {
  /** The types of the values that they use without declaring them. */
  readonly names?: Readonly<Record<string, string>>;
  /** The folder of the project in which their relative imports are. */
  readonly folder?: string;
  /** The code around fragments that are not statements, by how they begin. `…` stands for the fragment. */
  readonly within?: Readonly<Record<string, string>>;
}

const AERON = "import('aeron-ts')";
const KIT = "import('aeron-ts/kit')";
const NODE_OPTIONS = "import('aeron-ts/launch').ClusterNodeOptions";
const LEDGER = `typeof ${built('samples/ledger/src/ledger')}.ledger`;
const BANK = `typeof ${built('samples/http/bank')}.bank`;

/** The values that fragments on all pages may use. */
export const ANYWHERE: Readonly<Record<string, string>> = {
  ...exportsOf('aeron-ts', 'ChannelUri', 'ClusterClient', 'ClusteredServiceContainer', 'ClusterNode', 'MediaDriver'),
  ...exportsOf('aeron-ts', 'ShutdownSignalBarrier', 'SourceLocation'),
  ...exportsOf('aeron-ts/kit', 'connect', 'defineService', 'Rejection', 'serve', 'standby'),
  ...exportsOf('aeron-ts/kit/http', 'fromJson', 'handler', 'nodeListener'),
  ...exportsOf('aeron-ts/kit/testing', 'mockCluster', 'simulate'),
  ...exportsOf('node:http', 'createServer'),
  ...exportsOf('zod', 'z'),
  ledger: LEDGER,
  members: 'string[]',
};

export const SURROUNDINGS: Readonly<Record<string, Surroundings>> = {
  'docs/aeron/archive.md': {
    names: {
      aeron: `${AERON}.Aeron`,
      archive: `${AERON}.AeronArchive`,
      recordingId: 'number',
      streamId: 'number',
      use: '(position: number) => void',
    },
  },
  'docs/aeron/testing.md': { folder: 'samples/counter' },
  'docs/aeron/clustered-services.md': {
    folder: 'samples/counter',
    names: {
      aeronDirectoryName: 'string',
      clusterDir: 'string',
    },
  },
  'docs/aeron/cluster-client.md': {
    names: {
      options: "Record<'aeronDirectoryName' | 'ingressChannel' | 'egressChannel', string>",
      client: `${AERON}.ClusterClient`,
      buffer: `${AERON}.AtomicBuffer`,
      length: 'number',
    },
  },
  'docs/concepts/determinism.md': {
    within: { 'services:': `const options: Partial<${NODE_OPTIONS}> = { … };` },
  },
  'docs/concepts/exactly-once.md': {
    names: {
      order: '{ item: string }',
      orders: `{ place(order: object, options: ${KIT}.CallOptions): Promise<void> }`,
      outbox: '{ save(entry: object): Promise<void>; remove(key: string): Promise<void> }',
    },
  },
  'docs/concepts/failover.md': {
    names: {
      client: `${AERON}.ClusterClient`,
      message: 'string',
    },
  },
  'docs/build/http-gateway.md': {
    folder: 'samples/http',
    names: {
      client: `${KIT}.ServiceClient<${BANK}>`,
      handle: '(request: Request) => Promise<Response>',
      express: "typeof import('express')",
      app: "import('express').Express & import('fastify').FastifyInstance",
      show: '(account: string, balance: bigint) => void',
    },
  },
  'docs/build/logins.md': { folder: 'samples/http', names: {} },
  'docs/build/websockets.md': { folder: 'samples/http', names: {} },
  'docs/build/topics.md': {
    names: {
      tickets: `${KIT}.ServiceClient<typeof ${built('test/kit/shop')}.shop>`,
      savedCursor: 'string | undefined',
      save: '(change: object, cursor: string | undefined) => Promise<void>',
    },
  },
  'docs/build/validation.md': {
    folder: 'test/kit',
    within: { 'hold:': "defineService({ name: 'shop', state: () => ({}), commands: { … } });" },
  },
  'docs/reference/components.md': {
    names: { options: NODE_OPTIONS, clientOptions: "import('aeron-ts/cluster').ClusterClientOptions" },
  },
  'docs/build/testing.md': { folder: 'test/kit' },
};

function exportsOf(specifier: string, ...names: readonly string[]): Record<string, string> {
  return Object.fromEntries(names.map((name) => [name, `typeof import('${specifier}').${name}`]));
}

function built(path: string): string {
  return `import(${JSON.stringify(join(ROOT, 'build', `${path}.js`))})`;
}
