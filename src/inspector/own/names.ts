/** The names of a machine's guards, actions and actors, whichever way the machine gives them: by name, with parameters,
 *  as a function, or as the `{ type }` that `@statelyai/inspect` writes for a function. @module */
import { isSecretName } from '../data/secret-names.ts';

/** A guard: the name of one that only the user's code can answer, or what XState computes from others. */
export type GuardExpression =
  | string
  | { readonly operator: 'and' | 'or' | 'not'; readonly operands: readonly GuardExpression[] }
  | { readonly operator: 'in'; readonly state: unknown };

/** An action that changes the course of its own machine, and needs none of the user's code. */
export type BuiltInAction =
  { readonly raise: string; readonly delay?: number | string; readonly id?: string } | { readonly cancel: string };

/** What `setup` and `provide` gave to a machine. */
export interface Implementations {
  readonly actions?: Readonly<Record<string, unknown>>;
}

/** The fields that XState puts on the functions of its built-in guards and actions. */
interface Marked {
  readonly name?: string;
  readonly type?: unknown;
  readonly params?: unknown;
  readonly check?: (snapshot: object, args: object, guard: object) => boolean;
  readonly guards?: readonly unknown[];
  readonly stateValue?: unknown;
  readonly event?: { readonly type?: unknown };
  readonly delay?: unknown;
  readonly id?: unknown;
  readonly sendId?: unknown;
  readonly config?: { readonly id?: unknown };
}

