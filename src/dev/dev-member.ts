/** The program of a member of `aeron dev`. */
import { AeronError, messageOf } from '../agrona/internal.ts';
import { type LogFields, type ServedMember, serve } from '../kit/mod.ts';
import { nativePlatform } from '../platform/native/internal.ts';
import { exitProcess } from '../threads/mod.ts';
import type { MemberMessage, MemberStart } from './member-processes.ts';

const { release, ...options }: MemberStart = JSON.parse(process.argv[2]!);
const send = (message: MemberMessage) => new Promise((resolve) => process.send!(message, resolve));
const log = ({ stack }: LogFields, message: string) =>
  void send({ kind: 'log', text: stack === undefined ? message : `${message}\n${stack}` });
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
  const node = { consensusModule: { maxClockJumpSeconds: 0, purgeLog: Boolean(process.env['AERON_RETENTION']) } };
  member = await serve(release, { ...options, node, logger: { info() {}, warn: log, error: log } });
  await send({ kind: 'started', aeronDirectoryName: member.aeronDirectoryName });
  await member.closed;
  exitProcess(0);
} catch (error) {
  const advice = AeronError.hasCode(error, 'EADDRINUSE') ? ' with --port' : '. To start without the data, use --reset';
  await send({ kind: 'failed', text: messageOf(error) + advice });
  exitProcess(1);
}
