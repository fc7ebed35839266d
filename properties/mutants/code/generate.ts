/** Mechanical mutants of the server, made from its syntax tree with the usual operators of Stryker. Left out are types,
 *  texts, what is thrown, invariants, and code outside functions, which runs before a mutant can be switched on.
 *  @module */
import { createHash } from 'node:crypto';
import { readFileSync, readdirSync } from 'node:fs';
import { join, sep } from 'node:path';
import ts from 'typescript';
import { root } from './fault.ts';
import type { CodeMutant } from './schemata.ts';

/** The folders and files that are measured. */
const measured = [
  /^machines\/(inbox|sessions)\//,
  /^machines\/(account\/(advance|lifecycle|log|logins|sockets)|resource\/(run|visits))\./,
  /^src\/core\/(messages|host|sessions|presence|homes|modules\/(federation|backend|features\/push))\//,
  /^src\/runtime\/bosh\//,
  /^src\/server\/operations\//,
  /^src\/server\/changes\/(accounts|invitations|rooms)\./,
];

/** The most characters of code that a name quotes. */
const MAX_QUOTED = 120;

const replacements: Readonly<Record<string, readonly string[]>> = {
  '<': ['<=', '>='],
  '<=': ['<', '>'],
  '>': ['>=', '<='],
  '>=': ['>', '<'],
  '===': ['!=='],
  '!==': ['==='],
  '==': ['!='],
  '!=': ['=='],
  '&&': ['||'],
  '||': ['&&'],
  '+': ['-'],
  '-': ['+'],
  '*': ['/'],
  '/': ['*'],
  '%': ['*'],
  '+=': ['-='],
  '-=': ['+='],
};

/** Methods of collections and strings that change nothing. */
const queries: ReadonlySet<string> = new Set(['has', 'includes', 'startsWith', 'endsWith']);

/** One mutation of a node. `change` is how its name tells it. */
type Mutation = Pick<CodeMutant, 'text' | 'form'> & { readonly change: string };

const operatorOf = (node: ts.Node): string => (ts.isBinaryExpression(node) ? node.operatorToken.getText() : '');
const isLogical = (node: ts.Node): boolean => ['&&', '||'].includes(operatorOf(node));
const isComparison = (node: ts.Node): boolean => /^([<>]=?|[=!]==?)$/.test(operatorOf(node));
const isText = (node: ts.Node): boolean =>
  ts.isStringLiteralLike(node)
  || ts.isTemplateExpression(node)
  || (ts.isBinaryExpression(node) && operatorOf(node).startsWith('+') && (isText(node.left) || isText(node.right)));

function hasEffects(node: ts.Node): boolean {
  const isQuery = (callee: ts.Node): boolean => ts.isPropertyAccessExpression(callee) && queries.has(callee.name.text);
  return (
    (ts.isCallExpression(node) && !isQuery(node.expression))
    || [ts.isNewExpression, ts.isAwaitExpression, ts.isYieldExpression, ts.isDeleteExpression].some((is) => is(node))
    || [ts.isTaggedTemplateExpression, ts.isSpreadElement, ts.isPostfixUnaryExpression].some((is) => is(node))
    || (ts.isPrefixUnaryExpression(node) && /^(\+\+|--)/.test(node.getText()))
    || (operatorOf(node).endsWith('=') && !isComparison(node))
    || node.forEachChild(hasEffects) === true
  );
}

