/** Works out expressions without running them: constants, enums, objects with spreads, and functions that only return
 *  something. All else is unknown. Not here: imports (source-modules.ts), XState's functions (libraries.ts). @module */
import type * as t from '@babel/types';
import { globals, methodOf } from './libraries.ts';
import { declarations, Scope } from './scope.ts';
import { returnsIn, unwrapped } from '../../machine-formats/source/syntax-tree.ts';
import { assume, callOf, Conditional, newFunction, newObject, originOf, spread } from './values.ts';
import { Unknown, withAssumptions } from './values.ts';

/** Calls may recurse for ever, and texts and lists may double with each. Beyond these limits they are unknown. */
const limits = { depth: 60, calls: 200_000, length: 100_000 };
const used = { depth: 0, calls: 0 };
/** The keys of a configuration whose values no diagram shows, so that assumptions about them don't matter. */
const isUndrawn = /^(context|input|output|data|meta|types|tags|description)$/;

/** @param name the variable or key at which a function stands */
export function evaluate(wrapped: t.Node, scope: Scope, name = ''): unknown {
  const node = unwrapped(wrapped);
  switch (node.type) {
    case 'StringLiteral':
    case 'NumericLiteral':
    case 'BooleanLiteral':
      return node.value;
    case 'NullLiteral':
      return null;
    case 'TemplateLiteral': {
      const values = node.expressions.map((each) => evaluate(each, scope));
      if (!values.every(isPrimitive)) return scope.unknown(node);
      const text = node.quasis.map(({ value }, index) => `${value.cooked}${String(values[index] ?? '')}`).join('');
      return bounded(text, node, scope);
    }
    case 'Identifier':
      return (scope.lookUp(node.name) ?? globals.get(node.name) ?? (() => scope.unknown(node)))();
    case 'ObjectExpression':
      return objectOf(node, scope);
    case 'ArrayExpression':
      return bounded(listOf(node.elements, scope), node, scope);
    case 'MemberExpression':
    case 'OptionalMemberExpression':
      return memberOf(evaluate(node.object, scope), keyOf(node.property, node.computed, scope), node, scope);
    case 'CallExpression':
      return call(node, scope);
    case 'ArrowFunctionExpression':
    case 'FunctionExpression':
    case 'FunctionDeclaration':
    case 'ObjectMethod': {
      const ownName = ('id' in node && node.id?.name) || name;
      const made = newFunction((args) => resultOf(node, args, scope), ownName, scope.textOf(node));
      declarations.set(made, [node, scope]);
      return made;
    }
    case 'ConditionalExpression': {
      const test = evaluate(node.test, scope);
      if (!(test instanceof Unknown)) return evaluate(test ? node.consequent : node.alternate, scope);
      const branches = () => [node.consequent, node.alternate].map((each) => evaluate(each, scope));
      return new Conditional(scope.unknown(node), scope.unknown(node.test), branches);
    }
    case 'UnaryExpression': {
      if (node.operator === 'void') return undefined;
      const operand = node.operator === '!' ? evaluate(node.argument, scope) : scope.unknown(node);
      return operand instanceof Unknown ? scope.unknown(node) : !operand;
    }
    case 'LogicalExpression': {
      const left = evaluate(node.left, scope);
      if (left instanceof Unknown) return scope.unknown(node);
      const isDecided = { '&&': !left, '||': Boolean(left), '??': left !== undefined && left !== null }[node.operator];
      return isDecided ? left : evaluate(node.right, scope);
    }
    case 'BinaryExpression':
      return operate(node, scope);
    default:
      return scope.unknown(node);
  }
}

const isPrimitive = (value: unknown): boolean => Object(value) !== value;
const bounded = (value: string | unknown[], node: t.Node, scope: Scope): unknown =>
  value.length > limits.length ? scope.unknown(node) : value;

function operate(node: t.BinaryExpression, scope: Scope): unknown {
  const [left, right] = [evaluate(node.left, scope), evaluate(node.right, scope)] as [number, number];
  if (!isPrimitive(left) || !isPrimitive(right)) return scope.unknown(node);
  const { '+': sum, ...others } = { '+': left + right, '-': left - right, '*': left * right, '/': left / right };
  if (node.operator === '+') return typeof sum === 'string' ? bounded(sum, node, scope) : sum;
  const results: Record<string, unknown> = { ...others, '===': left === right, '!==': left !== right };
  return results[node.operator] ?? scope.unknown(node);
}

function keyOf(node: t.Node, isComputed: boolean, scope: Scope): string | undefined {
  const key = !isComputed && node.type === 'Identifier' ? node.name : evaluate(node, scope);
  return isPrimitive(key) ? String(key) : undefined;
}

function memberOf(object: unknown, key: string | undefined, node: t.Node, scope: Scope): unknown {
  const isData = typeof object === 'object' && object !== null && !(object instanceof Unknown);
  if (!isData || key === undefined) return scope.unknown(node);
  if (Object.hasOwn(object, key)) {
    const value = (object as Record<string, unknown>)[key];
    if (originOf(object)?.replaceable.has(key) === true)
      assume(isPrimitive(value) ? `${key} = ${JSON.stringify(value)}` : `${key} as it is written`);
    return value;
  }
  return methodOf(object, key) ?? (originOf(object)?.gaps.length === 0 ? undefined : scope.unknown(node));
}

