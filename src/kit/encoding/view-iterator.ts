/** The base class of iterators over views. Generators are several times slower, and the constructor of `Iterator` costs 20 ns. */
export const ViewIterator: typeof Iterator = class {} as unknown as typeof Iterator;
Object.setPrototypeOf(ViewIterator.prototype, Iterator.prototype);
