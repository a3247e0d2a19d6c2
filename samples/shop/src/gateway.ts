/** Login and the stand-in provider. Anybody can log in under any name: check a password or a token in `logIn` before you go live. */
import { createHmac, randomBytes, timingSafeEqual } from 'node:crypto';
import { z } from 'zod';
import { Provider } from './provider.ts';

const SESSION_SECONDS = 8 * 3600;
const MAX_BODY_LENGTH = 1024;
const login = z.object({ name: z.string().trim().min(1).max(40) });
const provider = new Provider(Number(process.env['TROUBLE'] ?? 0));
// Kept in the environment, so that sessions survive when `aeron dev` reloads this file.
process.env['SESSION_SECRET'] ||= randomBytes(32).toString('hex');
const secret = process.env['SESSION_SECRET'];

/** Returns the user of a request, who becomes `ctx.user`. Programs may send the value of the cookie as a bearer token. */
export function authenticate({ headers }: Request): { id: string; expiresAt: number } | undefined {
  const [, payload, signature] =
    /^Bearer ([\w-]+)\.([\w-]{43})$/i.exec(headers.get('Authorization') ?? '') ??
    /(?:^|; )session=([\w-]+)\.([\w-]{43})/.exec(headers.get('Cookie') ?? '') ??
    [];
  if (!payload || !signature || !timingSafeEqual(Buffer.from(signature), Buffer.from(sign(payload)))) return undefined;
  const session = JSON.parse(Buffer.from(payload, 'base64url').toString());
  return session.expiresAt > Date.now() ? session : undefined;
}

/** Answers the requests that are not calls of the service. */
export async function routes(request: Request): Promise<Response | undefined> {
  switch (`${request.method} ${new URL(request.url).pathname}`) {
    case 'GET /me':
      return Response.json(authenticate(request) ?? null, { headers: { 'Cache-Control': 'no-store' } });
    case 'POST /login':
      return refusalOf(request) ?? logIn(request);
    case 'POST /logout':
      return refusalOf(request) ?? Response.json(null, { headers: cookie('', 0) });
    case 'POST /provider/charges':
      return refusalOf(request) ?? provider.handle(request);
    default:
      return undefined;
  }
}

async function logIn(request: Request): Promise<Response> {
  const { data } = login.safeParse(await request.json().catch(() => undefined));
  if (data === undefined) return new Response('Enter a name of 1 to 40 characters.', { status: 400 });
  const session = { id: data.name, expiresAt: Date.now() + 1000 * SESSION_SECONDS };
  const payload = Buffer.from(JSON.stringify(session)).toString('base64url');
  return Response.json(session, { headers: cookie(`${payload}.${sign(payload)}`, SESSION_SECONDS) });
}

function refusalOf({ headers }: Request): Response | undefined {
  if ((headers.get('Sec-Fetch-Site') ?? 'same-origin') !== 'same-origin') {
    return new Response('Other sites cannot post here.', { status: 403 });
  }
  const isShort = !headers.has('Transfer-Encoding') && Number(headers.get('Content-Length')) <= MAX_BODY_LENGTH;
  return isShort ? undefined : new Response(`Send at most ${MAX_BODY_LENGTH} bytes.`, { status: 413 });
}

function sign(payload: string): string {
  return createHmac('sha256', secret).update(payload).digest('base64url');
}

function cookie(value: string, seconds: number): Record<string, string> {
  const { NODE_ENV, ORIGIN } = process.env;
  const secure = NODE_ENV === 'production' && !ORIGIN?.startsWith('http:') ? '; Secure' : '';
  return { 'Set-Cookie': `session=${value}; Path=/; Max-Age=${seconds}; HttpOnly; SameSite=Lax${secure}` };
}
