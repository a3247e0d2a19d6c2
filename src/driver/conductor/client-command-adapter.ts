import { AeronError, type AtomicBuffer, type MessageHandler, type Procedure } from '../../agrona/internal.ts';
import {
  ChannelParameters,
  ControlProtocolEvents as Command,
  ControlProtocolError,
  CorrelatedMessageFlyweight,
  CounterMessageFlyweight,
  DestinationByIdMessageFlyweight,
  DestinationMessageFlyweight,
  ErrorCode,
  GetNextAvailableSessionIdMessageFlyweight,
  type PublicationMessage,
  PublicationMessageFlyweight,
  RejectImageFlyweight,
  RemoveMessageFlyweight,
  RemovePublicationFlyweight,
  StaticCounterMessageFlyweight,
  SubscriptionMessageFlyweight,
  SystemCounterDescriptor,
  TerminateDriverFlyweight,
  type TerminateDriverMessage,
} from '../../protocol/internal.ts';
import type { ClientRegistry } from './client-registry.ts';
import { logCommand } from './command-events.ts';
import type { ConductorContext } from './conductor-context.ts';
import type { CounterCommands } from './counter-commands.ts';
import type { DestinationCommands } from './destination-commands.ts';
import type { IpcPublicationAdder } from './ipc-publication-adder.ts';
import type { NetworkPublicationAdder } from './network-publication-adder.ts';
import type { PublicationCommands } from './publication-commands.ts';
import type { Rejections } from './rejections.ts';
import type { SubscriptionCommands } from './subscription-commands.ts';
import { WaitingCommands } from './waiting-commands.ts';

/** The number of commands waiting for name lookups at which no further commands are read. Upstream's limit is 1. */
const WAITING_COMMANDS_MAX = 1024;
/**
 * The maximum number of distinct errors that are logged for each error code, so that a client that sends random bytes
 * does not fill the error log.
 */
const MAX_DISTINCT_ERRORS_OF_A_CODE = 100;

/** Executes the commands of clients. Commands with channels may have to wait for a name lookup. */
export interface CommandHandlers {
  readonly clients: ClientRegistry;
  readonly publications: PublicationCommands;
  readonly ipcPublications: IpcPublicationAdder;
  readonly networkPublications: NetworkPublicationAdder;
  readonly subscriptions: SubscriptionCommands;
  readonly destinations: DestinationCommands;
  readonly counters: CounterCommands;
  readonly rejections: Rejections;
}

/**
 * Reads the commands of clients. When a command fails, upstream's error code is sent to the client, and the error is
 * passed to the error handler.
 *
 * Upstream: `io.aeron.driver.ClientCommandAdapter`.
 */
export class ClientCommandAdapter {
  readonly #ctx: ConductorContext;
  readonly #handlers: CommandHandlers;
  readonly #waiting = new WaitingCommands();
  readonly #loggedMessages = new Map<ErrorCode, Set<string>>();
  readonly #messageHandler: MessageHandler = (msgTypeId, buffer, index, length) =>
    this.#onMessage(msgTypeId, buffer, index, length);

  constructor(ctx: ConductorContext, handlers: CommandHandlers) {
    this.#ctx = ctx;
    this.#handlers = handlers;
  }

  /** Whether any command is waiting for a name lookup. */
  get isWaiting(): boolean {
    return this.#waiting.length > 0;
  }

  /** Resumes the commands that wait. Returns the number of those completed. */
  resume(): number {
    return this.#waiting.resume((correlationId, error) => this.#onError(correlationId, error));
  }

  /** Reads the next command. Returns 1 if there was one, otherwise 0. */
  receive(): number {
    return this.#waiting.length < WAITING_COMMANDS_MAX ? this.#ctx.toDriverCommands.read(this.#messageHandler, 1) : 0;
  }

