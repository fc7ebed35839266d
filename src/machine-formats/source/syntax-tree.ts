/** Small questions about the nodes of Babel's syntax tree. @module */
import type * as t from '@babel/types';

/** The nodes directly inside a node. */
export function childrenOf(node: t.Node): t.Node[] {
  const isNode = (value: unknown): value is t.Node => typeof (value as t.Node | null)?.type === 'string';
  return Object.entries(node).flatMap(([key, value]) =>
    key.endsWith('Comments') ? [] : [value].flat().filter(isNode),
  );
}

/** An expression without the casts and parentheses around it. Compilers write an imported `f` as `(0, module.f)`. */
export function unwrapped(node: t.Node): t.Node {
  if (node.type === 'SequenceExpression') return unwrapped(node.expressions.at(-1) as t.Node);
  const isWrapper = /^(TS(As|Satisfies|NonNull|Instantiation)|Parenthesized)Expression$|^TSTypeAssertion$/;
  return isWrapper.test(node.type) && 'expression' in node ? unwrapped(node.expression as t.Node) : node;
}

export const isFunction = (node: t.Node): node is t.Function =>
  /^(ArrowFunctionExpression|Function(Expression|Declaration)|(Object|Class|ClassPrivate)Method)$/.test(node.type);

export const isMember = (node: t.Node): node is t.MemberExpression | t.OptionalMemberExpression =>
  node.type === 'MemberExpression' || node.type === 'OptionalMemberExpression';

export type Call = t.CallExpression | t.OptionalCallExpression | t.NewExpression;
export const isCall = (node: t.Node): node is Call => /^(Call|OptionalCall|New)Expression$/.test(node.type);

/** The `return` statements in a statement, without those of inner functions. */
export const returnsIn = (node: t.Node): t.ReturnStatement[] =>
  node.type === 'ReturnStatement' ? [node] : isFunction(node) ? [] : childrenOf(node).flatMap(returnsIn);

/** Stands for a key that is computed, and for any index of a list. */
export const ANY_KEY = '*';

export const writtenKey = (key: t.Node, isComputed: boolean): string =>
  key.type === 'StringLiteral' ? key.value : key.type === 'Identifier' && !isComputed ? key.name : ANY_KEY;

/** A chain of members as text, such as `Object.assign`. A part that is no name is `*`. */
export function dottedName(wrapped: t.Node): string {
  const node = unwrapped(wrapped);
  if (isMember(node)) return `${dottedName(node.object)}.${writtenKey(node.property, node.computed)}`;
  return node.type === 'Identifier' ? node.name : ANY_KEY;
}

/** What a pattern assigns to, each with the keys that lead to its part of the value. */
export function targetsIn(node: t.Node, path: readonly string[] = []): (readonly [t.Node, readonly string[]])[] {
  switch (node.type) {
    case 'VariableDeclaration':
      return node.declarations.flatMap(({ id }) => targetsIn(id, path));
    case 'AssignmentPattern':
      return targetsIn(node.left, path);
    case 'RestElement':
      return targetsIn(node.argument, path);
    case 'ObjectPattern':
      return node.properties.flatMap((each) => targetsIn(each, path));
    case 'ObjectProperty':
      return targetsIn(node.value, [...path, writtenKey(node.key, node.computed)]);
    case 'ArrayPattern':
      return node.elements.flatMap((each) =>
        each === null ? [] : targetsIn(each, each.type === 'RestElement' ? path : [...path, ANY_KEY]),
      );
    default:
      return [[unwrapped(node), path]];
  }
}
