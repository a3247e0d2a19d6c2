// Generated from its schema by `aeron sbe`; changes belong there.
export * from './types.js';
export * from './bid.js';
export * from './status.js';
