import { type ListenAddress, listenAddressOf } from '../agrona/internal.ts';
import { UsageError } from './arguments.ts';

/**
 * Parses the value of `--listen`: 'localhost:7420', '[::1]:7420' or '7420'.
 * @throws UsageError
 */
export function parseListenAddress(text: string): ListenAddress {
  const address = listenAddressOf(text);
  if (address === undefined) {
    throw new UsageError(`--listen needs a port, or address:port, such as 0.0.0.0:7420, not '${text}'`);
  }
  return address;
}
