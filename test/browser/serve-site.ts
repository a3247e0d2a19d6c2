import { once } from 'node:events';
import { existsSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import express from 'express';
import { ROOT } from '../../scripts/run.ts';

const SITE = join(ROOT, 'build', 'site');
const BASE = '/below/any/path/';

export interface ServedSite {
  readonly url: string;
  close(): void;
}

/** Serves build/site below a path that its build did not know. @throws Error when it has not been built */
export async function serveSite(): Promise<ServedSite> {
  if (!existsSync(SITE)) {
    throw new Error('there is no build/site: run `node build/scripts/site/docs.js` first');
  }
  const server = express().use(BASE, express.static(SITE)).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}${BASE}`,
    close: () => server.close().closeAllConnections(),
  };
}
