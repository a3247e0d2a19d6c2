import type { Service } from '../../../src/kit/mod.ts';
import { ledger as honest } from './ledger.ts';

/** A version 2 that answers deposits otherwise than version 1. */
export const ledger: Service = { ...honest, commands: { deposit: () => ({ balance: 0n }) } };
