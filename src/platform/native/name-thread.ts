import { lookup } from 'node:dns';
import { type MessagePort, workerData } from 'node:worker_threads';

/**
 * The response with the numeric addresses of a name. There are none when the name is unknown, or when the name servers
 * do not respond.
 */
export type NameAnswer = readonly [question: number, hosts: readonly string[], isWorthRepeating: boolean];

/** Windows puts ::1 first for localhost, and link-local addresses for its own name, but channels prefer IPv4. */
const verbatim = process.platform !== 'win32';
const port = workerData as MessagePort;

port.on('message', ([question, host]: [number, string]) => {
  lookup(host, { all: true, verbatim }, (error, found) => {
    const hosts = (found ?? []).map(({ address }) => address);
    port.postMessage([question, hosts, error?.code === 'EAI_AGAIN'] satisfies NameAnswer);
  });
});
