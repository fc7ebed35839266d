/** Finds which parts of a file's variables its code may change: directly, through an alias, in a loop or a callback,
 *  or by passing them to a function. The order of statements is ignored, so it finds too much rather than too little.
 *  Not here: what that does to a value (scope.ts). @module */
import type * as t from '@babel/types';
import {
  ANY_KEY,
  childrenOf,
  dottedName,
  isCall,
  isFunction,
  isMember,
} from '../../machine-formats/source/syntax-tree.ts';
import { returnsIn, targetsIn, unwrapped, writtenKey } from '../../machine-formats/source/syntax-tree.ts';
import type { Call } from '../../machine-formats/source/syntax-tree.ts';

/** Ends a path, and stands for every key at every depth. */
export const ANY_DEPTH = '**';
type Path = readonly string[];

export interface Mutation {
  /** The code that makes it. */
  readonly node: t.Node;
  /** The keys that lead to what is replaced. Without any, the variable itself is assigned to. */
  readonly path: Path;
  /** The value only escapes, to code that may leave it alone. */
  readonly isEscape?: boolean;
  /** The function that gets the value, if a name of the module or a global one stands for it. */
  readonly receiver?: { readonly name: string; readonly index: number };
}

interface Variable {
  readonly isOfModule: boolean;
  /** The expressions whose values, or parts of them, it may hold. */
  readonly sources: (readonly [t.Node, Path])[];
  readonly mutations: Map<string, Mutation>;
}

/** The variables of the blocks around a node, from the inside outwards. */
type Blocks = readonly { readonly isFunction: boolean; readonly variables: Map<string, Variable> }[];

const opensBlock = /^(Program|BlockStatement|For(In|Of)?Statement|SwitchStatement|CatchClause)$/;
const changesArgument = /^(Object|Reflect)\.(assign|set|setPrototypeOf|(define|delete)Propert(y|ies))$/;
const changesList = /\.(push|pop|shift|unshift|splice|sort|reverse|fill|copyWithin)$/;
const visitsList = /\.(forEach|map|flatMap|filter|find\w*|some|every|reduce|reduceRight)$/;
const onlyReads = [
  /^(console|JSON|Object|Array)\.|^(structuredClone|String|Boolean|expect)$|\.(includes|indexOf|has|concat)$/,
  /(^|\.)(createMachine|createStateConfig|provide|withConfig|withContext|useMachine)$/,
];
/** Aliases in a cycle, as in `node = node.next`, would make paths of any length. */
const LONGEST_PATH = 8;
/** A variable with more counts as changed throughout, which bounds the work on a bundle. */
const MOST_MUTATIONS = 40;

export class Mutations {
  readonly #blocks = new Map<t.Node, Blocks>();

