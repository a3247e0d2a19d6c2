import type { ListenAddress } from '../agrona/internal.ts';
import { type Flags, UsageError } from './arguments.ts';
import { count, toggle } from './flags.ts';

const DEFAULT_PORT = 9229;
const MAX_PORT = 65_535;

export interface InspectFlags {
  inspect: boolean;
  'inspect-port': number;
}

export function inspectFlags(description: string): Flags<InspectFlags> {
  return {
    inspect: toggle(description),
    'inspect-port': count(`like --inspect, on this port of 127.0.0.1 instead of ${DEFAULT_PORT}`, 'port'),
  };
}

/** Always loopback, because whoever attaches can run any code. @throws UsageError */
export function inspectAddressOf({ inspect, 'inspect-port': port }: Partial<InspectFlags>): ListenAddress | undefined {
  if (port !== undefined && (port < 1 || port > MAX_PORT)) {
    throw new UsageError(`--inspect-port ${port} must be from 1 to ${MAX_PORT}`);
  }
  return inspect === true || port !== undefined ? { host: '127.0.0.1', port: port ?? DEFAULT_PORT } : undefined;
}

export function attachHint({ host, port }: ListenAddress): string {
  return `${host}:${port}; attach from your editor, or open chrome://inspect`;
}
