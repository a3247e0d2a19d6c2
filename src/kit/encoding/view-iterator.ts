/** The base class of iterators over views. Generators are several times slower. */
export abstract class ViewIterator<T> extends Iterator<T, undefined> {
  abstract override next(): IteratorResult<T, undefined>;
}
