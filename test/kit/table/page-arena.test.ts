import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { borrowPages, type Page, PageArena, sharePages } from '../../../src/kit/table/mod.ts';
import { Place, Tree } from '../../../src/kit/table/tree.ts';
import { Draw } from '../../../src/simulation/internal.ts';

const MIB = 1024 ** 2;
const SEED = Number(process.env['PROPERTY_SEED'] ?? 1);

const keyOf = (number: number) => String(number).padStart(6, '0');

function finish<Result>(steps: Generator<void, Result>): Result {
  for (let step = steps.next(); ; step = steps.next()) {
    if (step.done) {
      return step.value;
    }
  }
}

/** Each key with the length and the first and last byte of its value. */
function contentOf(tree: Tree): string[] {
  return Array.from({ length: tree.size }, (_, rank) => {
    const { page, slot } = tree.seek(rank, new Place());
    const [start, end] = [page.valueStart(slot), page.valueEnd(slot)];
    return `${page.keyAt(slot)} ${end - start} ${page.bytes[start]} ${page.bytes[end - 1]}`;
  });
}

function moveIn(arena: PageArena, tree: Tree): void {
  for (let group = 0; tree.replacePages(group, (page) => (arena.has(page) ? page : arena.adopt(page))); group++) {}
}

function pass(arena: PageArena, tree: Tree, held: readonly Page[][] = []): void {
  finish(arena.sweep([...tree.listPages(), ...held]));
  moveIn(arena, tree);
  if (arena.beginDraining()) {
    moveIn(arena, tree);
    finish(arena.sweep([...tree.listPages(), ...held]));
  }
}

function filled(count: number, length: number): Tree {
  const tree = new Tree();
  for (let number = 0; number < count; number++) {
    tree.set(keyOf(number), new Uint8Array(length).fill(number));
  }
  return tree;
}

describe('An arena of pages', () => {
  it('leaves a tree and each of its shared copies as they would be without it', () => {
    const draw = Draw.seeded(SEED, 'arena');
    const [arena, tree, plain] = [new PageArena(), new Tree(), new Tree()];
    const copies: Array<{ held: Page[]; tree: Tree; plain: Tree }> = [];
    const write = (...trees: Tree[]) => {
      const key = keyOf(draw.between(0, 1500));
      const length = draw.chance(0.02) ? draw.between(8000, draw.chance(0.1) ? MIB : 60_000) : draw.between(1, 400);
      const value = draw.chance(0.3) ? undefined : new Uint8Array(length).fill(draw.between(1, 255));
      for (const each of trees) {
        value === undefined ? each.delete(key) : each.set(key, value);
      }
    };
    for (let round = 0; round < 40; round++) {
      for (let i = 0; i < 200; i++) {
        write(tree, plain);
      }
      const held: Page[] = [];
      tree.hold(held);
      const borrowed = borrowPages(finish(sharePages(arena, held)));
      copies.push({ held, tree: Tree.load(borrowed.values(), tree.size), plain: plain.copy() });
      for (const page of copies.length > 3 ? copies.splice(draw.between(0, 3), 1)[0]!.held : []) {
        page.holders--;
      }
      pass(
        arena,
        tree,
        copies.map((copy) => copy.held),
      );
      for (const copy of copies) {
        write(copy.tree, copy.plain);
        assert.deepEqual(contentOf(copy.tree), contentOf(copy.plain));
      }
      assert.deepEqual(contentOf(tree), contentOf(plain));
    }
  });

  it('reuses the slots of replaced pages once nothing holds them, and such a page cannot be read any more', () => {
    const [arena, tree] = [new PageArena(), filled(1000, 1000)];
    pass(arena, tree);
    const { usedLength } = arena;
    const lengths = Array.from({ length: 4 }, (_, round) => {
      const held: Page[] = [];
      tree.hold(held);
      for (let number = 0; number < 1000; number++) {
        tree.set(keyOf(number), new Uint8Array(1000).fill(round));
      }
      pass(arena, tree, [held]);
      assert.equal(arena.usedLength, 2 * usedLength);
      pass(arena, tree);
      assert.equal(arena.usedLength, usedLength);
      assert.throws(() => held[0]!.count, TypeError);
      return arena.length;
    });
    assert.equal(new Set(lengths).size, 1);
  });

  it('gives its memory up when most rows are deleted', () => {
    const [arena, tree] = [new PageArena(), filled(6000, 7000)];
    pass(arena, tree);
    assert(arena.length > 45 * MIB);
    for (let number = 0; number < 6000; number++) {
      if (number % 10 > 0) {
        tree.delete(keyOf(number));
      }
    }
    const expected = contentOf(tree);
    pass(arena, tree);
    assert(arena.length < 14 * MIB, `${arena.length} bytes`);
    assert.deepEqual(contentOf(tree), expected);
  });
});
