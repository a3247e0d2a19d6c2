export { type AdminOptions, type Connection, openConnection, parseAddresses } from '../launch/internal.ts';
