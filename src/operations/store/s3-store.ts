import { createHash, randomUUID } from 'node:crypto';
import { dirname } from 'node:path/posix';
import { AeronError, printable } from '../../agrona/internal.ts';
import {
  type Content,
  chunksOf,
  damagedObject,
  type ObjectStore,
  readAtMost,
  type StoredObject,
} from './object-store.ts';
import { S3Client, type S3ClientOptions, type S3Request } from './s3-client.ts';
import { S3Error } from './s3-error.ts';
import { lifecycleAdvice } from './s3-lifecycle.ts';
import { isPlainPath, readSettings } from './s3-settings.ts';
import { elementsOf, escapeXml, textOf } from './s3-xml.ts';

/** S3 needs 5 MiB or more in each part but the last, and R2 needs them to be equal. */
const PART_LENGTH = 8 * 1024 ** 2;
const MAX_PARTS = 10_000;
const ABANDONED_AFTER_MS = 3_600_000;
const ABORT_TIMEOUT_MS = 2000;
/** Tells a writer whose reply was lost that the object is its own. ETags cannot: with SSE-KMS they are not hashes. */
const TOKEN_HEADER = 'x-amz-meta-token';

/** For each listing, the query parameters of its next page, and the elements that have their values. */
const MARKERS = {
  ListBucketResult: { 'continuation-token': 'NextContinuationToken' },
  ListMultipartUploadsResult: { 'key-marker': 'NextKeyMarker', 'upload-id-marker': 'NextUploadIdMarker' },
  ListPartsResult: { 'part-number-marker': 'NextPartNumberMarker' },
} as const;

export interface StoreOptions extends S3ClientOptions {
  /** Has the AWS_* variables; `process.env` by default. */
  readonly env?: NodeJS.ProcessEnv;
  /** Called at most once, if deleted objects keep their space. */
  readonly onWarning?: (message: string) => void;
  readonly partLength?: number;
  readonly maxParts?: number;
}

/**
 * Sends no request, and needs no closing.
 * @throws AeronError CONFIGURATION
 */
export function openStore(url: string, options: StoreOptions = {}): ObjectStore {
  return new S3Store(url, options);
}

class S3Store implements ObjectStore {
  readonly url: string;
  readonly #prefix: string;
  readonly #client: S3Client;
  readonly #partLength: number;
  readonly #maxParts: number;
  readonly #onWarning: StoreOptions['onWarning'];
  #acceptsConditions = true;
  #isLifecycleChecked = false;

  constructor(url: string, options: StoreOptions) {
    const settings = readSettings(url, options.env ?? process.env);
    this.url = `s3://${settings.bucket}/${settings.prefix}`.slice(0, -1);
    this.#prefix = settings.prefix;
    this.#client = new S3Client(settings, options);
    this.#partLength = options.partLength ?? PART_LENGTH;
    this.#maxParts = options.maxParts ?? MAX_PARTS;
    this.#onWarning = options.onWarning;
  }

