import { AeronError } from '../../platform/mod.ts';
import { arrayIndexIn, fillCopy, PROPERTIES, propertyStep, setProperty } from '../encoding/mod.ts';
import { storeOf } from '../table/mod.ts';
import { type Entries, EntriesNode } from './entries-node.ts';
import { KEYS } from './reads.ts';
import { CALL, NODE, objectTarget, REFUSED, TARGET, type Target } from './view-target.ts';

type Plain = Record<string, unknown>;

/** Queries read larger objects through views, because they may need only a small part of them. */
const MAX_COPIED_PROPERTIES = 64;

/** A plain object of the state. It is also the handler of its own proxy. */
export class ObjectNode extends EntriesNode implements ProxyHandler<Target> {
  view: object = this.newView();
  declare readonly source: Plain;

  protected override isLeaf = true;
  private entries: Entries | undefined;
  private frozen: object | undefined;
  /** The call that has made `frozen`; Infinity if the object has too many properties to be copied. */
  private frozenIn = -1;

  protected newView(): object {
    return new Proxy(objectTarget(this.transaction.call), this);
  }

  override frozenCopy(): object | undefined {
    if (this.frozenIn <= this.changedIn) {
      this.freeze();
    }
    return this.frozen;
  }

  private freeze(): void {
    const values = Object.values(this.source);
    const isSmall = values.length <= MAX_COPIED_PROPERTIES;
    const copy = isSmall && values.every(isPrimitive) ? {} : undefined;
    if (copy !== undefined) {
      fillCopy(copy, this.source, 1);
    }
    this.frozen = Object.freeze(copy);
    this.frozenIn = isSmall ? this.transaction.call : Infinity;
  }

  protected get stored(): Entries {
    this.entries ??= new ObjectEntries(this.source);
    return this.entries;
  }

  step(key: unknown): string {
    return propertyStep(String(key));
  }

  protected override hasOwnPlace(key: unknown): boolean {
    return arrayIndexIn(this.transaction.rules)(key as string) >= 0;
  }

  get(target: Target, key: string | symbol): unknown {
    this.transaction.check(this, target[CALL]);
    if (this.transaction.reads !== undefined && typeof key === 'string') {
      this.transaction.reads.add(this, key);
    }
    if (this.hidden === undefined) {
      const value = this.source[key as string];
      if (typeof value !== 'object' && value !== undefined) {
        return value;
      }
    }
    if (key === NODE) {
      return this;
    }
    if (key === TARGET) {
      return target;
    }
    if (key === PROPERTIES) {
      return this.properties(target);
    }
    if (key === '__proto__' && !this.holds(key) && this.transaction.rules.safePrototypes) {
      // Returning the prototype would let a handler modify it for all objects, if a client chose the key.
      return undefined;
    }
    if (this.hides) {
      return this.holds(key) ? this.read(key) : Reflect.get(Object.prototype, key);
    }
    const value = this.source[key as string];
    // The only inherited object is the prototype itself.
    return key === '__proto__' && !this.holds(key) ? value : this.show(value, key);
  }

  private properties(target: Target): Plain {
    if (!this.hides && this.transaction.reads === undefined && Object.values(this.source).every(isPrimitive)) {
      return this.source; // Only the encoder and the copier get it.
    }
    const properties: Plain = {};
    for (const key of this.ownKeys(target)) {
      setProperty(properties, key, this.read(key));
    }
    return properties;
  }

  has(target: Target, key: string | symbol): boolean {
    this.transaction.check(this, target[CALL]);
    return this.holds(key) || key in Object.prototype;
  }

  ownKeys(target: Target): string[] {
    this.transaction.check(this, target[CALL]);
    this.transaction.reads?.add(this, KEYS);
    return this.hides ? ([...this.keys()] as string[]) : Object.keys(this.source);
  }

  getOwnPropertyDescriptor(target: Target, key: string | symbol): PropertyDescriptor | undefined {
    this.transaction.check(this, target[CALL]);
    return this.holds(key)
      ? { value: this.read(key), writable: true, enumerable: true, configurable: true }
      : undefined;
  }

  set(target: Target, key: string | symbol, value: unknown, receiver: unknown): boolean {
    this.transaction.check(this, target[CALL]);
    if (receiver !== this.view) {
      // An object that inherits from this one gets its own property.
      return Reflect.defineProperty(receiver as object, key, {
        value,
        writable: true,
        enumerable: true,
        configurable: true,
      });
    }
    if (typeof key === 'symbol') {
      throw new AeronError('NOT_PLAIN_DATA', `${this.path()} cannot have a symbol as a key; use text`);
    }
    this.keepTable(key);
    this.write(key, value);
    return true;
  }

  deleteProperty(target: Target, key: string | symbol): boolean {
    this.transaction.check(this, target[CALL]);
    this.keepTable(key);
    this.remove(key);
    return true;
  }

  private keepTable(key: string | symbol): void {
    if (this.parent === undefined && storeOf(this.source[key as string]) !== undefined) {
      throw new AeronError(
        'READ_ONLY_STATE',
        `state${this.step(key)} is a table, which only a migration can replace or remove; delete its rows instead`,
      );
    }
  }

  preventExtensions(): boolean {
    return this.transaction.refuseFreeze(this);
  }
}
Object.assign(ObjectNode.prototype, { defineProperty: REFUSED, setPrototypeOf: REFUSED });

function isPrimitive(value: unknown): boolean {
  return typeof value !== 'object' || value === null;
}

/** Adapts a plain object to the interface of a Map. */
class ObjectEntries implements Entries {
  private readonly object: Plain;

  constructor(object: Plain) {
    this.object = object;
  }

  get size(): number {
    return Object.keys(this.object).length;
  }

  has(key: string): boolean {
    return Object.hasOwn(this.object, key);
  }

  get(key: string): unknown {
    return Object.hasOwn(this.object, key) ? this.object[key] : undefined;
  }

  set(key: string, value: unknown): void {
    setProperty(this.object, key, value);
  }

  delete(key: string): void {
    delete this.object[key];
  }

  keys(): Iterable<string> {
    return Object.keys(this.object);
  }
}
