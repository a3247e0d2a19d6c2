import { createHash } from 'node:crypto';
import type { IncomingHttpHeaders } from 'node:http';
import type { Agent } from 'node:https';
import { setTimeout as sleep } from 'node:timers/promises';
import { AeronError } from '../../agrona/internal.ts';
import { type HttpResponse, sendHttpRequest } from './http-request.ts';
import { readAtMost } from './object-store.ts';
import { createProxyAgent } from './proxy.ts';
import { type CredentialProvider, loadRoleProvider, RoleError } from './role-credentials.ts';
import { type Failure, S3Error } from './s3-error.ts';
import { bucketUrlOf, type Credentials, REGION, type S3Settings } from './s3-settings.ts';
import { elementsOf, textOf } from './s3-xml.ts';

const RETRY_DELAYS_MS: readonly number[] = [100, 500, 2000, 4000, 8000];
const STALL_TIMEOUT_MS = 30_000;
/** S3 refuses signatures that are 15 minutes off. */
const MAX_SKEW_MS = 4 * 60_000;
const MAX_DOCUMENT_LENGTH = 16 * 1024 ** 2;
const VERBS = { GET: 'read', PUT: 'write', POST: 'write', DELETE: 'delete' } as const;
const EMPTY = new Uint8Array();

export interface S3ClientOptions {
  /** Makes all operations throw its reason. */
  readonly signal?: AbortSignal;
  readonly onRetry?: (message: string) => void;
  /** The longest wait before each retry. */
  readonly retryDelaysMs?: readonly number[];
  readonly stallTimeoutMs?: number;
}

export interface S3Request {
  readonly method: keyof typeof VERBS;
  /** Omitted for a request about the bucket. */
  readonly key?: string;
  readonly query?: Readonly<Record<string, string>>;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Uint8Array;
  /** The root element that the response must have. */
  readonly result?: string;
  /** Replaces the client's signal. */
  readonly signal?: AbortSignal;
}

interface S3Reply {
  readonly headers: IncomingHttpHeaders;
  readonly xml: string;
}

/** Signs and retries requests to one bucket. It adopts the store's region and clock, and follows no redirects. */
export class S3Client {
  /** The store's time in its last response, in whole seconds. */
  respondedMs = 0;
  readonly #options: S3ClientOptions;
  #settings: S3Settings;
  #skewMs = 0;
  #agent: Promise<Agent> | undefined;
  #role: Promise<CredentialProvider> | undefined;
  /** What each request was last signed with, to keep it out of errors. */
  readonly #signedWith = new WeakMap<S3Request, Credentials>();

  constructor(settings: S3Settings, options: S3ClientOptions) {
    this.#settings = settings;
    this.#options = options;
  }

  /** The store's time, to within a few minutes. */
  nowMs(): number {
    return Date.now() + this.#skewMs;
  }

  call(request: S3Request): Promise<S3Reply> {
    return this.retry(() => this.callOnce(request));
  }

  async callOnce(request: S3Request): Promise<S3Reply> {
    const { status, headers, body } = await this.open(request);
    const xml = await documentOf(body);
    // S3 sends the status of a long operation before it knows the outcome.
    if (elementsOf(xml, 'Error').length > 0) {
      throw this.#errorOf(request, failureOf(status, xml));
    }
    if (request.result !== undefined && elementsOf(xml, request.result).length === 0) {
      throw this.badResponse(request, `has no complete ${request.result}`);
    }
    return { headers, xml };
  }

