import type { JWSHeaderParameters } from 'jose';
import { notApplied } from '../wire/mod.ts';
import { type FindKeys, searchIn } from './jwt-keys.ts';

const REFRESH_MS = 10 * 60_000;
/** How long keys are used while the issuer is unreachable. It may have withdrawn one of them. */
const MAX_AGE_MS = 24 * 3_600_000;
/** Limits the requests to the issuer that unknown keys and failures cause. */
const RETRY_MS = 5000;
/** How long after its first use a key may still be missing from the issuer's caches. */
const PUBLISH_MS = 60_000;

/** The key set at an issuer's URL. Methods throw CallError GATEWAY_BUSY if a token cannot be checked now, which logs nobody out. */
export class IssuerKeys {
  readonly #url: URL;
  #find: FindKeys = async () => [];
  #loadedMs = -Infinity;
  #retriedMs = -Infinity;
  #loading: Promise<void> | undefined;
  /** Why the last load failed; undefined if it succeeded. */
  #failure: string | undefined;

  constructor(url: URL) {
    this.#url = url;
  }

  async find(header: JWSHeaderParameters): Promise<readonly object[]> {
    if (!isWithin(REFRESH_MS, this.#loadedMs)) {
      const loading = this.#failure === undefined ? this.#load() : this.reload();
      // Requests do not wait for an issuer that is known to be down.
      if (this.#failure === undefined || !isWithin(MAX_AGE_MS, this.#loadedMs)) {
        await loading;
      }
    }
    if (!isWithin(MAX_AGE_MS, this.#loadedMs)) {
      throw this.#unavailable();
    }
    return this.#find(header);
  }

  /** Loads the keys again, unless that was tried a moment ago. Returns whether it has succeeded. */
  async reload(): Promise<boolean> {
    if (this.#loading === undefined && isWithin(RETRY_MS, this.#retriedMs)) {
      return false;
    }
    this.#retriedMs = Date.now();
    await this.#load();
    return this.#failure === undefined;
  }

  /** Throws unless the loaded set is recent enough to show that the key of a token is not the issuer's. */
  confirmUnknown(issuedS: unknown, isReloaded: boolean): void {
    if (!(typeof issuedS === 'number' ? issuedS * 1000 + PUBLISH_MS < this.#loadedMs : isReloaded)) {
      throw this.#unavailable();
    }
  }

  #load(): Promise<void> {
    this.#loading ??= this.#fetch().finally(() => {
      this.#loading = undefined;
    });
    return this.#loading;
  }

  async #fetch(): Promise<void> {
    try {
      const { createRemoteJWKSet } = await import('jose');
      const set = createRemoteJWKSet(this.#url, { cacheMaxAge: Infinity, cooldownDuration: Infinity });
      await set.reload();
      this.#find = searchIn(set);
      this.#loadedMs = Date.now();
      this.#failure = undefined;
    } catch (error) {
      this.#failure = (error as Error).message;
    }
  }

  #unavailable(): Error {
    return notApplied(
      'GATEWAY_BUSY',
      this.#failure === undefined
        ? "the key of the token is not in the issuer's key set yet; try again later"
        : `the gateway cannot load the keys of the token issuer (${this.#failure}); try again later`,
    );
  }
}

/** A clock that was set back does not extend the period. */
function isWithin(periodMs: number, sinceMs: number): boolean {
  return Math.abs(Date.now() - sinceMs) < periodMs;
}
