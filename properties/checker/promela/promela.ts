/** The composed system a second time, in Promela, for SPIN to check. The steps of the machines are written
 *  out of the tables that an exploration has filled, and joined by the wires; a cell that it has not
 *  reached is `assert(false)`. One process, one loop, one `d_step` a move; its state says what a state of
 *  resource.ts and remote.ts says, so states and transitions are equal in number. Not here: all that is
 *  written by hand (world.ts, moves.ts, judge.ts), how SPIN is run (properties/commands/spin.ts). @module */
import { newRoute, wires } from '../../../machines/wires.ts';
import type { Wire, Wiring } from '../../../machines/wires.ts';
import { pathOf } from '../../../machines/engine/states.ts';
import type { Composed } from '../composed.ts';
import type { Variant } from '../generation.ts';
import { events, expiry } from '../generation.ts';
import { answerEvents } from '../stanzas.ts';
import { isNegative, isShown } from '../states.ts';
import { movesOf } from './moves.ts';
import { call, carry, count, identifierOf, some, toEveryRoom, when } from './text.ts';
import type { Model } from './text.ts';
import { declarations, surroundings } from './world.ts';

/** A remembered step, by what SPIN is told of it. */
interface Step {
  readonly from: number;
  readonly next: number;
  readonly effects: readonly string[];
}

type MachineName = 'stream' | 'session' | 'presence' | 'directed' | 'visit' | 'route';

/** The events that a machine is told in this system. */
const alphabets: Readonly<Record<MachineName, readonly object[]>> = {
  stream: [events.streamEnded, events.streamLost, events.streamFailed, wires.route.replaceStream.event, events.stanza, wires.route.closeRoute.event, wires.session.takeStream.event],
  session: [
    ...Object.values(wires.stream.endSession).map(({ event }) => event),
    events.acknowledging, events.resumable, events.claimed, events.resumed, events.timeout,
  ],
  presence: [events.available, events.negative, events.unavailable, wires.session.endPresence.event],
  directed: [events.told, events.untold, events.heard, events.gone],
  visit: [
    events.told, events.untold, events.entered, events.enteredUntold, events.enteredLate, events.overdue, events.closed,
    events.rebound, events.expired, events.check, ...Object.values(answerEvents),
  ],
  route: [...Object.values(wires.visit), ...Object.values(wires.session)]
    .flatMap<object>(({ to, event }) => (to === 'route' ? event : [])).concat(events.replaced, expiry),
};

/** The tags that the model asks for. */
const values: Readonly<Record<MachineName, readonly string[]>> = {
  stream: ['bound', 'closing', 'closed'], session: ['connected', 'resumable', 'detached', 'returning', 'ended'], presence: [], directed: ['told'], visit: ['none', 'left'], route: ['open', 'detached', 'draining', 'closed'],
};

/** Writes the model of a system that has been explored to its end.
 *  @param variant the one that the system was made with
 *  @throws RangeError for a scope with `further`
 *  @example
 *  const system = new Composed(scope);
 *  explore(system);
 *  const text = promelaOf(system); */
export function promelaOf(system: Composed, variant: Variant = {}): string {
  const { scope } = system;
  if (scope.further !== undefined) throw new RangeError('Promela has no moves for a scope with `further`.');
  const { generations } = system.resources;
  const { stream: bound, route, isRouted } = generations.bind();
  const model: Model = { scope, variant, bound, route, isRouted };
  const steps = stepsOf(system);
  const isLeft = (number: number): boolean => generations.isIn('visit', number, 'left');
  const inlines = Object.entries(alphabets).flatMap(([machine, alphabet]) => alphabet.map((event) => inlineOf(model, machine as MachineName, event, steps.get(call(machine, event)) ?? [], isLeft)));
  const registers = inlines.flatMap(({ register }) => register ?? []);
  return `${[
    '/* Written by properties/checker/promela; the steps of the machines are those of machines/*.ts. */',
    '/* Within these bounds no timer goes off but those of a drain and of resumption. */',
    declarations(model, registers), ...predicates(system), ...inlines.map(({ text }) => text), surroundings(model, registers),
    'active proctype system() {\n  do', movesOf(model), '  od\n}',
  ].join('\n')}\n`;
}

