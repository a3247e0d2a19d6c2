import { unreadRowsOf } from '../../table/mod.ts';

type Handle<Context> = (this: unknown, state: unknown, input: unknown, context: Context) => unknown;

const NAME = String.raw`[\w$]+`;
/** Without comments, templates, regular expressions, escapes and brackets in strings, counting parentheses is exact. */
const SIMPLE = /^(?:[\w$\s,.:;?!=<>+*|&()[\]{}]|-(?!-)|'[\w -]*'|"[\w -]*")*$/;
/** The start of an arrow function, a function or a method, up to its first parameter. */
const START = new RegExp(
  String.raw`^(?:(${NAME})\s*(?==>)|(?:function\b\s*)?(?:${NAME})?\s*(?=\(\s*(${NAME})\s*[,)]))`,
);
const CALL = new RegExp(
  String.raw`^\s*(?:=>\s*|(?:=>\s*)?(\{)\s*return +)(${NAME})\s*\.(${NAME})\s*(?:\.(${NAME})\s*)?\.(range|page)(?=\()`,
);

interface ReturnedRange {
  readonly table: string;
  readonly index: string | undefined;
  readonly method: 'range' | 'page';
}

/**
 * Wraps a query whose result goes to the encoder and nowhere else. If all it does with the state is to return a range or a page,
 * as `(state, owner) => state.orders.byOwner.range({ prefix: [owner] })` does, the rows are sent without being decoded.
 *
 * The source text proves that the query cannot look at them. An array that decodes itself when it is touched would work for more
 * queries, but would have to be a proxy, which `structuredClone` refuses.
 */
export function withUnreadRows<Context>(handle: Handle<Context>): Handle<Context> {
  const returned = returnedRangeOf(Function.prototype.toString.call(handle));
  if (returned === undefined) {
    return handle;
  }
  const { table, index, method } = returned;
  let read: ((options: unknown) => unknown) | undefined;
  const end = { [method]: (options: unknown) => read!(options) };
  const standIn = { [table]: index === undefined ? end : { [index]: end } };
  return function (state, input, context) {
    read = unreadRowsOf((state as Record<string, unknown>)[table], index, method);
    return handle.call(this, read === undefined ? state : standIn, input, context);
  };
}

/** Returns undefined for any source that is not certain to be a single such call. */
function returnedRangeOf(source: string): ReturnedRange | undefined {
  const start = SIMPLE.test(source) ? START.exec(source) : null;
  if (start === null) {
    return undefined;
  }
  const state = start[1] ?? start[2];
  const afterName = source.slice(start[0].length);
  const body = start[1] === undefined ? afterParentheses(afterName) : afterName;
  const [call, brace, receiver, table, index, method] = CALL.exec(body) ?? [];
  const words: string[] = source.match(/[\w$]+/g)!;
  const isOnlyUse =
    receiver === state &&
    words.filter((word) => word === state).length === 2 &&
    !words.some((word) => word === 'arguments' || word === 'eval' || word === 'async');
  return isOnlyUse && (brace ? /^\s*;?\s*\}$/ : /^$/).test(afterParentheses(body.slice(call!.length)))
    ? { table: table!, index, method: method as ReturnedRange['method'] }
    : undefined;
}

/** Returns what follows the parentheses with which a text begins. */
function afterParentheses(text: string): string {
  let at = 1;
  for (let depth = 1; depth > 0 && at < text.length; at++) {
    depth += text[at] === '(' ? 1 : text[at] === ')' ? -1 : 0;
  }
  return text.slice(at);
}
