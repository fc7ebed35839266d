/** The values that are read from a source without running it, and where each was written. @module */

/** A file, and a line in it from 1. */
export interface Place {
  readonly file: string;
  readonly line: number;
}

const LONGEST_TEXT = 40;

/** An expression whose value only running would tell. */
export class Unknown {
  readonly text: string;
  readonly place: Place;
  /** The names under which it is shown as a guard or an action, and as an actor. */
  readonly type: string;
  readonly id: string;

  constructor(source: string, place: Place) {
    const text = source.replaceAll(/\s+/g, ' ');
    this.text = text.length > LONGEST_TEXT ? `${text.slice(0, LONGEST_TEXT - 1)}…` : text;
    this.place = place;
    this.type = this.id = `${this.text} (?)`;
  }
}

/** Where an object and each of its keys are written, and which parts of it are missing. */
export interface Origin {
  readonly place: Place;
  readonly keys: Map<string, Place>;
  readonly gaps: Unknown[];
}

const origins = new WeakMap<object, Origin>();

export const originOf = (value: unknown): Origin | undefined => origins.get(Object(value) as object);

/** An object without a prototype, so that a key such as `__proto__` is only a key. */
export function newObject(place: Place): [Record<string, unknown>, Origin] {
  const made: [Record<string, unknown>, Origin] = [Object.create(null), { place, keys: new Map(), gaps: [] }];
  origins.set(...made);
  return made;
}

/** Copies the keys of an object into another, as a spread does. */
export function spread(source: unknown, [target, { keys, gaps }]: [Record<string, unknown>, Origin]): void {
  if (source instanceof Unknown) return void gaps.push(source);
  if (typeof source !== 'object' || source === null) return;
  Object.assign(target, source);
  for (const [key, place] of originOf(source)?.keys ?? []) keys.set(key, place);
  gaps.push(...(originOf(source)?.gaps ?? []));
}

type Call = (args: readonly unknown[], place: Place) => unknown;

/** The only functions that a source can call. No code of the user, and nothing of Node, is among them. */
const calls = new WeakMap<object, Call>();

export const callOf = (value: unknown): Call | undefined => calls.get(Object(value) as object);

/** A function that stands for one of the source, with its name and its text. */
export function newFunction(call: Call, name = '', text = ''): () => void {
  const made = Object.defineProperties((): void => {}, { name: { value: name }, toString: { value: () => text } });
  calls.set(made, call);
  return made;
}
