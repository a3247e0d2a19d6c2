import type { NameResolverSupplier } from 'aeron-ts/driver';

const hosts = new Map([['pricing', '127.0.0.1']]);
const services = new Map([['quotes', 'pricing:20121']]);

const supplier: NameResolverSupplier = () => ({
  lookup: (value) => services.get(value),
  resolve: (host) => hosts.get(host),
});

export default supplier;
