/** Every move of the composed system, in Promela: clients within their budgets, rooms, links and failures.
 *  Written by hand, and apart from resource.ts, remote.ts and composed.ts. Not here: what the server does
 *  around its machines (world.ts), what must hold (judge.ts). @module */
import { events, expiry } from '../generation.ts';
import type { Scope } from '../scope.ts';
import { answerEvents } from '../stanzas.ts';
import { atRest, decide, judge } from './judge.ts';
import { all, call, count, move, sizesOf, some, when } from './text.ts';
import type { Model } from './text.ts';
import { acts, begin, bind, putBack, rebind, twin } from './world.ts';

/** Every move of the system, as options of its one loop. */
export function movesOf(model: Model): string {
  const { resources } = sizesOf(model.scope);
  return [...count(resources).flatMap((r) => resourceMoves(model, r)), ...remoteMoves(model), atRest(model.scope)].join('\n');
}

function resourceMoves(model: Model, r: number): string[] {
  const { scope } = model;
  const { budget, queue, drops, rebinds } = scope;
  const phase = `phase[${r}]`;
  const mayEnd = fits(scope, told(model, r));
  const end = (event: object, cause: string): readonly string[] => twice(model, r, cause, call('stream', event));
  return [
    move('connects', `${phase} == absent`, `${phase} = open`, queue > 0 ? `queue[${r}]!0` : bind(model, r)),
    ...(queue > 0 ? [move('is bound', `queue[${r}]?[0]`, `queue[${r}]?0`, bind(model, r))] : []),
    ...(rebinds === 0 ? [] : [move('connects again', `here[${r}] && rebinds[${r}] < ${rebinds} && ${mayEnd}`, twin(r, call('route', events.replaced)),
      begin(model, r, 'replaced'), call('route', events.replaced), judge(model, r), rebind(model, r), putBack(model, r), `rebinds[${r}] = rebinds[${r}] + 1`, `${phase} = open`, 'clear()')]),
    ...items(model, r).flatMap((item, index) => sayAndTake(model, r, item, index + 1)),
    ...(budget.expel === 0 ? [] : [move('is expelled', `${phase} == open && here[${r}] && expelled[${r}] < ${budget.expel} && ${mayEnd}`, `expelled[${r}] = expelled[${r}] + 1`, end(events.streamFailed, 'end'))]),
    ...(drops === 0 ? [] : [
      move('is cut off', `(${phase} == open || ${phase} == ended) && here[${r}] && !stream_is_closed(stream[${r}]) && drops < ${drops}`, `${phase} = cut`, 'drops = drops + 1'),
      move('is known to be cut off', `${phase} == cut && here[${r}] && ${queue > 0 ? `len(queue[${r}]) == 0` : 'true'} && (session_is_resumable(session[${r}]) || ${mayEnd})`, end(events.streamLost, 'eof'), `${phase} = gone`)]),
    ...resumptionMoves(model, r, mayEnd),
    move('drain times out', `timer[${r}]`, step(model, r, 'deadline', ['g_timer = false', call('route', expiry)])),
    ...(scope.rooms.remote === 0 ? [] : hearingMoves(model, r)),
    ...(scope.mishaps === undefined ? [] : checkingMoves(model, r, scope.mishaps.checks)),
  ];
}