/** The names that JavaScript gives to a function after the key that it stands at. */
const anonymous = /^(|guard|cond|actions|entry|exit|onEntry|onExit|params)$/;
/** The same, and what is left of a combined guard in a report of `@statelyai/inspect`. */
const anonymousGuard = /^(|guard|and|or|not|stateIn)$/;
const longestSource = 80;
/** A function whose block has nothing but a `return`. */
const returning = /^([^;(]*\((?:[^()]|\([^()]*\))*\)[^{;]*)\{ ?return ([^;]*);? ?\}$/;

/** Names the parts of one machine. */
export class Names {
  readonly #implementations: Implementations;
  readonly #guards = new Map<string, GuardExpression>();
  readonly #actions = new Map<string, BuiltInAction>();
  /** Guards without a name of their own. Two of them are different questions, even if they read the same. */
  readonly #inline = new Map<unknown, string>();
  readonly #taken = new Set<string>();

  constructor(implementations: Implementations) {
    this.#implementations = implementations;
  }

  /** The built-in guards and actions among those that were named. */
  builtIns(): { guards: Record<string, GuardExpression>; actions: Record<string, BuiltInAction> } {
    return { guards: Object.fromEntries(this.#guards), actions: Object.fromEntries(this.#actions) };
  }

  /** @param use its event and state, by which Play tells it from an earlier guard that reads the same */
  guard(guard: unknown, use: string): string {
    const expression = this.#expression(guard, use);
    if (typeof expression === 'string') return expression;
    const name = textOf(expression);
    this.#guards.set(name, expression);
    return name;
  }

  action(action: unknown): string {
    const { type, name } = (action ?? {}) as Marked;
    const isInline = typeof action === 'function';
    const key = typeof action === 'string' ? action : String(type ?? name ?? '').replace(/^xstate\./, '');
    const builtIn = builtInOf(isInline ? action : this.#implementations.actions?.[key]);
    const details = isInline && builtIn !== undefined ? Object.values(builtIn) : fixedParameters(action);
    const full = withDetails(typeof action !== 'string' && anonymous.test(key) ? 'inline action' : key, details);
    if (builtIn !== undefined) this.#actions.set(full, builtIn);
    return full;
  }

  actor(source: unknown): string {
    const { config, id } = (source ?? {}) as Marked;
    const name = typeof source === 'string' ? source : (config?.id ?? id);
    return typeof name === 'string' && !/^(\(machine\)|\[Object\])$/.test(name) ? name : 'actor';
  }

  #expression(guard: unknown, use: string): GuardExpression {
    if (typeof guard === 'string') return guard;
    const { type, name, check, guards, stateValue } = (guard ?? {}) as Marked;
    if (typeof guard !== 'function') {
      const key = String(type ?? '');
      if (!anonymousGuard.test(key)) return withDetails(key, fixedParameters(guard));
      return this.#unique(guard, /^(|guard)$/.test(key) ? 'inline guard' : `${key}(…)`, use);
    }
    if (check === undefined)
      return this.#unique(guard, anonymous.test(name ?? '') ? sourceOf(guard) : String(name), use);
    if (guards === undefined) return { operator: 'in', state: stateValue };
    // A bundler may have renamed these functions, so the operator is known by its answers.
    const answer = (...given: boolean[]): boolean =>
      check({ machine: {} }, {}, { guards: given.map((each) => () => each) });
    const operator = !answer(true, true) ? 'not' : answer(false, true) ? 'or' : 'and';
    return { operator, operands: guards.map((each) => this.#expression(each, use)) };
  }

  #unique(guard: unknown, name: string, use: string): string {
    const known = this.#inline.get(guard);
    if (known !== undefined) return known;
    let unique = name;
    for (let count = 1; this.#taken.has(unique); count += 1)
      unique = `${name} ‹${use}${count > 1 ? `, ${count}` : ''}›`;
    this.#taken.add(unique);
    this.#inline.set(guard, unique);
    return unique;
  }
}

function textOf(expression: GuardExpression): string {
  if (typeof expression === 'string') return expression;
  if (expression.operator === 'in') {
    return `in ${typeof expression.state === 'string' ? expression.state : JSON.stringify(expression.state)}`;
  }
  const operands = expression.operands.map((operand) => {
    const isPlain = typeof operand === 'string' ? /^\S*( \(\?\))?$/.test(operand) : operand.operator === 'not';
    return isPlain ? textOf(operand) : `(${textOf(operand)})`;
  });
  if (expression.operator === 'not') return `not ${operands.join('')}`;
  return operands.length > 1
    ? operands.join(` ${expression.operator} `)
    : `${expression.operator}(${operands.join('')})`;
}

/** The body of a function that is one expression, cut if it is long. */
function sourceOf(guard: unknown): string {
  const source = String(guard).replaceAll(/\s+/g, ' ');
  const arrow = /^(?:\w+|\((?:[^()]|\([^()]*\))*\)(?::[^=]*)?) ?=> ?(?=[^{ ])/.exec(source);
  const [, head, body] = arrow ? [source, arrow[0], source.slice(arrow[0].length)] : (returning.exec(source) ?? []);
  if (head === undefined || body === undefined) return 'inline guard';
  // A compiler to CommonJS writes an import `x` as `_module.x`, and its call as `(0, _module.x)()`.
  const plain = body
    .replaceAll(/\(0, ?[\w$]+\.([\w$]+)\)/g, '$1')
    .replaceAll(/(?<![\w$.])(_[\w$]+)\.(?=\w)/g, (prefix, name: string) => (head.includes(name) ? prefix : ''));
  return plain.length <= longestSource ? plain : `${plain.slice(0, longestSource - 1)}…`;
}

function builtInOf(action: unknown): BuiltInAction | undefined {
  if (typeof action !== 'function') return undefined;
  const { type, event, delay, id, sendId } = action as Marked;
  if (type === 'xstate.cancel' && typeof sendId === 'string') return { cancel: sendId };
  if (type !== 'xstate.raise' || typeof event?.type !== 'string') return undefined;
  const wait = typeof delay === 'function' ? 'computed delay' : (delay as number | string | undefined);
  return { raise: event.type, ...(wait !== undefined && { delay: wait }), ...(typeof id === 'string' && { id }) };
}

/** The values of `params` that are written out in the machine. */
function fixedParameters(named: unknown): readonly unknown[] {
  const { params } = (named ?? {}) as Marked;
  if (params === undefined || params === null || typeof params === 'function') return [];
  const entries = typeof params === 'object' ? Object.entries(params) : [['', params] as const];
  const isFunction = entries.length === 1 && (params as Marked).type === 'params';
  if (isFunction || params === '[Object]') return [];
  return entries.map(([key, value]) => (isSecretName(key) ? 'redacted' : plainText(value)));
}

function plainText(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map((each) => (Object(each) === each ? '…' : String(each))).join(', ')}]`;
  return Object(value) === value ? '…' : String(value);
}

const withDetails = (name: string, details: readonly unknown[]): string =>
  details.length === 0 ? name : `${name}(${details.join(', ')})`;
