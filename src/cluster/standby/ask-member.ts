import type { Asking as AskingWith } from '../admin/mod.ts';
import type { StandbyContext } from './context.ts';

export type Asking = AskingWith<StandbyContext>;
