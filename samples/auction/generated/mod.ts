// Generated from its schema by `aeron sbe`; changes belong there.
export * from './types.ts';
export * from './bid.ts';
export * from './status.ts';
