import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { ROOT } from '../../scripts/run.ts';

const page = readFileSync(join(ROOT, 'docs/internals/architecture.md'), 'utf8');

/** Whether a module declares `Type.member`, a type, or a function. */
function declares(source: string, name: string): boolean {
  const [type, member] = name.split('.');
  const isDeclared = new RegExp(`^export (?:abstract )?(?:class|interface|function|const) ${type}\\b`, 'm').test(
    source,
  );
  return (
    isDeclared &&
    (member === undefined || new RegExp(`^ {2}(?:[a-z]+ )*\\*?${member}(?:[(<:]| = \\()`, 'm').test(source))
  );
}

describe('docs/internals/architecture.md', () => {
  it('names functions that are in the files it links to', () => {
    const steps = [...page.matchAll(/\[`([^`]+)`\]\(\.\.\/\.\.\/(src\/[^)]+)\)/g)];
    assert(steps.length > 30, `${steps.length} steps`);
    const wrong = steps
      .filter(([, name, path]) => {
        const file = join(ROOT, path!);
        return !existsSync(file) || !declares(readFileSync(file, 'utf8'), name!);
      })
      .map(([, name, path]) => `${name} in ${path}`);
    assert.deepEqual(wrong, []);
  });

  it('lists all messages of the cluster protocol', () => {
    const schema = readFileSync(join(ROOT, 'schemas', 'aeron-cluster-codecs.xml'), 'utf8');
    const messages = [...schema.matchAll(/<sbe:message name="(\w+)"/g)].map(([, name]) => name!);
    assert.deepEqual(
      messages.filter((name) => !page.includes(`\`${name}\``)),
      [],
    );
  });
});
