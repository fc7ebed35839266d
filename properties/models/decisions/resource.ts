/** One full JID of a program that embeds `stepResource`: its client, its subscribers and two rooms that answer late.
 *  What is expected follows from their view alone, never from the resource's state. Spec: DESIGN D1, D4, D5, D6.
 *  @module */
import type { ResourceEffect, ResourceEvent, ResourceState, ResourceTimer } from '../../../machines/index.ts';
import type { Random } from '../../random/world/random.ts';
import type { ModelRun } from '../run.ts';
import { decision } from './decision.ts';
import type { Machines } from './decision.ts';

interface Room {
  readonly name: string;
  isInside: boolean;
  /** What the client has read says that it is inside. */
  isBelieved: boolean;
  /** A join has crossed a refusal, or a change of status a removal. An answer doesn't say which request it is for,
   *  so the route may then close at that error or goodbye (THEOREMS T2.c). */
  isCrossed: boolean;
  /** On their way, each with the number of the session that has caused it. */
  readonly answers: { readonly type: keyof typeof answerEvents; readonly session: number }[];
}

const answerEvents = {
  'room.entered': { type: 'room.entered' },
  'room.refused': { type: 'room.refused' },
  'room.left': { type: 'room.left' },
  removal: { type: 'room.left' },
  lostLeave: { type: 'room.refused' },
  lostJoin: { type: 'room.refused', isInDoubt: true },
} as const;

const hasLoss = ({ answers }: Room): boolean => answers.some(({ type }) => type.startsWith('lost'));

/** What a client may send at any time. */
const said: readonly ResourceEvent[] = [
  ...[-1, 0, 0, 1, 5].map((priority) => ({ type: 'presence.available', priority }) as const),
  { type: 'presence.unavailable' },
  { type: 'presence.invisible', probe: false },
  { type: 'presence.visible' },
  { type: 'acks.enabled' },
  { type: 'resumption.enabled' },
  { type: 'resumption.enabled' },
];
const endings = ['stream.ended', 'stream.ended', 'stream.lost', 'stream.lost', 'resource.replaced'] as const;

export class Login {
  readonly name: string;
  state: ResourceState;
  phase: 'open' | 'detached' | 'draining' | 'closed' = 'open';
  priority: number | undefined;
  isInvisible = false;
  /** Told of each step that was judged. */
  onStep: ((event: ResourceEvent, effects: readonly ResourceEffect[]) => void) | undefined;
  readonly rooms: readonly Room[];
  readonly #run: ModelRun;
  readonly #machines: Machines;
  #session = 1;
  #management: 'none' | 'acks' | 'resumption' = 'none';
  /** Subscribers take the resource for available. */
  #isSeen = false;
  #timers: ResourceTimer[] = [];
  /** What is sent now to a room that has answered everything comes back as an error. */
  #isLinkDown = false;

