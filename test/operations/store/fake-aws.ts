import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { type AddressInfo, connect } from 'node:net';
import { createInterface } from 'node:readline';
import { type Duplex, pipeline } from 'node:stream';
import { text } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import { fileURLToPath } from 'node:url';
import { errorReply, type Reply, WITHOUT_ROLES } from './fake-s3.ts';

/** An empty bucket, the services that issue credentials, and a proxy whose tunnels all end here. All are on the loopback interface. */
export class FakeAws {
  url = '';
  tlsUrl = '';
  /** The requests to the bucket. */
  readonly listings: { address: string; key: string; token: unknown }[] = [];
  /** What was shown in exchange for credentials. */
  readonly proofs: unknown[] = [];
  readonly tunnels: string[] = [];
  /** Credentials are valid for an hour from this time on. */
  minutes = 0;
  proxyLogin = '';
  refuse: (key: string) => Reply | undefined = () => undefined;
  readonly #test: TestContext;
  readonly #folder: string;

  private constructor(test: TestContext, folder: string) {
    this.#test = test;
    this.#folder = folder;
  }

  /** @param folder has the certificate */
  static async start(test: TestContext, folder: string): Promise<FakeAws> {
    const aws = new FakeAws(test, folder);
    const [key, cert] = ['privkey', 'fullchain'].map((name) => readFileSync(`${folder}/${name}.pem`));
    aws.url = `http://${await aws.#listen(createServer())}`;
    aws.tlsUrl = `https://${await aws.#listen(createTlsServer({ key, cert }))}`;
    return aws;
  }

  /** Starts a process that inherits no variables, and knows only these endpoints. The result makes it list the bucket. */
  client(variables: NodeJS.ProcessEnv): () => Promise<string> {
    const env = {
      ...WITHOUT_ROLES,
      HOME: this.#folder,
      NODE_EXTRA_CA_CERTS: `${this.#folder}/fullchain.pem`,
      AWS_ACCESS_KEY_ID: '',
      AWS_SECRET_ACCESS_KEY: '',
      AWS_REGION: '',
      AWS_ENDPOINT_URL: this.url,
      AWS_ENDPOINT_URL_STS: this.url,
      AWS_EC2_METADATA_SERVICE_ENDPOINT: this.url,
      ...variables,
    };
    const program = fileURLToPath(new URL('list-main.js', import.meta.url));
    const child = spawn(process.execPath, [program], { env, stdio: ['pipe', 'pipe', 'inherit'] });
    this.#test.after(() => child.kill());
    const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
    return async () => {
      child.stdin.write(`${this.minutes}\n`);
      return (await lines.next()).value!;
    };
  }

  async #listen(server: Server): Promise<string> {
    server.on('request', async (request: IncomingMessage, response: ServerResponse) => {
      const { status, body } = this.#answer(request, await text(request));
      response.writeHead(status).end(body);
    });
    server.on('connect', (request, socket) => this.#tunnel(request, socket));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    this.#test.after(() => server.close().closeAllConnections());
    return `127.0.0.1:${(server.address() as AddressInfo).port}`;
  }

  #tunnel({ url, headers }: IncomingMessage, socket: Duplex): void {
    if (atob(headers['proxy-authorization']?.slice('Basic '.length) ?? '') !== this.proxyLogin) {
      socket.end('HTTP/1.1 407 Proxy Authentication Required\r\n\r\n');
      return;
    }
    this.tunnels.push(url!);
    socket.write('HTTP/1.1 200 OK\r\n\r\n');
    pipeline(socket, connect(Number(new URL(this.tlsUrl).port), '127.0.0.1'), socket, () => {});
  }

  #answer({ method, url, headers }: IncomingMessage, content: string): Reply {
    const ok = (body: string): Reply => ({ status: 200, body });
    const path = url!.split('?')[0];
    switch (`${method} ${path}`) {
      case 'PUT /latest/api/token':
        return ok('instance-token');
      case 'GET /latest/meta-data/iam/security-credentials/':
        return ok('backup');
      case 'GET /latest/meta-data/iam/security-credentials/backup':
        return ok(JSON.stringify(this.#issue(headers['x-aws-ec2-metadata-token'])));
      case 'GET /container':
        return ok(JSON.stringify(this.#issue(headers.authorization)));
      case 'POST /': {
        const { Token: SessionToken, ...rest } = this.#issue(new URLSearchParams(content).get('WebIdentityToken'));
        const fields = Object.entries({ ...rest, SessionToken }).map(([name, value]) => `<${name}>${value}</${name}>`);
        const action = 'AssumeRoleWithWebIdentity';
        return ok(
          `<${action}Response><${action}Result><Credentials>${fields.join('')}</Credentials></${action}Result></${action}Response>`,
        );
      }
      case 'GET /':
      case 'GET /backups': {
        const key = /Credential=([^/]+)/.exec(headers.authorization!)![1]!;
        this.listings.push({ address: `${headers.host}${path}`, key, token: headers['x-amz-security-token'] });
        return this.refuse(key) ?? ok('<ListBucketResult></ListBucketResult>');
      }
      default:
        return errorReply(404, 'NotFound');
    }
  }

  #issue(proof: unknown): Record<string, string> {
    const number = this.proofs.push(proof);
    return {
      AccessKeyId: `key-${number}`,
      SecretAccessKey: `secret-${number}`,
      Token: `session-${number}`,
      Expiration: new Date(Date.now() + (this.minutes + 60) * 60_000).toISOString(),
    };
  }
}
