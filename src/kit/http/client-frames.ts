import type { ClientFrame, Subscribe } from '../wire/mod.ts';
import { notApplied } from '../wire/mod.ts';
import { MAX_NAME_LENGTH } from './guarded-service.ts';

/**
 * Checks the shape of a parsed frame. Its input, key and cursor are checked later, so that they fail only their own request.
 * @throws CallError INVALID_REQUEST
 */
export function frameOf(json: unknown): ClientFrame {
  const { type, id, name, token = '' } = Object(json);
  const isNamed = ['call', 'follow', 'watch'].includes(type) && typeof name === 'string';
  const isValid =
    type === 'hello'
      ? typeof token === 'string' && /^[ -~]{0,16384}$/.test(token)
      : Number.isSafeInteger(id) && (isNamed || type === 'next' || type === 'stop');
  if (!isValid) {
    const shown = typeof type === 'string' ? `'${type.slice(0, MAX_NAME_LENGTH)}'` : 'without a type';
    throw notApplied(
      'INVALID_REQUEST',
      `a frame ${shown} is invalid; send a JSON object: 'hello' with a token of up to 16384 ASCII characters, 'call', 'follow' or ` +
        "'watch' with an integer id and a name, or 'next' or 'stop' with an id",
    );
  }
  return json as ClientFrame;
}

/**
 * Checks the body of a request for a shared event stream.
 * @throws CallError INVALID_REQUEST
 */
export function subscriptionsOf(body: unknown): readonly Subscribe[] {
  const frames = Array.isArray(body) ? body.map(frameOf) : [];
  if (frames.length === 0 || !frames.every((frame): frame is Subscribe => ['follow', 'watch'].includes(frame.type))) {
    throw notApplied(
      'INVALID_REQUEST',
      'the body must list subscriptions, as in [{"type":"follow","id":1,"name":"orders"}]',
    );
  }
  return frames;
}
