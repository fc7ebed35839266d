/** The names of a module, a function or a block. A value is worked out when it is first needed, so the order of
 *  declarations and circular imports don't matter. @module */
import type { Node } from '@babel/types';
import type { ParsedFile } from './project.ts';
import { newObject, originOf, spread, Unknown } from './values.ts';
import type { Place } from './values.ts';

/** The nodes directly inside a node. */
export function childrenOf(node: Node): Node[] {
  const isNode = (value: unknown): value is Node => typeof (value as Node | null)?.type === 'string';
  return Object.entries(node).flatMap(([key, value]) =>
    key.endsWith('Comments') ? [] : [value].flat().filter(isNode),
  );
}

/** An expression without the casts and parentheses around it. */
export function unwrapped(node: Node): Node {
  const isWrapper = /^(TS(As|Satisfies|NonNull|Instantiation)|Parenthesized)Expression$|^TSTypeAssertion$/;
  return isWrapper.test(node.type) && 'expression' in node ? unwrapped(node.expression as Node) : node;
}

/** What a statement or an expression changes in place. */
function targetOf(node: Node): Node | undefined {
  if (node.type === 'AssignmentExpression') return node.left;
  if (node.type === 'UpdateExpression') return node.argument;
  if (node.type === 'UnaryExpression' && node.operator === 'delete') return node.argument;
  if (node.type !== 'CallExpression' || node.callee.type !== 'MemberExpression') return undefined;
  const method = node.callee.property.type === 'Identifier' ? node.callee.property.name : '';
  if (method === 'assign' && node.callee.object.type === 'Identifier' && node.callee.object.name === 'Object')
    return node.arguments[0] && { ...node.callee, object: node.arguments[0] as never };
  return /^(push|unshift|splice)$/.test(method) ? node.callee : undefined;
}

/** The names that some code of a file assigns to, or changes a part of. */
function changesIn(program: Node): ReadonlyMap<string, Node> {
  const changes = new Map<string, Node>();
  const nodes = [program];
  for (const node of nodes) {
    for (const child of childrenOf(node)) nodes.push(child);
    let target = targetOf(node);
    while (target !== undefined && (target = unwrapped(target)).type === 'MemberExpression') target = target.object;
    if (target?.type === 'Identifier') changes.set(target.name, node);
  }
  return changes;
}

export class Scope {
  readonly source: ParsedFile;
  readonly #parent: Scope | undefined;
  readonly #changes: ReadonlyMap<string, Node>;
  readonly #bindings = new Map<string, () => unknown>();

  constructor(within: ParsedFile | Scope) {
    this.#parent = within instanceof Scope ? within : undefined;
    this.source = within instanceof Scope ? within.source : within;
    this.#changes = within instanceof Scope ? within.#changes : changesIn(within.program);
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

  /** @param node stands for the value while that is being worked out, so that a cycle ends */
  bind(name: string, node: Node, compute: () => unknown): void {
    this.#bindings.set(name, () => {
      this.#bindings.set(name, () => this.unknown(node));
      const value = this.#changed(compute(), this.#changes.get(name));
      this.#bindings.set(name, () => value);
      return value;
    });
  }

  /** Gives the value of a name; undefined if nothing declares it. */
  lookUp(name: string): (() => unknown) | undefined {
    return this.#bindings.get(name) ?? this.#parent?.lookUp(name);
  }

  /** What later code changes is known in part at most. */
  #changed(value: unknown, change: Node | undefined): unknown {
    if (change === undefined || typeof value === 'function') return value;
    const origin = originOf(value);
    if (origin === undefined) return this.unknown(change);
    const copy = newObject(origin.place);
    for (const part of [value, this.unknown(change)]) spread(part, copy);
    return copy[0];
  }
}
