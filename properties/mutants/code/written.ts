/** A written fault (fault.ts) as a mutant that can be switched on and off (schemata.ts). @module */
import { readFileSync } from 'node:fs';
import { relative, sep } from 'node:path';
import ts from 'typescript';
import { pathOf, rangeOf, root, withFault } from './fault.ts';
import type { CodeFault } from './fault.ts';
import type { CodeMutant } from './schemata.ts';

/** A declaration can't be switched, since its name would be hidden in a block. */
function formOf(node: ts.Node): CodeMutant['form'] | undefined {
  const { parent } = node;
  if (ts.isBlock(node)) return 'statement';
  if (ts.isStatement(node)) return ts.isVariableStatement(node) || 'name' in node ? undefined : 'statement';
  const isBody = ts.isArrowFunction(parent) && parent.body === node;
  return isBody || (ts.isVariableDeclaration(parent) && parent.initializer === node) ? 'expression' : undefined;
}

/** The mutant replaces the smallest node around the old text that can be switched.
 *  @throws Error if the fault no longer applies, or is in no such node */
export function mutantOf(fault: CodeFault): CodeMutant {
  const path = pathOf(fault);
  const source = readFileSync(path, 'utf8');
  const tree = ts.createSourceFile(path, source, ts.ScriptTarget.Latest, true);
  const { start, end } = rangeOf(source, fault);
  const smallestIn = (outer: ts.Node): ts.Node | undefined =>
    outer.forEachChild((node) => {
      if (node.getStart() > start || node.end < end) return undefined;
      return smallestIn(node) ?? (formOf(node) && node);
    });
  const node = smallestIn(tree);
  const form = node && formOf(node);
  if (node === undefined || form === undefined) throw new Error(`The fault "${fault.name}" must be inside a function.`);
  const line = tree.getLineAndCharacterOfPosition(start).line + 1;
  const text = withFault(node.getText(), fault);
  return {
    name: fault.name,
    file: relative(root, path).replaceAll(sep, '/'),
    line,
    start: node.getStart(),
    end: node.end,
    text,
    form,
  };
}