  async *list(prefix: string = '', after: string = ''): AsyncGenerator<StoredObject> {
    const query = {
      'list-type': '2',
      prefix: this.#prefix + prefix,
      ...(after && { 'start-after': this.#prefix + after }),
    };
    let previous = '';
    for await (const entry of this.#entries('ListBucketResult', 'Contents', { query })) {
      const key = textOf(entry, 'Key');
      // Leaves out the markers that consoles create for folders.
      if (key.startsWith(query.prefix) && isPlainPath(key) && sortsBefore(this.#prefix + after, key)) {
        if (dirname(key) === dirname(previous) && sortsBefore(key, previous)) {
          throw new AeronError(
            'STORE_REFUSED',
            `${this.url} does not list objects in order. Use a general purpose bucket`,
          );
        }
        previous = key;
        yield {
          // A slice would keep the whole page in memory.
          name: Buffer.from(key.slice(this.#prefix.length)).toString(),
          length: Number(textOf(entry, 'Size')),
          ageMs: this.#client.respondedMs - Date.parse(textOf(entry, 'LastModified')),
        };
      }
    }
  }

  async *get(name: string): AsyncGenerator<Uint8Array> {
    const key = this.#keyOf(name);
    let delivered = 0;
    let etag: string | undefined;
    for (let retries = 0; ; retries++) {
      try {
        // Overlaps by a byte, because a range that starts at the end is an error.
        const headers = delivered === 0 ? undefined : { range: `bytes=${delivered - 1}-` };
        const response = await this.#client.open({ method: 'GET', key, headers });
        let position = response.status === 206 ? delivered - 1 : 0;
        for await (const chunk of response.body) {
          etag ??= response.headers.etag;
          if (etag !== response.headers.etag) {
            throw damagedObject(this, name, 'was replaced while it was being read');
          }
          position += chunk.length;
          if (position > delivered) {
            yield chunk.subarray(delivered - position);
            delivered = position;
            retries = 0;
          }
        }
        return;
      } catch (error) {
        await this.#client.backOff(error, retries);
      }
    }
  }

  async put(name: string, content: Content): Promise<void> {
    const key = this.#keyOf(name);
    const parts = partsOf(content, this.#partLength);
    try {
      const first = (await parts.next()).value!;
      if (first.isLast) {
        const token = tokenOf(first.body);
        await this.#create(key, token, { method: 'PUT', headers: { [TOKEN_HEADER]: token }, body: first.body });
      } else {
        await this.#putInParts(key, first, parts);
      }
    } finally {
      await parts.return(undefined);
    }
  }

  async delete(name: string): Promise<void> {
    const reply = await this.#client.call({ method: 'DELETE', key: this.#keyOf(name) }).catch(ignoring('NoSuchKey'));
    // Unlike asking the bucket for its versioning, this needs no permission.
    if (reply?.headers['x-amz-delete-marker'] === 'true' && !this.#isLifecycleChecked) {
      this.#isLifecycleChecked = true;
      const advice = await lifecycleAdvice(this.#client, this.#prefix);
      if (advice !== undefined) {
        this.#onWarning?.(
          `the bucket of ${this.url} has versioning, so --keep frees no space without a lifecycle rule. ${advice}`,
        );
      }
    }
  }

  async abortAbandonedUploads(prefix: string = ''): Promise<number> {
    const query = { uploads: '', prefix: this.#prefix + prefix };
    let count = 0;
    for await (const upload of this.#entries('ListMultipartUploadsResult', 'Upload', { query })) {
      const key = textOf(upload, 'Key');
      if (
        key.startsWith(query.prefix) &&
        isPlainPath(key) &&
        (await this.#abortIfIdle(key, upload).catch(ignoring('NoSuchUpload')))
      ) {
        count++;
      }
    }
    return count;
  }

  async #abortIfIdle(key: string, upload: string): Promise<boolean> {
    const query = { uploadId: textOf(upload, 'UploadId') };
    // SeaweedFS does not say when an upload began.
    let activeMs = Date.parse(textOf(upload, 'Initiated')) || 0;
    for await (const part of this.#entries('ListPartsResult', 'Part', { key, query })) {
      activeMs = Math.max(activeMs, Date.parse(textOf(part, 'LastModified')));
    }
    const isIdle = activeMs > 0 && this.#client.nowMs() - activeMs > ABANDONED_AFTER_MS;
    if (isIdle) {
      await this.#client.call({ method: 'DELETE', key, query });
    }
    return isIdle;
  }

  async #putInParts(key: string, first: Part, rest: AsyncIterator<Part, undefined>): Promise<void> {
    const token = randomUUID();
    const { xml } = await this.#client.call({
      method: 'POST',
      key,
      query: { uploads: '' },
      headers: { [TOKEN_HEADER]: token },
      result: 'InitiateMultipartUploadResult',
    });
    const query = { uploadId: textOf(xml, 'UploadId') };
    try {
      const entries: string[] = [];
      for (let part: Part | undefined = first; part !== undefined; part = (await rest.next()).value) {
        entries.push(await this.#putPart(key, query.uploadId, entries.length + 1, part.body));
      }
      await this.#create(key, token, {
        method: 'POST',
        query,
        headers: { 'content-type': 'application/xml' },
        body: Buffer.from(
          `<CompleteMultipartUpload xmlns="http://s3.amazonaws.com/doc/2006-03-01/">${entries.join('')}</CompleteMultipartUpload>`,
        ),
        result: 'CompleteMultipartUploadResult',
      });
    } catch (error) {
      // If this fails too, `abortAbandonedUploads` frees the parts later.
      await this.#client
        .callOnce({ method: 'DELETE', key, query, signal: AbortSignal.timeout(ABORT_TIMEOUT_MS) })
        .catch(() => {});
      throw error;
    }
  }

  /** Returns the part's entry in the request that completes the upload. */
  async #putPart(key: string, uploadId: string, number: number, body: Uint8Array): Promise<string> {
    if (number > this.#maxParts) {
      throw new AeronError(
        'STORE_REFUSED',
        `${this.#urlOf(key)} exceeds the limit of ${this.#maxParts} parts of ${this.#partLength} bytes. Back up to a folder instead`,
      );
    }
    const { headers } = await this.#client.call({
      method: 'PUT',
      key,
      query: { partNumber: String(number), uploadId },
      body,
    });
    return `<Part><PartNumber>${number}</PartNumber><ETag>${escapeXml(headers.etag ?? '')}</ETag></Part>`;
  }