  constructor(run: ModelRun, machines: Machines, name: string) {
    [this.#run, this.#machines, this.name] = [run, machines, name];
    this.state = machines.initialResource();
    const unvisited = { isInside: false, isBelieved: false, isCrossed: false };
    this.rooms = ['garden', 'hall'].map((room) => ({ name: room, ...unvisited, answers: [] }));
  }

  /** One thing happens that can happen now. */
  act(random: Random): void {
    const room = random.pick(this.rooms);
    const [timer] = this.#timers;
    const isRefused = random.chance(0.2);
    const lossy = (this.phase === 'closed' ? this.rooms : [room]).find(hasLoss);
    this.#isLinkDown = random.chance(0.12);
    if (lossy !== undefined) this.answer(lossy);
    else if (room.answers.length > 0 && random.chance(0.4)) this.answer(room);
    else if (room.isInside && random.chance(0.12)) this.#remove(room, random.chance(0.5));
    else if (this.phase === 'closed') this.#bindAgain();
    else if (timer !== undefined && random.chance(0.2)) this.take({ type: 'timer.expired', timer });
    else if (random.chance(0.15)) this.take({ type: random.pick(endings) });
    else if (this.phase === 'detached' && random.chance(0.3)) this.take({ type: 'session.resumed' });
    else if (this.phase !== 'open') return;
    else if (random.chance(0.6)) this.take(random.pick(said));
    else this.take({ type: `directed.${random.chance(0.7) ? '' : 'un'}available`, room: room.name }, isRefused);
  }

  /** The oldest answer of a room arrives. */
  answer({ name, answers }: Room): void {
    const answer = answers.shift();
    if (answer === undefined) return;
    const isOwed = answer.type === 'lostLeave' && this.phase !== 'closed';
    const types = this.take({ ...answerEvents[answer.type], room: name });
    this.#run.expect('the server speaks for a room', types.includes('speakForRoom'), isOwed);
  }

  /** Steps the resource, and judges the step.
   *  @param isRefused a room that is asked for entry says no
   *  @returns the types of its effects */
  take(event: ResourceEvent, isRefused = false): readonly string[] {
    const run = this.#run;
    const { state, effects } = this.#machines.stepResource(JSON.parse(JSON.stringify(this.state)) as never, event);
    const types = effects.map(({ type }) => type);
    run.say(`${this.name}: ${Object.values(event).join(' ')} → ${types.join(' ')}`);
    const before = this.phase;
    const isReading = (before === 'open' || before === 'draining') && event.type !== 'stream.lost';
    const isAnsweredHere = before === 'open' && event.type === 'presence.unavailable';
    const wasSeen = this.#isSeen;
    this.state = state;
    this.#note(event);
    for (const effect of effects) this.#perform(effect, event, isRefused);
    const isEnding = (before === 'open' || before === 'detached') && /draining|closed/.test(this.phase);
    if (this.phase === 'draining') this.#judgeDrain(types.includes('closeRoute'));
    const isClosing = before !== 'closed' && this.phase === 'closed';
    run.expect('closeRoute', types.filter((type) => type === 'closeRoute').length, Number(isClosing));
    run.expect('subscribers see it', this.#isSeen, this.priority !== undefined && !this.isInvisible);
    const timers = { open: [], closed: [], detached: ['resumptionTimeout'], draining: ['drainTimeout'] };
    run.expect<string[]>('the timers', this.#timers, timers[this.phase]);
    run.expect('deliverQueue', types.includes('deliverQueue'), before === 'detached' && this.phase === 'open');
    run.expect('redistributeQueue', types.includes('redistributeQueue'), isEnding && this.#management !== 'none');
    if (isAnsweredHere || (isEnding && isReading && wasSeen))
      run.check(!types.includes('echoUnavailable') && 'the client does not read its own unavailable presence');
    if (isClosing && isReading)
      run.check(this.rooms.some(({ isBelieved }) => isBelieved) && 'the route closes before the goodbye of a room');
    // `answer` judges an error, since only it knows whether a leave was lost.
    if (!['timer.expired', 'resource.replaced', 'room.refused'].includes(event.type))
      run.check(types.includes('speakForRoom') && 'the server speaks for a room that still has time');
    this.onStep?.(event, effects);
    return types;
  }

  /** What an event means by the specification. */
  #note(event: ResourceEvent): void {
    const { type } = event;
    if (type === 'presence.available') this.priority = event.priority;
    else if (type === 'presence.invisible') this.isInvisible = true;
    // Who becomes visible again begins anew (XEP-0186 §3.2).
    else if (type === 'presence.visible' && this.isInvisible) [this.isInvisible, this.priority] = [false, undefined];
    else if (type === 'acks.enabled' && this.#management === 'none') this.#management = 'acks';
    else if (type === 'resumption.enabled') this.#management = 'resumption';
    else if (type === 'session.resumed') this.phase = 'open';
    else if (type === 'timer.expired' || type === 'resource.replaced') this.phase = 'closed';
    else if (type === 'stream.ended') this.phase = /open|draining/.test(this.phase) ? 'draining' : 'closed';
    else if (type === 'stream.lost')
      this.phase = /open|detached/.test(this.phase) && this.#management === 'resumption' ? 'detached' : 'closed';
    if (type === 'presence.unavailable' || /draining|closed/.test(this.phase)) this.priority = undefined;
  }

  #perform(effect: ResourceEffect, event: ResourceEvent, isRefused: boolean): void {
    const { type } = effect;
    if (type === 'broadcastUnavailable') this.#run.check(!this.#isSeen && 'subscribers are told twice that it is gone');
    if (type === 'broadcastAvailable' || type === 'broadcastUnavailable') this.#isSeen = type === 'broadcastAvailable';
    if (type === 'startTimer') this.#timers.push(effect.timer);
    if (type === 'cancelTimer') this.#timers = this.#timers.filter((timer) => timer !== effect.timer);
    const room = this.rooms.find(({ name }) => 'room' in effect && name === effect.room);
    if (room === undefined) return;
    const session = this.#session;
    const isLost = this.#isLinkDown && room.answers.length === 0 && !event.type.startsWith('room.');
    if (type === 'deliverAnswer' && event.type !== 'room.refused') room.isBelieved = event.type === 'room.entered';
    else if (type === 'speakForRoom') room.isBelieved = false;
    else if (type === 'routePresence' && event.type === 'directed.available') {
      const last = room.answers.at(-1)?.type;
      room.isCrossed ||= last === 'room.refused' || last === 'removal';
      const isInDoubt = isLost && !room.isInside;
      if (isInDoubt) room.answers.push({ type: 'lostJoin', session });
      room.isInside ||= !isRefused;
      // A join that has timed out may have arrived, and its welcome then crosses the error.
      room.isCrossed ||= isInDoubt && room.isInside;
      if (room.isInside || !isInDoubt)
        room.answers.push({ type: room.isInside ? 'room.entered' : 'room.refused', session });
    } else if (type !== 'deliverAnswer' && room.isInside) {
      room.isInside = false;
      room.answers.push({ type: isLost ? 'lostLeave' : 'room.left', session });
    }
  }

  /** A route drains for as long as an answer to this session is on its way, and no longer. */
  #judgeDrain(isClosed: boolean): void {
    const isOwed = ({ answers, isCrossed }: Room): boolean =>
      !isCrossed
      && answers.some(
        ({ type, session }) => (type === 'room.left' || type === 'lostLeave') && session === this.#session,
      );
    const isSettled = ({ answers }: Room): boolean => answers.length === 0;
    if (isClosed) this.phase = 'closed';
    if (isClosed)
      this.#run.check(this.rooms.some(isOwed) && 'the route does not wait for a goodbye that is on its way');
    else this.#run.check(this.rooms.every(isSettled) && 'the route waits for nothing');
  }

  /** @param isCrossed the client has just changed its status there */
  #remove(room: Room, isCrossed: boolean): void {
    this.#run.say(`${room.name} removes ${this.name}`);
    room.isInside = false;
    room.answers.push({ type: 'removal', session: this.#session });
    if (isCrossed && this.phase === 'open') this.take({ type: 'directed.available', room: room.name });
  }

  #bindAgain(): void {
    this.#run.say(`${this.name} is bound again`);
    // A program forgets the former state when no more answers are to be expected.
    const isRecent = this.rooms.some(({ answers }) => answers.length > 0);
    this.state = this.#machines.initialResource(isRecent ? this.state : undefined);
    [this.phase, this.#management, this.isInvisible] = ['open', 'none', false];
    this.#session += 1;
    for (const room of this.rooms) {
      room.isBelieved = false;
      room.isCrossed &&= isRecent;
    }
  }
}

export const resourceSaysGoodbye = decision({
  number: 'T2',
  name: 'an embedded resource closes its route after its goodbyes, and no later',
  statement:
    'A route closes when its session has ended and each room has said goodbye to this session, or at its deadline, '
    + 'when the server speaks for the rooms. The server also speaks for a room if a leave is lost. A client that reads '
    + 'has its own goodbye first. Subscribers see what it has last said, what it has not acknowledged is routed '
    + 'again, and no room that can be reached keeps it as an occupant.',
  unless:
    'a request to a room crosses its refusal, its time-out or a removal; then the route may close earlier. No presence '
    + 'to a room and no new session come between a lost stanza and its error',
  spec: ['RFC 6121 §4.5.2', 'XEP-0045 §7.14', 'XEP-0198 §5', 'DESIGN D5'],
  histories: 100,
  exports: ['initialResource', 'stepResource'],
  judge(run, machines) {
    for (let count = 0; count < 3; count += 1) {
      const login = new Login(run, machines, `client ${count + 1}`);
      for (const random of run.steps(30)) login.act(random);
      login.take({ type: 'stream.ended' });
      for (const room of login.rooms) while (room.answers.length > 0) login.answer(room);
      run.check(login.rooms.some(({ isInside }) => isInside) && 'a room keeps an occupant who has gone');
    }
  },
});