/** The server takes what has come from a room. */
function hearingMoves(model: Model, r: number): string[] {
  const hears = (what: string, guard: string, ...act: readonly string[]): string =>
    move(`hears a ${what}`, `fromRemote?[_,${r},_,a_${what}] && ${guard}`,
      step(model, r, 'room', ['fromRemote?room,_,x,_', ...act]));
  const isLate = `x != rebinds[${r}]`;
  const usual = [
    hears('welcome', 'true', when(`${isLate} && g_told[room] == 0`, 'cause = by_other'), 'welcome()'),
    hears('goodbye', 'true', when(isLate, 'cause = by_late'), 'goodbye()'),
  ];
  if (model.scope.mishaps === undefined) return usual;
  const byError = 'cause = (g_told[room] > 0 -> by_error : by_other)';
  const checked = (event: object): string =>
    when('!session_is_ended(g_session) && hasVisit(g_visit[room])', call('visit', event));
  // The server withdraws a join that has timed out, and that takes a place on the link.
  const withdraws = count(model.scope.rooms.remote).map((room) => {
    const at = r * sizesOf(model.scope).width + room;
    return `fromRemote?[${room},_,_,_] && directed_is_told(directed[${at}]) && leavesInDoubt(visit[${at}])`;
  });
  return [
    ...usual,
    hears('refusal', 'true', call('visit', answerEvents.refusal)),
    hears('error', 'true', byError, call('visit', answerEvents.error)),
    hears('timeout', `(!${some(withdraws)} || ${fits(model.scope, '1')})`,
      byError, call('visit', answerEvents.timeout)),
    hears('pong', 'true', 'cause = by_check', checked(answerEvents.pong)),
    hears('denial', `(!${some(pingsAgain(model, r))} || ${fits(model.scope, '1')})`,
      'cause = by_check', checked(answerEvents.denial)),
  ];
}

/** For each room: its denial is next, and is out of date, so that the server asks again. */
const pingsAgain = ({ scope }: Model, r: number): string[] => count(scope.rooms.remote).map((room) => {
  const at = r * sizesOf(scope).width + room;
  return `fromRemote?[${room},_,_,_] && !session_is_ended(session[${r}]) && pingsAgain(visit[${at}])`;
});

/** The server asks a room whether a resource is still in it. */
function checkingMoves(model: Model, r: number, most: number): string[] {
  const { scope } = model;
  return count(scope.rooms.remote).map((room) => {
    const at = r * sizesOf(scope).width + room;
    const isChecked = `here[${r}] && !session_is_ended(session[${r}]) && hasVisit(visit[${at}])`;
    return move('checks a room', `checks[${r}] < ${most} && ${isChecked} && ${fits(scope, '1')}`,
      `checks[${r}] = checks[${r}] + 1`, step(model, r, 'check', [`room = ${room}`, call('visit', events.check)]));
  });
}

/** What a client does to be able to come back, and how it comes back or doesn't. */
function resumptionMoves(model: Model, r: number, mayEnd: string): string[] {
  const { claims } = model.scope;
  if (claims === undefined) return [];
  const is = (state: string): string => `(here[${r}] && session_is_${state}(session[${r}]))`;
  const tell = (...told: readonly object[]): readonly string[] =>
    twice(model, r, 'resumption', all(told.map((event) => call('session', event))));
  const mayEnable = `phase[${r}] == open && ${is('connected')} && !isAcknowledged(session[${r}])`;
  return [
    move('enables acknowledgements', mayEnable, tell(events.acknowledging)),
    move('enables resumption', mayEnable, tell(events.acknowledging, events.resumable)),
    move('claims', `(${is('resumable')} || ${is('detached')}) && claims[${r}] < ${claims}`,
      `claims[${r}] = claims[${r}] + 1`, `phase[${r}] = gone`, tell(events.claimed)),
    move('is too late to resume', `${is('detached')} && ${mayEnd}`, tell(events.timeout)),
    move('loses the stream that claims', is('returning'), tell(events.streamLost)),
    move('resumes', is('returning'), `phase[${r}] = open`,
      twice(model, r, 'resumption', all(`g_stream = ${model.bound}`, call('session', events.resumed)))),
  ];
}

/** A step that the generation without presence takes too. */
const twice = (model: Model, r: number, cause: string, act: string): readonly string[] =>
  [twin(r, act), ...step(model, r, cause, [act])];

/** A step of the server for one resource, judged. */
const step = (model: Model, r: number, cause: string, act: readonly string[], ordered?: string): readonly string[] => [begin(model, r, cause), ...act, judge(model, r, ordered), putBack(model, r), 'clear()'];

