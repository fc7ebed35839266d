/** The state of the model, and what the server and its rooms do around the machines, in Promela. A resource
 *  at work has its generation in the registers `g_…`, and what it puts out in `o_…`; until they are put back
 *  its arrays say what was before. Written by hand, and apart from resource.ts and generation.ts: that two
 *  writings agree on every state is the point. Not here: who does what when (moves.ts). @module */
import { wires } from '../../../machines/wires.ts';
import { events } from '../generation.ts';
import { statements } from '../monitors.ts';
import type { Scope } from '../scope.ts';
import { answerEvents, answers, requests } from '../stanzas.ts';
import { all, call, carry, count, sizesOf, toEveryRoom, when } from './text.ts';
import type { Model } from './text.ts';

/** A statement's name in the model. */
const claimOf = (statement: string): string => statement.replaceAll(/\W/g, '_');

/** The number by which the model knows a statement, and `ONLY` chooses it. */
export const numberOf = (statement: string): number => Object.keys(statements).indexOf(statement) + 1;

const phases = ['absent', 'open', 'ended', 'cut', 'gone'] as const;
const causes = [
  'stanza', 'end', 'eof', 'replaced', 'deadline', 'room', 'late', 'resumption', 'check', 'error', 'other',
] as const;
const machines = ['stream', 'session', 'presence', 'route', 'routed', 'timer'] as const;
const ofRooms = ['directed', 'visit', 'occupies', 'told', 'there', 'believes'] as const;
const ofTwin = ['stream', 'session', 'route', 'routed'] as const;
const outputs = ['processed', 'selfAvailable', 'selfUnavailable', 'answer', 'toldAvailable', 'toldUnavailable', 'doubled', 'closed', 'late'] as const;

/** What a client says of its presence. */
export const acts = ['available', 'negative', 'unavailable'] as const;

