/** The part of XState that a machine of the catalogue may use: what the server, the proofs, the exports and the
 *  pictures all follow. Spec: DESIGN D21. Not here: the code inside guards and updates (translate.ts). @module */
import type { AnyStateMachine, AnyStateNode } from 'xstate';
import type { CatalogueEntry } from '../../../machines/catalogue.ts';
import { delaysIn, writtenDelay } from '../../../machines/engine/delays.ts';
import { cycleOf } from '../../../machines/engine/flat.ts';
import { isInlineGuard } from '../../../machines/engine/guards.ts';
import { nodesOf } from '../../../machines/engine/interpreter.ts';
import { MAX_DELAY_MS } from '../../../machines/resource/clock.ts';
import { expansions, innerEffects } from '../../../machines/resource/expansions.ts';
import { fixedTimers, timers } from '../../../machines/resource/timers.ts';
import { delayOwners } from '../../../machines/server/delays.ts';
import { wires } from '../../../machines/wires.ts';
import type { Wiring } from '../../../machines/wires.ts';
import { pathsOf } from '../expression.ts';
import type { MachineExpressions } from '../expression.ts';
import { guardOf } from '../model.ts';
import { itemsAt, pathOfGuard, pathTo } from './transitions.ts';

/** Where in the arguments of `setup` or `createMachine`, and what to write instead. */
export type Violation = readonly [path: readonly string[], reason: string];

type Config = Readonly<Partial<Record<string, unknown>>>;

const lifecycles = ['session', 'presence', 'route'];
const ofResource = [...lifecycles, 'directed-presence', 'visit'];

/** The delays that the hosts of the other machines can time. */
const hostDelays: Readonly<Partial<Record<string, readonly string[]>>> = {
  stream: ['unauthenticatedTimeout', 'closeTimeout'],
  peer: ['unauthenticatedTimeout', 'closeTimeout'],
  component: ['unauthenticatedTimeout', 'closeTimeout'],
  link: ['linkTimeout', 'closeTimeout'],
  transport: ['lingerTimeout', 'stallTimeout', 'closeTimeout'],
  bosh: ['waitTimeout', 'inactivityTimeout', 'lingerTimeout'],
  notification: ['pushDelay', 'resumptionTimeout'],
  acknowledged: ['ackDelay'],
  ledger: ['saveDelay'],
  reader: ['offlineWait'],
  texts: ['readTimeout', 'storeRetry'],
  login: ['loginWait', 'loginTimeout'],
  iq: ['requestTimeout'],
};

const rootKeys = ['id', 'description', 'meta', 'context', 'initial', 'states', 'schemas'];
const stateKeys = ['description', 'meta', 'tags', 'type', 'initial', 'states', 'on', 'after', 'always'];
const transitionKeys = ['description', 'meta', 'target', 'guard', 'actions', 'reenter'];

const onParent = 'Put it on a state; a parent state passes it on to its children.';
const remedies: Readonly<Partial<Record<string, string>>> = {
  entry: 'Name the action in `setup`, and add it to the `actions` of each transition into the state.',
  exit: 'Name the action in `setup`, and add it to the `actions` of each transition out of the state.',
  invoke: 'Order an effect, and take its result as an event.',
  onDone: 'Let the transition into the final state lead to the target instead.',
  id: 'Name a state by its path, as in `#route.closed`.',
  cond: 'Write `guard`.',
  ...{ on: onParent, after: onParent, always: onParent, tags: onParent },
};

function* unknownKeys(path: readonly string[], config: Config, known: readonly string[]): Generator<Violation> {
  for (const [key, value] of Object.entries(config)) {
    if (value === undefined || known.includes(key)) continue;
    yield [[...path, key], `\`${key}\` is not supported here. ${remedies[key] ?? `Use only ${known.join(', ')}.`}`];
  }
}

/** Only the first violation is certain, since later rules build on earlier ones. */
export function* violationsOf(entry: CatalogueEntry, expressions: MachineExpressions): Generator<Violation> {
  const { machine } = entry.step;
  for (const node of nodesOf(machine.root)) {
    yield* ofState(entry, node);
    const path = pathTo(node.path);
    for (const key of ['on', 'after'] as const) {
      for (const [event, transitions] of Object.entries((node.config[key] ?? {}) as Config)) {
        const at = [...path, key, event];
        if (/\*|\s|^xstate\./.test(event)) yield [at, `'${event}' is not supported. Name each event, without spaces.`];
        if (transitions === undefined)
          yield [at, 'An undefined transition is not supported. Write one with only `meta`.'];
        for (const item of itemsAt(at, transitions)) yield* ofTransition(entry, ...item);
      }
    }
    for (const item of itemsAt([...path, 'always'], node.config.always)) yield* ofTransition(entry, ...item);
  }
  yield* ofActions(entry);
  yield* ofDelays(entry);
  yield* ofAlways(entry, expressions);
  yield* ofVariables(entry, expressions);
}

