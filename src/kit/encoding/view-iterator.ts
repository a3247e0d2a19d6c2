/** The prototype of all built-in iterators, with `Symbol.iterator` and the iterator helpers of newer releases of Node.js. */
const Iterators: object = Object.getPrototypeOf(Object.getPrototypeOf([].values()));

/** The base class of iterators over views. Generators are several times slower. */
export abstract class ViewIterator<T> implements IterableIterator<T, undefined> {
  declare [Symbol.iterator]: () => this;
  declare [Symbol.dispose]: () => void;

  abstract next(): IteratorResult<T, undefined>;
}
Object.setPrototypeOf(ViewIterator.prototype, Iterators);
