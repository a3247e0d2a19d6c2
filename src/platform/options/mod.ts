/** Checks of option objects, for the launchers and for service definitions, which must not load the engine. */

export { checkNames } from './check-names.ts';
export { type Duration, durationMs } from './duration.ts';
