import { createHmac, timingSafeEqual } from 'node:crypto';

/** Makes the token that your login gives to a player. Every gateway that has the secret can check it. */
export function tokenFor(player: string, secret: string, endMs = Date.now() + 3_600_000): string {
  const claim = `${player}.${endMs}`;
  return `${claim}.${createHmac('sha256', secret).update(claim).digest('base64url')}`;
}

/** Returns the player of a header `Authorization`; undefined if its token is missing, forged or expired. */
export function playerOf(authorization: string | null | undefined, secret: string) {
  const [, token, player, endMs] = /^Bearer (([\w-]+)\.(\d+)\.[\w-]+)$/.exec(authorization ?? '') ?? [];
  if (token === undefined || player === undefined || Number(endMs) <= Date.now()) return undefined;
  const [given, right] = [Buffer.from(token), Buffer.from(tokenFor(player, secret, Number(endMs)))];
  return given.length === right.length && timingSafeEqual(given, right)
    ? { id: player, expiresAt: Number(endMs) }
    : undefined;
}
