/** The names that the code of a machine's file can use: its constants, its functions and its imports. @module */
import { posix } from 'node:path';
import type * as t from '@babel/types';
import { operation } from '../expression.ts';
import type { Expression } from '../expression.ts';
import { parseSource } from './parse.ts';
import { bind, translate, unsupported } from './translate.ts';
import type { Scope } from './translate.ts';
import { expressionOf, objectOf, scalar } from './values.ts';
import type { Lazy, Value } from './values.ts';

/** Gives the text of a file, by its path within the checkout. */
export type ReadSource = (file: string) => string;

const reducing = (combine: (a: Expression, b: Expression) => Expression): Value => ({
  kind: 'function',
  call: (args, place) => scalar(args.map((each) => expressionOf(each, place)).reduce(combine)),
});

const math = {
  max: reducing((a, b) => operation('max', a, b)),
  min: reducing((a, b) => operation('if', operation('<', a, b), a, b)),
};

const globals: readonly (readonly [string, Lazy])[] = [
  ['undefined', () => scalar(null)],
  ['Math', () => objectOf(math, '')],
];

/** @returns its scope, and the right sides of its constants */
export function readModule(file: string, read: ReadSource): { scope: Scope; constants: readonly t.Node[] } {
  const text = read(file);
  const scope: Scope = { file, text, names: new Map(globals) };
  const constants: t.Node[] = [];
  for (const statement of parseSource(file, text).body) {
    const node = (statement.type === 'ExportNamedDeclaration' && statement.declaration) || statement;
    if (node.type === 'ImportDeclaration') bindImports(node, scope, read);
    else if (node.type === 'FunctionDeclaration') bind(node.id as t.Node, () => translate(node, scope), scope);
    else if (node.type === 'VariableDeclaration' && node.kind === 'const') {
      for (const { id, init } of node.declarations) {
        bind(id, () => translate(init ?? id, scope), scope);
        if (init) constants.push(init);
      }
    } else if (!node.type.endsWith('Declaration')) {
      unsupported(node, scope, 'It might change the machine, so write only declarations outside functions.');
    }
  }
  return { scope, constants };
}

function bindImports({ source, specifiers }: t.ImportDeclaration, scope: Scope, read: ReadSource): void {
  let imported: Scope | undefined;
  for (const specifier of specifiers) {
    const name = specifier.type === 'ImportSpecifier' && 'name' in specifier.imported ? specifier.imported.name : '';
    scope.names.set(specifier.local.name, () => {
      if (name !== '' && (source.value === 'xstate' || name === 'stepOf'))
        return { kind: 'function', call: (args) => ({ kind: 'call', name, args }) };
      const file = posix.join(posix.dirname(scope.file), source.value);
      if (source.value.startsWith('.') && file.startsWith('machines/')) imported ??= readModule(file, read).scope;
      const remedy = 'Import it by name from the file in machines/ that declares it.';
      return imported?.names.get(name)?.() ?? unsupported(specifier, scope, remedy);
    });
  }
}