/** The filled cells by the call of their inline, in the order of the states' numbers. */
function stepsOf(system: Composed): ReadonlyMap<string, readonly Step[]> {
  const found = new Map<string, Map<number, Step>>();
  for (const [machine, table] of Object.entries(system.resources.generations.tables)) {
    for (const { number, event, cell } of table.taken()) {
      const name = call(machine, event);
      const steps = found.get(name) ?? new Map<number, Step>();
      const effects = cell.effects.flatMap((effect) => (isOfOtherTimer(effect) ? [] : nameOf(effect)));
      found.set(name, steps.set(number, { from: number, next: cell.next, effects }));
    }
  }
  return new Map([...found].map(([name, steps]) => [name, [...steps.values()].sort((a, b) => a.from - b.from)]));
}

/** The model keeps only whether the timer of a drain runs. */
const isOfOtherTimer = ({ type, params }: { readonly type: string; readonly params?: unknown }): boolean =>
  (type === 'startTimer' || type === 'cancelTimer') && (params as { readonly timer: string }).timer !== expiry.type;

/** An effect by name; what ends a session also by its event. */
const nameOf = (effect: { readonly type: string; readonly params?: unknown }): string =>
  effect.type === 'endSession' && typeof effect.params === 'object' && effect.params !== null ? `${effect.type} ${Object.values(effect.params).join()}` : effect.type;

/** Questions to a state by its number. */
function predicates(system: Composed): string[] {
  const { tables } = system.resources.generations;
  const named = Object.entries(values).flatMap(([machine, asked]) => asked.map((value) => {
    const table = tables[machine as MachineName];
    const those = count(table.size).filter((number) => table.state(number).tags.has(value))
      .map((number) => `(s) == ${number}`);
    return `#define ${machine}_is_${value}(s) (${those.length === 0 ? 'false' : those.join(' || ')})`;
  }));
  const priority = count(tables.presence.size).reduceRight((rest, number) => `((p) == ${number} -> ${tables.presence.state(number).context.priority} : ${rest})`, '0');
  const among = (size: number, holds: (number: number) => boolean): string =>
    some(count(size).filter(holds).map((number) => `(s) == ${number}`));
  const isAcknowledged = among(tables.session.size, (number) => tables.session.state(number).context.isAcknowledged === true);
  const ofPresence = (holds: (path: string) => boolean): string =>
    among(tables.presence.size, (number) => holds(pathOf(tables.presence.state(number).value)));
  const hasVisit = among(tables.visit.size, (number) => tables.visit.state(number).context.visits > 0);
  const orders = (event: object, effect: string): string =>
    some([...tables.visit.taken()].flatMap(({ number, event: taken, cell }) =>
      (taken === event && cell.effects.some(({ type }) => type === effect) ? `(s) == ${number}` : [])));
  return [
    // What sends a stanza must find a place on the link.
    `#define leavesInDoubt(s) ${orders(answerEvents.timeout, 'leaveRoom')}`,
    `#define pingsAgain(s) ${orders(answerEvents.denial, 'sendPing')}`,
    ...named, `#define priorityOf(p) ${priority}`,
    `#define isAvailable(s) ${ofPresence(isShown)}`, `#define isNegative(s) ${ofPresence(isNegative)}`,
    `#define isAcknowledged(s) ${isAcknowledged}`, `#define hasVisit(s) ${hasVisit}`,
  ];
}

/** One machine and one event: a line for each cell, and then what the cells order, each effect once. */
function inlineOf(
  model: Model, machine: MachineName, event: object, steps: readonly Step[], isLeft: (visit: number) => boolean,
): { readonly text: string; readonly register?: string } {
  const name = `${machine}_${identifierOf(event)}`;
  const at = machine === 'directed' || machine === 'visit' ? `g_${machine}[room]` : `g_${machine}`;
  const isDoubled = machine === 'directed' && event === events.gone && model.variant.directed === 'doubled';
  const expires = machine === 'visit' && model.scope.mishaps === undefined && steps.some(({ next }) => isLeft(next));
  const isMeant = (effect: string): boolean => meaningOf(model, machine, event, effect) !== undefined;
  const effects = inOrder(steps.map((step) => step.effects.filter(isMeant)))
    .map((effect) => ({ effect, meaning: meaningOf(model, machine, event, effect) }));
  const cells = steps.map(({ from, next, effects: ordered }) => {
    const orders = effects.reduce((bits, { effect }, index) => (ordered.includes(effect) ? bits | (1 << index) : bits), 0);
    return `  :: ${at} == ${from} -> ${at} = ${isDoubled ? from : next}${orders === 0 ? '' : `; do_${name} = ${orders}`}`;
  });
  const body = [
    ['  if', ...cells, '  :: else -> assert(false)', '  fi'].join('\n'),
    ...(expires ? [`  ${when(`visit_is_left(${at})`, call('visit', events.expired))}`] : []),
    ...effects.map(({ meaning }, index) => `  ${when(`do_${name} & ${1 << index}`, meaning ?? '')}`),
    ...(effects.length === 0 ? [] : [`  do_${name} = 0`]),
  ].join(';\n');
  const text = `inline ${name}() {\n${machine === 'route' ? `  if :: !g_routed -> skip :: else ->\n${body}\n  fi` : body}\n}`;
  return effects.length === 0 ? { text } : { text, register: `do_${name}` };
}

