import { AeronError, absolutePath, type CredentialsSupplier, MILLISECOND_NS } from '../../agrona/internal.ts';
import { Wait } from '../../client/internal.ts';
import { MemberDirectory } from '../../cluster/files/mod.ts';
import {
  checkUnsecuredStart,
  endpointsOf,
  type LogOptions,
  launchStandbyIn,
  moduleUrl,
  parseMembers,
  requireNode,
  ServiceCopy,
  watchStandby,
} from '../../launch/internal.ts';
import { defaultPlatform } from '../../platform/mod.ts';
import { findCredentials } from '../../protocol/internal.ts';
import { outlineOf } from '../code/definition/mod.ts';
import {
  type AnyService,
  CallError,
  type CallOptions,
  checkCallOptions,
  checkNames,
  type Duration,
  durationMs,
  type QueriesOf,
  Rejection,
  type Service,
  type ServiceClient,
  WATCH,
  type WatchOptions,
  type WithTopics,
} from '../definition/mod.ts';
import { checkUser, decode, encode, timelineOf } from '../encoding/mod.ts';
import { appVersionOf, identityIn, readServiceNote, STANDBY_PRINCIPAL, writeServiceNote } from '../host/mod.ts';
import { serviceModuleOf } from '../service-module.ts';
import { CopyQueries } from './copy-queries.ts';
import { CopyTopics } from './copy-topics.ts';
import { copyWatches } from './copy-watches.ts';

/** The interval at which the copy of the service learns of new entries, when there are no queries. */
const FOLLOW_INTERVAL_MS = 100;
const PROOF_INTERVAL_MS = 25;
/** A cluster that has failed sends no digest for its last calls. A standby whose earlier digests were equal answers after this time. */
const LAST_DIGEST_NS = 2000 * MILLISECOND_NS;

export interface StandbyOptions extends LogOptions {
  /** The addresses of all members, as for `serve`. */
  readonly members: readonly string[];
  /** The directory for the log and the snapshots, as `--dir` of `aeron standby`. */
  readonly dir: string;
  /** The module that exports the definition, as for `serve`. The queries run in a worker thread. */
  readonly module: string | URL;
  /**
   * How old the state of an answer may be. With 0, the default, a query sees every call that was answered before it, and
   * waits for a round trip to a majority of the members. With '5s', one query in five seconds waits for that.
   */
  readonly maxLag?: Duration;
  /** The time after which a query fails with STANDBY_LATE if the standby cannot show that it is recent enough; '30s' by default. */
  readonly giveUpAfter?: Duration;
  /**
   * The path or the contents of an operator's file from `aeron credentials`; by default AERON_CREDENTIALS. All traffic is then
   * encrypted and authenticated.
   */
  readonly credentials?: string | undefined;
  /** For a custom authenticator of a cluster without `credentials`. The standby then copies the log on this thread. */
  readonly credentialsSupplier?: CredentialsSupplier;
}

const OPTIONS: Readonly<Record<keyof StandbyOptions, true>> = {
  members: true,
  dir: true,
  module: true,
  maxLag: true,
  giveUpAfter: true,
  credentials: true,
  credentialsSupplier: true,
  logger: true,
  logFormat: true,
};

/** A standby of a service, with a method for each query, and `follow` for its topics. */
export type ServiceStandby<Defined> = QueriesOf<Defined> &
  Pick<ServiceClient<Defined>, ('follow' | keyof WithTopics<unknown>) & keyof ServiceClient<Defined>> &
  AsyncDisposable & {
    /** Ends the standby. Queries that have not been answered are rejected. */
    close(): Promise<void>;
    /** Resolves when the standby has ended: with undefined after `close()`, otherwise with the reason. Never rejects. */
    readonly closed: Promise<unknown>;
  };

