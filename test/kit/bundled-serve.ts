// Real members run from the bundle, whose threads start in a third of the time.
export { serve, standby } from 'aeron-ts/kit';