/** What a client can send: when it may, what that uses up, and what the server does with it. */
interface Item {
  readonly about: string;
  readonly may: string;
  readonly uses: string;
  /** Stanzas for the remote server. */
  readonly sends: string;
  readonly takes: readonly string[];
  /** More than one way to take it. */
  readonly others?: readonly (readonly string[])[];
}

function items(model: Model, r: number): readonly Item[] {
  const { scope } = model;
  const { budget } = scope;
  const { rooms, width } = sizesOf(scope);
  const counted = (name: string, index: number, most: number): Pick<Item, 'may' | 'uses'> => ({ may: `${name}[${index}] < ${most}`, uses: `${name}[${index}] = ${name}[${index}] + 1` });
  const message = (addressed: number): readonly string[] => stanza(model, r, [decide(model, r, addressed)]);
  const note = { may: `messages < ${scope.messages}`, uses: 'messages = messages + 1', sends: '0' };
  return [
    ...acts.filter((act) => budget[act] > 0).map((act) => ({
      about: act, ...counted(`sent_${act}`, r, budget[act]), sends: act === 'unavailable' ? told(model, r) : '0',
      takes: stanza(model, r, [call('presence', events[act])], act === 'unavailable' ? 'o_selfUnavailable' : 'o_selfAvailable', true),
    })),
    ...count(rooms).flatMap((room) => (['join', 'leave'] as const).filter((act) => budget[act] > 0).map((act) => ({
      about: `${act} ${room + 1}`, ...counted(`${act}s`, r * width + room, budget[act]), sends: room < scope.rooms.remote ? `(${isHeard(model, r)} -> 1 : 0)` : '0',
      takes: stanza(model, r, [`room = ${room}`, call('directed', act === 'join' ? events.told : events.untold), 'room = 0'], act === 'join' ? 'o_toldAvailable' : 'o_toldUnavailable'),
    }))),
    ...(scope.messages === 0 ? [] : [
      { about: 'message to bare JID', ...note, takes: message(-1) },
      { about: 'message to full JID', ...note, takes: message(0), others: count(scope.resourcesPerUser - 1).map((other) => message(other + 1)) }]),
    { about: 'closing tag', may: 'true', uses: `phase[${r}] = ended`, sends: told(model, r), takes: twice(model, r, 'end', call('stream', events.streamEnded)) },
  ];
}

/** The server takes a stanza, and does something if its stream hands it on. */
function stanza(model: Model, r: number, act: readonly string[], ordered?: string, isPresence = false): readonly string[] {
  const isDeaf = model.variant.processes === 'available only' && !isPresence;
  return step(model, r, 'stanza', [call('stream', events.stanza), isDeaf ? when('!isAvailable(g_presence)', 'o_processed = false') : '', when('o_processed', all(act))], ordered);
}

/** Whether what is no presence, and is now taken, is processed. */
const isHeard = ({ variant }: Model, r: number): string => `(stream_is_bound(stream[${r}])${variant.processes === 'available only' ? ` && isAvailable(presence[${r}])` : ''})`;

/** The server takes what is sent at once, or out of a queue. Who is not heard addresses nobody. */
function sayAndTake(model: Model, r: number, { about, may, uses, sends, takes, others = [] }: Item, number: number): string[] {
  const { scope } = model;
  const says = `phase[${r}] == open && ${may}`;
  const heard = isHeard(model, r);
  if (scope.queue === 0) return [move(about, `${says} && ${fits(scope, sends)}`, uses, takes), ...others.map((other) => move(about, `${says} && ${heard}`, uses, other))];
  const take = (text: readonly string[], guard: string): string => move(`takes ${about}`, `queue[${r}]?[${number}] && ${guard}`, `queue[${r}]?${number}`, text);
  return [move(about, `${says} && len(queue[${r}]) < ${scope.queue}`, uses, `queue[${r}]!${number}`), take(takes, fits(scope, sends)), ...others.map((other) => take(other, heard))];
}

