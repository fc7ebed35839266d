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

/** `test ? a : b` with a test that only running would tell. */
export class Conditional extends Unknown {
  readonly test: Unknown;
  readonly branches: () => readonly unknown[];

  constructor({ text, place }: Unknown, test: Unknown, branches: () => readonly unknown[]) {
    super(text, place);
    this.test = test;
    this.branches = branches;
  }
}

/** The assumptions on which the value rests that is being worked out. */
let assumed = new Set<string>();

/** Notes that a default stands for a value that may be another, such as `isReviewed = false`. */
export const assume = (text: string): void => void assumed.add(text);

/** Works out a value, and gives its assumptions instead of passing them on. */
export function withAssumptions<T>(compute: () => T): readonly [T, readonly string[]] {
  const outer = assumed;
  assumed = new Set();
  try {
    return [compute(), [...assumed]];
  } finally {
    assumed = outer;
  }
}

/** Where an object and each of its keys are written, and which parts of it are missing. */
export interface Origin {
  readonly place: Place;
  readonly keys: Map<string, Place>;
  readonly gaps: Unknown[];
  /** The keys whose values a missing part may replace. */
  readonly replaceable: Set<string>;
}

const origins = new WeakMap<object, Origin>();

export const originOf = (value: unknown): Origin | undefined => origins.get(Object(value) as object);

/** An object without a prototype, so that a key such as `__proto__` is only a key. */
export function newObject(place: Place): [Record<string, unknown>, Origin] {
  const origin: Origin = { place, keys: new Map(), gaps: [], replaceable: new Set() };
  const made: [Record<string, unknown>, Origin] = [Object.create(null), origin];
  origins.set(...made);
  return made;
}

/** Copies the keys of an object into another, as a spread does. */
export function spread(source: unknown, [target, origin]: [Record<string, unknown>, Origin]): void {
  const { keys, gaps, replaceable } = origin;
  const isOpen = source instanceof Unknown || (originOf(source)?.gaps.length ?? 0) > 0;
  for (const key of [...(isOpen ? Object.keys(target) : []), ...(originOf(source)?.replaceable ?? [])])
    replaceable.add(key);
  if (source instanceof Unknown) return void gaps.push(source);
  if (typeof source !== 'object' || source === null) return;
  Object.assign(target, source);
  for (const [key, place] of originOf(source)?.keys ?? []) keys.set(key, place);
  gaps.push(...(originOf(source)?.gaps ?? []));
}

type Call = (args: readonly unknown[], place: Place, assumptions?: readonly string[]) => unknown;

/** The only functions that a source can call. No code of the user, and nothing of Node, is among them. */
const calls = new WeakMap<object, Call>();

export const callOf = (value: unknown): Call | undefined => calls.get(Object(value) as object);

/** A function that stands for one of the source, with its name and its text. */
export function newFunction(call: Call, name = '', text = ''): () => void {
  const made = Object.defineProperties((): void => {}, { name: { value: name }, toString: { value: () => text } });
  calls.set(made, call);
  return made;
}
