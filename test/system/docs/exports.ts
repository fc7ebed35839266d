/** The exports of the entry points, and the examples that their comments have. @module */
import { join } from 'node:path';
import ts from 'typescript';
import packageFile from '../../../package.json' with { type: 'json' };
import { root } from './pages.ts';

/** One export. */
export interface Export {
  /** The entry point, such as `waystate/core`. */
  readonly from: string;
  readonly name: string;
  /** Whether it is there when a program runs: a function, a class, a constant. */
  readonly isValue: boolean;
  /** Its examples, with those of its members and of the types without an export that it leads to. */
  readonly examples: readonly Example[];
}

/** One example, as it is written. */
export interface Example {
  /** What it is an example of: `parseJid`, `TestServer.interfere`. */
  readonly of: string;
  readonly text: string;
}

/** The sources of the entry points by their names. */
export const entryFiles: ReadonlyMap<string, string> = new Map(Object.entries(packageFile.exports)
  .flatMap(([name, target]) => (typeof target === 'string' ? [] : [[`waystate${name.slice(1)}`, join(root, target['waystate-source'])]])));

/** Every export, once: `waystate` has those of three others and none of its own. */
export const exportsOfPackage: readonly Export[] = read();

function read(): readonly Export[] {
  // Only names and comments are read, so the types of the language and of Node are not loaded.
  const options = { module: ts.ModuleKind.NodeNext, noLib: true, types: [] };
  const program = ts.createProgram([...entryFiles.values(), join(root, 'src/ltx.d.ts')], options);
  const checker = program.getTypeChecker();
  const seen = new Set<ts.Symbol>();
  const resolved = (each: ts.Symbol) => (each.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(each) : each);
  const exportsOf = (file: string) => checker.getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(file)!)!);
  const reached = new Set([...entryFiles.values()].flatMap(exportsOf).map(resolved));
  return [...entryFiles].sort(([a], [b]) => b.length - a.length).flatMap(([from, file]) => {
    return exportsOf(file).flatMap((each): Export[] => {
      const symbol = resolved(each);
      if (seen.has(symbol)) return [];
      seen.add(symbol);
      const examples = allExamplesOf(symbol, each.name);
      return [{ from, name: each.name, isValue: (symbol.flags & ts.SymbolFlags.Value) !== 0, examples }];
    });
  });

  function allExamplesOf(symbol: ts.Symbol, name: string): readonly Example[] {
    const members = symbol.flags & (ts.SymbolFlags.Class | ts.SymbolFlags.Interface) ? [...symbol.members?.values() ?? []] : [];
    return [
      examplesOf(symbol, name),
      ...members.map((member) => examplesOf(member, `${name}.${member.name}`)),
      ...(symbol.declarations ?? []).flatMap(newTypesIn).map((type) => allExamplesOf(type, type.name)),
    ].flat();
  }

  /** The project's types that a declaration names, and that no export or earlier declaration has. */
  function newTypesIn(node: ts.Node): readonly ts.Symbol[] {
    if (ts.isBlock(node) || node.getSourceFile().isDeclarationFile) return [];
    const named = ts.isTypeReferenceNode(node) ? node.typeName : ts.isExpressionWithTypeArguments(node) && node.expression;
    const type = named && checker.getSymbolAtLocation(named);
    const isNew = type && !(resolved(type).flags & ts.SymbolFlags.Value) && !reached.has(resolved(type));
    if (isNew) reached.add(resolved(type));
    return [...(isNew ? [resolved(type)] : []), ...node.getChildren().flatMap(newTypesIn)];
  }

  function examplesOf(symbol: ts.Symbol, of: string): readonly Example[] {
    return symbol.getJsDocTags(checker).filter(({ name }) => name === 'example').map(({ text }) => ({ of, text: ts.displayPartsToString(text) }));
  }
}