const fits = (scope: Scope, sends: string): string => (scope.rooms.remote === 0 || sends === '0' ? 'true' : `(!alive || len(toRemote) + ${sends} <= ${scope.link})`);

/** How many remote rooms hear that the resource is gone, if it now becomes so. */
function told({ scope, variant }: Model, r: number): string {
  const { width } = sizesOf(scope);
  const rooms = [...count(scope.rooms.remote).map((room) => `directed_is_told(directed[${r * width + room}])`), '0'].join(' + ');
  return `(!session_is_ended(session[${r}])${variant.directed === 'forgotten' ? ` && isAvailable(presence[${r}])` : ''} -> (${rooms}) : 0)`;
}

/** The remote server: a room welcomes who comes, says goodbye to an occupant that goes, and may die. */
function remoteMoves({ scope }: Model): string[] {
  const { remote } = scope.rooms;
  if (remote === 0) return scope.remoteMayDie ? [move('remote server dies', 'alive', 'alive = false')] : [];
  const { resources } = sizesOf(scope);
  const nobody = count(resources * remote).map((at) => `occupant[${at}] = 0`);
  const hasPlace = `len(fromRemote) < ${scope.link}`;
  const takes = count(remote).flatMap((room) => count(resources).flatMap((r) => {
    const at = r * remote + room;
    const next = (what: string): string => `alive && toRemote?[${room},${r},_,a_${what}]`;
    const answers = (about: string, guard: string, what: string, ...body: readonly string[]): string =>
      move(about, `${guard} && ${hasPlace}`, 'toRemote?_,_,x,_', `fromRemote!${room},${r},x,a_${what}`, body, 'x = 0');
    const [isIn, isThere] = [`occupant[${at}] != 0`, `!vanished[${room}]`];
    const goodbye = [`fromRemote!${room},${r},occupant[${at}] - 1,a_goodbye`, `occupant[${at}] = 0`];
    const usual = [
      answers('room takes a join', `${next('join')} && ${isThere}`, 'welcome', `occupant[${at}] = x + 1`),
      move('room takes an unavailable', `${next('unavailable')} && ${isIn} && ${hasPlace}`,
        'toRemote?_,_,_,_', goodbye),
      move("room takes a stranger's unavailable", `${next('unavailable')} && !(${isIn}) && ${isThere}`,
        'toRemote?_,_,_,_'),
    ];
    if (scope.mishaps === undefined) return usual;
    const { refusals, kicks } = scope.mishaps;
    const isLost = `(${next('join')} || ${next('unavailable')}) && vanished[${room}]`;
    return [
      ...usual,
      answers('room refuses a join', `${next('join')} && ${isThere} && refusals < ${refusals}`, 'refusal',
        'refusals = refusals + 1'),
      move('room removes an occupant', `alive && ${isIn} && kicks < ${kicks} && ${hasPlace}`,
        goodbye, 'kicks = kicks + 1'),
      answers('presence comes back', isLost, 'error'),
      answers('presence times out', isLost, 'timeout'),
      answers("room takes an occupant's ping", `${next('ping')} && ${isIn}`, 'pong'),
      answers("room takes a stranger's ping", `${next('ping')} && !(${isIn})`, 'denial'),
    ];
  }));
  const vanishings = scope.mishaps?.vanishings ?? 0;
  const vanishes = count(vanishings === 0 ? 0 : remote).map((room) =>
    move('room vanishes', `alive && !vanished[${room}] && vanishings < ${vanishings}`, `vanished[${room}] = true`,
      'vanishings = vanishings + 1', count(resources).map((r) => `occupant[${r * remote + room}] = 0`)));
  const lost = ['toRemote', 'fromRemote'].map((link) => `do :: len(${link}) > 0 -> ${link}?_,_,_,_ :: else -> break od`);
  return [...takes, ...vanishes, ...(scope.remoteMayDie ? [move('remote server dies', 'alive', lost, nobody, 'alive = false')] : [])];
}
