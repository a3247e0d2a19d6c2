import { createPrivateKey, X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createServer, type RequestListener, type Server, type ServerOptions } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import { messageOf } from '../agrona/internal.ts';
import { UsageError } from './arguments.ts';

const RELOAD_INTERVAL_MS = 1000;

export type TlsFlags = { 'tls-cert': string; 'tls-key': string };

/**
 * Returns a function that creates an HTTP server, or with the flags an HTTPS server that reloads a renewed certificate.
 * @throws UsageError
 */
export function serverFactory(
  flags: Partial<TlsFlags>,
  options: ServerOptions = {},
): (listener: RequestListener) => Server {
  const { 'tls-cert': certFile, 'tls-key': keyFile } = flags;
  if (certFile === undefined && keyFile === undefined) {
    return (listener) => createServer(options, listener);
  }
  if (certFile === undefined || keyFile === undefined) {
    throw new UsageError('needs both --tls-cert and --tls-key, or neither');
  }
  let pair = readPair(certFile, keyFile);
  return (listener) => {
    const server = createSecureServer({ ...options, ...pair }, listener);
    let problem = '';
    const timer = setInterval(() => {
      try {
        const latest = readPair(certFile, keyFile, pair);
        if (latest !== pair) {
          pair = latest;
          server.setSecureContext(pair);
        }
        problem = '';
      } catch (error) {
        if (problem !== messageOf(error)) {
          problem = messageOf(error);
          console.error(`The previous certificate stays in use: ${problem}`);
        }
      }
    }, RELOAD_INTERVAL_MS).unref();
    return server.on('close', () => clearInterval(timer));
  };
}

interface Pair {
  readonly cert: string;
  readonly key: string;
}

/** Returns `known` if the files have not changed. */
function readPair(certFile: string, keyFile: string, known?: Pair): Pair {
  try {
    const pair = { cert: readFileSync(certFile, 'utf8'), key: readFileSync(keyFile, 'utf8') };
    if (pair.cert === known?.cert && pair.key === known.key) {
      return known;
    }
    if (!new X509Certificate(pair.cert).checkPrivateKey(createPrivateKey(pair.key))) {
      throw new Error('the key belongs to another certificate');
    }
    return pair;
  } catch (error) {
    throw new UsageError(
      `--tls-cert ${certFile} and --tls-key ${keyFile} must be a certificate and its key in PEM format: ${messageOf(error)}`,
    );
  }
}
