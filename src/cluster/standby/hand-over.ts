export { handOver } from '../admin/mod.ts';
