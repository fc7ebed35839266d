/** Evaluates TypeScript with an unknown event and context, so that a function's result is an expression over them.
 *  Constants are worked out and helper functions are inlined. Anything else is refused. Spec: DESIGN D21.
 *  Not here: imports (modules.ts), which functions a machine has (machine.ts). @module */
import type * as t from '@babel/types';
import { operation } from '../expression.ts';
import type { Expression } from '../expression.ts';
import { refuse } from './refusal.ts';
import { isFunction, isMember, unwrapped } from './syntax-tree.ts';
import { choice, chosenMember, expressionOf, memberOf, membersOf, orElse, scalar, variableOf } from './values.ts';
import type { Lazy, Member, Span, Value } from './values.ts';

export interface Scope {
  readonly file: string;
  readonly text: string;
  readonly names: Map<string, Lazy>;
}

const operators = ['===', '!==', '<', '>', '<=', '>=', '+', '-'];

export const placeOf = (node: t.Node, { file }: Scope): string => `${file}:${node.loc?.start.line ?? 1}`;

const spanOf = ({ loc }: t.Node, { file }: Scope): Span => ({
  file,
  first: loc?.start.line ?? 1,
  last: loc?.end.line ?? 1,
});

export function unsupported(node: t.Node, scope: Scope, remedy: string): never {
  const [code] = scope.text.slice(node.start ?? 0, node.end ?? 0).split(/\r?\n/);
  refuse(placeOf(node, scope), `\`${code ?? ''}\` is not supported in a machine. ${remedy}`);
}

const inner = (scope: Scope): Scope => ({ ...scope, names: new Map(scope.names) });
const operand = (node: t.Node, scope: Scope): Expression => expressionOf(translate(node, scope), placeOf(node, scope));
const ofOperators = `Use ${operators.join(' ')} && || ! ?? ?: and Math.max, or let the event carry the result.`;

/** @throws UnsupportedMachineError */
export function translate(wrapped: t.Node, scope: Scope): Value {
  const node = wrapped.type === 'SequenceExpression' ? wrapped : unwrapped(wrapped);
  const place = placeOf(node, scope);
  if (isFunction(node)) return functionOf(node, scope);
  if (isMember(node)) return memberOf(translate(node.object, scope), keyOf(node.property, node.computed, scope), place);
  switch (node.type) {
    case 'NumericLiteral':
      return Number.isSafeInteger(node.value) ? scalar(node.value) : unsupported(node, scope, 'Use whole numbers.');
    case 'StringLiteral':
    case 'BooleanLiteral':
      return scalar(node.value);
    case 'NullLiteral':
      return scalar(null);
    case 'Identifier':
      return scope.names.get(node.name)?.() ?? unsupported(node, scope, 'Use the event, the context or a `const`.');
    case 'ArrayExpression':
      return { kind: 'array', items: itemsOf(node.elements, scope) };
    case 'ObjectExpression':
      return objectLiteral(node, scope);
    case 'CallExpression': {
      const callee = translate(node.callee, scope);
      if (callee.kind !== 'function') unsupported(node, scope, ofOperators);
      return callee.call(itemsOf(node.arguments, scope), place);
    }
    case 'ConditionalExpression': {
      const [yes, no] = [translate(node.consequent, scope), translate(node.alternate, scope)];
      return choice(operand(node.test, scope), yes, no, place);
    }
    case 'LogicalExpression':
      return logical(node, scope);
    default:
      return scalar(arithmetic(node, scope));
  }
}

function arithmetic(node: t.Node, scope: Scope): Expression {
  if (node.type === 'UnaryExpression' && node.operator === '!') return operation('!', operand(node.argument, scope));
  if (node.type === 'UnaryExpression' && node.operator === '-') return operation('-', 0, operand(node.argument, scope));
  if (node.type !== 'BinaryExpression') unsupported(node, scope, ofOperators);
  const path = node.operator === 'in' ? variableOf(translate(node.right, scope)) : undefined;
  if (path === 'event') return operation('!==', { var: `event.${keyOf(node.left, true, scope)}` }, null);
  const [left, right] = [operand(node.left, scope), operand(node.right, scope)];
  if (node.operator === '*' && typeof left === 'number' && typeof right === 'number') return left * right;
  if (!operators.includes(node.operator)) unsupported(node, scope, ofOperators);
  if (left === null) checkAbsence(node.left, right, scope);
  if (right === null) checkAbsence(node.right, left, scope);
  return operation(node.operator, left, right);
}

/** An expression has one value for `null` and `undefined`, so a comparison must name the one that can occur. */
function checkAbsence(literal: t.Node, other: Expression, scope: Scope): void {
  if (/^context\.\w+$/.test(variableOf(scalar(other)) ?? '') === (literal.type === 'NullLiteral')) return;
  unsupported(literal, scope, 'Compare a member of the context with `null`, and anything else with `undefined`.');
}

