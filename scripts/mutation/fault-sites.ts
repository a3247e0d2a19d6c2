import { parseAst } from 'rolldown/parseAst';

/** A small slip that somebody could make in a file: some text is replaced by another. */
export interface FaultSite {
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

/** A node of the syntax tree that ESTree defines. */
interface Node {
  readonly type: string;
  readonly start: number;
  readonly end: number;
  readonly [part: string]: unknown;
}

/** Operators that people confuse, or write in the wrong direction. */
const CONFUSED: Readonly<Record<string, string>> = {
  '<': '<=',
  '<=': '<',
  '>': '>=',
  '>=': '>',
  '===': '!==',
  '!==': '===',
  '+': '-',
  '-': '+',
  '*': '/',
  '/': '*',
  '%': '*',
  '&&': '||',
  '||': '&&',
  '++': '--',
  '--': '++',
  '+=': '-=',
  '-=': '+=',
};

/** The beginnings of the code that the compiler adds for `using` and for imports. */
const OF_THE_COMPILER = /^(?:var __\w+ =|const env_\d+ =|catch \(e_\d+\))/;

/** Returns all places of a JavaScript file where a fault can be planted. Errors and their texts are left alone. */
export function faultSitesOf(source: string): FaultSite[] {
  const sites: FaultSite[] = [];
  const visit = (node: Node) => {
    const isLeftAlone = ['ThrowStatement', 'ImportDeclaration', 'TemplateLiteral'].includes(node.type);
    if (!isLeftAlone && !OF_THE_COMPILER.test(source.slice(node.start, node.start + 50))) {
      sites.push(...sitesAt(node, source));
      childrenOf(node).forEach(visit);
    }
  };
  childrenOf(parseAst(source) as unknown as Node).forEach(visit);
  return sites;
}

function sitesAt(node: Node, source: string): FaultSite[] {
  const { type, start, end } = node;
  const textOf = (part: Node) => source.slice(part.start, part.end);
  switch (type) {
    case 'BinaryExpression':
    case 'LogicalExpression':
    case 'AssignmentExpression':
      // The compiler refuses a minus between texts.
      return node['operator'] === '+' && /^['"`]/.test(textOf(node['right'] as Node))
        ? []
        : operatorAt(source, node, (node['left'] as Node).end);
    case 'UpdateExpression':
      return operatorAt(source, node, node['prefix'] === true ? start : (node['argument'] as Node).end);
    case 'IfStatement':
    case 'ConditionalExpression': {
      const test = node['test'] as Node;
      return [{ start: test.start, end: test.end, text: `!(${textOf(test)})` }];
    }
    case 'Literal': {
      const { value } = node;
      if (typeof value === 'boolean') {
        return [{ start, end, text: String(!value) }];
      }
      return Number.isSafeInteger(value) ? [{ start, end, text: String((value as number) + 1) }] : [];
    }
    case 'CallExpression': {
      // `Math.max(a, b)` becomes `(a)`.
      const [first, second] = node['arguments'] as Node[];
      const isLimit = /^Math\.(?:max|min)$/.test(textOf(node['callee'] as Node)) && second !== undefined;
      return isLimit ? [{ start, end, text: `(${textOf(first!)})` }] : [];
    }
    case 'ExpressionStatement':
      // A call or an assignment is left out.
      return /^(?:super|["'(])/.test(textOf(node)) ? [] : [{ start, end, text: ';' }];
    case 'ObjectExpression':
      // A field is not copied. Nothing depends on descriptions, which are for people.
      return (node['properties'] as Node[])
        .filter((property) => property['kind'] === 'init' && property['method'] === false)
        .filter((property) => textOf(property['key'] as Node) !== 'description')
        .map((property) => ({ start: property.start, end: property.end, text: '...{}' }));
    default:
      return [];
  }
}

function operatorAt(source: string, { operator }: Node, from: number): FaultSite[] {
  const other = CONFUSED[operator as string];
  const start = source.indexOf(operator as string, from);
  return other === undefined ? [] : [{ start, end: start + (operator as string).length, text: other }];
}

function childrenOf(node: Node): Node[] {
  return Object.values(node)
    .flat()
    .filter((value): value is Node => typeof value === 'object' && value !== null && 'type' in value);
}
