import { AeronError } from '../../platform/mod.ts';
import { elementStep, isOwn, kindOf, propertyStep, valueStep } from '../encoding/mod.ts';
import { NODE } from './view-target.ts';

/** An object of the state that the call has read. */
interface PlacedNode {
  readonly source: object;
  readonly view: object;
  readonly parent: PlacedNode | undefined;
  readonly key: unknown;
  step(key: unknown): string;
}

interface Written {
  readonly stored: object;
  readonly given: object;
  readonly node: PlacedNode;
  readonly key: unknown;
  readonly isGone: boolean;
}

/** A write of a call, or a whole state. */
type Write = Written | { readonly given: unknown; readonly isGone: false; readonly node: undefined };

const COPIES: Readonly<Record<string, string>> = {
  object: '{ ...object }',
  array: '[...array]',
  map: 'new Map(map)',
  set: 'new Set(set)',
};

/**
 * Checks that a call leaves each object in one place of the state, because a commit and a snapshot would make two of it. Dates,
 * byte arrays and frozen objects, such as rows, are values.
 *
 * The stored objects form a tree, so only what the call has written can be a second place. The search ends at each view: what is
 * below it has a second place only if the call has written that too.
 *
 *     state.done = state.open;    the view `open` is written,
 *     state.open = [];            and its old place is released: it has moved, with all that is in it
 */
export class SinglePlaces {
  private readonly released: ReadonlySet<object> | undefined;
  /** The write that contains each object or view. */
  private readonly places: Map<object, Write> = new Map();
  /** The same for the content of frozen objects, which may repeat with them. */
  private placesInValues: Map<object, Write> | undefined;
  private moved: PlacedNode[] | undefined;

  /** @param released the stored objects that the call has removed from their places */
  constructor(released: ReadonlySet<object> | undefined) {
    this.released = released;
  }

  /**
   * @param writes whose values are known to be plain data
   * @throws AeronError NOT_PLAIN_DATA
   */
  check(writes: Iterable<Write>): void {
    // A write into a removed object counts once another write has given that object a new place.
    let waiting = this.visitAll(writes);
    for (let count = Infinity; waiting !== undefined && waiting.length < count; waiting = this.visitAll(waiting)) {
      count = waiting.length;
    }
    for (const node of this.moved ?? []) {
      if (this.keepsPlace(node)) {
        throw twoPlaces(node.view, this.oldPathOf(node), this.pathsOf(node.view, this.places.get(node.view)!)[0]!);
      }
    }
  }

  /** Returns the writes that are not in the state, as far as is known. */
  private visitAll(writes: Iterable<Write>): Write[] | undefined {
    let waiting: Write[] | undefined;
    for (const write of writes) {
      if (write.isGone) {
        continue;
      }
      if (this.released === undefined || write.node === undefined || this.isInState(write.node)) {
        this.visit(write.given, write, false);
      } else {
        waiting ??= [];
        waiting.push(write);
      }
    }
    return waiting;
  }

  private visit(value: unknown, write: Write, isInValue: boolean): void {
    if (typeof value !== 'object' || value === null) {
      return;
    }
    const kind = kindOf(value);
    if (kind === 'date' || kind === 'bytes' || kind === 'table') {
      return;
    }
    const node = nodeOfView(value);
    if (node !== undefined) {
      this.place(value, write, false);
      this.moved ??= [];
      this.moved.push(node);
      return;
    }
    const isFrozen = Object.isFrozen(value);
    if (!isFrozen) {
      this.place(value, write, isInValue);
    }
    const hasValues = isInValue || isFrozen;
    if (kind === 'object') {
      for (const key in value) {
        const part = (value as Record<string, unknown>)[key];
        if (typeof part === 'object' && isOwn(value, key)) {
          this.visit(part, write, hasValues);
        }
      }
    } else if (kind === 'map') {
      for (const [key, part] of value as Map<unknown, unknown>) {
        this.visit(key, write, hasValues);
        this.visit(part, write, hasValues);
      }
    } else {
      for (const part of value as Iterable<unknown>) {
        this.visit(part, write, hasValues);
      }
    }
  }

  private place(value: object, write: Write, isInValue: boolean): void {
    const other = this.places.get(value) ?? (isInValue ? undefined : this.placesInValues?.get(value));
    if (other !== undefined) {
      const [first, second] = [...new Set([other, write])].flatMap((each) => this.pathsOf(value, each));
      throw twoPlaces(value, first!, second!);
    }
    if (isInValue) {
      this.placesInValues ??= new Map();
      this.placesInValues.set(value, write);
    } else {
      this.places.set(value, write);
    }
  }

  private isInState(node: PlacedNode): boolean {
    return this.keepsPlace(node) || this.places.has(node.view);
  }

  private keepsPlace({ source, parent }: PlacedNode): boolean {
    return parent === undefined || (!this.released?.has(source) && this.isInState(parent));
  }

  private oldPathOf({ source, parent, key }: PlacedNode): string {
    return parent === undefined ? 'state' : this.pathBelow(parent, key, source);
  }

  private pathBelow(node: PlacedNode, key: unknown, stored: object): string {
    const { source, view } = node;
    const path = this.keepsPlace(node) ? this.oldPathOf(node) : this.pathsOf(view, this.places.get(view)!)[0];
    // The elements of an array may have moved since.
    return path + node.step(Array.isArray(source) ? source.indexOf(stored) : key);
  }

  private pathsOf(value: object, write: Write): string[] {
    const path = write.node === undefined ? 'state' : this.pathBelow(write.node, write.key, write.stored);
    return [...pathsIn(write.given, value, path).take(2)];
  }
}

/**
 * Checks the result of a migration as the writes of a call are checked. It runs before the state is copied, and needs less memory.
 * @throws AeronError NOT_PLAIN_DATA
 */
export function refuseSharedObjects(state: unknown): void {
  try {
    new SinglePlaces(undefined).check([{ given: state, isGone: false, node: undefined }]);
  } catch (error) {
    // The copy names what is not plain data. A state with more objects than a Map can hold is not refused.
    if (AeronError.is(error)) {
      throw error;
    }
  }
}

function nodeOfView(value: object): PlacedNode | undefined {
  const node = (value as { [NODE]?: PlacedNode })[NODE];
  return node?.view === value ? node : undefined;
}

function* pathsIn(value: unknown, wanted: object, path: string): Generator<string> {
  if (value === wanted) {
    yield path;
    return;
  }
  if (typeof value !== 'object' || value === null || nodeOfView(value) !== undefined) {
    return;
  }
  const kind = kindOf(value);
  if (kind === 'object') {
    for (const [key, part] of Object.entries(value)) {
      yield* pathsIn(part, wanted, path + propertyStep(key));
    }
  } else if (kind === 'array') {
    for (const [index, part] of (value as unknown[]).entries()) {
      yield* pathsIn(part, wanted, `${path}[${index}]`);
    }
  } else if (kind === 'map' || kind === 'set') {
    for (const [key, part] of (value as Map<unknown, unknown>).entries()) {
      yield* pathsIn(key, wanted, path + elementStep(key));
      yield* kind === 'map' ? pathsIn(part, wanted, path + valueStep(key)) : [];
    }
  }
}

function twoPlaces(value: object, first: string, second: string): AeronError {
  return new AeronError(
    'NOT_PLAIN_DATA',
    `${first} and ${second} are the same object, which the state cannot keep in two places; store it once and refer to it by an id, or store a copy: ${COPIES[kindOf(value)]}`,
  );
}
