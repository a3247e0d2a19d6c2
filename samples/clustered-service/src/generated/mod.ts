// Generated from its schema by `aeron sbe`; changes belong there.
export * from './types.js';
export * from './trade.js';
export * from './get-position.js';
export * from './position.js';
export * from './rejected.js';
export * from './leader-version.js';
export * from './saved-position.js';
export * from './saved-client.js';
