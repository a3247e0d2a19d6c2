import { AeronError, messageOf } from '../../agrona/internal.ts';
import { parseIp } from '../../platform/mod.ts';
import type { HostLookUp, HostNames } from '../channel/host-names.ts';
import type { DriverContext } from '../driver-context.ts';
import type { NameResolver } from '../driver-modules.ts';
import { parseHostAndPort } from '../media/socket-address-parser.ts';
import { ModuleGuard, supply, synchronous } from '../module-guard.ts';

const SUBJECT = 'the custom name resolver';

/** The names that a driver knows without its neighbors: those of the option `customNameResolver`, then the system's. */
export class LocalNames implements HostNames {
  readonly #context: DriverContext;
  readonly #resolver: NameResolver;

  /** @throws AeronError MODULE_FAILED */
  constructor(context: DriverContext) {
    this.#context = context;
    this.#resolver = supply<NameResolver>(SUBJECT, ['resolve', 'lookup'], () => context.customNameResolver?.()) ?? {};
  }

  translate(value: string, uriParamName: string, isRepeated: boolean): string {
    return this.#ask('lookup', value, uriParamName, isRepeated) ?? value;
  }

  lookUp(host: string, uriParamName: string, isRepeated: boolean): HostLookUp {
    const answer = parseIp(host) === undefined ? this.#ask('resolve', host, uriParamName, isRepeated) : undefined;
    const lookUp = this.#context.platform.network.lookUp(answer ?? host);
    return answer === undefined ? lookUp : { resolverName: 'custom', addresses: () => lookUp.addresses() };
  }

  close(): void {
    new ModuleGuard(SUBJECT, this.#resolver, this.#context.errorHandler).tell(this.#resolver.close);
  }

  #ask(method: 'lookup' | 'resolve', name: string, uriParamName: string, isRepeated: boolean): string | undefined {
    try {
      const answer: unknown = synchronous(this.#resolver[method]?.(name, uriParamName, isRepeated));
      if (answer === undefined || answer === null) {
        return undefined;
      }
      if (typeof answer !== 'string' || answer === '') {
        throw new Error(`it returned '${String(answer)}' (${typeof answer}), but must return an address or undefined`);
      }
      if (method === 'lookup') {
        parseHostAndPort(answer, uriParamName);
      }
      return answer;
    } catch (cause) {
      // Clients retry after this code, as they do when DNS fails.
      const message = `unresolved - ${uriParamName}=${name}: ${SUBJECT} failed in ${method}: ${messageOf(cause)}`;
      throw new AeronError('UNKNOWN_HOST', message, { cause });
    }
  }
}
