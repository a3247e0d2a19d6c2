import type { Project } from './project.ts';

const PROCESSES = {
  member: { command: 'node build/server.js' },
  worker: { command: 'node build/worker.js', role: 'worker' },
  idler: { command: 'node build/idler.js' },
};

const MEMBER = `import { serve } from 'aeron-ts/kit';
  const options = { member: Number(process.argv[2]), members: process.env.MEMBERS.split(','), dir: 'data' };
  await (await serve(new URL('./tickets.release', import.meta.url), options)).closed;`;

const WORKER = `import { runEffects } from 'aeron-ts/kit';
  const effects = { mail: (number) => console.log('mailed ' + number) };
  const worker = await runEffects({ members: process.env.MEMBERS.split(','), effects });
  process.once('SIGTERM', worker.close);
  await worker.closed;`;

const CUSTOMER = `import { setTimeout } from 'node:timers/promises';
  import { connect } from 'aeron-ts/kit';
  process.stdin.resume();
  const client = await connect({ members: process.argv[2].split(','), credentials: 'credentials/operator.key', giveUpAfter: '100s' });
  const sell = async () => console.log('sold ' + (await client.sell()));
  while (!process.stdin.readableEnded) {
    await sell();
    await setTimeout(500);
  }
  await sell();
  console.log('build ' + (await client.build()));
  await client.close();`;

interface Change {
  /** The source of a function that leads to version 2. */
  readonly migration?: string;
  /** Code that the member runs first. */
  readonly prologue?: string;
}

/** The source of a service that numbers tickets. It is JavaScript, so it builds quickly. */
export class TicketProject {
  /** Counts the edits. The service and the member's program both know it. */
  build: number = 0;
  readonly #project: Project;

  constructor(project: Project, processes: readonly string[]) {
    this.#project = project;
    const declared = Object.entries(PROCESSES).filter(([name]) => name === 'member' || processes.includes(name));
    const manifest = {
      name: 'tickets',
      type: 'module',
      scripts: { build: 'aeron build tickets.js --out build/tickets.release' },
      dependencies: { 'aeron-ts': '*' },
      aeron: { processes: Object.fromEntries(declared) },
    };
    project.write('package.json', JSON.stringify(manifest));
    project.write('build/worker.js', WORKER);
    project.write('build/idler.js', 'setInterval(() => {}, 60_000);');
    project.write('customer.js', CUSTOMER);
    this.edit();
  }

  edit({ migration, prologue = '' }: Change = {}): void {
    this.build++;
    this.#project.write('build/server.js', `console.log('program ${this.build}');\n${prologue}\n${MEMBER}`);
    this.#project.write(
      'tickets.js',
      `import { defineService, effect } from 'aeron-ts/kit';
      export const tickets = defineService({
        name: 'tickets',
        ${migration === undefined ? '' : `version: 2, migrate: { 1: ${migration} },`}
        state: () => ({ tickets: [] }),
        effects: { mail: effect() },
        commands: {
          sell(state, _, ctx) {
            const number = state.tickets.length + 1;
            ctx.effect('mail', number);
            return state.tickets.push({ number });
          },
        },
        queries: { build: () => ${this.build} },
      });`,
    );
  }

  removeProcess(name: string): void {
    const manifest = JSON.parse(this.#project.read('package.json'));
    manifest.aeron.processes[name] = undefined;
    this.#project.write('package.json', JSON.stringify(manifest));
  }
}