function* ofState({ name }: CatalogueEntry, node: AnyStateNode): Generator<Violation> {
  const [path, config] = [pathTo(node.path), node.config as Config];
  if (node.type === 'parallel' || node.type === 'history')
    yield [[...path, 'type'], `A ${node.type} state is not supported. Keep that fact in the context instead.`];
  yield* unknownKeys(path, config, node.parent === undefined ? rootKeys : stateKeys);
  if (node.parent !== undefined && !/^\w+$/.test(node.key)) yield [path, 'Name the state with letters and digits.'];
  if (node.type === 'final' && node.path.length > 1)
    yield [[...path, 'type'], 'A nested final state is not supported. Make it an ordinary state.'];
  if (typeof (config['after'] ?? {}) !== 'object') yield [[...path, 'after'], 'Write `after: { 3000: { target } }`.'];
  if (typeof config['initial'] === 'object') yield [[...path, 'initial'], 'Write `initial` as the name of a state.'];
  if (typeof config['context'] === 'function') yield [[...path, 'context'], 'Write `context` as an object.'];
  if (ofResource.includes(name) && node.type !== 'compound' && !isTagged(node)) {
    const tags = [...new Set(nodesOf(node.machine.root).flatMap((each) => each.tags))].join(', ');
    yield [path, `The server knows a state only by its tags, and this one has none. Give it \`tags\` from: ${tags}.`];
  }
}

const isTagged = ({ tags, parent }: AnyStateNode): boolean => tags.length > 0 || (!!parent && isTagged(parent));

function* ofTransition({ step }: CatalogueEntry, path: readonly string[], transition: unknown): Generator<Violation> {
  if (typeof transition === 'string') return;
  const { guards, actions: declared } = step.machine.implementations;
  const { target, guard, actions } = transition as Config;
  yield* unknownKeys(path, transition as Config, transitionKeys);
  if (Array.isArray(target)) yield [[...path, 'target'], 'A list of targets is not supported. Name one state.'];
  if (guard !== undefined && !isInlineGuard(guard) && !(typeof guard === 'string' && Object.hasOwn(guards, guard)))
    yield [[...path, 'guard'], 'Declare the guard under `guards` in `setup`, and write its name here.'];
  if (typeof guard === 'string' && (guards[guard]?.length ?? 0) > 1 && !isInlineGuard(guards[guard]))
    yield [[...path, 'guard'], 'This guard needs `params`. Write `{ type, params }`.'];
  for (const [at, action] of itemsAt([...path, 'actions'], actions)) {
    const { type, params } = typeof action === 'object' ? (action as Config) : { type: action, params: undefined };
    if (typeof type !== 'string' || !Object.hasOwn(declared, type))
      yield [at, 'Declare the action under `actions` in `setup`, and write its name here.'];
    else if (params !== undefined && type.startsWith('note'))
      yield [at, 'An update takes no `params`. Let it read the event, or write one update for each value.'];
    else if (params !== undefined && typeof params !== 'function' && !isFlatRecord(params))
      yield [at, 'Write `params` as an object of numbers, strings and booleans.'];
  }
}

const isFlatRecord = (value: unknown): boolean =>
  typeof value === 'object' && Object.values(value ?? {}).every((each) => each !== Object(each));