  #onMessage(msgTypeId: number, buffer: AtomicBuffer, index: number, length: number): void {
    const { eventLog } = this.#ctx;
    try {
      if (eventLog !== undefined) {
        logCommand(eventLog, msgTypeId, buffer, index, length);
      }
      this.#dispatch(msgTypeId, buffer, index, length);
    } catch (error) {
      this.#onError(correlationIdOf(msgTypeId, buffer, index, length), error);
    }
  }

  #dispatch(msgTypeId: number, buffer: AtomicBuffer, index: number, length: number): void {
    const handlers = this.#handlers;
    const waiting = this.#waiting;
    switch (msgTypeId) {
      case Command.ADD_PUBLICATION:
      case Command.ADD_EXCLUSIVE_PUBLICATION: {
        const command = PublicationMessageFlyweight.decode(msgTypeId, buffer, index, length);
        waiting.begin(command, this.#addPublication(command, msgTypeId === Command.ADD_EXCLUSIVE_PUBLICATION));
        break;
      }
      case Command.REMOVE_PUBLICATION: {
        const command = RemovePublicationFlyweight.decode(msgTypeId, buffer, index, length);
        waiting.begin(
          command,
          once(() => handlers.publications.remove(command)),
        );
        break;
      }
      case Command.ADD_SUBSCRIPTION: {
        const command = SubscriptionMessageFlyweight.decode(msgTypeId, buffer, index, length);
        waiting.begin(command, handlers.subscriptions.add(command));
        break;
      }
      case Command.REMOVE_SUBSCRIPTION: {
        const command = RemoveMessageFlyweight.decode(msgTypeId, buffer, index, length);
        waiting.begin(
          command,
          once(() => handlers.subscriptions.remove(command)),
        );
        break;
      }
      case Command.ADD_DESTINATION: {
        const command = DestinationMessageFlyweight.decode(msgTypeId, buffer, index, length);
        waiting.begin(command, handlers.destinations.addSendDestination(command));
        break;
      }
      case Command.REMOVE_DESTINATION: {
        const command = DestinationMessageFlyweight.decode(msgTypeId, buffer, index, length);
        waiting.begin(command, handlers.destinations.removeSendDestination(command));
        break;
      }
      case Command.REMOVE_DESTINATION_BY_ID: {
        const command = DestinationByIdMessageFlyweight.decode(msgTypeId, buffer, index, length);
        waiting.begin(
          command,
          once(() => handlers.destinations.removeSendDestinationById(command)),
        );
        break;
      }
      case Command.ADD_RCV_DESTINATION: {
        const command = DestinationMessageFlyweight.decode(msgTypeId, buffer, index, length);
        waiting.begin(command, handlers.destinations.addRcvDestination(command));
        break;
      }
      case Command.REMOVE_RCV_DESTINATION: {
        const command = DestinationMessageFlyweight.decode(msgTypeId, buffer, index, length);
        waiting.begin(command, handlers.destinations.removeRcvDestination(command));
        break;
      }
      case Command.ADD_COUNTER:
        handlers.counters.add(CounterMessageFlyweight.decode(msgTypeId, buffer, index, length));
        break;
      case Command.ADD_STATIC_COUNTER:
        handlers.counters.addStatic(StaticCounterMessageFlyweight.decode(msgTypeId, buffer, index, length));
        break;
      case Command.REMOVE_COUNTER:
        handlers.counters.remove(RemoveMessageFlyweight.decode(msgTypeId, buffer, index, length));
        break;
      case Command.CLIENT_KEEPALIVE:
        handlers.clients.onKeepalive(CorrelatedMessageFlyweight.decode(msgTypeId, buffer, index, length).clientId);
        break;
      case Command.CLIENT_CLOSE: {
        const { clientId } = CorrelatedMessageFlyweight.decode(msgTypeId, buffer, index, length);
        waiting.forgetClient(clientId);
        handlers.clients.onClose(clientId);
        break;
      }
      case Command.REJECT_IMAGE:
        handlers.rejections.rejectImage(RejectImageFlyweight.decode(msgTypeId, buffer, index, length));
        break;
      case Command.GET_NEXT_AVAILABLE_SESSION_ID:
        handlers.publications.nextAvailableSessionId(
          GetNextAvailableSessionIdMessageFlyweight.decode(msgTypeId, buffer, index, length),
        );
        break;
      case Command.TERMINATE_DRIVER:
        this.#terminateDriver(TerminateDriverFlyweight.decode(msgTypeId, buffer, index, length));
        break;
      default:
        throw new ControlProtocolError(ErrorCode.UNKNOWN_COMMAND_TYPE_ID, `command typeId=${msgTypeId}`);
    }
  }

  #addPublication(command: PublicationMessage, isExclusive: boolean): Procedure {
    const { ipcPublications, networkPublications } = this.#handlers;
    return command.channel.startsWith(ChannelParameters.IPC_CHANNEL)
      ? once(() => ipcPublications.add(command, isExclusive))
      : networkPublications.add(command, isExclusive);
  }

  /** Terminates the driver, if its options allow clients to do that. */
  #terminateDriver({ token }: TerminateDriverMessage): void {
    const { terminationValidator, terminationPolicy, terminationHook, aeronDirectoryName } = this.#ctx;
    const isAllowed =
      terminationValidator === undefined
        ? /allow/i.test(terminationPolicy)
        : terminationValidator(aeronDirectoryName, token);
    if (isAllowed) {
      terminationHook?.();
    }
  }

  #onError(correlationId: number, error: unknown): void {
    const errorCode = errorCodeOf(error);
    const message = messageOf(error, errorCode);
    if (errorCode !== ErrorCode.RESOURCE_TEMPORARILY_UNAVAILABLE) {
      this.#report(errorCode, message, error);
    }
    this.#ctx.clientProxy.onError(correlationId, errorCode, message);
  }

  /** Counts every error, and logs it unless too many distinct errors with its code were logged. */
  #report(errorCode: ErrorCode, message: string, error: unknown): void {
    let logged = this.#loggedMessages.get(errorCode);
    if (logged === undefined) {
      logged = new Set();
      this.#loggedMessages.set(errorCode, logged);
    }
    if (logged.size < MAX_DISTINCT_ERRORS_OF_A_CODE) {
      logged.add(message);
    }
    if (logged.has(message)) {
      this.#ctx.errorHandler(error);
    } else {
      this.#ctx.systemCounters.get(SystemCounterDescriptor.ERRORS).increment();
    }
  }
}