  /** Makes one attempt, and returns a successful response without reading it. */
  async open(request: S3Request): Promise<HttpResponse> {
    const { method, body = EMPTY, signal = this.#options.signal } = request;
    const fail = (error: NodeJS.ErrnoException): never => {
      signal?.throwIfAborted();
      if (error instanceof AeronError) {
        throw error;
      }
      throw this.#errorOf(request, { status: 0, reason: error.code ?? '', detail: error.message });
    };
    const [region, skewMs] = [this.#settings.region, this.#skewMs];
    const credentials = await this.#credentials();
    this.#signedWith.set(request, credentials);
    const { url, headers } = await this.#sign(request, credentials);
    const agent = url.protocol === 'https:' ? await this.#proxyAgent() : undefined;
    signal?.throwIfAborted();
    const { stallTimeoutMs = STALL_TIMEOUT_MS } = this.#options;
    const response = await sendHttpRequest(url, { method, headers, signal, agent }, body, stallTimeoutMs).catch(fail);
    const chunks = catching(response.body, fail);
    const storeMs = Date.parse(response.headers.date ?? '');
    this.respondedMs = storeMs || this.nowMs();
    if (Math.abs(storeMs - this.nowMs()) > MAX_SKEW_MS) {
      this.#skewMs = storeMs - Date.now();
    }
    if (response.status < 300) {
      return { ...response, body: chunks };
    }
    const xml = await documentOf(chunks);
    const error = this.#errorOf(request, failureOf(response.status, xml));
    const storeRegion = String(response.headers['x-amz-bucket-region'] ?? textOf(xml, 'Region'));
    if (REGION.test(storeRegion)) {
      this.#settings = { ...this.#settings, region: storeRegion };
    }
    error.isTemporary ||=
      error.code === 'STORE_REFUSED' && (region !== this.#settings.region || skewMs !== this.#skewMs);
    if (this.#settings.credentials === undefined && /ExpiredToken|TokenRefreshRequired/.test(error.reason)) {
      // The provider goes by this machine's clock, so its cache must be dropped.
      this.#role = undefined;
      error.isTemporary = true;
    }
    throw error;
  }

  async retry<T>(attempt: () => Promise<T>): Promise<T> {
    for (let retries = 0; ; retries++) {
      try {
        return await attempt();
      } catch (error) {
        await this.backOff(error, retries);
      }
    }
  }

  /** Waits until the next attempt is due, or throws the error if there is none. */
  async backOff(error: unknown, retries: number): Promise<void> {
    const { retryDelaysMs = RETRY_DELAYS_MS, onRetry, signal } = this.#options;
    const delayMs = retryDelaysMs[retries];
    const isTemporary = error instanceof RoleError || (error instanceof S3Error && error.isTemporary);
    if (!isTemporary || delayMs === undefined) {
      throw error;
    }
    onRetry?.(error.message);
    await sleep((delayMs * (1 + Math.random())) / 2, undefined, { signal }).catch(() => signal?.throwIfAborted());
  }

  badResponse(request: S3Request, problem: string): S3Error {
    return this.#errorOf(request, { status: 0, reason: '', detail: `the response ${problem}` });
  }

  #proxyAgent(): Promise<Agent> | undefined {
    const { proxy } = this.#settings;
    const { stallTimeoutMs = STALL_TIMEOUT_MS, signal } = this.#options;
    this.#agent ??= proxy && createProxyAgent(proxy, stallTimeoutMs, signal);
    return this.#agent;
  }

  async #credentials(): Promise<Credentials> {
    const { credentials, region } = this.#settings;
    if (credentials !== undefined) {
      return credentials;
    }
    const agent = await this.#proxyAgent();
    this.#role ??= loadRoleProvider(region, agent);
    return (await this.#role)();
  }

  async #sign(
    { method, key, query = {}, headers, body = EMPTY }: S3Request,
    credentials: Credentials,
  ): Promise<{ url: URL; headers: Record<string, string> }> {
    const { AwsV4Signer } = await import('aws4fetch');
    const path = key === undefined ? '' : `/${key.split('/').map(encode).join('/')}`;
    const search = Object.entries(query)
      .map((pair) => pair.map(encode).join('='))
      .join('&');
    const signed = await new AwsV4Signer({
      ...credentials,
      service: 's3',
      region: this.#settings.region,
      datetime: new Date(this.nowMs()).toISOString().replace(/[:-]|\.\d+/g, ''),
      method,
      url: bucketUrlOf(this.#settings) + path + (search && `?${search}`),
      headers: {
        ...headers,
        'x-amz-content-sha256': createHash('sha256').update(body).digest('hex'),
        ...(VERBS[method] === 'write' && { 'content-length': String(body.length) }),
        // Buckets with Object Lock require it.
        ...(method === 'PUT' && { 'content-md5': createHash('md5').update(body).digest('base64') }),
      },
    }).sign();
    return { url: signed.url, headers: Object.fromEntries(signed.headers) };
  }

  #errorOf(request: S3Request, { status, reason, detail }: Failure): S3Error {
    const { method, key } = request;
    const { bucket, prefix } = this.#settings;
    // Stores quote requests. The key's id is hidden too, in case it was swapped with the secret.
    const redact = (text: string): string =>
      Object.values({ ...this.#signedWith.get(request) })
        .reduce<string>((rest, secret) => (secret && secret.length >= 8 ? rest.replaceAll(secret, '***') : rest), text)
        .replace(/\p{Cc}+/gu, ' ')
        .slice(0, 400);
    const { origin } = new URL(bucketUrlOf(this.#settings));
    const action = `${key === undefined ? 'list' : VERBS[method]} s3://${bucket}/${key ?? prefix} at ${origin}`;
    // With a bucket in the endpoint, the store takes a listing for the read of an object.
    const actual = key === undefined && reason === 'NoSuchKey' ? 'NoSuchBucket' : reason;
    return new S3Error(action, { status, reason: redact(actual), detail: redact(detail) });
  }
}

function failureOf(status: number, xml: string): Failure {
  return { status, reason: textOf(xml, 'Code'), detail: textOf(xml, 'Message') };
}

async function documentOf(body: AsyncIterable<Buffer>): Promise<string> {
  return (await readAtMost(body, MAX_DOCUMENT_LENGTH))?.toString() ?? '';
}

async function* catching(chunks: AsyncIterable<Buffer>, fail: (error: Error) => never): AsyncGenerator<Buffer> {
  try {
    yield* chunks;
  } catch (error) {
    fail(error as Error);
  }
}

/** As Signature Version 4 does, so that what is sent is what was signed. */
function encode(text: string): string {
  return encodeURIComponent(text).replace(/[!'()*]/g, (each) => `%${each.charCodeAt(0).toString(16).toUpperCase()}`);
}