  /**
   * Sends the request that makes an object visible. Some stores ignore or reject If-None-Match, so each attempt looks
   * first. On those, only writes that overlap in time can replace each other.
   */
  #create(key: string, token: string, request: S3Request): Promise<void> {
    const attempt = async (): Promise<void> => {
      if (await this.#isCreated(key, token)) {
        return;
      }
      const isConditional = this.#acceptsConditions;
      try {
        const headers = { ...request.headers, ...(isConditional && { 'if-none-match': '*' }) };
        await this.#client.callOnce({ ...request, key, headers });
      } catch (error) {
        if (isConditional && S3Error.has(error, 501)) {
          this.#acceptsConditions = false;
          return attempt();
        }
        // An earlier attempt may have arrived since the look-up.
        const mayExist = S3Error.has(error, 412) || S3Error.has(error, 'NoSuchUpload');
        if (!(mayExist && (await this.#isCreated(key, token)))) {
          throw S3Error.has(error, 412) ? this.#conflict(key) : error;
        }
      }
    };
    return this.#client.retry(attempt);
  }

  /** @throws AeronError OBJECT_EXISTS if the object has another token */
  async #isCreated(key: string, token: string): Promise<boolean> {
    const found = await this.#readToken(key).catch(ignoring('NoSuchKey'));
    if (found !== undefined && found !== token) {
      throw this.#conflict(key);
    }
    return found !== undefined;
  }

  async #readToken(key: string): Promise<string> {
    // The response to HEAD would not say why it has failed. Only an empty object has no first byte.
    const response = await this.#client
      .open({ method: 'GET', key, headers: { range: 'bytes=0-0' } })
      .catch(ignoring(416));
    if (response === undefined) {
      return tokenOf(new Uint8Array());
    }
    await readAtMost(response.body, 1);
    return String(response.headers[TOKEN_HEADER] ?? '');
  }

  /** A page may be short or empty without being the last. */
  async *#entries(
    result: keyof typeof MARKERS,
    element: string,
    { key, query }: Pick<S3Request, 'key' | 'query'>,
  ): AsyncGenerator<string> {
    for (let markers: Record<string, string> = {}; ;) {
      const request: S3Request = { method: 'GET', key, query: { ...query, ...markers }, result };
      const { xml } = await this.#client.call(request);
      yield* elementsOf(xml, element);
      if (textOf(xml, 'IsTruncated') !== 'true') {
        return;
      }
      const next = Object.entries(MARKERS[result]).map(([parameter, name]) => [parameter, textOf(xml, name)] as const);
      if (next.every(([parameter, value]) => value === '' || value === markers[parameter])) {
        throw this.#client.badResponse(request, 'is truncated, and does not lead to a next page');
      }
      markers = Object.fromEntries(next);
    }
  }

  #keyOf(name: string): string {
    if (!isPlainPath(name)) {
      throw new AeronError('CONFIGURATION', `'${printable(name)}' is not the name of an object below ${this.url}`);
    }
    return this.#prefix + name;
  }

  #urlOf(key: string): string {
    return `${this.url}/${key.slice(this.#prefix.length)}`;
  }

  #conflict(key: string): AeronError {
    return new AeronError(
      'OBJECT_EXISTS',
      `${this.#urlOf(key)} was created by another writer. Stop the other backup, or give each its own prefix`,
    );
  }
}

interface Part {
  /** Valid until the next part is requested. */
  readonly body: Uint8Array;
  readonly isLast: boolean;
}

/** Yields at least one part. */
async function* partsOf(content: Content, partLength: number): AsyncGenerator<Part, undefined> {
  const buffer = Buffer.allocUnsafe(content instanceof Uint8Array ? Math.min(content.length, partLength) : partLength);
  let length = 0;
  for await (const chunk of chunksOf(content)) {
    for (let offset = 0; offset < chunk.length;) {
      if (length === partLength) {
        yield { body: buffer, isLast: false };
        length = 0;
      }
      const piece = chunk.subarray(offset, offset + partLength - length);
      buffer.set(piece, length);
      length += piece.length;
      offset += piece.length;
    }
  }
  yield { body: buffer.subarray(0, length), isLast: true };
}

function sortsBefore(a: string, b: string): boolean {
  return Buffer.compare(Buffer.from(a), Buffer.from(b)) < 0;
}

function tokenOf(body: Uint8Array): string {
  return createHash('sha256').update(body).digest('hex');
}

function ignoring(statusOrReason: number | string): (error: unknown) => undefined {
  return (error) => {
    if (!S3Error.has(error, statusOrReason)) {
      throw error;
    }
    return undefined;
  };
}
