/** Mutants of the guards and updates of a resource's machines, made in the text of their files. Not here: the usual
 *  operators (../code/generate.ts), what becomes of a mutant (judge.ts). @module */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import ts from 'typescript';
import { machineFile } from '../../../machines/catalogue.ts';
import { root } from '../code/fault.ts';
import { mutationsOf } from '../code/generate.ts';

export const mutatedMachines = ['session', 'presence', 'route', 'visit'] as const;

/** A machine's file with one change. */
export interface SourceMutant {
  readonly machine: string;
  /** The guard or update, or the function or constant that one uses. */
  readonly where: string;
  /** Such as `route: isOwed: context.owed > 0 → >= for >`. */
  readonly name: string;
  readonly source: string;
}

export const fileOf = (machine: string): string => join(root, machineFile(machine));

function nodesIn(node: ts.Node): readonly ts.Node[] {
  const nodes = [node];
  node.forEachChild((child) => void (ts.isTypeNode(child) || nodes.push(...nodesIn(child))));
  return nodes;
}

const isCallOf = (name: string, node: ts.Node): boolean =>
  ts.isCallExpression(node) && node.expression.getText() === name;
const isGuard = ({ parent: { parent } }: ts.Node): boolean =>
  ts.isPropertyAssignment(parent) && parent.name.getText() === 'guards';

/** The guards and updates in `setup`, and the file's own declarations that they use. */
function definitionsIn(tree: ts.SourceFile): ReadonlySet<ts.NamedDeclaration> {
  const declarations = tree.statements.flatMap<ts.NamedDeclaration>((each) =>
    ts.isVariableStatement(each) ? each.declarationList.declarations : ts.isFunctionDeclaration(each) ? each : [],
  );
  const found = new Set<ts.NamedDeclaration>(
    nodesIn(tree)
      .filter((node) => isCallOf('setup', node))
      .flatMap(nodesIn)
      .filter(ts.isPropertyAssignment)
      .filter((each) => isGuard(each) || isCallOf('assign', each.initializer)),
  );
  // The set grows while it is read.
  for (const definition of found) {
    const used = nodesIn(definition).flatMap((node) =>
      ts.isIdentifier(node) && node !== definition.name ? node.text : [],
    );
    for (const each of declarations) if (used.includes(each.name?.getText() ?? '')) found.add(each);
  }
  return found;
}

/** The usual mutations, and those that short expressions need: a number that is off by one, and any guard or operand
 *  as a constant. */
function changesOf(node: ts.Node): ReadonlyMap<string, string> {
  const { parent } = node;
  const texts: string[] = [];
  if (ts.isNumericLiteral(node)) texts.push(String(Number(node.text) + 1), String(Number(node.text) - 1));
  if (ts.isArrowFunction(parent) && parent.body === node && isGuard(parent.parent)) texts.push('true', 'false');
  if (ts.isBinaryExpression(parent) && node !== parent.operatorToken)
    texts.push(...({ '&&': ['true'], '||': ['false'] }[parent.operatorToken.getText()] ?? []));
  const usual = [...mutationsOf(node)].map(({ change, text }) => [change, text] as const);
  return new Map([...usual, ...texts.map((text) => [text, text] as const)]);
}

/** Every mutant of a machine's guards and updates. A number is added to a name where two would be the same. */
export function sourceMutantsOf(machine: string): readonly SourceMutant[] {
  const text = readFileSync(fileOf(machine), 'utf8');
  const seen = new Map<string, number>();
  return [...definitionsIn(ts.createSourceFile(machine, text, ts.ScriptTarget.Latest, true))].flatMap((definition) =>
    nodesIn(definition)
      .filter((node) => ts.isExpression(node) && !ts.isParenthesizedExpression(node))
      .flatMap((node) =>
        [...changesOf(node)].map(([change, replacement]) => {
          const where = definition.name?.getText() ?? '';
          const name = `${machine}: ${where}: ${node.getText().replaceAll(/\s+/g, ' ')} → ${change}`;
          const count = (seen.get(name) ?? 0) + 1;
          seen.set(name, count);
          const source = `${text.slice(0, node.getStart())}(${replacement})${text.slice(node.end)}`;
          return { machine, where, name: count === 1 ? name : `${name} #${count}`, source };
        }),
      ),
  );
}
