/** Runs a `LogCopy` of a live member in a worker thread, where it answers requests. */
export { ServiceCopy } from './service-copy.ts';