/** The names of the model, and its variables: the state, and the registers, which are 0 between moves. */
export function declarations({ scope }: Model, registers: readonly string[]): string {
  const { resources, width } = sizesOf(scope);
  const array = (name: string, each = 1): string => `byte ${name}[${resources * each}]`;
  return [
    ...Object.keys(statements).map((name) => `#define ${claimOf(name)} ${numberOf(name)}`),
    '#ifndef ONLY', '#define ONLY 0', '#endif',
    '/* ONLY: 0 judges by every statement, -1 by none. */',
    '#define claim(statement, holds) assert((ONLY != 0 && ONLY != statement) || (holds))',
    ...phases.map((phase, index) => `#define ${phase} ${index}`), ...causes.map((cause, index) => `#define by_${cause} ${index + 1}`),
    ...[...requests, ...answers].map((what, index) => `#define a_${what} ${index}`),
    '#define isAway(s) (session_is_detached(s) || session_is_returning(s))',
    '#define isClosed(t, s) ((stream_is_closing(t) || stream_is_closed(t)) && !isAway(s))',
    ...['phase', 'here', 'rebinds', 'claims', 'checks', 'expelled', ...acts.map((act) => `sent_${act}`), ...machines, ...ofTwin.map((name) => `twin_${name}`)].map((name) => array(name)),
    ...['joins', 'leaves', ...ofRooms].map((name) => array(name, width)),
    'bool alive = true', 'byte drops', 'byte messages', array('occupant', Math.max(1, scope.rooms.remote)),
    'byte refusals', 'byte kicks', 'byte vanishings', `bool vanished[${Math.max(1, scope.rooms.remote)}]`,
    ...(scope.queue > 0 ? [`chan queue[${resources}] = [${scope.queue}] of { byte }`] : []),
    ...(scope.rooms.remote > 0 ? ['toRemote', 'fromRemote'].map((name) => `chan ${name} = [${scope.link}] of { byte, byte, byte, byte }`) : []),
    ...registersOf(registers).map((name) => `byte ${name}`), ...ofRegisterRooms.map((name) => `byte ${name}[${width}]`),
  ].map((line) => (/^[#/]/.test(line) ? line : `${line};`)).join('\n');
}

const ofRegisterRooms = [...ofRooms.map((name) => `g_${name}`), 'o_goodbye'];

const registersOf = (orders: readonly string[]): readonly string[] => [...machines.map((name) => `g_${name}`), ...outputs.map((name) => `o_${name}`), 'm_direct', 'm_best', 'x', 'outer', 'atRest', ...orders, 'cause', 'room', 'who'];

/** What the server and its rooms do around the machines. */
export function surroundings({ scope, variant }: Model, orders: readonly string[]): string {
  const { remote } = scope.rooms;
  const { rooms, width } = sizesOf(scope);
  const settle = carry(wires.visit.settleAnswer);
  const settles = variant.settles === 'any goodbye' ? when('!visit_is_none(g_visit[room])', settle)
    : variant.settles === 'the first of two' ? all(count(rooms).map(() => settle)) : '';
  const visit = scope.rooms.local === 0 ? ['', ''] : [`g_occupies[room] = true; ${call('visit', events.entered)}`, when('g_occupies[room]', 'g_occupies[room] = false; goodbye()')].map((text) => when(`room >= ${remote}`, text));
  const send = (what: string): string => (remote === 0 ? '' : when(`alive && room < ${remote}`, `toRemote!room,who,rebinds[who],a_${what}`));
  const answer = (...texts: readonly string[]): string => when('g_routed', all('says()', 'o_answer = true', texts));
  const inlines = {
    'says()': when('o_closed', 'o_late = true'),
    'sayClose()': all('says()', 'o_closed = true'),
    'saySelfAvailable()': when('g_routed', all('says()', 'o_selfAvailable = true')),
    'saySelfUnavailable()': variant.self === 'omitted' ? 'skip' : when('g_routed', all('says()', 'o_selfUnavailable = true')),
    'sayGoodbye()': answer('o_goodbye[room] = true', 'g_believes[room] = false', when(
      'cause != by_deadline && cause != by_late',
      'g_told[room] = (cause == by_check || g_told[room] == 0 -> 0 : g_told[room] - 1)',
    )),
    'sayWelcome()': answer('g_believes[room] = true', 'g_told[room] = (g_told[room] == 0 -> 1 : g_told[room])'),
    'sayRefusal()': answer(when('!g_believes[room] && g_told[room] > 0', 'g_told[room] = g_told[room] - 1')),
    'goodbye()': all(call('visit', answerEvents.goodbye), settles),
    'welcome()': `if :: session_is_ended(g_session) -> ${call('visit', events.enteredLate)}
      :: !session_is_ended(g_session) && directed_is_told(g_directed[room]) -> ${call('visit', events.entered)}
      :: else -> ${call('visit', events.enteredUntold)} fi`,
    'sendPing()': send('ping') || 'skip',
    'tellAvailable()': all(call('visit', events.told), 'o_toldAvailable = true', when('!g_there[room] || g_told[room] == 0', 'g_told[room] = g_told[room] + 1'), 'g_there[room] = true', send('join'), visit[0] ?? ''),
    'tellUnavailable()': all(call('visit', events.untold), 'o_toldUnavailable = true', 'g_there[room] = false', send('unavailable'), visit[1] ?? ''),
    'tellGone()': all(when(`!there[who * ${width} + room]`, 'o_doubled = true'), 'tellUnavailable()'),
    'clear()': all(ofRegisterRooms.flatMap((name) => count(width).map((room) => `${name}[${room}] = 0`)), registersOf(orders).map((name) => `${name} = 0`)),
  };
  return Object.entries(inlines).map(([name, body]) => `inline ${name} {\n    ${body}\n}`).join('\n');
}

const bindTwin = ({ bound }: Model, r: number): string => all(`twin_stream[${r}] = ${bound}`, `twin_session[${r}] = 0`, `twin_route[${r}] = 0`, `twin_routed[${r}] = true`);

/** A resource is bound. */
export const bind = (model: Model, r: number): string => all(`here[${r}] = true`, `stream[${r}] = ${model.bound}`, `route[${r}] = ${model.route}`, `routed[${r}] = ${model.isRouted}`, bindTwin(model, r));

/** What a full JID's newer session takes over: what rooms owe to the former, and who a local room keeps. */
export function rebind(model: Model, r: number): string {
  const { scope, variant, bound } = model;
  const rooms = count(sizesOf(scope).rooms);
  const visit = variant.former === 'forgotten' ? rooms.map((room) => `g_visit[${room}] = 0`) : toEveryRoom(scope, call('visit', events.rebound));
  return all(`g_stream = ${bound}`, 'g_session = 0', 'g_presence = 0', `g_route = ${model.route}`, 'g_timer = false', `g_routed = ${model.isRouted}`,
    rooms.flatMap((room) => ['directed', 'told', 'there', 'believes'].map((name) => `g_${name}[${room}] = 0`)), visit, bindTwin(model, r));
}

/** The same happens to the generation that never sent presence. */
export const twin = (r: number, act: string): string => all(ofTwin.map((name) => `g_${name} = twin_${name}[${r}]`), act, ofTwin.map((name) => `twin_${name}[${r}] = g_${name}`), 'clear()');

const each = (scope: Scope, r: number, text: (name: string, room: number, at: number) => string): string[] => {
  const { rooms, width } = sizesOf(scope);
  return count(rooms).flatMap((room) => ofRooms.map((name) => text(name, room, r * width + room)));
};

/** A resource begins a step. */
export const begin = ({ scope }: Model, r: number, cause: string): string => all(`who = ${r}`, `cause = by_${cause}`, machines.map((name) => `g_${name} = ${name}[${r}]`),
  each(scope, r, (name, room, at) => `g_${name}[${room}] = ${name}[${at}]`), 'o_closed = isClosed(g_stream, g_session)');

/** The step becomes the resource's state. */
export const putBack = ({ scope }: Model, r: number): string => all(
  count(sizesOf(scope).rooms).map((room) => `g_believes[${room}] = g_believes[${room}] && g_routed`),
  machines.map((name) => `${name}[${r}] = g_${name}`),
  each(scope, r, (name, room, at) => `${name}[${at}] = g_${name}[${room}]`),
);
