import { BasicAuctionClusteredService } from './service.ts';

/** The module that a node, or `aeron clustered-service-container`, loads into its thread to get the service. */
export default ({ isQuiet = false } = {}) =>
  new BasicAuctionClusteredService(isQuiet ? () => {} : (line) => console.log(line));