function* ofActions({ name: machine, step }: CatalogueEntry): Generator<Violation> {
  const tables = [expansions.any, (wires as Wiring)[machine] ?? {}];
  for (const [name, action] of Object.entries(step.machine.implementations.actions as Config)) {
    if (name.startsWith('note')) continue;
    const path = ['setup', 'actions', name];
    if (Object.hasOwn(action as object, 'assignment')) yield [path, 'Begin the name of an `assign` with `note`.'];
    else if (Object.hasOwn(action as object, 'resolve') || !/^[^{]*\{\s*\}$/.test(String(action)))
      yield [path, 'The body of an action never runs. Write `() => {}`, and let the host carry out the effect.'];
    else if (ofResource.includes(machine) && !innerEffects.includes(name) && !tables.some((table) => name in table))
      yield [path, 'No host carries out this effect. Add it to machines/resource/expansions.ts or machines/wires.ts.'];
  }
}

function* ofDelays({ name: machine, step }: CatalogueEntry): Generator<Violation> {
  for (const { name, state, event, delayMs } of delaysIn(step.machine)) {
    const path = [...pathTo(state.split('.')), 'after', name];
    if (!/^\w+$/.test(name)) yield [path, 'Write a delay as whole milliseconds, or as a name of letters.'];
    if (!lifecycles.includes(machine) && hostDelays[machine]?.includes(name) !== true) {
      const remedy = 'Let the host send an event, or time the delay there and list it in `hostDelays`.';
      yield [path, `The host of this machine has no timer for the delay ${name}. ${remedy}`];
    } else if (fixedTimers.has(event.type) && (name in timers || !isLength(delayMs))) {
      const remedy = `Write 1 to ${MAX_DELAY_MS} milliseconds, here or for a new name under \`delays\` in \`setup\`.`;
      yield [path, `The delay ${name} has no length in this state. ${remedy}`];
    } else if (!fixedTimers.has(event.type)) yield* ofDefault(step.machine, name);
  }
}

const isLength = (ms: unknown): boolean => Number.isInteger(ms) && Number(ms) > 0 && Number(ms) <= MAX_DELAY_MS;

/** A length that no host would read is refused, so that no edit is ignored. */
function* ofDefault(machine: AnyStateMachine, name: string): Generator<Violation> {
  const [path, written] = [['setup', 'delays'], writtenDelay(machine, name)];
  const owner = (delayOwners as Partial<Record<string, AnyStateMachine>>)[name]?.id;
  if (owner === undefined) yield [path, `No host reads the length of ${name}. Add it to machines/server/delays.ts.`];
  else if (owner === machine.id) {
    if (!isLength(written)) yield [path, `Give the delay ${name} a length of 1 to ${MAX_DELAY_MS} milliseconds.`];
  } else if (typeof written !== 'object' || written.asIn !== owner)
    yield [path, `The server has one ${name}. Change it in the machine ${owner}, and write { asIn: '${owner}' } here.`];
}

function* ofAlways({ step }: CatalogueEntry, { guards }: MachineExpressions): Generator<Violation> {
  const cycle = cycleOf(step.machine);
  const remedy = 'Give each a target outside its state, and take the way back on an event.';
  if (cycle) yield [[...pathTo(cycle.path), 'always'], `\`always\` transitions lead back to this state. ${remedy}`];
  for (const { path, always = [] } of nodesOf(step.machine.root)) {
    // An actor tries these guards again at an event that no transition takes, and a table does not.
    const read = always.flatMap((each) => pathsOf(guards[guardOf(each) ?? ''] ?? null));
    if (read.some((each) => each.startsWith('event.')))
      yield [
        [...pathTo(path), 'always'],
        'A guard of `always` must not read the event. Note that fact in the context.',
      ];
  }
  if (step.initialEffects.some(({ type }) => type !== 'startTimer' && type !== 'cancelTimer'))
    yield [['config', 'initial'], 'No host carries out an effect before the first event. Order it on an event.'];
}

/** The checks send only the examples, so a field that none of them has would never be tried. */
function* ofVariables(
  { step, alphabet }: CatalogueEntry,
  { guards, updates }: MachineExpressions,
): Generator<Violation> {
  const ofEvents = alphabet.flatMap((event) => Object.keys(event as object));
  const functions = [
    ...Object.entries(guards).map(([name, guard]) => [pathOfGuard(step.machine, name), [guard]] as const),
    ...Object.entries(updates).map(([name, update]) => [['setup', 'actions', name], Object.values(update)] as const),
  ];
  for (const [path, expressions] of functions) {
    for (const [root, field = ''] of expressions.flatMap(pathsOf).map((each) => each.split('.'))) {
      if (root === 'event' && !ofEvents.includes(field))
        yield [path, `No example of an event has \`${field}\`. Add one to the examples that the catalogue lists.`];
      if (root === 'context' && (step.initial.context as Config)[field] === undefined)
        yield [path, `The initial context has no \`${field}\`. Give it a first value, or null.`];
    }
  }
  if (!isFlatRecord(step.initial.context))
    yield [['config', 'context'], 'Begin each member of the context as a number, a string, a boolean or null.'];
}