/** Starts a standby; see `standby`. */
export async function openStandby(service: Service, options: StandbyOptions): Promise<object> {
  requireNode('a standby');
  checkNames('standby', options, OPTIONS);
  const { dir, module, maxLag = 0, giveUpAfter = '30s' } = options;
  if (typeof service.state !== 'function' || typeof dir !== 'string' || module === undefined) {
    throw new AeronError(
      'CONFIGURATION',
      'standby needs a service of defineService, and the options members, dir and module',
    );
  }
  const { limits, name, queries: handlers } = service as AnyService;
  const maxLagNs = durationMs(maxLag) * MILLISECOND_NS;
  const patienceNs = durationMs(giveUpAfter) * MILLISECOND_NS;
  const clusterConsensusEndpoints = parseMembers(options.members)
    .map((address) => endpointsOf(address)[1])
    .join();
  const platform = defaultPlatform();
  const { clock, scheduler } = platform;
  const directory = absolutePath(platform, dir);
  const clusterDir = `${directory}/cluster`;
  const copied = {
    service: {
      ...serviceModuleOf(moduleUrl(module), name),
      // The digests in the log decide whether other code is acceptable.
      serviceArguments: [
        moduleUrl(module),
        name,
        [],
        {
          outline: { ...outlineOf(service as AnyService), logicHash: undefined },
          policy: { credentials: options.credentials },
        },
      ],
      determinismGuard: true,
      appVersion: appVersionOf(service),
      clusterDir,
    },
    archiveDir: `${directory}/archive`,
    clusterDir,
  };
  const log = { logger: options.logger, logFormat: options.logFormat, service: name };
  const { credentials, credentialsSupplier } = options;
  const standby = {
    clusterConsensusEndpoints,
    ...(credentialsSupplier && { credentialsSupplier, clusterArchiveContext: { credentialsSupplier } }),
  };
  const member = new MemberDirectory(platform.files, directory);
  const isUnsecured = findCredentials(credentials, platform) === undefined;
  if (isUnsecured) {
    checkUnsecuredStart(member, readServiceNote(member.root, platform), platform);
  }
  const node = await launchStandbyIn(
    directory,
    { driver: { credentials }, standby },
    { log, inThisThread: credentialsSupplier !== undefined },
  );
  writeServiceNote(directory, { name, module: moduleUrl(module), determinismGuard: true, isUnsecured }, platform);
  const watch = await watchStandby({ ...standby, aeronDirectoryName: node.aeronDirectoryName });
  let copyNumber = 0;
  const openCopy = () => {
    copyNumber++;
    return new ServiceCopy(copied);
  };
  const queries = new CopyQueries(openCopy, clock, limits.queryTimeoutMs);
  queries.timeline = () => timelineOf(identityIn(clusterDir, platform));
  const ending = new AbortController();
  const wait = new Wait(platform, ending.signal);
  /** Settles when the copy has answered all questions so far. */
  let turn: Promise<unknown> = Promise.resolve();
  const inTurn = <T>(ask: () => Promise<T>): Promise<T> => {
    const result = turn.then(() => {
      ending.signal.throwIfAborted();
      return ask();
    });
    turn = result.catch(() => {});
    return result;
  };
  /** Resolves with a position that is no older than `maxLag` at the given time. */
  const recentAt = (nowNs: number) =>
    watch.catchUp(nowNs - maxLagNs, nowNs + patienceNs, wait).catch((cause) => {
      throw AeronError.hasCode(cause, 'STANDBY_LATE') ? late(options, cause) : cause;
    });
  /**
   * Holds an answer back until the leader's digests have confirmed the state that it came from. A proof counts only for the
   * copy that gave it, so a replacement is asked the question again.
   */
  const proven = async <T>(question: () => Promise<T>, deadlineNs = clock.nanoTime() + patienceNs): Promise<T> => {
    let answeredBy = 0;
    const answer = inTurn(() =>
      question().finally(() => {
        answeredBy = copyNumber;
      }),
    );
    await answer.catch((error) => (Rejection.is(error) ? undefined : Promise.reject(error)));
    const startNs = clock.nanoTime();
    const ask = () => inTurn(() => queries.proof(watch.position ?? position, wait));
    let { changedAt, provenAt } = await ask();
    while (provenAt < changedAt && (provenAt === 0 || clock.nanoTime() - startNs < LAST_DIGEST_NS)) {
      if (clock.nanoTime() - startNs >= patienceNs) {
        throw late(options, new Error('the log has no digest of the leader yet'));
      }
      await new Promise<void>((resolve) => scheduler.after(PROOF_INTERVAL_MS, resolve, { keepAlive: true }));
      ({ provenAt } = await ask());
    }
    if (answeredBy === copyNumber) {
      return answer;
    }
    if (clock.nanoTime() >= deadlineNs) {
      throw late(options, new Error('its copy of the service was replaced before the answer was confirmed'));
    }
    return proven(question, deadlineNs);
  };
  let skipped = member.read('skipped-calls');
  /** Replaces the copy when the members have skipped a call: it reads the list only at its start, and may have run the call. */
  const noteSkips = () => {
    const latest = member.read('skipped-calls');
    if (latest !== skipped) {
      skipped = latest;
      queries.close();
    }
    return latest;
  };
  /** Returns a proven answer, and asks again if a call was skipped in the meantime. */
  const answer = async <T>(ask: () => Promise<T>): Promise<T> => {
    let known = skipped;
    const result = proven(() => {
      known = noteSkips();
      return ask();
    });
    await result.catch(() => {});
    return ending.signal.aborted || known === member.read('skipped-calls') ? result : answer(ask);
  };
  const query = async (query: string, given: unknown, call?: CallOptions): Promise<unknown> => {
    const user = call?.user;
    checkUser(user);
    const caller = {
      clientId: 0,
      principal: STANDBY_PRINCIPAL,
      ...(user !== undefined && { user: structuredClone(user) }),
    };
    const nowNs = clock.nanoTime();
    const input = decode(encode(given, 'input'));
    return answer(async () => queries.run(query, input, await recentAt(nowNs), wait, caller));
  };
  const watches = copyWatches(platform, Object.keys(handlers), query);
  let position = 0;
  // Which messages are new depends on the present state. The others are taken as they come.
  const topics = new CopyTopics((asked) =>
    answer(async () =>
      queries.page(
        { ...asked, principal: STANDBY_PRINCIPAL },
        asked.number < 0 || position === 0 ? await recentAt(clock.nanoTime()) : position,
        wait,
      ),
    ).then((page) => ({ ...page, timeline: queries.timeline() })),
  );
  const follow = () => {
    noteSkips();
    const before = position;
    position = watch.position ?? 0;
    if (position > 0) {
      queries.follow(position);
    }
    if (position > before) {
      topics.onLog();
    }
    timer = scheduler.after(FOLLOW_INTERVAL_MS, follow);
  };
  let timer = scheduler.after(FOLLOW_INTERVAL_MS, follow);
  const release = async (reason: unknown) => {
    ending.abort(reason);
    timer.cancel();
    topics.close(AeronError.hasCode(reason, 'CLOSED') ? undefined : reason);
    watches.close(AeronError.hasCode(reason, 'CLOSED') ? undefined : reason);
    await turn;
    queries.close();
    watch.close();
  };
  const closed = node.ended.catch((error: unknown) => release(error).then(() => error));
  const close = async () => {
    await release(new CallError('CLOSED', 'the standby was closed', { outcome: 'not applied' }));
    await node.close();
    await closed;
  };
  const methods = Object.keys(handlers).map((each) => [
    each,
    async (input: unknown, call?: CallOptions) => {
      checkCallOptions(each, input, call);
      return query(each, input, call);
    },
  ]);
  return {
    ...Object.fromEntries(methods),
    [WATCH]: (name: string, input: unknown, how?: WatchOptions) => {
      checkCallOptions(name, input, how);
      return watches.watch(name, input, how);
    },
    follow: topics.follow.bind(topics),
    close,
    closed,
    [Symbol.asyncDispose]: close,
  };
}

function late({ giveUpAfter = '30s', maxLag = 0 }: StandbyOptions, cause: Error): CallError {
  return new CallError(
    'STANDBY_LATE',
    `the standby could not show within giveUpAfter = ${giveUpAfter} that its state is no older than maxLag = ${maxLag}: ` +
      `${cause.message}. Check the link to the members, or raise one of these options`,
    { outcome: 'not applied' },
  );
}
