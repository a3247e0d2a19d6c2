import assert from 'node:assert/strict';
import { setImmediate } from 'node:timers/promises';
import { handler } from '../../../src/kit/http/mod.ts';
import { type CallOptions, connect, type Service, type ServiceClient, watch } from '../../../src/kit/mod.ts';
import { type GatewayClientOptions, type HttpClient, httpClient, socketClient } from '../../../src/kit/remote/mod.ts';
import { SimulatedMediaDriver, type SimulatedWorld } from '../../../src/simulation/internal.ts';
import { feesRelease } from '../releases/fees.ts';
import { releaseSite } from '../releases/release-site.ts';
import { Web } from './web.ts';

export type Orders = Service<
  unknown,
  { buy(state: unknown, item: string): number; ban(): void; notify(state: unknown, to: string): void },
  { orders(): string[]; fee(): number; me(): string }
>;
export const CLIENTS = ['connect', 'httpClient', 'socketClient'] as const;
export const LOGINS = ['opaque token', 'JWT', 'cookie'] as const;

interface DeviceOptions extends GatewayClientOptions {
  readonly login?: (typeof LOGINS)[number];
}

const ordersRelease = (fee: number) =>
  feesRelease(fee, {
    version: 2,
    parts: `
      state: () => ({ orders: [], banned: [] }),
      migrate: { 1: () => ({ orders: [], banned: [] }) },
      drops: { 1: ['count', 'total'] },
      commands: {
        buy: { access: 'anyone', handle: (state, item, ctx) => state.orders.push(ctx.user?.id + ': ' + item) },
        notify: { access: 'anyone', handle: (_, to, ctx) => ctx.publish('inbox', to) },
        ban: { access: 'user', handle: (state, _, ctx) => void state.banned.push(ctx.user.id) },
      },
      topics: { inbox: { history: 8, access: 'user', when: (_, to, ctx) => to === ctx.user.id } },
      queries: {
        orders: { access: 'anyone', handle: (state) => state.orders },
        fee: { access: 'anyone', handle: fee },
        me: { access: 'user', when: (state, _, ctx) => !state.banned.includes(ctx.user.id), handle: (_, __, ctx) => ctx.user.id },
      },`,
  });

/** Runs the global timers and clock on the time of a world. Returns a function that restores them. */
function useTimeOf(world: SimulatedWorld): () => void {
  const [real, { now }] = [{ setTimeout, setInterval, clearTimeout, clearInterval }, Date];
  const { random } = Math;
  const prng = world.random('jitter');
  const start = (repeats: boolean) => (action: (value: unknown) => void, ms: number, value: unknown) => {
    const schedule = (): { cancel(): void } =>
      world.after(Math.ceil(Math.max(ms, 1) * 1e6), () => {
        timer = repeats ? schedule() : timer;
        action(value);
      });
    let timer = schedule();
    return () => timer.cancel();
  };
  const clear = (cancel?: () => void) => cancel?.();
  Object.assign(globalThis, {
    setTimeout: start(false),
    setInterval: start(true),
    clearTimeout: clear,
    clearInterval: clear,
  });
  Date.now = () => 1e12 + Math.floor(world.now / 1e6);
  Math.random = () => prng.nextDouble();
  return () => {
    Object.assign(globalThis, real);
    Date.now = now;
    Math.random = random;
  };
}

export type Scene = Awaited<ReturnType<typeof setUp>>;
export type Device = Awaited<ReturnType<Scene['device']>>;

/** Runs a script with a secured cluster, two gateways and any number of devices, all in simulated time. */
export async function play(seed: number, members: number, script: (scene: Scene) => Promise<void>): Promise<void> {
  const installation = releaseSite({ seed, members });
  const { world } = installation.site;
  const restore = useTimeOf(world);
  try {
    let isOver = false;
    const played = setUp(installation).then(script);
    void Promise.allSettled([played]).then(() => (isOver = true));
    while (!isOver) {
      assert(world.now < 600e9, 'the script has not finished');
      await world.settleUntil(() => isOver, 5e6);
      // Web streams also need the event loop.
      await setImmediate();
    }
    await played;
  } finally {
    restore();
  }
}

