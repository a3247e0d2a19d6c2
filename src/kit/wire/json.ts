import type { CallError } from '../definition/mod.ts';
import { notApplied } from './not-applied.ts';

/*
 * Plain data as JSON, exact in both directions. What JSON does not have is an object with one key that begins with `$`:
 *
 *     5n                         {"$bigint":"5"}
 *     new Date(0)                {"$date":"1970-01-01T00:00:00.000Z"}
 *     Uint8Array.of(1, 2)        {"$bytes":"AQI="}
 *     new Map([['a', 1]])        {"$map":[["a",1]]}
 *     new Set([1])               {"$set":[1]}
 *     undefined                  {"$undefined":true}
 *     NaN, Infinity, -0, 2 ** 53 {"$number":"NaN"}
 *
 * A key of an ordinary object that begins with `$` gets a second one. This file is part of the client for browsers, so it is
 * kept short.
 */

/** The depth of the encoding of the kit. It also ends circular references. */
const MAX_DEPTH = 256;
const BASE64 = /^[A-Za-z0-9+/]*={0,2}$/;
/** RFC 3339, and the six-digit years of JavaScript. */
const DATE_TIME =
  /^((?:[+-]\d\d)?\d{4}-\d\d-\d\d)[T ](\d\d:\d\d):([0-5]\d|60)(?:\.(\d+))?(Z|[+-](?:[01]\d|2[0-3]):[0-5]\d)$/;

/**
 * Writes plain data as JSON, from which `fromJson` makes an equal value.
 * @throws CallError NOT_PLAIN_DATA
 */
export function toJson(value: unknown): string {
  return JSON.stringify(isOrdinary(value) ? value : tagged(value, 'value', 0));
}

/**
 * Reads what `toJson` has written.
 * @throws SyntaxError; CallError INVALID_JSON
 */
export function fromJson(text: string): unknown {
  const json = JSON.parse(text);
  return isOrdinary(json) ? json : untagged(json, 'value');
}

/** Returns true only for a value that is the same with and without tags, and therefore needs no conversion. */
export function isOrdinary(value: unknown, depth = 0): boolean {
  if (typeof value !== 'object' || value === null) {
    return typeof value === 'number'
      ? isSafe(value) && !Object.is(value, -0)
      : value === null || typeof value === 'string' || typeof value === 'boolean';
  }
  if (depth > MAX_DEPTH || 'toJSON' in value) {
    return false;
  }
  // Unlike `every`, `findIndex` visits holes.
  return Array.isArray(value)
    ? value.findIndex((each) => !isOrdinary(each, depth + 1)) < 0
    : Object.getPrototypeOf(value) === Object.prototype &&
        !(Symbol.toStringTag in value) &&
        Object.keys(value).every((key) => key[0] !== '$' && isOrdinary(Reflect.get(value, key), depth + 1));
}

/** Converts plain data to a value that has only the types of JSON. */
export function tagged(value: unknown, path: string, depth: number): unknown {
  const inner = (each: unknown, step: string | number) => tagged(each, `${path}.${step}`, depth + 1);
  switch (typeof value) {
    case 'string':
    case 'boolean':
      return value;
    case 'undefined':
      return { $undefined: true };
    case 'bigint':
      return { $bigint: `${value}` };
    case 'number':
      return Object.is(value, -0) ? { $number: '-0' } : isSafe(value) ? value : { $number: `${value}` };
  }
  if (value === null) {
    return value;
  }
  if (depth > MAX_DEPTH) {
    throw notPlain(path, `is nested more than ${MAX_DEPTH} levels deep, or contains itself`);
  }
  // Unlike `instanceof`, this recognises objects from other frames.
  switch (Object.prototype.toString.call(value).slice('[object '.length, -1)) {
    case 'Array':
      return Array.from(value as unknown[], inner);
    case 'Map':
      return { $map: Array.from(value as Map<unknown, unknown>, (entry, i) => entry.map((each) => inner(each, i))) };
    case 'Set':
      return { $set: Array.from(value as Set<unknown>, inner) };
    case 'Date':
      return { $date: (value as Date).toJSON() };
    case 'Uint8Array':
      return { $bytes: base64Of(value as Uint8Array) };
    case 'Object':
      if (Object.getPrototypeOf(Object.getPrototypeOf(value) ?? Object.prototype) === null) {
        const entries = Object.entries(value as object);
        return Object.fromEntries(entries.map(([key, each]) => [escapedKey(key), inner(each, key)]));
      }
  }
  throw notPlain(path, 'is a function, a symbol or an instance of a class; send its data instead');
}

