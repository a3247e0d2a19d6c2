import type { NameLookUp } from '../../platform/mod.ts';

/** A name lookup that knows who answers it. */
export interface HostLookUp extends NameLookUp {
  /** For the event log; 'system' by default. */
  readonly resolverName?: string;
}

/** Resolves the names in channels. Both methods throw AeronError UNKNOWN_HOST if a custom resolver fails. */
export interface HostNames {
  /** Returns the 'host:port' for an `endpoint` or `control` value. */
  translate(value: string, uriParamName: string, isRepeated: boolean): string;
  lookUp(host: string, uriParamName: string, isRepeated: boolean): HostLookUp;
}