/** One order for all effects of some steps: that in which each step has them. */
function inOrder(lists: readonly (readonly string[])[]): string[] {
  const rest = new Set(lists.flat());
  const order: string[] = [];
  while (rest.size > 0) {
    const first = [...rest].find((effect) => lists.every((list) => !list.includes(effect) || list.slice(0, list.indexOf(effect)).every((other) => !rest.has(other))));
    if (first === undefined) throw new Error(`no one order for ${[...rest].join(', ')}`);
    order.push(first);
    rest.delete(first);
  }
  return order;
}

/** What an effect does in the model, its own work before its wire; nothing, where the system does not look at it. */
function meaningOf(model: Model, machine: MachineName, event: object, effect: string): string | undefined {
  const [type = '', how = ''] = effect.split(' ');
  const parts = [workOf(model, `${machine}.${type}`, event), wireOf(model.variant, machine, type, how)];
  return parts.filter((part) => part !== undefined).join('; ') || undefined;
}

function workOf({ scope, variant }: Model, effect: string, event: object): string | undefined {
  const { type } = event as { readonly type: string };
  const gone = toEveryRoom(scope, call('directed', events.gone));
  const said = { 'room.entered': 'sayWelcome()', 'room.left': 'sayGoodbye()' }[type] ?? 'sayRefusal()';
  const isSilent = type === variant.silentOn;
  const ifAsked = type === 'room.left' ? when('!directed_is_told(g_directed[room])', said) : undefined;
  // The last goodbye closes a route, so a room may be at work already.
  const closed = `outer = room; room = 0; ${toEveryRoom(scope, call('visit', events.closed))}; room = outer; outer = 0`;
  return {
    'stream.closeStream': 'sayClose()',
    'stream.sendStreamError': 'says()',
    'stream.processStanza': 'o_processed = true',
    'presence.broadcastAvailable': `saySelfAvailable(); ${toEveryRoom(scope, call('directed', events.heard))}`,
    'presence.broadcastUnavailable': 'saySelfUnavailable()',
    'presence.echoUnavailable': 'saySelfUnavailable()',
    'presence.endDirected': variant.directed === 'forgotten' ? when('isAvailable(presence[who])', gone) : gone,
    'directed.routePresence': event === events.told ? 'tellAvailable()' : 'tellUnavailable()',
    'directed.sendUnavailable': 'tellGone()',
    'visit.deliverAnswer': isSilent ? ifAsked : said,
    'visit.speakForRoom': isSilent ? undefined : 'sayGoodbye()',
    'visit.leaveRoom': call('directed', events.gone),
    'visit.sendPing': 'sendPing()',
    'route.startTimer': variant.timer === 'never' ? undefined : 'g_timer = true',
    'route.cancelTimer': variant.timer === 'kept' ? undefined : 'g_timer = false',
    'route.speakForRooms': toEveryRoom(scope, call('visit', events.overdue)),
    'route.closeRoute': `${closed}; g_routed = false`,
  }[effect];
}

/** @param how the event that ends a session */
function wireOf(variant: Variant, machine: MachineName, effect: string, how: string): string | undefined {
  if (effect === 'drainRoute' && variant.drainRoute !== undefined) return carry(variant.drainRoute);
  if (machine === 'session' && effect === 'closeRoute' && variant.closeRoute === 'forgotten') return undefined;
  const wiring: Wiring = variant.wiring ?? wires;
  const found = wiring[machine]?.[effect];
  const wire = found === undefined || 'to' in found ? found : found[how];
  if (wire === newRoute) return when('!g_routed', 'g_route = 0; g_routed = true');
  return wire && carry(wire as Wire);
}
