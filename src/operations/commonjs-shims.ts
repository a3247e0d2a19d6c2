import { isCaught, isNamed, parametersOf, propertyOf, type Statement, walk } from './bundle-syntax.ts';

/*
 * What the loader of Node.js does, and the helpers of esbuild do not. A bundle gets only the shims that it needs, so that all others
 * keep their hash.
 */

const NOT_FOUND = `Object.assign(new Error("Cannot find module '"+path+"'"),{code:"MODULE_NOT_FOUND"})`;

/** esbuild looks a computed path up as it is, without extensions, folders or `..`. */
const globShim = (glob: string): string => `${glob}=(files)=>(path)=>{
const {posix}=require("node:path");
const byPath=new Map(Object.keys(files).map((key)=>[posix.normalize(key),files[key]]));
const find=(base,endings)=>endings.map((ending)=>byPath.get(posix.normalize(base+ending))).find(Boolean);
const file=(base)=>find(base,["",".js",".json"]);
const index=(base)=>find(base,["/index.js","/index.json"]);
const main=()=>{const name=find(path,["/package.json"])?.().main;return name?file(path+"/"+name)??index(path+"/"+name):void 0};
const load=files[path]??file(path)??main()??index(path);
if(!load)throw ${NOT_FOUND};
return load()};`;

const NOT_FOUND_SHIM = `require=((load)=>(path)=>{try{return load(path)}catch{throw ${NOT_FOUND}}})(require);`;

const moduleExportsShim = (convert: string): string =>
  `${convert}=((convert)=>(all)=>"module.exports" in all?all["module.exports"]:convert(all))(${convert});`;

/** Returns one line of code, to run after the helpers of esbuild are declared. */
export function shimsFor(statements: readonly Statement[]): string {
  const modules = statements.filter(({ commonJs }) => commonJs !== undefined);
  const helper = (pattern: RegExp): string | undefined =>
    statements.flatMap(({ declared }) => declared).find(({ name }) => pattern.test(name))?.name;
  const isUsed = (pattern: RegExp): boolean =>
    modules.some(({ mentioned }) => [...mentioned].some((name) => pattern.test(name)));
  const [glob, convert] = [helper(/^__glob\d*$/), helper(/^__toCommonJS\d*$/)];
  const hasModuleExports = statements.some(({ text }) => /^__export\d*\(.*"module\.exports":/s.test(text));
  return [
    glob !== undefined && isUsed(/^globRequire/) ? globShim(glob) : '',
    modules.some(expectsNotFound) ? NOT_FOUND_SHIM : '',
    convert !== undefined && hasModuleExports && isUsed(/^__toCommonJS\d*$/) ? moduleExportsShim(convert) : '',
  ]
    .join('')
    .replaceAll('\n', '');
}

/**
 * A module that another one requires has a `module.parent`, without which it may take itself for the main program. This replaces the
 * tests of that property with `module`.
 */
export function withParents(statements: readonly Statement[]): Statement[] {
  const isRequired = (name: string, by: Statement): boolean => by.commonJs !== undefined && by.mentioned.has(name);
  return statements.map((statement) => {
    const { node, commonJs, declared } = statement;
    let { text } = statement;
    if (commonJs === undefined || !text.includes('.parent')) {
      return statement;
    }
    if (!statements.some((other) => other !== statement && isRequired(declared[0]!.name, other))) {
      return statement;
    }
    const [, module] = parametersOf(commonJs);
    walk(node, (each, ancestors) => {
      const isTest = /^(Unary|Binary|Logical|Conditional)Expression$|^IfStatement$/.test(ancestors.at(-1)?.type ?? '');
      if (isTest && each.type === 'MemberExpression' && isNamed(each.object, module) && propertyOf(each) === 'parent') {
        const [start, end] = [each.object.end - node.start, each.end - node.start];
        text = text.slice(0, start).padEnd(end) + text.slice(end);
      }
    });
    return { ...statement, text };
  });
}

/** Whether a module tells a missing optional dependency from other errors. */
function expectsNotFound({ node, text, mentioned }: Statement): boolean {
  let isOptional = false;
  if (mentioned.has('require') && /MODULE_NOT_FOUND|Cannot find module/.test(text)) {
    walk(node, (each, ancestors) => {
      if (each.type === 'CallExpression' && isNamed(each.callee, 'require') && isCaught(ancestors)) {
        isOptional ||= !/^require\("node:/.test(text.slice(each.start - node.start, each.end - node.start));
      }
    });
  }
  return isOptional;
}