/** A command that needs no name lookup, but may have to wait for other commands. */
// biome-ignore lint/correctness/useYield: it is done with its first step
function* once(action: () => void): Procedure {
  action();
}

/** Returns the correlation id of a command, or 0 when the command is too short to contain one. */
function correlationIdOf(msgTypeId: number, buffer: AtomicBuffer, index: number, length: number): number {
  if (length < CorrelatedMessageFlyweight.LENGTH) {
    return 0;
  }
  try {
    return CorrelatedMessageFlyweight.decode(msgTypeId, buffer, index, length).correlationId;
  } catch {
    return 0;
  }
}

/**
 * Returns the error code of the protocol that has the same name as the error's code. CHANNEL_ENDPOINT_ERROR is an
 * exception: clients interpret the id next to it as that of a channel's status counter, and would continue to wait for
 * a response.
 */
function errorCodeOf(error: unknown): ErrorCode {
  if (error instanceof ControlProtocolError) {
    return error.errorCode;
  }
  const code = AeronError.is(error) ? error.code : '';
  if (code === 'CHANNEL_ENDPOINT_ERROR') {
    return ErrorCode.GENERIC_ERROR;
  }
  return Object.hasOwn(ErrorCode, code) ? ErrorCode[code as keyof typeof ErrorCode] : ErrorCode.GENERIC_ERROR;
}

function messageOf(error: unknown, errorCode: ErrorCode): string {
  if (!(error instanceof Error)) {
    return String(error);
  }
  return errorCode === ErrorCode.GENERIC_ERROR ? `${error.name} : ${error.message}` : error.message;
}
