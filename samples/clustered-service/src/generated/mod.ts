// Generated from its schema by `aeron sbe`; changes belong there.
export * from './types.ts';
export * from './trade.ts';
export * from './get-position.ts';
export * from './position.ts';
export * from './rejected.ts';
export * from './leader-version.ts';
export * from './saved-position.ts';
export * from './saved-client.ts';
