/** Runs the TypeScript of machines/ in a symbolic execution. It knows the syntax that the log's rules use, and refuses
 *  any other with its file and line. Not here: guards and updates of statecharts, which are exported too and so may
 *  use less (src/machine-formats/source/translate.ts). @module */
import type * as t from '@babel/types';
import type { ReadSource } from '../../../src/machine-formats/source/modules.ts';
import { parseSource } from '../../../src/machine-formats/source/parse.ts';
import { UnprovableError } from '../unprovable.ts';
import { List, Lookup } from './collections.ts';
import { NO_VALUE, Term, operators } from './execution.ts';
import type { Execution, Truth } from './execution.ts';

type Fields = Record<string | number, unknown>;
type Member = t.MemberExpression | t.OptionalMemberExpression;
export type Callable = (...args: readonly unknown[]) => unknown;

interface Scope {
  readonly file: string;
  readonly text: string;
  readonly names: Map<string, { value: unknown }>;
  /** What the innermost function has returned so far, and when the innermost loop has been continued. */
  readonly call: { result: unknown };
  readonly loop: { isContinued: Truth };
}

/** By text, since each proof reads the same files. */
const programs = new Map<string, t.Program>();

const inner = (scope: Scope, own: Partial<Scope> = {}): Scope => ({ ...scope, names: new Map(scope.names), ...own });
const isAbsent = (value: unknown): value is null | undefined => value === undefined || value === null;
const isMember = (node: t.Node): node is Member => node.type.endsWith('MemberExpression');

function refuse(
  { loc, start, end }: t.Node,
  { file, text }: Scope,
  remedy = 'Add its syntax to interpreter.ts',
): never {
  const [code = ''] = text.slice(start ?? 0, end ?? 0).split('\n');
  const place = `${file}:${loc?.start.line ?? 1}`;
  throw new UnprovableError(`${place}: the proofs can't follow \`${code}\`. ${remedy} in properties/prove/log.`);
}

function nameOf(key: t.Node, scope: Scope): string {
  return key.type === 'PrivateName' ? `#${key.id.name}` : key.type === 'Identifier' ? key.name : refuse(key, scope);
}

export class Interpreter {
  readonly #run: Execution;
  readonly #read: ReadSource;
  readonly #given: Readonly<Fields>;
  readonly #modules = new Map<string, Scope>();

