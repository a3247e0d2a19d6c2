import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import ts from 'typescript';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const OPTIONS = {
  module: ts.ModuleKind.NodeNext,
  target: ts.ScriptTarget.ESNext,
  lib: ['lib.esnext.d.ts'],
  types: ['node'],
  strict: true,
};
const MAX_TYPE_LENGTH = 400;

/**
 * Returns a transformer of Shiki that gives each name in a block of TypeScript its type and its comment, which
 * theme/tooltip.mjs shows. All blocks are one program, each amid the code that scripts/site/code-blocks.ts has found for it.
 */
export function typesOnHover(blocks) {
  const files = blocks.map((block, i) => ({
    ...block,
    path: join(ROOT, 'build', block.folder ?? '', `block-${i}.ts`),
  }));
  const service = languageServiceOf(
    new Map(files.map(({ path, before, code, after }) => [path, before + code + after])),
  );
  return {
    name: 'types-on-hover',
    preprocess(code, options) {
      const file = files.find((each) => each.code.trimEnd() === code.trimEnd());
      if (file !== undefined) {
        file.decorations ??= decorationsOf(service, file);
        options.decorations = file.decorations;
      }
    },
  };
}

function languageServiceOf(texts) {
  const readFile = (path) => texts.get(path) ?? ts.sys.readFile(path);
  return ts.createLanguageService({
    readFile,
    fileExists: (path) => texts.has(path) || ts.sys.fileExists(path),
    getCompilationSettings: () => OPTIONS,
    getCurrentDirectory: () => ROOT,
    getDefaultLibFileName: ts.getDefaultLibFilePath,
    getProjectVersion: () => '1',
    getScriptFileNames: () => [...texts.keys()],
    getScriptSnapshot: (path) => ts.ScriptSnapshot.fromString(readFile(path) ?? ''),
    getScriptVersion: () => '1',
  });
}

function decorationsOf(service, { path, before, code }) {
  return [...code.matchAll(/[A-Za-z_$][\w$]*/g)].flatMap(({ 0: name, index: start }) => {
    const info = service.getQuickInfoAtPosition(path, before.length + start, MAX_TYPE_LENGTH);
    if (!info?.kind || info.textSpan.start !== before.length + start || info.textSpan.length !== name.length) {
      return [];
    }
    const type = ts.displayPartsToString(info.displayParts).replace(/^\([\w ]+\) |\nimport \w+$/g, '');
    // What a page imports from generated code is not there.
    if (type.endsWith(`${name}: any`)) {
      return [];
    }
    const [comment] = ts.displayPartsToString(info.documentation).split('\n\n');
    const properties = { 'data-type': type, 'data-comment': comment.replace(/\{@link (.*?)\s*\}/g, '$1') || undefined };
    return [{ start, end: start + name.length, properties, alwaysWrap: true }];
  });
}
