/** The names of a module, a function or a block. A value is worked out when it is first needed, so the order of
 *  declarations and circular imports don't matter. @module */
import type { Function as FunctionNode, Node } from '@babel/types';
import { fieldsOf } from '../../inspector/own/definition.ts';
import { ANY_DEPTH, below, leadsThrough, Mutations } from './mutations.ts';
import type { Mutation } from './mutations.ts';
import type { ParsedFile } from './project.ts';
import { targetsIn } from '../../machine-formats/source/syntax-tree.ts';
import { assume, callOf, newObject, originOf, spread, Unknown, withAssumptions } from './values.ts';
import type { Place } from './values.ts';

/** Where each function of a source is written. */
export const declarations = new WeakMap<object, readonly [FunctionNode, Scope]>();

export class Scope {
  readonly source: ParsedFile;
  readonly #parent: Scope | undefined;
  readonly #mutations: Mutations;
  readonly #bindings = new Map<string, () => unknown>();

  constructor(within: ParsedFile | Scope) {
    this.#parent = within instanceof Scope ? within : undefined;
    this.source = within instanceof Scope ? within.source : within;
    this.#mutations = within instanceof Scope ? within.#mutations : new Mutations(within.program);
  }

  placeOf(node: Node): Place {
    return { file: this.source.file, line: node.loc?.start.line ?? 1 };
  }

  textOf({ start, end }: Node): string {
    return this.source.text.slice(start ?? 0, end ?? 0);
  }

  unknown(node: Node): Unknown {
    return new Unknown(this.textOf(node), this.placeOf(node));
  }

  /** @param node declares the name. It stands for the value while that is being worked out, so that a cycle ends */
  bind(name: string, node: Node, compute: () => unknown): void {
    this.#bindings.set(name, () => {
      this.#bindings.set(name, () => this.unknown(node));
      const [written, assumptions] = withAssumptions(compute);
      const value = this.#mutations.of(node).reduce((before, each) => this.#mutated(before, each), written);
      const read = (): unknown => {
        assumptions.forEach(assume);
        return value;
      };
      this.#bindings.set(name, read);
      return read();
    });
  }

  /** Gives the value of a name; undefined if nothing declares it. */
  lookUp(name: string): (() => unknown) | undefined {
    return this.#bindings.get(name) ?? this.#parent?.lookUp(name);
  }

  /** A copy of a value in which the parts that a mutation reaches are marked as incomplete. */
  #mutated(whole: unknown, mutation: Mutation): unknown {
    const gap = this.unknown(mutation.node);
    // A value may share one part many times over, which must not be copied as often.
    const copies = new Map<unknown, unknown>();
    let mayHappen: boolean | undefined;
    const visit = (value: unknown, path: readonly string[], isInMarked = false): unknown => {
      if (path[0] !== ANY_DEPTH) return copy(value, path, false);
      return copies.get(value) ?? copies.set(value, copy(value, path, isInMarked)).get(value);
    };
    const copy = (value: unknown, path: readonly string[], isInMarked: boolean): unknown => {
      const origin = originOf(value);
      if (path.length === 0) return origin ? visit(value, [ANY_DEPTH]) : typeof value === 'function' ? value : gap;
      const isData = Array.isArray(value) || Object.getPrototypeOf(value ?? 0) === null;
      if (!isData || !(mayHappen ??= withAssumptions(() => this.#mayHappen(mutation))[0])) return value;
      const partAt = (key: string): unknown => {
        const isReached = path[0] === key || (leadsThrough(path, key) && below(path).length > 0);
        return isReached ? visit(fieldsOf(value)[key], below(path), path.length === 1) : fieldsOf(value)[key];
      };
      if (Array.isArray(value)) {
        const elements = value.map((_, index) => partAt(String(index)));
        if (path.length > 1) return elements;
        if (path[0] !== ANY_DEPTH) return gap;
        // Within an object, the gap of that object already says that the list may differ.
        return isInMarked ? elements : [...elements, gap];
      }
      const keys = Object.keys(fieldsOf(value));
      // The exports of a module are worked out only when they are read.
      const getters = () => Object.fromEntries(keys.map((key) => [key, { get: () => partAt(key), enumerable: true }]));
      if (origin === undefined) return Object.create(null, getters());
      const made = newObject(origin.place);
      const [object, { gaps, replaceable }] = made;
      spread(value, made);
      for (const key of keys) object[key] = partAt(key);
      if (path.length > 1) return object;
      gaps.push(gap);
      // Tables of names are passed around everywhere, and an assumption for each name would hide those that matter.
      for (const key of keys)
        if (leadsThrough(path, key) && (!mutation.isEscape || typeof object[key] !== 'string')) replaceable.add(key);
      return object;
    };
    return visit(whole, mutation.path);
  }

  /** False if the value only goes to a function that is known to leave it alone. */
  #mayHappen(mutation: Mutation, seen = new Set<Mutation>()): boolean {
    if (this.#parent !== undefined) return this.#parent.#mayHappen(mutation, seen);
    if (mutation.receiver === undefined) return true;
    if (seen.has(mutation)) return false;
    seen.add(mutation);
    const { name, index } = mutation.receiver;
    const [first = '', ...keys] = name.split('.');
    const receiver = keys.reduce((object, key) => fieldsOf(object)[key], this.lookUp(first)?.());
    const declaration = declarations.get(Object(receiver) as object);
    if (declaration === undefined) return callOf(receiver) === undefined;
    const [{ params }, scope] = declaration;
    const parameter = params[index] ?? params.find(({ type }) => type === 'RestElement');
    const inside = (parameter ? targetsIn(parameter) : []).flatMap(([id]) => scope.#mutations.of(id));
    return inside.some((each) => each.path.length > 0 && scope.#mayHappen(each, seen));
  }
}
