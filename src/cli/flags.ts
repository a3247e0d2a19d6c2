import { listenAddressOf, printable } from '../agrona/internal.ts';
import { type Duration, durationMs } from '../kit/definition/mod.ts';
import { type Flag, UsageError } from './arguments.ts';
import { explainMoment, parseMoment } from './moments.ts';

const typed =
  <T>(usual: string, parse: Flag<T>['parse'], more?: Pick<Flag<T>, 'explain'>) =>
  (description: string, placeholder = usual): Flag<T> => ({ description, placeholder, parse, ...more });

export const toggle = (description: string): Flag<boolean> => ({ description, parse: () => true });
export const text = typed('text', (given) => given);
export const list = typed('list', (given) => given.split(','));
export const modulePath = typed('module.ts', (given) => given);
export const address = typed('address:port', (given, name) => {
  const parsed = listenAddressOf(given);
  if (parsed === undefined) {
    throw new UsageError(`${name} needs a port, or address:port, such as 0.0.0.0:7420, not '${given}'`);
  }
  return parsed;
});
export const moment = typed('moment', (given, name) => parseMoment(name, given), { explain: explainMoment });
/** A date without a time is midnight UTC, so that members in different time zones are restored to the same entry. */
export const restorePoint = typed('moment', (given, name) => parseMoment(name, given, Date.now(), 'UTC'), {
  explain: explainMoment,
});
/** In milliseconds. */
export const duration = typed('time', (given) => durationMs(given as Duration));
export const retention = typed('number or time', (given) =>
  /^[1-9]\d*$/.test(given) ? { count: Number(given) } : { age: durationMs(given as Duration) },
);
export const count = typed('number', (given, name) => {
  if (!/^\d{1,15}$/.test(given)) {
    throw new UsageError(`${name} '${printable(given)}' is not a whole number`);
  }
  return Number(given);
});
export const oneOf = <T extends string>(values: readonly T[]): ((description: string) => Flag<T>) =>
  typed('value', (given, name) => {
    if (!values.includes(given as T)) {
      throw new UsageError(`${name} '${printable(given)}' must be one of ${values.join(', ')}`);
    }
    return given as T;
  });

export const credentials = text(
  'a file from `aeron credentials`; by default AERON_CREDENTIALS, or the key of the target. For a custom authenticator: any other file, or a module whose default export is a CredentialsSupplier',
  'file',
);

/** Returns the value of `--service` where it is required. @throws UsageError */
export function requiredService({ service }: { readonly service?: string }): string {
  if (service === undefined) {
    throw new UsageError('needs --service <module.ts>, a module whose default export is a clustered service');
  }
  return service;
}