  /** @param given what stands for some names, in whichever file they are declared */
  constructor(run: Execution, read: ReadSource, given: Readonly<Fields> = {}) {
    this.#run = run;
    this.#read = read;
    this.#given = {
      undefined,
      Math: { max: run.max.bind(run), floor: run.floor.bind(run) },
      Number: { isInteger: run.isInteger.bind(run) },
      Map: (...args: readonly unknown[]) => (args.length === 0 ? new Lookup(run) : run.fail()),
      ...given,
    };
  }

  /** A function or constant of a file, exported or not; for a class, its methods. */
  valueOf(file: string, name: string): unknown {
    return this.#namesOf(file, name).get(name)?.value;
  }

  /** Gives a name another value within one file. */
  replace(file: string, name: string, value: unknown): void {
    this.#namesOf(file, name).set(name, { value });
  }

  #namesOf(file: string, needed: string): Scope['names'] {
    const { names } = this.#modules.getOrInsertComputed(file, () => this.#load(file));
    if (!names.has(needed)) throw new UnprovableError(`The proofs in properties/prove/log need ${needed} in ${file}.`);
    return names;
  }

  #load(file: string): Scope {
    const text = this.#read(file);
    const scope: Scope = { file, text, names: new Map(), call: { result: NO_VALUE }, loop: { isContinued: false } };
    // A name is worked out at its first use, so a file may have more than the proofs can read.
    const declare = (id: t.Node | null | undefined, work: () => unknown): void => {
      let known: { readonly value: unknown } | undefined;
      const get = (): unknown => (known ??= { value: this.#onPath(true, work) }).value;
      if (id?.type === 'Identifier') scope.names.set(id.name, Object.defineProperty({ value: 0 }, 'value', { get }));
    };
    for (const statement of programs.getOrInsertComputed(text, () => parseSource(file, text)).body) {
      const node = statement.type === 'ExportNamedDeclaration' ? statement.declaration : statement;
      if (node?.type === 'FunctionDeclaration') declare(node.id, () => this.#functionOf(node, scope));
      else if (node?.type === 'ClassDeclaration') declare(node.id, () => this.#methodsOf(node, scope));
      else if (node?.type === 'VariableDeclaration' && node.kind === 'const')
        for (const { id, init } of node.declarations) declare(id, () => this.#evaluate(init, scope));
      else if (node?.type === 'ImportDeclaration') {
        const target = new URL(node.source.value, `file:///${file}`).pathname.slice(1);
        for (const each of node.specifiers.filter((specifier) => specifier.type === 'ImportSpecifier'))
          declare(each.local, () => this.valueOf(target, nameOf(each.imported, scope)));
      }
    }
    for (const [name, value] of Object.entries(this.#given)) scope.names.set(name, { value });
    return scope;
  }

  #onPath(path: Truth, work: () => unknown): unknown {
    const before = this.#run.path;
    this.#run.path = path;
    const value = work();
    this.#run.path = before;
    return value;
  }

  #methodsOf({ body }: t.ClassDeclaration, scope: Scope): Fields {
    const methods = body.body.filter((node) => node.type === 'ClassMethod' || node.type === 'ClassPrivateMethod');
    const plain = methods.filter(({ kind }) => kind === 'method');
    const entries = plain.map((node) => [nameOf(node.key, scope), this.#functionOf(node, scope)]);
    return Object.fromEntries(entries) as Fields;
  }

  #functionOf(node: t.Function, outer: Scope): Callable {
    const run = this.#run;
    const call = (receiver: unknown, args: readonly unknown[]): unknown => {
      if (node.async === true || node.generator === true) refuse(node, outer);
      const scope = inner(outer, { call: { result: NO_VALUE } });
      if (node.type !== 'ArrowFunctionExpression') scope.names.set('this', { value: receiver });
      for (const [index, parameter] of node.params.entries()) this.#bind(parameter, args[index], scope);
      if (node.body.type !== 'BlockStatement') return this.#evaluate(node.body, scope);
      return this.#onPath(run.path, () => {
        this.#execute(node.body, scope);
        return run.merge(run.path, undefined, scope.call.result);
      });
    };
    return function (this: unknown, ...args) {
      return call(this, args);
    };
  }

  #execute(node: t.Node | null | undefined, scope: Scope): void {
    const run = this.#run;
    if (isAbsent(node) || run.path === false) return;
    if (node.type === 'BlockStatement') {
      const block = inner(scope);
      for (const statement of node.body) this.#execute(statement, block);
    } else if (node.type === 'ExpressionStatement') this.#evaluate(node.expression, scope);
    else if (node.type === 'VariableDeclaration')
      for (const { id, init } of node.declarations) this.#bind(id, this.#evaluate(init, scope), scope);
    else if (node.type === 'IfStatement') {
      const side = (body: t.Node | null | undefined) => () => this.#execute(body, scope);
      run.branch(this.#test(node.test, scope), side(node.consequent), side(node.alternate));
    } else if (node.type === 'ReturnStatement') {
      scope.call.result = run.merge(run.path, this.#evaluate(node.argument, scope), scope.call.result);
      run.path = false;
    } else if (node.type === 'ContinueStatement' && isAbsent(node.label)) {
      scope.loop.isContinued = run.or(scope.loop.isContinued, run.path);
      run.path = false;
    } else if (node.type === 'ForOfStatement') {
      const pattern = node.left.type === 'VariableDeclaration' ? node.left.declarations[0]?.id : undefined;
      this.#listOf(node.right, this.#evaluate(node.right, scope), scope, (list) =>
        list.forEach((value) => this.#turn(node.body, scope, (own) => this.#bind(pattern ?? node, value, own))),
      );
    } else if (node.type === 'DoWhileStatement') {
      // A second turn is not followed.
      this.#turn(node.body, scope);
      run.branch(this.#test(node.test, scope), () => run.fail());
    } else refuse(node, scope);
  }

  #turn(body: t.Node, outer: Scope, begin?: (scope: Scope) => void): void {
    const scope = inner(outer, { loop: { isContinued: false } });
    begin?.(scope);
    this.#execute(body, scope);
    this.#run.path = this.#run.or(this.#run.path, scope.loop.isContinued);
  }

  #listOf(node: t.Node, value: unknown, scope: Scope, use: (list: List) => unknown): unknown {
    return this.#run.cases(value, (each) => {
      if (isAbsent(each)) return this.#run.fail();
      return each instanceof List ? use(each) : refuse(node, scope, 'Make it a list in state.ts');
    });
  }

  #bind(pattern: t.Node, value: unknown, scope: Scope): void {
    const run = this.#run;
    if (pattern.type === 'Identifier') scope.names.set(pattern.name, { value });
    else if (pattern.type === 'AssignmentPattern') {
      const orDefault = (each: unknown): unknown => (each === undefined ? this.#evaluate(pattern.right, scope) : each);
      this.#bind(pattern.left, run.cases(value, orDefault), scope);
    } else if (pattern.type === 'ArrayPattern') {
      let rest = value;
      for (const item of pattern.elements) {
        if (item?.type === 'RestElement') this.#bind(item.argument, rest, scope);
        else if (item !== null) this.#bind(item, this.#memberOf(rest, 0, item, scope), scope);
        rest = this.#listOf(pattern, rest, scope, (list) => list.rest);
      }
    } else if (pattern.type === 'ObjectPattern')
      for (const part of pattern.properties) {
        if (part.type !== 'ObjectProperty' || part.computed) refuse(part, scope);
        this.#bind(part.value, this.#memberOf(value, nameOf(part.key, scope), part, scope), scope);
      }
    else refuse(pattern, scope);
  }

  #test(node: t.Node, scope: Scope): Truth {
    return this.#run.truthOf(this.#evaluate(node, scope));
  }

  #evaluate(node: t.Node | null | undefined, scope: Scope): unknown {
    const run = this.#run;
    const lazy = (part: t.Node) => (): unknown => this.#evaluate(part, scope);
    if (isAbsent(node)) return undefined;
    if (isMember(node)) return this.#withMember(node, scope, (value) => value);
    switch (node.type) {
      case 'NumericLiteral':
      case 'StringLiteral':
      case 'BooleanLiteral':
        return node.value;
      case 'Identifier':
      case 'ThisExpression':
        return (scope.names.get('name' in node ? node.name : 'this') ?? refuse(node, scope, 'Add it to state.ts'))
          .value;
      case 'TSAsExpression':
        return this.#evaluate(node.expression, scope);
      case 'ArrowFunctionExpression':
        return this.#functionOf(node, scope);
      case 'ArrayExpression':
        return this.#arrayOf(node, scope);
      case 'ObjectExpression':
        return this.#objectOf(node, scope);
      case 'CallExpression':
      case 'OptionalCallExpression':
      case 'NewExpression':
        return this.#call(node, scope);
      case 'ConditionalExpression':
        return run.branch(this.#test(node.test, scope), lazy(node.consequent), lazy(node.alternate));
      case 'UnaryExpression':
        if (node.operator === '!') return run.not(this.#test(node.argument, scope));
        return node.operator === '-' ? run.calculate(0, '-', lazy(node.argument)()) : refuse(node, scope);
      case 'LogicalExpression':
      case 'BinaryExpression':
        return this.#operate(lazy(node.left)(), node.operator, lazy(node.right), node, scope);
      case 'AssignmentExpression':
        return this.#assign(node, scope);
      default:
        return refuse(node, scope);
    }
  }

  #operate(left: unknown, operator: string, right: () => unknown, node: t.Node, scope: Scope): unknown {
    const run = this.#run;
    if (operator === '&&') return run.branch(run.truthOf(left), right, () => left);
    if (operator === '||') return run.branch(run.truthOf(left), () => left, right);
    if (operator === '??') return run.cases(left, (each) => each ?? right());
    if (operator === '===') return run.equal(left, right());
    if (operator === '!==') return run.not(run.equal(left, right()));
    return operator in operators
      ? run.calculate(left, operator as keyof typeof operators, right())
      : refuse(node, scope);
  }

  #assign(node: t.AssignmentExpression, scope: Scope): unknown {
    const [run, { left, operator }] = [this.#run, node];
    const right = (): unknown => this.#evaluate(node.right, scope);
    const write = (old: unknown, object: Fields, key: string | number): unknown => {
      const value = operator === '=' ? right() : this.#operate(old, operator.slice(0, -1), right, node, scope);
      if (!(object instanceof List)) object[key] = run.merge(run.path, value, object[key]);
      else if (key === 'length' && value === 0) object.clear();
      else refuse(node, scope);
      return value;
    };
    if (isMember(left)) return this.#withMember(left, scope, write);
    const binding = (left.type === 'Identifier' ? scope.names.get(left.name) : undefined) ?? refuse(node, scope);
    return write(binding.value, binding, 'value');
  }

  #withMember(node: Member, scope: Scope, use: (value: unknown, object: Fields, key: string | number) => unknown) {
    return this.#run.cases(this.#evaluate(node.object, scope), (object) => {
      if (isAbsent(object)) return node.type === 'OptionalMemberExpression' ? undefined : this.#run.fail();
      const keys = node.computed ? this.#evaluate(node.property, scope) : nameOf(node.property, scope);
      return this.#run.cases(keys, (key) => {
        if (typeof key !== 'string' && typeof key !== 'number') refuse(node, scope);
        return use(this.#memberOf(object, key, node, scope), object as Fields, key);
      });
    });
  }

  /** Only an object from the source may lack a member. Any other would hide a field that the proofs don't know. */
  #memberOf(value: unknown, key: string | number, node: t.Node, scope: Scope): unknown {
    return this.#run.cases(value, (object) => {
      if (isAbsent(object)) return this.#run.fail();
      if (object instanceof List && typeof key === 'number') return object.at(key);
      const isKnown = !(object instanceof Term) && (key in Object(object) || Object.getPrototypeOf(object) === null);
      return isKnown ? (object as Fields)[key] : refuse(node, scope, `Add ${key} to state.ts or collections.ts`);
    });
  }

  #call(node: t.CallExpression | t.OptionalCallExpression | t.NewExpression, scope: Scope): unknown {
    const { callee } = node;
    const call = (value: unknown, receiver?: Fields): unknown =>
      this.#run.cases(value, (each) => {
        if (isAbsent(each)) return node.type === 'OptionalCallExpression' ? undefined : this.#run.fail();
        if (typeof each !== 'function') refuse(node, scope, 'Add it to state.ts');
        const args = node.arguments.map((argument) => this.#evaluate(argument, scope));
        return (each as Callable).apply(receiver, args);
      });
    return isMember(callee) ? this.#withMember(callee, scope, call) : call(this.#evaluate(callee, scope));
  }

  #arrayOf({ elements }: t.ArrayExpression, scope: Scope): List {
    const array = new List(this.#run);
    for (const item of elements) {
      if (item?.type !== 'SpreadElement') array.items.push({ isPresent: true, value: this.#evaluate(item, scope) });
      else this.#listOf(item, this.#evaluate(item.argument, scope), scope, (all) => all.forEach((v) => array.push(v)));
    }
    return array;
  }

  #objectOf({ properties }: t.ObjectExpression, scope: Scope): Fields {
    const object = Object.create(null) as Fields;
    for (const part of properties) {
      if (part.type !== 'ObjectProperty' || part.computed) refuse(part, scope);
      object[nameOf(part.key, scope)] = this.#evaluate(part.value, scope);
    }
    return object;
  }
}
