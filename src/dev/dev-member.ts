/** The program of a member of `aeron dev`. */
import { AeronError, describeLine, messageOf } from '../agrona/internal.ts';
import { type LogFields, type LogLevel, type ServedMember, serve } from '../kit/mod.ts';
import { nativePlatform } from '../platform/native/internal.ts';
import { exitProcess, pauseCount, prepareDebugging } from '../threads/mod.ts';
import type { MemberMessage, MemberStart } from './member-processes.ts';

const DIFFERENCE_ADVICE =
  'Assigning a variable in a debugger has this effect too. To start again without the data, press r, or use --reset.';

const { release, inspect, ...options }: MemberStart = JSON.parse(process.argv[2]!);
const send = (message: MemberMessage) => new Promise((resolve) => process.send!(message, resolve));
const logAt =
  (level: LogLevel) =>
  (
    { stack, service: _, member: __, handler, call, trace_id: traceId, ...fields }: LogFields,
    message: string,
  ): void => {
    if (handler !== undefined) {
      const text = describeLine({ level, message, fields: { ...fields }, handler, call, traceId });
      void send({ kind: 'line', text: `${level.toUpperCase()} ${text}` });
    } else if (level !== 'info' && !(pauseCount() > 0 && message.includes('this member is unhealthy'))) {
      const advice = /\[(ANSWERS_CHANGED|MEMBERS_DIFFER)\]/.test(message) ? DIFFERENCE_ADVICE : undefined;
      void send({ kind: 'log', text: [message, stack, advice].filter(Boolean).join('\n') });
    }
  };
let member: ServedMember | undefined;

/** `aeron dev` was killed. Its next start needs the ports at once, and recovers from the log. */
function onOrphaned(): void {
  try {
    if (member !== undefined) {
      nativePlatform().files.removeTree(member.aeronDirectoryName);
    }
  } finally {
    process.kill(process.pid, 'SIGKILL');
  }
}

process.on('message', () => {
  if (!process.emit('SIGTERM', 'SIGTERM')) {
    process.kill(process.pid, 'SIGTERM');
  }
});
// Tells a crash from a kill, which have the same exit code on Windows.
process.on('uncaughtExceptionMonitor', (error) => void send({ kind: 'failed', text: messageOf(error) }));
process.on('disconnect', onOrphaned);
if (!process.connected) {
  onOrphaned();
}
try {
  // To a member, a laptop's sleep is a jump of the clock. Undo needs the old log.
  const consensusModule = { maxClockJumpSeconds: 0, purgeLog: Boolean(process.env['AERON_RETENTION']) };
  // Only the leader runs queries, so the member with the debugger stays the leader.
  const node = { consensusModule: { ...consensusModule, ...(inspect && { appointedLeaderId: 0 }) } };
  const logger = {
    level: 'debug',
    debug: logAt('debug'),
    info: logAt('info'),
    warn: logAt('warn'),
    error: logAt('error'),
  };
  if (inspect !== undefined && options.member === 0) {
    prepareDebugging(inspect.address, inspect.root);
  }
  member = await serve(release, { ...options, node, logger, ...(inspect && { handlerBudgetMs: 0 }) });
  await send({ kind: 'started', aeronDirectoryName: member.aeronDirectoryName });
  await member.closed;
  exitProcess(0);
} catch (error) {
  const advice = AeronError.hasCode(error, 'EADDRINUSE')
    ? ' with --port'
    : messageOf(error).includes('--inspect')
      ? ''
      : '. To start without the data, use --reset';
  await send({ kind: 'failed', text: messageOf(error) + advice });
  exitProcess(1);
}