async function setUp({ site, open }: ReturnType<typeof releaseSite>) {
  const { world, cluster } = site;
  const operator = await open();
  await operator.deploy(ordersRelease(1));
  const connectFrom = (name: string, { giveUpAfter }: DeviceOptions = {}) => {
    const host = world.host(name, { addresses: [`10.0.4.${world.hosts.size}`] });
    const { aeronDirectoryName } = SimulatedMediaDriver.launch(host);
    const { platform } = host.process('client');
    return connect<Orders>({ platform, aeronDirectoryName, members: site.endpoints, giveUpAfter });
  };
  const issuer = {
    sessions: new Map<string, { id: string; expiresAt: number }>(),
    lifetimeMs: 3_600_000,
    isDown: false,
    onAuthenticate() {},
    /** `authorize` throws for this name. */
    brokenName: '',
  };
  const authenticate = ({ headers }: Request) => {
    assert(!issuer.isDown);
    issuer.onAuthenticate();
    const token = headers.get('authorization')?.slice('Bearer '.length);
    if (token !== undefined && !issuer.sessions.has(token)) {
      throw Object.assign(new Error('unknown token'), { code: 'UNAUTHENTICATED' });
    }
    return headers.has('cookie') ? { id: headers.get('cookie')! } : issuer.sessions.get(token!);
  };
  const direct: ServiceClient<Orders> = await connectFrom('gateway:web');
  const gateways = [0, 1].map(() =>
    handler(direct, { authenticate, authorize: (_, { name }) => name !== issuer.brokenName || assert.fail('a bug') }),
  );
  let issued = 0;
  const issue = (id: string, login: DeviceOptions['login']) => {
    const expiresAt = Date.now() + issuer.lifetimeMs;
    const payload = Buffer.from(JSON.stringify({ sub: id, jti: ++issued, exp: expiresAt / 1000 })).toString(
      'base64url',
    );
    const text = login === 'JWT' ? `header.${payload}.signature` : `token-${issued}`;
    issuer.sessions.set(text, { id, expiresAt });
    return { text, id, expiresAt };
  };

  /** Returns a device on which Ada is logged in. Its token function renews a token two seconds after the expiry. */
  async function device(kind: (typeof CLIENTS)[number], { login = 'opaque token', ...options }: DeviceOptions = {}) {
    const web = new Web(gateways);
    const host = `gateway:device-${world.hosts.size}`;
    let user = 'ada';
    let cached: ReturnType<typeof issue> | undefined;
    const token = async () => {
      cached = cached?.id === user && Date.now() < cached.expiresAt + 2000 ? cached : issue(user, login);
      return cached.text;
    };
    web.cookie = login === 'cookie' ? user : undefined;
    const remote = { token: login === 'cookie' ? undefined : token, ...options };
    const client: HttpClient<Orders> =
      kind === 'connect'
        ? await connectFrom(host, options)
        : kind === 'httpClient'
          ? httpClient<Orders>('http://localhost', { ...remote, fetch: web.fetch })
          : socketClient<Orders>('http://localhost', { ...remote, webSocket: web.webSocket });
    const as = () => (kind === 'connect' ? { user: { id: user } } : {});
    let lostAtMs: number | undefined;
    if (kind === 'connect') (client as ServiceClient<Orders>).on('disconnected', () => (lostAtMs ??= Date.now()));
    return {
      web,
      lostAtMs: () => lostAtMs,
      buy: (item: string, how?: CallOptions) => client.buy(item, { ...how, ...as() }),
      ban: () => client.ban(undefined, as()),
      orders: () => client.orders(undefined, as()),
      follow: (after?: string) => client.follow('inbox', { ...(after !== undefined && { after }), ...as() }),
      /** Keeps the values of a query, and the error that ends it. */
      watch(name: 'orders' | 'fee' | 'me') {
        const seen: { values: unknown[]; end?: unknown } = { values: [] };
        const read = async () => {
          for await (const value of watch(client)[name](undefined, as())) seen.values.push(value);
        };
        read().then(
          () => (seen.end = 'done'),
          (error) => (seen.end = error.code),
        );
        return seen;
      },
      logIn(id: string) {
        user = id;
        if (login === 'cookie') {
          web.cookie = id;
          // A WebSocket keeps the cookie of its handshake.
          kind === 'socketClient' && web.cut();
        }
      },
      setFault(fault: Web['fault']) {
        web.fault = fault;
        if (fault !== undefined && fault !== 'lost replies') web.cut();
        if (kind === 'connect') {
          const names = cluster.members.map((member) => member.host.name);
          world.heal();
          fault === 'lost replies' ? world.partitionOneWay(names, [host]) : fault && world.partition(names, [host]);
        }
      },
    };
  }

  return {
    device,
    direct,
    issuer,
    issue,
    deploy: (fee: number) => operator.deploy(ordersRelease(fee)),
    sleep: (ms: number) => site.sleep(ms),
    /** Waits until the last value of a watch is this one. */
    async shows(seen: { values: unknown[]; end?: unknown }, value: unknown) {
      await site.until(`the watch shows ${value}`, () => `${seen.values.at(-1)}` === `${value}` || 'end' in seen);
      assert.equal(seen.end, undefined);
    },
    async ends(seen: { end?: unknown }, code: string) {
      await site.until('the watch ends', () => 'end' in seen);
      assert.equal(seen.end, code);
    },
    async failOver() {
      await site.until('there is a leader', () => cluster.leader !== undefined);
      site.restart(cluster.leader!);
    },
  };
}
