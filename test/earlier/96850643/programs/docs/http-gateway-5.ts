import { connect } from 'aeron-ts/kit';
import { type GatewayHandler, handler } from 'aeron-ts/kit/http';

const members = ['a:9000', 'b:9000', 'c:9000'];
// A global keeps the client when `next dev` reloads this module.
const shared = globalThis as { bankClient?: ReturnType<typeof tryToConnect> };
let gateway: GatewayHandler | undefined;

function tryToConnect() {
  return connect({ members, service: 'bank', signal: AbortSignal.timeout(10_000) }).catch((error): undefined => {
    console.error('Cannot connect to the cluster:', error);
    delete shared.bankClient; // The next request tries again.
  });
}

async function handle(request: Request): Promise<Response> {
  const client = await (shared.bankClient ??= tryToConnect());
  if (client === undefined) return new Response(null, { status: 503, headers: { 'Retry-After': '1' } });
  gateway ??= handler(client, { basePath: '/api', origins: ['https://bank.example'] });
  return gateway(request);
}

export { handle as GET, handle as POST, handle as OPTIONS };
