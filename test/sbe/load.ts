import { transformSync } from 'esbuild';
import { type GeneratorOptions, generateTypeScript, parseSchema } from '../../src/sbe/mod.ts';
import type { Module } from './by-schema.ts';

/** Generates a module of a schema, and loads it without the compiler. */
export function load(xml: string, entry = 'messages', options: GeneratorOptions = {}): Promise<Module> {
  const runtimeModule = new URL('../../src/sbe/mod.js', import.meta.url).href;
  const files = generateTypeScript(parseSchema(xml), { ...options, runtimeModule });
  const urlOf = (name: string): string => {
    const linked = files.get(`${name}.ts`)!.replace(/\.\/(\w+)\.js/g, (_, other) => urlOf(other));
    return `data:text/javascript;base64,${btoa(transformSync(linked, { loader: 'ts' }).code)}`;
  };
  return import(urlOf(entry));
}