  constructor(program: t.Program) {
    this.#blocks.set(program, []);
    for (const [node, blocks] of this.#blocks) this.#declare(node, blocks);
    for (const node of this.#blocks.keys()) this.#findAliases(node);
    for (const node of this.#blocks.keys()) this.#findMutations(node);
  }

  /** The mutations of the variable that an identifier declares or names. */
  of(identifier: t.Node): readonly Mutation[] {
    return [...(this.#variableOf(identifier)?.mutations.values() ?? [])];
  }

  #variableOf(node: t.Node, name = node.type === 'ThisExpression' ? 'this' : dottedName(node)): Variable | undefined {
    return this.#blocks
      .get(node)
      ?.find(({ variables }) => variables.has(name))
      ?.variables.get(name);
  }

  #declare(node: t.Node, outer: Blocks): void {
    const isObject = node.type === 'VariableDeclarator' && unwrapped(node.init ?? node).type === 'ObjectExpression';
    const isBlock = isObject || isFunction(node) || opensBlock.test(node.type);
    const blocks = isBlock ? [{ isFunction: isFunction(node), variables: new Map() }, ...outer] : outer;
    const add = (name: string, block = blocks[0], sources: Variable['sources'] = []): void =>
      void block?.variables.set(name, { isOfModule: block === blocks.at(-1), sources, mutations: new Map() });
    if (isObject) add('this', blocks[0], [[node.id, []]]);
    if (node.type === 'FunctionDeclaration' && node.id) add(node.id.name, outer[0], [[node, []]]);
    if (node.type === 'ImportDeclaration') for (const { local } of node.specifiers) add(local.name);
    if (isFunction(node)) for (const [id] of node.params.flatMap((each) => targetsIn(each))) add(dottedName(id));
    if (node.type === 'VariableDeclaration') {
      const block = node.kind === 'var' ? (blocks.find((each) => each.isFunction) ?? blocks.at(-1)) : blocks[0];
      for (const [id] of targetsIn(node)) add(dottedName(id), block);
    }
    for (const child of childrenOf(node)) this.#blocks.set(child, blocks);
  }

  #findAliases(node: t.Node): void {
    const alias = (pattern?: t.Node, source?: t.Node | null, prefix: Path = []): void => {
      if (!pattern || !source) return;
      for (const [id, path] of targetsIn(pattern, prefix)) this.#variableOf(id)?.sources.push([source, path]);
    };
    if (node.type === 'VariableDeclarator') alias(node.id, node.init);
    if (node.type === 'AssignmentExpression' || node.type === 'AssignmentPattern') alias(node.left, node.right);
    if (node.type === 'ForOfStatement') alias(node.left, node.right, [ANY_KEY]);
    const visit = visitOf(node);
    if (visit === undefined || !isFunction(visit.callback)) return;
    alias(visit.callback.params[visit.index], visit.list, [ANY_KEY]);
    alias(visit.callback.params[visit.index + 2], visit.list);
  }

  #findMutations(node: t.Node): void {
    const assign = (pattern: t.Node): void => {
      for (const [target] of targetsIn(pattern)) this.#trace(target, { node, path: [] });
    };
    if (isCall(node)) this.#findInCall(node);
    if (node.type === 'UpdateExpression') assign(node.argument);
    if (node.type === 'UnaryExpression' && node.operator === 'delete') assign(node.argument);
    if (node.type === 'ClassProperty' && node.value) this.#trace(node.value, escapeBy(node));
    if (node.type !== 'AssignmentExpression') return;
    assign(node.left);
    const isStored = isMember(node.left) && !/^(module\.)?exports\b/.test(dottedName(node.left));
    if (isStored) this.#trace(node.right, escapeBy(node));
  }

  #findInCall(node: Call): void {
    const [callee, name, visit] = [unwrapped(node.callee), dottedName(node.callee), visitOf(node)];
    const pass = (value: t.Node, path: Path, to: t.Node, index: number): void => {
      const isNamed = this.#variableOf(to, dottedName(to).split('.')[0])?.isOfModule !== false;
      this.#trace(value, { ...escapeBy(node), path, ...(isNamed && { receiver: { name: dottedName(to), index } }) });
    };
    if (changesArgument.test(name)) return this.#trace(node.arguments[0], { node, path: [ANY_KEY] });
    if (onlyReads.some((names) => names.test(name))) return;
    if (isMember(callee) && changesList.test(name)) this.#trace(callee.object, { node, path: [ANY_KEY] });
    if (visit && !isFunction(visit.callback)) pass(visit.list, [ANY_KEY, ANY_DEPTH], visit.callback, visit.index);
    node.arguments.forEach((argument, index) => {
      if (argument.type !== 'SpreadElement') pass(argument, [ANY_DEPTH], callee, index);
      else this.#trace(argument.argument, { ...escapeBy(node), path: [ANY_KEY, ANY_DEPTH] });
    });
  }

