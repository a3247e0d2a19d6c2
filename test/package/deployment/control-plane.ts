import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Child } from '../../interop/child.ts';
import { freePort } from '../../ports.ts';
import type { Place } from '../../robustness/place.ts';
import { createCertificate, eventually, send } from './https.ts';
import { pathOf } from './programs.ts';

export const KUBERNETES_PROGRAMS: string[] = [
  'etcd',
  'kube-apiserver',
  'kube-controller-manager',
  'kubectl',
  'openssl',
];

/** A real Kubernetes control plane on loopback, without nodes. */
export class ControlPlane {
  /** For kubectl. */
  readonly variables: NodeJS.ProcessEnv;
  readonly #place: Place;
  readonly #folder: string;
  readonly #port = freePort();
  readonly #token = randomUUID();
  readonly #ca: string;

  constructor(place: Place) {
    this.#place = place;
    this.#folder = place.directory();
    this.#ca = createCertificate(this.#folder, 'IP:127.0.0.1');
    this.variables = { KUBECONFIG: join(this.#folder, 'config'), KUBECACHEDIR: join(this.#folder, 'cache') };
    const cluster = { server: `https://127.0.0.1:${this.#port}`, 'certificate-authority': 'fullchain.pem' };
    const config = {
      'current-context': 'test',
      contexts: [{ name: 'test', context: { cluster: 'test', user: 'test' } }],
      clusters: [{ name: 'test', cluster }],
      users: [{ name: 'test', user: { token: this.#token } }],
    };
    writeFileSync(join(this.#folder, 'config'), JSON.stringify(config));
    writeFileSync(join(this.#folder, 'tokens'), `${this.#token},test,test,system:masters\n`);
  }

  async start(): Promise<void> {
    const [etcd, peer] = [freePort(), freePort()].map((port) => `http://127.0.0.1:${port}`);
    this.run(`etcd --data-dir etcd --listen-client-urls ${etcd} --advertise-client-urls ${etcd} --listen-peer-urls ${peer}
      --initial-advertise-peer-urls ${peer} --initial-cluster default=${peer}`);
    await eventually(() => fetch(`${etcd}/health`));
    this.run(`kube-apiserver --etcd-servers ${etcd} --bind-address 127.0.0.1 --secure-port ${this.#port}
      --advertise-address 127.0.0.1 --endpoint-reconciler-type none --service-cluster-ip-range 10.78.0.0/24
      --tls-cert-file fullchain.pem --tls-private-key-file privkey.pem --token-auth-file tokens --authorization-mode RBAC
      --service-account-issuer test --service-account-key-file privkey.pem --service-account-signing-key-file privkey.pem`);
    await eventually(async () => assert.equal(await this.request('GET', '/readyz'), 'ok'));
  }

  startControllers(): void {
    this.run(`kube-controller-manager --kubeconfig config --secure-port 0 --leader-elect=false --kube-api-qps 500
      --controllers statefulset,deployment,replicaset,job,garbagecollector,serviceaccount,pvc-protection,clusterrole-aggregation`);
  }

  run(command: string): Child {
    const [program, ...words] = command.split(/\s+/);
    const child = new Child(program!, pathOf(program!), words, this.variables, this.#folder);
    this.#place.onClear(() => child.ended || child.kill());
    return child;
  }

  /** Returns undefined if the object does not exist. */
  async request(method: string, path: string, content?: object): Promise<string | undefined> {
    const type = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
    const headers = { Authorization: `Bearer ${this.#token}`, 'Content-Type': type };
    const options = { host: '127.0.0.1', port: this.#port, ca: this.#ca, method, path, headers };
    const { status, body } = await send(options, JSON.stringify(content));
    assert(status < 300 || status === 404, body);
    return status === 404 ? undefined : body;
  }
}
