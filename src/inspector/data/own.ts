/** Machines of the embedding program as data, so that a page can play with them: what is a function in a definition
 *  becomes a name. Spec: XState 5, `MachineConfig`. Not here: how they are played (play/own.ts), actors that run
 *  (actors.ts). @module */
import type { AnyStateMachine } from 'xstate';
import { bounded } from './bounded.ts';

/** A machine as data. */
export interface OwnMachine {
  readonly name: string;
  readonly config: unknown;
}

/** Describes the machines.
 *  @param machines by the names that the page shows */
export const ownMachines = (machines: Readonly<Record<string, AnyStateMachine>>): readonly OwnMachine[] =>
  Object.entries(machines).map(([name, { config }]) => ({ name, config: new Naming().of(config) }));

/** Gives names to the functions of one machine: their own where they have one, and a number otherwise. */
class Naming {
  readonly #names = new Map<unknown, string>();

  of(part: unknown, key = ''): unknown {
    if (typeof part === 'function') return key === 'context' ? {} : this.#nameOf(part as Named, key);
    if (Array.isArray(part)) return part.map((each) => this.of(each, key));
    if (typeof part !== 'object' || part === null) return part;
    const { invoke, ...fields } = part as Readonly<Record<string, unknown>>;
    const named = Object.fromEntries(
      Object.entries(fields)
        .filter(([name]) => !left.has(name))
        .map(([name, field]) => [
          name,
          name === 'context' && typeof field === 'object' ? bounded(field) : this.of(field, name),
        ]),
    );
    return invoke === undefined
      ? named
      : { ...named, on: { ...(named['on'] as object | undefined), ...this.#answersOf(invoke) } };
  }

  #nameOf(part: Named, key: string): string {
    const kind = key === 'guard' ? 'guard' : 'action';
    const own = part.type?.replace(/^xstate\./, '') ?? part.name;
    const known =
      this.#names.get(part) ?? (own === '' || own === key || own === kind ? `${kind} ${this.#names.size + 1}` : own);
    this.#names.set(part, known);
    return known;
  }

  /** An invoked actor does not run on the page: its results are events like others. */
  #answersOf(invoke: unknown): Readonly<Record<string, unknown>> {
    const all = [invoke].flat() as readonly {
      readonly id?: string;
      readonly src: unknown;
      readonly onDone?: unknown;
      readonly onError?: unknown;
    }[];
    return Object.fromEntries(
      all.flatMap(({ id, src, onDone, onError }) => {
        const name = id ?? (typeof src === 'string' ? src : 'invoked');
        return [
          ...(onDone === undefined ? [] : [[`${name} is done`, this.of(onDone)]]),
          ...(onError === undefined ? [] : [[`${name} has failed`, this.of(onError)]]),
        ];
      }) as [string, unknown][],
    );
  }
}

type Named = ((...given: never[]) => unknown) & { readonly type?: string };

/** The keys that matter only to the functions that were left out. */
const left: ReadonlySet<string> = new Set(['params', 'input', 'output', 'types', 'schemas']);