export function base64Of(bytes: Uint8Array): string {
  return btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(''));
}

export function escapedKey(key: string): string {
  return key[0] === '$' ? `$${key}` : key;
}

/**
 * Converts the result of `JSON.parse` to the value that it stands for.
 * @param checkKeys gets the keys of each Map and the members of each Set, before it is built
 * @throws CallError INVALID_JSON
 */
export function untagged(json: unknown, path: string, checkKeys?: (keys: readonly unknown[]) => void): unknown {
  const inner = (each: unknown, step: string | number) => untagged(each, `${path}.${step}`, checkKeys);
  if (typeof json === 'number' && !isSafe(json)) {
    throw invalid(path, 'is beyond 2^53 - 1, and may have been rounded; write {"$bigint":"..."} or {"$number":"..."}');
  }
  if (typeof json !== 'object' || json === null) {
    return json;
  }
  if (Array.isArray(json)) {
    return json.map(inner);
  }
  const entries = Object.entries(json);
  const [tag, content] = entries.find(([key]) => key[0] === '$' && key[1] !== '$') ?? [];
  if (tag === undefined) {
    return Object.fromEntries(entries.map(([key, each]) => [key.replace(/^\$/, ''), inner(each, key)]));
  }
  const check = (isValid: boolean, form: string) => {
    if (!isValid || entries.length > 1) {
      throw invalid(path, `must have the form {"${tag}":${form}}`);
    }
  };
  const text = typeof content === 'string' ? content : '?';
  switch (tag) {
    case '$undefined':
      check(content === true, 'true');
      return undefined;
    case '$bigint':
      check(/^-?\d+$/.test(text), '"-123"');
      return BigInt(text);
    case '$number':
      check(/^(NaN|-?(Infinity|\d+(\.\d+)?(e[+-]?\d+)?))$/.test(text), '"1e+300"');
      return Number(text);
    case '$bytes':
      check(BASE64.test(text) && text.length % 4 === 0, '"base64, with padding"');
      return Uint8Array.from(atob(text), (character) => character.charCodeAt(0));
    case '$date': {
      const date = dateOf(text);
      check(content === null || date.toJSON() !== null, '"2026-01-31T18:00:00.000Z"');
      return date;
    }
    case '$set': {
      check(Array.isArray(content), '[...]');
      const members = (content as unknown[]).map(inner);
      checkKeys?.(members);
      const set = new Set(members);
      check(set.size === members.length, '[each member once]');
      return set;
    }
    case '$map': {
      const isPair = (each: unknown) => Array.isArray(each) && each.length === 2;
      check(Array.isArray(content) && content.every(isPair), '[[key,value],...]');
      const pairs = (content as unknown[]).map(inner) as Array<[unknown, unknown]>;
      checkKeys?.(pairs.map(([key]) => key));
      const map = new Map(pairs);
      check(map.size === pairs.length, '[each key once]');
      return map;
    }
    default:
      throw invalid(`${path}.${tag}`, 'is not a known tag; begin an ordinary key with $$ instead of $');
  }
}

/** Drops digits beyond milliseconds, and reads a leap second as the second after it. Other text gives an invalid date. */
function dateOf(text: string): Date {
  const [, day, time, second, fraction = '', zone] = DATE_TIME.exec(text.toUpperCase()) ?? [];
  const minute = `${day}T${time}:00.000`;
  // Engines accept the 30th of February and 24:00.
  const exists = new Date(`${minute}Z`).toJSON() === `${minute}Z`;
  return new Date(exists ? Date.parse(minute + zone) + Number(second + `${fraction}000`.slice(0, 3)) : Number.NaN);
}

function isSafe(number: number): boolean {
  return Math.abs(number) <= Number.MAX_SAFE_INTEGER;
}

function invalid(path: string, problem: string): CallError {
  return notApplied('INVALID_JSON', `${path.slice(0, 200)} ${problem}`);
}

function notPlain(path: string, problem: string): CallError {
  return notApplied('NOT_PLAIN_DATA', `${path.slice(0, 200)} ${problem}`);
}

/** Returns undefined for text that is not from a gateway, such as the error page of a proxy. */
export function tryFromJson(text: string): unknown {
  try {
    return fromJson(text);
  } catch {
    return undefined;
  }
}