  /** Follows a mutation of an expression's value back to all variables that may hold that value. */
  #trace(expression: t.Node | undefined, mutation: Mutation): void {
    const pending: Part[] = [[expression, mutation.path]];
    const seen = new Set<string>();
    for (const [wrapped, whole] of pending) {
      if (!wrapped) continue;
      const node = unwrapped(wrapped);
      const variable = this.#variableOf(node);
      const isCrowded = (variable?.mutations.size ?? 0) >= MOST_MUTATIONS && whole.length > 0;
      const kept = isCrowded ? 0 : LONGEST_PATH;
      const path = whole.length > kept ? [...whole.slice(0, kept), ANY_DEPTH] : whole;
      const step = `${node.start} ${node.end} ${path.join('.')}`;
      if (seen.has(step)) continue;
      seen.add(step);
      if (variable === undefined) pending.push(...(isCall(node) ? this.#resultOf(node, path) : partsOf(node, path)));
      const key = isCrowded ? '' : JSON.stringify([path, mutation.isEscape, mutation.receiver]);
      if (variable === undefined || variable.mutations.has(key)) continue;
      variable.mutations.set(key, isCrowded ? escapeBy(mutation.node) : { ...mutation, path });
      if (path.length > 0) for (const [from, prefix] of variable.sources) pending.push([from, [...prefix, ...path]]);
    }
  }

  /** What the result of a call may share with other values. */
  #resultOf(node: Call, path: Path): Part[] {
    const [callee, name, [first]] = [unwrapped(node.callee), dottedName(node.callee), node.arguments];
    const inElement = { 'Object.values': below(path), 'Object.entries': below(below(path)) }[name];
    if (Array.isArray(inElement)) return inElement.length === 0 ? [] : [[first, [ANY_KEY, ...inElement]]];
    if (/^(Object\.keys|JSON\.\w+|structuredClone)$|(^|\.)(createMachine|Machine)$/.test(name)) return [];
    const called = [...(this.#variableOf(callee)?.sources ?? []).map(([source]) => source), ...node.arguments];
    const results = called.filter(isFunction).flatMap(({ body }): Part[0][] => {
      return body.type === 'BlockStatement' ? returnsIn(body).map(({ argument }) => argument) : [body];
    });
    // The arguments of a function of this file are reached through its parameters, if it returns them.
    const given = this.#variableOf(callee)?.sources.some(([source]) => isFunction(source)) ? [] : node.arguments;
    const parts = [...results, ...given].map((each): Part => [each, [ANY_DEPTH]]);
    return isMember(callee) ? [...parts, [callee.object, [ANY_KEY, ANY_DEPTH]]] : parts;
  }
}

type Part = readonly [t.Node | null | undefined, Path];

const escapeBy = (node: t.Node): Mutation => ({ node, path: [ANY_DEPTH], isEscape: true });

/** The rest of a path, one level further down. */
export const below = (path: Path): Path => (path[0] === ANY_DEPTH ? path : path.slice(1));

/** Whether a path leads through a key. */
export const leadsThrough = ([first]: Path, key: string): boolean =>
  first === key || first === ANY_KEY || first === ANY_DEPTH;

/** A call such as `list.forEach(callback)`, with the index of the parameter that gets the elements. */
function visitOf(node: t.Node): { list: t.Node; callback: t.Node; index: number } | undefined {
  if (!isCall(node) || !isMember(node.callee) || node.arguments[0] === undefined) return undefined;
  const [, method] = visitsList.exec(dottedName(node.callee)) ?? [];
  const [list, callback] = [node.callee.object, unwrapped(node.arguments[0])];
  return method === undefined ? undefined : { list, callback, index: Number(method.startsWith('reduce')) };
}

/** The inner expressions that a mutation of an expression's value reaches. */
function partsOf(node: t.Node, path: Path): Part[] {
  if (isMember(node)) return [[node.object, [writtenKey(node.property, node.computed), ...path]]];
  const inLiteral = (part: t.Node | null): Part[] => {
    // The literal itself is new, so only a mutation below its own keys concerns other values.
    if (below(path).length === 0) return [];
    if (part?.type === 'SpreadElement') return [[part.argument, path[0] === ANY_DEPTH ? [ANY_KEY, ...path] : path]];
    if (part?.type !== 'ObjectProperty') return [[part, below(path)]];
    return part.computed || leadsThrough(path, writtenKey(part.key, false)) ? [[part.value, below(path)]] : [];
  };
  switch (node.type) {
    case 'ObjectExpression':
      return node.properties.flatMap(inLiteral);
    case 'ArrayExpression':
      return node.elements.flatMap(inLiteral);
    case 'ConditionalExpression':
      return [node.consequent, node.alternate].map((each) => [each, path]);
    case 'LogicalExpression':
    case 'AssignmentExpression':
    case 'AwaitExpression':
      return childrenOf(node).map((each) => [each, path]);
    default:
      return [];
  }
}
