/** The modules of a project, read and not run: their imports, their exports, and the machines that they define.
 *  @module */
import type * as t from '@babel/types';
import { declare, evaluate, placeOfCall, scopeOf } from './evaluate.ts';
import { SourceMachine, xstateExports } from './libraries.ts';
import type { Project } from './project.ts';
import { Scope } from './scope.ts';
import { childrenOf, dottedName, isFunction, unwrapped } from '../../machine-formats/source/syntax-tree.ts';
import { newFunction, withAssumptions } from './values.ts';

/** A call of `createMachine`, or of `Machine` in XState 4. */
export interface Site {
  /** The variable, function or class that it stands in. */
  readonly name: string | undefined;
  readonly lines: readonly [first: number, last: number];
  readonly machine: SourceMachine;
}

const nameOf = (node: t.Identifier | t.StringLiteral): string => (node.type === 'Identifier' ? node.name : node.value);

export class SourceModules {
  readonly #project: Project;
  readonly #modules = new Map<string, { readonly scope: Scope; readonly exports: object }>();

  constructor(project: Project) {
    this.#project = project;
  }

  /** The exports of a file, each worked out when it is read.
   *  @throws as {@link Project.parse} */
  exportsOf(file: string): object {
    return this.#moduleOf(file).exports;
  }

  /** All calls of `createMachine` in a file, also those in functions that nobody calls.
   *  @throws as {@link Project.parse} */
  sitesIn(file: string): readonly Site[] {
    const { scope } = this.#moduleOf(file);
    return scope.source.program.body.flatMap((node) => sitesIn(node, scope, undefined));
  }

  #moduleOf(file: string): { readonly scope: Scope; readonly exports: object } {
    const known = this.#modules.get(file);
    if (known !== undefined) return known;
    const module = { scope: new Scope(this.#project.parse(file)), exports: Object.create(null) as object };
    this.#modules.set(file, module);
    const { scope } = module;
    const { body } = scope.source.program;
    const require = newFunction(([specifier]) => this.#imported(String(specifier), file));
    scope.bind('require', scope.source.program, () => require);
    declare(body, scope);
    for (const node of body) if (node.type === 'ImportDeclaration') this.#import(node, scope);
    for (const node of body) this.#export(node, scope, module.exports);
    return module;
  }

  /** Undefined for a package other than XState, and for a file that can't be read. */
  #imported(specifier: string, importer: string): object | undefined {
    if (/^(npm:)?xstate(-?v?[45])?($|[/@])/.test(specifier)) return xstateExports;
    const file = this.#project.resolve(specifier, importer);
    try {
      return file === undefined ? undefined : this.exportsOf(file);
    } catch {
      return undefined;
    }
  }

  /** @param name undefined for all exports */
  #fetch(source: t.StringLiteral, name: string | undefined, node: t.Node, scope: Scope): unknown {
    const exports = this.#imported(source.value, scope.source.file);
    const value: unknown = name === undefined || exports === undefined ? exports : Reflect.get(exports, name);
    return value === undefined ? scope.unknown(node) : value;
  }

  #import({ specifiers, source }: t.ImportDeclaration, scope: Scope): void {
    for (const each of specifiers) {
      const whole = each.type === 'ImportDefaultSpecifier' ? 'default' : undefined;
      const name = each.type === 'ImportSpecifier' ? nameOf(each.imported) : whole;
      scope.bind(each.local.name, each.local, () => this.#fetch(source, name, each.local, scope));
    }
  }

  #export(node: t.Node, scope: Scope, exports: object): void {
    const add = (name: string, compute: () => unknown): void => {
      // A name that no source can use gives the export a binding, and so an end for cycles.
      scope.bind(`export ${name}`, node, compute);
      const get = (): unknown => scope.lookUp(`export ${name}`)?.();
      Object.defineProperty(exports, name, { get, enumerable: true, configurable: true });
    };
    if (node.type === 'ExportDefaultDeclaration') add('default', () => evaluate(node.declaration, scope));
    if (node.type === 'ExportAllDeclaration') {
      const all = this.#imported(node.source.value, scope.source.file) ?? {};
      for (const name of Object.keys(all))
        if (name !== 'default' && !(name in exports)) add(name, () => Reflect.get(all, name));
    }
    if (node.type !== 'ExportNamedDeclaration') return;
    const { declaration, source } = node;
    for (const id of declaration ? namesIn(declaration) : []) add(id.name, () => evaluate(id, scope));
    for (const each of node.specifiers) {
      const local = each.type === 'ExportSpecifier' ? each.local : undefined;
      add(nameOf(each.exported), () =>
        source ? this.#fetch(source, local?.name, each, scope) : local && evaluate(local, scope),
      );
    }
  }
}

function namesIn(node: t.Node): t.Identifier[] {
  if (node.type === 'VariableDeclaration') return node.declarations.flatMap(namesIn);
  return 'id' in node && node.id?.type === 'Identifier' ? [node.id] : [];
}

function sitesIn(node: t.Node, outer: Scope, around: string | undefined): Site[] {
  const isBlock = node.type === 'BlockStatement';
  const scope = isFunction(node) ? scopeOf(node, undefined, outer) : isBlock ? new Scope(outer) : outer;
  if (isBlock) declare(node.body, scope);
  // The methods of many classes have one name, such as `build`.
  const key =
    node.type !== 'ClassMethod' && 'key' in node && node.key.type === 'Identifier' && node.key.name !== 'src'
      ? node.key
      : undefined;
  const name = (node.type === 'VariableDeclaration' ? undefined : (namesIn(node)[0] ?? key))?.name ?? around;
  const machine = node.type === 'CallExpression' ? machineAt(node, scope) : undefined;
  // A machine that is written inside another does not have the name of that one.
  const inner = childrenOf(node).flatMap((child) => sitesIn(child, scope, machine === undefined ? name : undefined));
  return machine ? [{ name, machine, lines: [node.loc?.start.line ?? 0, node.loc?.end.line ?? 0] }, ...inner] : inner;
}

function machineAt(node: t.CallExpression, scope: Scope): SourceMachine | undefined {
  const callee = unwrapped(node.callee);
  const isMethod = callee.type === 'MemberExpression' && scope.textOf(callee.property) === 'createMachine';
  const called =
    callee.type === 'Identifier' || dottedName(callee).endsWith('.Machine') ? evaluate(callee, scope) : null;
  const isImported = ['createMachine', 'Machine'].some((name) => called === Reflect.get(xstateExports, name));
  if (!isMethod && !isImported) return undefined;
  const made = evaluate(node, scope);
  const [config] = node.arguments;
  if (made instanceof SourceMachine) return made;
  // The result of `setup` may come from where the source can't be followed.
  const [given, assumptions] = withAssumptions(() => config && evaluate(config, scope));
  return Object.hasOwn(Object(given) as object, 'states')
    ? new SourceMachine(given, [], { place: placeOfCall(node, scope), version: undefined, assumptions })
    : undefined;
}
