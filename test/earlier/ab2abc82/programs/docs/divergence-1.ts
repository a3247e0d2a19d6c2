import { serviceModuleOf } from 'aeron-ts/kit';

const members = ['a:9000', 'b:9000', 'c:9000']; // where clients reach them, in the order of their ids
export const service = serviceModuleOf(new URL('./ledger.js', import.meta.url).href, 'ledger', members);
