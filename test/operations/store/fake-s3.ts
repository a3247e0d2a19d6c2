import { createHash, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { escapeXml } from '../../../src/operations/store/s3-xml.ts';

export interface Reply {
  readonly status: number;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string | Buffer;
}

interface Exchange {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  readonly query: URLSearchParams;
  /** Carries the request out, and returns its reply without sending it. */
  serve(): Promise<Reply>;
}

/** In an otherwise empty environment, these keep the AWS providers from the developer's profiles and the metadata address. */
export const WITHOUT_ROLES: Readonly<Record<string, string>> = {
  AWS_EC2_METADATA_DISABLED: 'true',
  AWS_CONFIG_FILE: '/dev/null',
  AWS_SHARED_CREDENTIALS_FILE: '/dev/null',
};

/** Sets every variable, so that none of the developer's applies. */
export function envOf(endpoint: string): Record<string, string> {
  return {
    AWS_ENDPOINT_URL: endpoint,
    AWS_ENDPOINT_URL_S3: '',
    AWS_REGION: 'us-east-1',
    AWS_ACCESS_KEY_ID: 'test-access-key',
    AWS_SECRET_ACCESS_KEY: 'test/secret+key',
    AWS_SESSION_TOKEN: '',
  };
}

export function errorReply(status: number, code: string, more: Record<string, string> = {}): Reply {
  return { status, body: element('Error', { Code: code, ...more }) };
}

/** One bucket, for the faults that a real server does not produce on demand. It does not check signatures. */
export class FakeS3 {
  readonly url = 's3://backups';
  readonly objects = new Map<string, Buffer>();
  readonly uploads = new Map<
    string,
    { key: string; token: string; parts: Buffer[]; startMs: number; partMs: number }
  >();
  env: Record<string, string> = {};
  pageLength = 1000;
  /** Returns the reply, or undefined to send none. */
  intercept: (exchange: Exchange) => Reply | undefined | Promise<Reply | undefined> = ({ serve }) => serve();
  readonly #metadata = new Map<string, { token: string; time: string }>();
  readonly #server = createServer((request, response) => {
    this.#handle(request, response).catch((error) => response.destroy(error));
  });

  static async start(host: string = '127.0.0.1'): Promise<FakeS3> {
    const s3 = new FakeS3();
    await once(s3.#server.listen(0, host), 'listening');
    s3.env = envOf(`http://${host}:${(s3.#server.address() as AddressInfo).port}`);
    return s3;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const closed = new Promise((resolve) => this.#server.close(resolve));
    this.#server.closeAllConnections();
    await closed;
  }

  async #handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { pathname, searchParams: query } = new URL(request.url!, 'http://localhost');
    const key = decodeURIComponent(pathname.slice('/backups/'.length));
    const serve = async (): Promise<Reply> =>
      key === '' ? this.#list(query) : this.#serve(request, key, query, await buffer(request));
    const reply = await this.intercept({ request, response, query, serve });
    if (reply !== undefined) {
      response.writeHead(reply.status, reply.headers).end(reply.body);
    }
  }

  #serve(request: IncomingMessage, key: string, query: URLSearchParams, body: Buffer): Reply {
    const token = String(request.headers['x-amz-meta-token']);
    if (request.headers['if-none-match'] === '*' && this.objects.has(key)) {
      return errorReply(412, 'PreconditionFailed');
    }
    if (query.has('uploads')) {
      const id = `${randomUUID()}+/=`;
      this.uploads.set(id, { key, token, parts: [], startMs: Date.now(), partMs: Date.now() });
      return { status: 200, body: element('InitiateMultipartUploadResult', { UploadId: id }) };
    }
    if (query.has('uploadId')) {
      return this.#serveUpload(request.method!, query, body);
    }
    switch (request.method) {
      case 'PUT':
        this.#create(key, token, body);
        return { status: 200 };
      case 'DELETE':
        this.objects.delete(key);
        return { status: 204 };
      default:
        return this.#get(key, request.headers.range);
    }
  }

  #serveUpload(method: string, query: URLSearchParams, body: Buffer): Reply {
    const id = query.get('uploadId')!;
    const upload = this.uploads.get(id);
    if (upload === undefined) {
      return errorReply(404, 'NoSuchUpload');
    }
    switch (method) {
      case 'PUT':
        upload.parts[Number(query.get('partNumber')) - 1] = body;
        return { status: 200, headers: { etag: etagOf(body) } };
      case 'GET': {
        const parts = upload.parts.map(() => element('Part', { LastModified: new Date(upload.partMs).toISOString() }));
        return { status: 200, body: element('ListPartsResult', {}, parts) };
      }
      case 'POST':
        this.uploads.delete(id);
        this.#create(upload.key, upload.token, Buffer.concat(upload.parts));
        return { status: 200, body: element('CompleteMultipartUploadResult', { Key: upload.key }) };
      default:
        this.uploads.delete(id);
        return { status: 204 };
    }
  }

  #create(key: string, token: string, bytes: Buffer): void {
    this.objects.set(key, bytes);
    this.#metadata.set(key, { token, time: new Date().toISOString() });
  }

  #get(key: string, range: string = ''): Reply {
    const bytes = this.objects.get(key);
    if (bytes === undefined) {
      return errorReply(404, 'NoSuchKey');
    }
    const [first = 0, last = bytes.length] = range.match(/\d+/g)?.map(Number) ?? [];
    if (range && first >= bytes.length) {
      return errorReply(416, 'InvalidRange');
    }
    const headers = { etag: etagOf(bytes), 'x-amz-meta-token': this.#metadata.get(key)?.token ?? '' };
    return { status: range ? 206 : 200, headers, body: bytes.subarray(first, last + 1) };
  }

  #list(query: URLSearchParams): Reply {
    const isOfUploads = query.has('uploads');
    const entries = new Map(
      isOfUploads
        ? [...this.uploads].map(([UploadId, { key, startMs }]) => [
            key,
            element('Upload', { Key: key, UploadId, Initiated: new Date(startMs).toISOString() }),
          ])
        : [...this.objects].map(([Key, { length }]) => [
            Key,
            element('Contents', { Key, Size: length, LastModified: this.#metadata.get(Key)?.time ?? '' }),
          ]),
    );
    const after = query.get(isOfUploads ? 'key-marker' : 'continuation-token') ?? query.get('start-after') ?? '';
    const keys = [...entries.keys()].filter((key) => key.startsWith(query.get('prefix') ?? '') && key > after).sort();
    const page = keys.slice(0, this.pageLength);
    const fields = {
      IsTruncated: keys.length > page.length,
      [isOfUploads ? 'NextKeyMarker' : 'NextContinuationToken']: page.at(-1) ?? '',
    };
    return {
      status: 200,
      body: element(
        isOfUploads ? 'ListMultipartUploadsResult' : 'ListBucketResult',
        fields,
        page.map((key) => entries.get(key)!),
      ),
    };
  }
}

function element(name: string, fields: Record<string, unknown>, children: string[] = []): string {
  const texts = Object.entries(fields).map(([field, value]) => `<${field}>${escapeXml(String(value))}</${field}>`);
  return `<${name}>${[...texts, ...children].join('')}</${name}>`;
}

function etagOf(bytes: Buffer): string {
  return `"${createHash('md5').update(bytes).digest('hex')}"`;
}