function isLeftOut(node: ts.Node): boolean {
  const isInvariant = ts.isExpressionStatement(node) && /^(invariant|super)\(/.test(node.getText());
  return isInvariant || ts.isTypeNode(node) || ts.isThrowStatement(node);
}

const isLoop = (node: ts.Node): node is ts.WhileStatement | ts.DoStatement =>
  ts.isWhileStatement(node) || ts.isDoStatement(node);

/** Whether a node is the condition of a branch or a loop. */
function isTest(node: ts.Node): boolean {
  const { parent } = node;
  if (ts.isIfStatement(parent) || isLoop(parent)) return parent.expression === node;
  return (ts.isConditionalExpression(parent) || ts.isForStatement(parent)) && parent.condition === node;
}

/** The constants that take the place of a condition. An operand gets only the one that removes it: the other is a
 *  mutant of the whole. A loop is never made endless on purpose. */
function constantsFor(node: ts.Node): readonly string[] {
  if (isTest(node)) return isLoop(node.parent) || ts.isForStatement(node.parent) ? ['false'] : ['true', 'false'];
  if (!isLogical(node) && !isComparison(node)) return [];
  const outer = operatorOf(ts.findAncestor(node.parent, (each) => !ts.isParenthesizedExpression(each)) as ts.Node);
  return outer === '&&' ? ['true'] : outer === '||' ? ['false'] : ['true', 'false'];
}

function isEarlyReturn(node: ts.Node): boolean {
  return ts.isReturnStatement(node) && ts.isIfStatement(ts.isBlock(node.parent) ? node.parent.parent : node.parent);
}

/** The mutations of one node, without those of its children. */
export function* mutationsOf(node: ts.Node): Generator<Mutation> {
  if (ts.isExpressionStatement(node) || isEarlyReturn(node)) yield { change: 'removed', text: '', form: 'statement' };
  if (!ts.isExpression(node)) return;
  const form = hasEffects(node) ? 'expression' : isTest(node) ? 'test' : 'value';
  if (node.kind === ts.SyntaxKind.TrueKeyword) return yield { change: 'false', text: 'false', form };
  if (node.kind === ts.SyntaxKind.FalseKeyword) return yield { change: 'true', text: 'true', form };
  for (const text of constantsFor(node)) yield { change: text, text, form };
  if (ts.isPrefixUnaryExpression(node) && node.operator === ts.SyntaxKind.ExclamationToken)
    yield { change: 'without !', text: node.operand.getText(), form };
  if (!ts.isBinaryExpression(node) || isText(node)) return;
  const [left, right] = [node.left, node.right].map((side) =>
    isLogical(side) ? `(${side.getText()})` : side.getText(),
  );
  for (const other of replacements[operatorOf(node)] ?? [])
    yield { change: `${other} for ${operatorOf(node)}`, text: `${left} ${other} ${right}`, form };
}

/** The name of a function, or of the variable or property that holds it. */
function nameOf(node: ts.Node): string | undefined {
  if (ts.isConstructorDeclaration(node)) return 'constructor';
  const isAnonymous = ts.isArrowFunction(node) || ts.isFunctionExpression(node);
  if (!ts.isFunctionLike(node) && !ts.isClassLike(node)) return undefined;
  return ((isAnonymous ? node.parent : node) as ts.NamedDeclaration).name?.getText();
}

/** Every mutant of a source, in the order of the text. A name reads `FILE FUNCTION: OLD → CHANGE`; a number is added
 *  where two would be the same. */
export function mutantsIn(file: string, source: string): CodeMutant[] {
  const tree = ts.createSourceFile(file, source, ts.ScriptTarget.Latest, true);
  const mutants: CodeMutant[] = [];
  const seen = new Map<string, number>();
  const visit = (node: ts.Node, scope: readonly string[], isInFunction: boolean): void => {
    if (isLeftOut(node)) return;
    for (const { change, text, form } of isInFunction ? mutationsOf(node) : []) {
      const code = node.getText().replace(/\s+/g, ' ');
      const old = code.length > MAX_QUOTED ? `${code.slice(0, MAX_QUOTED)}…` : code;
      const name = `${file.replace(/^src\/(core\/)?/, '')} ${scope.join('.')}: ${old} → ${change}`;
      const count = (seen.get(name) ?? 0) + 1;
      seen.set(name, count);
      const start = node.getStart();
      const line = tree.getLineAndCharacterOfPosition(start).line + 1;
      mutants.push({ name: count === 1 ? name : `${name} #${count}`, file, line, start, end: node.end, text, form });
    }
    const name = nameOf(node);
    const isDeferred = isInFunction || ts.isFunctionLike(node) || ts.isClassLike(node);
    node.forEachChild((child) => visit(child, name === undefined ? scope : [...scope, name], isDeferred));
  };
  visit(tree, [], false);
  return mutants;
}

/** Every mutant of the files that are measured. */
export function population(): CodeMutant[] {
  const filesIn = (folder: string): string[] =>
    readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' }).map((file) => `${folder}${sep}${file}`);
  return ['machines', 'src']
    .flatMap(filesIn)
    .map((file) => file.replaceAll(sep, '/'))
    .filter((file) => file.endsWith('.ts') && measured.some((pattern) => pattern.test(file)))
    .sort()
    .flatMap((file) => mutantsIn(file, readFileSync(join(root, file), 'utf8')));
}

/** A uniform sample, in the order given. It takes the names with the lowest hashes, so a small change of the source
 *  changes little of it, and a larger sample contains a smaller one. */
export function sampleOf<T extends { readonly name: string }>(all: readonly T[], size: number, seed: number): T[] {
  const hashed = all.map((each) => ({ each, hash: createHash('sha256').update(`${seed} ${each.name}`).digest() }));
  const lowest = hashed.sort((a, b) => a.hash.compare(b.hash)).slice(0, size);
  const chosen = new Set(lowest.map(({ each }) => each));
  return all.filter((each) => chosen.has(each));
}
