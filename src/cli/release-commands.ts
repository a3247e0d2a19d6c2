import { type Command, command } from './command.ts';
import { address, count, credentials, duration, list, modulePath, text, toggle } from './flags.ts';
import { inspectFlags } from './inspect-flags.ts';
import { callsService } from './targets/uses.ts';

const name = text('the name of the service, if the module exports several', 'name');
const dryRun = toggle('runs the checks without switching');
const CANCELLED =
  'Interrupted. The switch is cancelled unless it had begun; `aeron releases` shows which release is active.';
const SOURCE =
  'The source is the TypeScript or JavaScript module that exports the service: by default aeron.service of package.json, or the ' +
  'only file in src that defines one. Building it requires the package esbuild.';

/** The commands that take code from the editor to a cluster. */
export const RELEASE_COMMANDS: readonly Command[] = [
  command({
    names: ['dev'],
    group: 'service',
    words: '[source]',
    flags: {
      members: count('the number of members; 1 by default. Each cluster size has its own data'),
      port: count('the first UDP port of the members; 9000 by default'),
      listen: address('the address of the gateway; by default localhost:8080, or a free port if that is in use'),
      console: address('the address of the console; by default localhost:7420, or a free port if that is in use'),
      origins: list('other sites whose pages may use the gateway, such as http://localhost:5173', 'urls'),
      reset: toggle('deletes the development data first'),
      ...inspectFlags('lets a debugger attach to the service, on 127.0.0.1'),
      name,
    },
    summary: 'runs a service from its source with a gateway and the console, and deploys each save',
    example: 'dev --members 3',
    details: `${SOURCE} Press y to deploy a migration that loses data, k to kill the leader, u to undo a deploy, r to reset the data, and q to quit. See docs/build/development.md.`,
    run: async (line) => (await import('./service/dev.ts')).dev(line),
  }),
  command({
    names: ['call'],
    group: 'service',
    words: '<name> [input]',
    cluster: callsService,
    flags: {
      members: list('the members of the cluster; by default those of the target, or of `aeron dev`', 'addresses'),
      credentials,
      user: text('calls on behalf of an end user: an id, a JSON object, or null for a visitor', 'user'),
      key: text('an idempotency key, with which the call is safe to repeat', 'key'),
      timeout: duration('how long to wait for the cluster, and then for the answer; 15s by default'),
      'dry-run': toggle('makes the call on a copy of the state, and prints what it would change'),
      limit: count('with --dry-run: the number of changes that are listed; 100 by default'),
      service: modulePath('with --dry-run: the module that exports the service, if the cluster has no release'),
      json: toggle('prints the result as one line of JSON, as the gateway does'),
    },
    summary: 'calls a command or a query, and prints the result',
    example: `call deposit '{"account":"ada","amount":5n}'`,
    details:
      'The input is JSON as for the gateway. In addition, 5n is a bigint, and a bare word is a string. For --dry-run, see docs/operate/history.md.',
    exitCodes:
      '0: a result; 1: an error, and the call was not applied; 2: the service rejected it; 3: its outcome is unknown',
    interrupted: 'Interrupted. The call was not applied.',
    run: async (line) => (await import('./service/call.ts')).call(line),
  }),
  command({
    names: ['build'],
    group: 'service',
    words: '[source]',
    flags: {
      out: text(
        'the folder for <hash>.release, or a file name that ends in .release; build/releases by default',
        'path',
      ),
      name,
    },
    summary: 'bundles a service with its imports into a release, and prints its path',
    example: 'build src/ledger.ts',
    details: `${SOURCE} Types are not checked. See docs/operate/updates.md.`,
    run: async (line) => (await import('./service/build.ts')).build(line),
  }),
  command({
    names: ['deploy'],
    group: 'service',
    words: '[members] [source | release]',
    cluster: { takes: 'members' },
    flags: {
      credentials,
      'dry-run': dryRun,
      yes: toggle(
        'deploys without asking, even if a migration loses data, or recent calls would have had different results',
      ),
      'no-compare': toggle('does not replay recent calls, which copies the latest snapshot and log to this machine'),
      cancel: toggle('ends the deploy that is under way, such as a long change of a table, instead of beginning one'),
      service: modulePath('the running code, for the comparison in a cluster that has no release yet'),
      name,
    },
    summary: 'switches a running cluster to new code, without restarting its members',
    example: 'deploy --target production',
    details: `Requires a secured cluster and an operator's credential. ${SOURCE} See docs/operate/updates.md.`,
    interrupted: CANCELLED,
    outlivesReader: true,
    run: async (line) => (await import('./service/deploy.ts')).deploy(line),
  }),
  command({
    names: ['releases'],
    group: 'service',
    words: '[members]',
    cluster: { takes: 'members' },
    flags: { credentials, json: toggle('prints one line of JSON') },
    summary: 'lists the releases that a cluster has run, newest first',
    example: 'releases --target production',
    interrupted: 'Interrupted.',
    run: async (line) => (await import('./service/releases.ts')).releases(line),
  }),
  command({
    names: ['rollback'],
    group: 'service',
    words: '[members]',
    cluster: { takes: 'members' },
    flags: {
      credentials,
      to: text('the release, by the start of its hash; by default the previous one', 'hash'),
      'dry-run': dryRun,
    },
    summary: 'switches a running cluster back to an earlier release, if the state still fits it',
    example: 'rollback --target production',
    details: 'It changes the code, and undoes no call. See docs/operate/updates.md.',
    interrupted: CANCELLED,
    outlivesReader: true,
    run: async (line) => (await import('./service/rollback.ts')).rollback(line),
  }),
];
