import { club as second } from './club-2.ts';

/** Other code under the first version's number. */
export const club = { ...second, version: 1 };