function logical(node: t.LogicalExpression, scope: Scope): Value {
  const place = placeOf(node, scope);
  const [left, right] = [translate(node.left, scope), translate(node.right, scope)];
  if (node.operator === '??') return orElse(left, right, place);
  const first = expressionOf(left, place);
  if (node.operator === '||' || right.kind !== 'object')
    return scalar(operation(node.operator === '||' ? 'or' : 'and', first, expressionOf(right, place)));
  const members = new Map([...right.members].map(([key, member]) => [key, chosenMember(first, member, undefined)]));
  return { kind: 'object', members, isSpreadOnly: true };
}

function keyOf(key: t.Node, isComputed: boolean, scope: Scope): string {
  if (key.type === 'Identifier' && !isComputed) return key.name;
  const value = operand(key, scope);
  return typeof value === 'object' ? unsupported(key, scope, 'Use a key that is constant.') : String(value);
}

const itemsOf = (nodes: readonly (t.Node | null)[], scope: Scope): Value[] =>
  nodes.flatMap((node) => {
    if (node?.type !== 'SpreadElement') return node === null ? scalar(null) : translate(node, scope);
    const spread = translate(node.argument, scope);
    return spread.kind === 'array' ? spread.items : unsupported(node, scope, 'Spread only a constant array.');
  });

function objectLiteral(node: t.ObjectExpression, scope: Scope): Value {
  const members = new Map<string, Member>();
  for (const property of node.properties) {
    const [place, span] = [placeOf(property, scope), spanOf(property, scope)];
    if (property.type === 'SpreadElement') {
      for (const [key, member] of membersOf(translate(property.argument, scope), place)) {
        const former = member.isPresent === true ? undefined : members.get(key);
        members.set(key, former === undefined ? member : chosenMember(member.isPresent, member, former));
      }
    } else {
      const value = (): Value => translate(property.type === 'ObjectMethod' ? property : property.value, scope);
      members.set(keyOf(property.key, property.computed, scope), { place, span, isPresent: true, value });
    }
  }
  return { kind: 'object', members, span: spanOf(node, scope) };
}

/** Gives the names of a pattern their parts of a value. */
export function bind(pattern: t.Node, value: Lazy, scope: Scope): void {
  const place = placeOf(pattern, scope);
  if (pattern.type === 'Identifier') scope.names.set(pattern.name, value);
  else if (pattern.type === 'AssignmentPattern')
    bind(pattern.left, () => orElse(value(), translate(pattern.right, scope), place), scope);
  else if (pattern.type === 'ArrayPattern') {
    for (const [index, item] of pattern.elements.entries())
      if (item !== null) bind(item, () => memberOf(value(), String(index), place), scope);
  } else if (pattern.type === 'ObjectPattern') {
    for (const part of pattern.properties) {
      if (part.type === 'RestElement') unsupported(part, scope, 'Name each member.');
      bind(part.value, () => memberOf(value(), keyOf(part.key, part.computed, scope), place), scope);
    }
  } else unsupported(pattern, scope, 'Name each member.');
}

/** The functions whose bodies are being translated. */
const active = new Set<t.Node>();

function functionOf(node: t.Function, outer: Scope): Value {
  if (node.async || node.generator || ('kind' in node && node.kind !== 'method'))
    unsupported(node, outer, 'Write a plain function.');
  const call = (args: readonly Value[]): Value => {
    if (active.has(node)) unsupported(node, outer, 'Write it without recursion.');
    const scope = inner(outer);
    for (const [index, parameter] of node.params.entries()) bind(parameter, () => args[index] ?? scalar(null), scope);
    active.add(node);
    try {
      const { body } = node;
      return body.type === 'BlockStatement' ? resultOf(body.body, scope, () => scalar(null)) : translate(body, scope);
    } finally {
      active.delete(node);
    }
  };
  return { kind: 'function', call, arity: node.params.filter(({ type }) => type !== 'AssignmentPattern').length };
}

function isEventAssertion(node: t.Statement, scope: Scope): boolean {
  if (node.type !== 'ExpressionStatement' || node.expression.type !== 'CallExpression') return false;
  const value = translate(node.expression, scope);
  return value.kind === 'call' && value.name === 'assertEvent';
}

/** What some statements return.
 *  @param after the result if they end without `return` */
function resultOf([node, ...others]: readonly t.Statement[], scope: Scope, after: Lazy): Value {
  const rest = (): Value => resultOf(others, scope, after);
  if (node === undefined) return after();
  if (node.type === 'ReturnStatement') return node.argument ? translate(node.argument, scope) : scalar(null);
  if (node.type === 'BlockStatement') return resultOf(node.body, inner(scope), rest);
  if (node.type === 'IfStatement') {
    const branch = (statement?: t.Statement | null): Value => resultOf(statement ? [statement] : [], scope, rest);
    return choice(operand(node.test, scope), branch(node.consequent), branch(node.alternate), placeOf(node, scope));
  }
  // The comparison with the code (agreement.ts) refuses an assertion that can fail.
  if (isEventAssertion(node, scope)) return rest();
  if (node.type !== 'VariableDeclaration' || node.kind !== 'const')
    unsupported(node, scope, 'Use only the statements `const`, `if` and `return`, and `assertEvent`.');
  for (const { id, init } of node.declarations) {
    const value = translate(init as t.Node, scope);
    bind(id, () => value, scope);
  }
  return rest();
}