function objectOf(node: t.ObjectExpression, scope: Scope): object {
  const made = newObject(scope.placeOf(node));
  const [object, { keys, gaps, replaceable }] = made;
  for (const property of node.properties) {
    if (property.type === 'SpreadElement') {
      spread(evaluate(property.argument, scope), made);
      continue;
    }
    const key = keyOf(property.key, property.computed, scope);
    if (key === undefined) gaps.push(scope.unknown(property.key));
    else {
      const isGetter = property.type === 'ObjectMethod' && property.kind !== 'method';
      const value = property.type === 'ObjectMethod' ? property : property.value;
      const compute = (): unknown => (isGetter ? scope.unknown(property) : evaluate(value, scope, key));
      object[key] = isUndrawn.test(key) ? withAssumptions(compute)[0] : compute();
      replaceable.delete(key);
      keys.set(key, scope.placeOf(property));
    }
  }
  return object;
}

function listOf(nodes: readonly (t.Node | null)[], scope: Scope): unknown[] {
  return nodes.flatMap((node) => {
    if (node?.type !== 'SpreadElement') return [node && evaluate(node, scope)];
    const values = evaluate(node.argument, scope);
    return Array.isArray(values) ? (values as unknown[]) : [scope.unknown(node)];
  });
}

/** Its place is that of the function's name, as in a stack trace. */
export const placeOfCall = ({ callee }: t.CallExpression, scope: Scope) =>
  scope.placeOf(callee.type === 'MemberExpression' ? callee.property : callee);

function call(node: t.CallExpression, scope: Scope): unknown {
  const callee = callOf(evaluate(node.callee, scope));
  if (callee === undefined || used.depth >= limits.depth) return scope.unknown(node);
  used.depth += 1;
  try {
    const [first, assumptions] = withAssumptions(() => listOf(node.arguments.slice(0, 1), scope));
    assumptions.forEach(assume);
    const args = [...first, ...listOf(node.arguments.slice(1), scope)];
    return callee(args, placeOfCall(node, scope), assumptions) ?? scope.unknown(node);
  } finally {
    used.depth -= 1;
  }
}

/** The scope inside a function.
 *  @param args undefined where nobody is known to call it: then a parameter has its default, or is unknown */
export function scopeOf(node: t.Function, args: readonly unknown[] | undefined, outer: Scope): Scope {
  const scope = new Scope(outer);
  node.params.forEach((parameter, index) => {
    const given = parameter.type === 'RestElement' ? args?.slice(index) : args?.[index];
    bindPattern(parameter, () => (args === undefined ? ABSENT : given), scope);
  });
  return scope;
}

function resultOf(node: t.Function, args: readonly unknown[], outer: Scope): unknown {
  if ((used.calls += 1) > limits.calls || node.async === true || node.generator === true) return undefined;
  const scope = scopeOf(node, args, outer);
  if (node.body.type !== 'BlockStatement') return evaluate(node.body, scope);
  const last = node.body.body.find((each) => each.type === 'ReturnStatement');
  if (!last?.argument || node.body.body.some((each) => each !== last && returnsIn(each).length > 0)) return undefined;
  declare(node.body.body, scope);
  return evaluate(last.argument, scope);
}

/** An argument of a function that nobody is known to call. */
const ABSENT = Symbol('absent');

function bindPattern(node: t.Node, value: () => unknown, scope: Scope): void {
  if (node.type === 'Identifier')
    return scope.bind(
      node.name,
      node,
      () => [value()].map((each) => (each === ABSENT ? scope.unknown(node) : each))[0],
    );
  const partOf = (key: string | undefined, part: t.Node) => (): unknown => {
    const whole = value();
    return whole === ABSENT ? ABSENT : memberOf(whole, key, part, scope);
  };
  if (node.type === 'RestElement') bindPattern(node.argument, value, scope);
  else if (node.type === 'AssignmentPattern') {
    const orDefault = (given: unknown): unknown => {
      const isKept = given === ABSENT ? node.left.type !== 'Identifier' : given !== undefined;
      if (!isKept && given === ABSENT)
        assume(`${(node.left as t.Identifier).name} = ${scope.unknown(node.right).text}`);
      return isKept ? given : evaluate(node.right, scope);
    };
    bindPattern(node.left, () => orDefault(value()), scope);
  } else if (node.type === 'ObjectPattern') {
    for (const part of node.properties) {
      if (part.type === 'RestElement') bindPattern(part, () => ABSENT, scope);
      else bindPattern(part.value, partOf(keyOf(part.key, part.computed, scope), part), scope);
    }
  } else if (node.type === 'ArrayPattern') {
    for (const [index, part] of node.elements.entries())
      if (part !== null) bindPattern(part, partOf(part.type === 'RestElement' ? undefined : `${index}`, part), scope);
  }
}

/** Gives a scope the names that some statements declare, but for imports. */
export function declare(statements: readonly t.Node[], scope: Scope): void {
  for (const statement of statements) {
    const node = 'declaration' in statement ? statement.declaration : statement;
    if (node?.type === 'VariableDeclaration') {
      for (const { id, init } of node.declarations)
        bindPattern(id, () => (init ? evaluate(init, scope, id.type === 'Identifier' ? id.name : '') : ABSENT), scope);
    } else if (node?.type === 'FunctionDeclaration' && node.id)
      scope.bind(node.id.name, node, () => evaluate(node, scope));
    else if (node?.type === 'TSEnumDeclaration') scope.bind(node.id.name, node, () => enumOf(node, scope));
  }
}

function enumOf(node: t.TSEnumDeclaration, scope: Scope): object {
  const [members] = newObject(scope.placeOf(node));
  let last: unknown = -1;
  for (const { id, initializer } of node.members) {
    last = initializer ? evaluate(initializer, scope) : typeof last === 'number' ? last + 1 : scope.unknown(id);
    members[keyOf(id, false, scope) ?? ''] = last;
  }
  return members;
}
