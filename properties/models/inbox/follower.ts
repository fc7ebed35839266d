/** Plays the rules of machines/inbox beside the reference. It is their host in the walks, and the two must have the
 *  same effects at each event. @module */
import { acceptAgain, acceptMessage, acceptStanza, takeArchived } from '../../../machines/inbox/accept.ts';
import { RangeSet } from '../../../machines/inbox/range-set.ts';
import * as receipts from '../../../machines/inbox/receipts.ts';
import * as sessions from '../../../machines/inbox/sessions.ts';
import { settle } from '../../../machines/inbox/settle.ts';
import { Entry, Inbox } from '../../../machines/inbox/state.ts';
import type { Copy, Ports, Reader, Save, Session } from '../../../machines/inbox/state.ts';
import { expireInbox, isIdle, loseText, takeSaved, takeTexts } from '../../../machines/inbox/storage.ts';
import { whetherToBare, whetherToFull } from '../../../machines/whether.ts';
import { rangesOf } from '../../../machines/inbox/ranges.ts';
import type { Ranges } from '../../../machines/inbox/ranges.ts';
import { Failure } from './judge.ts';
import { NAMES, PAGE, WINDOW } from './reference/protocol.ts';
import type { AccountEvent, Effect, Event, Link, Loaded, Message, SessionEvent } from './reference/protocol.ts';
import type { Follower } from './world.ts';

const listOf = (ranges: Ranges): number[] => [...new RangeSet(ranges)];

class Text extends Entry {
  readonly #message: Message;

  constructor(message: Message, position = 0) {
    const { kind, room, from, to, isArchived } = message;
    const type = kind === 'signal' ? {} : ({ routingType: kind === 'headline' ? kind : 'chat' } as const);
    const traits = { isStorable: kind === 'chat', isForTheMoment: kind !== 'chat', hasCarbons: kind !== 'headline' };
    super({ ...type, ...traits, room }, [from], position === 0 ? to : undefined, isArchived);
    this.#message = message;
    this.position = position;
  }

  get message(): Message {
    return { ...this.#message, isArchived: this.isArchived };
  }
}

class Login implements Session {
  readonly id: number;
  readonly resourcepart: string;
  readonly hasCarbons: boolean;
  acks: boolean;
  link: Link = 'open';
  presence: number | null = null;
  denies: readonly string[] = [];
  /** The copies without a receipt, and how many of them lie before `<enabled/>`. */
  sent: Copy[] = [];
  uncounted = 0;
  readonly fetched = new Set<number>();

  constructor(bound: Extract<Event, { type: 'session.bound' }>) {
    [this.id, this.resourcepart, this.hasCarbons, this.acks] = [
      bound.session,
      bound.name,
      bound.hasCarbons,
      bound.acks,
    ];
  }

  get isDraining(): boolean {
    return this.link === 'draining' || this.link === 'ended';
  }
  get isClosed(): boolean {
    return this.link === 'ended';
  }
  get isDetached(): boolean {
    return this.link === 'detached';
  }
  get isStalled(): boolean {
    return this.link === 'stalled';
  }
  get isAvailable(): boolean {
    return this.presence !== null;
  }
  get priority(): number {
    return this.presence ?? 0;
  }
  get hasOptedOut(): boolean {
    return this.priority < 0;
  }
}

class Host implements Ports {
  readonly limits: Ports['limits'];
  effects: Effect[] = [];
  #inbox: Inbox | undefined;
  /** The messages that wait while the ledger is loading. */
  #arrivals: Message[] | undefined;
  readonly #readers = new Map<Session, Reader>();
  readonly #shared = new Map<number, number>();
  /** The timers that run, by their subjects. */
  readonly #timers = new Map<object, Set<string>>();
  #save: Save | undefined;

  constructor(limit: number) {
    this.limits = { waiting: limit, names: NAMES, page: PAGE, setsAside: true };
  }

  canWrite(login: Login): boolean {
    return login.link === 'open' && login.sent.length + (this.#readers.get(login)?.uncounted.length ?? 0) < WINDOW;
  }
  canCatchUp(): boolean {
    return true;
  }
  left(): void {}
  filterOf({ denies }: Login): ReturnType<Ports['filterOf']> {
    return denies.length === 0 ? undefined : ({ senders: [from = ''] }) => !denies.includes(from);
  }
  isCopiedTo({ id, hasCarbons }: Login, { message: { room, occupants, kind } }: Text): boolean {
    return room === 'event' ? occupants?.includes(id) === true : hasCarbons && kind !== 'headline';
  }
  write(copy: Copy): void {
    const [login, { message }] = [copy.reader.session as Login, copy.entry as Text];
    login.sent.push(copy);
    this.effects.push({ type: login.fetched.has(copy.position) ? 'skip' : 'write', session: login.id, message });
  }
  read(_: Inbox, positions: RangeSet): void {
    this.effects.push({ type: 'read', positions: [...positions] });
  }
  save(_: Inbox, save: Save): void {
    const { head, open, aside, had } = (this.#save = save).ledger;
    const names = had.map(([name, positions]) => [name, listOf(positions)] as const);
    const ledger = { head, open: listOf(open), aside: listOf(aside), had: names };
    const texts = save.entries.map((entry) => [entry.position, (entry as Text).message] as const);
    this.effects.push({ type: 'save', ledger, texts, lasting: listOf(save.lasting) });
  }
  secured({ message }: Text): void {
    this.effects.push({ type: 'safe', message });
  }
  returnToSender({ message }: Text): void {
    this.effects.push({ type: 'bounce', message, reason: 'store' });
  }
  gaveUp(_: Inbox, positions: RangeSet): void {
    for (const p of positions) this.effects.push({ type: 'give-up', p });
  }
  forgot(_: Inbox, name: string): void {
    this.effects.push({ type: 'forget', name });
  }
  startTimer(subject: object, timer: string): void {
    this.#timers.getOrInsert(subject, new Set()).add(timer);
  }
  cancelTimer(subject: object, timer: string): boolean {
    return this.#timers.get(subject)?.delete(timer) === true;
  }

  step(event: Event): readonly Effect[] {
    this.effects = [];
    if (this.#inbox === undefined) this.#takeWhileAbsent(event);
    else if (event.type === 'session.bound' || !('session' in event)) this.#takeAccountEvent(this.#inbox, event);
    else {
      const login = this.#readers.keys().find((each) => (each as Login).id === event.session) as Login;
      this.#takeSessionEvent(this.#readers.get(login) as Reader, login, event);
    }
    if (this.#inbox !== undefined) settle(this.#inbox);
    return this.effects;
  }

  /** An account that is not in memory has no rules but the store's. */
  #takeWhileAbsent(event: Event): unknown {
    const { effects } = this;
    if (event.type === 'erasure.begun') return effects.push({ type: 'erase', id: event.id });
    if (event.type === 'append.answered') return this.#takeAppended(event);
    if (event.type === 'load.answered') return event.reply ? this.#load(event.reply) : effects.push({ type: 'load' });
    if (event.type === 'login.begun' && this.#arrivals === undefined) effects.push({ type: 'load' });
    if (event.type === 'login.begun') return (this.#arrivals ??= []);
    if (event.type !== 'message.accepted') return;
    if (this.#arrivals !== undefined) return this.#arrivals.push(event.message);
    return event.message.kind === 'chat' && effects.push({ type: 'append', message: event.message });
  }

  #takeAppended({ message, reply }: Extract<Event, { type: 'append.answered' }>): void {
    const reason = reply ? 'limit' : 'store';
    this.effects.push(reply === 'stored' ? { type: 'safe', message } : { type: 'bounce', message, reason });
  }

  #load({ ledger, open, events, invitations }: Loaded): void {
    const had = ledger.had.map(([name, positions]) => [name, rangesOf(positions)] as const);
    const [head, aside] = [Math.max(ledger.head, ...open), rangesOf(ledger.aside)];
    const unreceived = { open: rangesOf(open), events: rangesOf(events), invitations: rangesOf(invitations) };
    this.#inbox = new Inbox(this, { head, aside, had, ...unreceived });
    for (const message of this.#arrivals ?? []) this.#accept(this.#inbox, message);
    this.#arrivals = undefined;
  }

  #accept(inbox: Inbox, message: Message): unknown {
    const [{ from, to, kind, isArchived, key = -1 }, text] = [message, new Text(message)];
    const live = ([...this.#readers.keys()] as Login[]).filter(({ isDraining }) => !isDraining);
    const [named, first] = [live.find(({ resourcepart }) => resourcepart === to), this.#shared.get(key)];
    if (first !== undefined) return named && acceptAgain(this.#readers.get(named) as Reader, first, text);
    const type = kind === 'headline' ? kind : 'chat';
    const reachAmong = (some: readonly Login[]) =>
      to === undefined ? whetherToBare(type, some) : whetherToFull(type, named, some);
    const [unscreened, reach] = [reachAmong(live), reachAmong(live.filter(({ denies }) => !denies.includes(from)))];
    if (unscreened.reach === 'drop' && to !== undefined) return;
    if (reach.reach !== unscreened.reach || named?.denies.includes(from))
      return this.effects.push({ type: 'bounce', message, reason: 'list' });
    if (!acceptMessage(inbox, text, reach)) return this.effects.push({ type: 'bounce', message, reason: 'limit' });
    if (isArchived) this.effects.push({ type: 'archive', p: text.position, message });
    if (message.key === undefined) return;
    this.#shared.set(key, text.position);
    inbox.shared.add(text.position);
  }

  #takeAccountEvent(inbox: Inbox, event: AccountEvent): unknown {
    const matching = (id: number): number[] =>
      [...inbox.entries].flatMap(([p, entry]) => ((entry as Text).message.id === id ? p : []));
    switch (event.type) {
      case 'message.accepted':
        return this.#accept(inbox, event.message);
      case 'session.bound': {
        const login = new Login(event);
        return this.#readers.set(login, sessions.bindReader(sessions.addReader(inbox, login, !event.acks)));
      }
      case 'shared.expired':
        inbox.shared.delete(this.#shared.get(event.key) ?? 0);
        return this.#shared.delete(event.key);
      case 'erasure.begun':
        for (const p of matching(event.id)) loseText(inbox, p);
        return this.effects.push({ type: 'erase', id: event.id });
      case 'erase.answered':
        return [...(event.reply ?? []), ...matching(event.id)].forEach((p) => loseText(inbox, p));
      case 'save.due':
      case 'read.late':
      case 'retry.due': {
        const timers = { 'save.due': 'saveDelay', 'read.late': 'readTimeout', 'retry.due': 'storeRetry' } as const;
        return this.cancelTimer(inbox, timers[event.type]) && expireInbox(inbox, timers[event.type]);
      }
      case 'memory.short':
        if (isIdle(inbox)) this.#shared.clear();
        return isIdle(inbox) && (this.#inbox = undefined);
      case 'append.answered':
        return this.#takeAppended(event);
      case 'archive.answered':
        return takeArchived(inbox, inbox.entries.get(event.p) as Entry, event.reply === true);
      case 'save.answered':
        return takeSaved(inbox, this.#save as Save, event.reply === true);
      case 'read.answered': {
        const found = event.reply && [...event.reply].map(([p, message]) => new Text(message, p));
        return takeTexts(inbox, new RangeSet(rangesOf(event.positions)), found);
      }
    }
  }

  #changeLink(reader: Reader, login: Login, link: Link): void {
    const isRoom = [login.link, link].every((each) => each === 'open' || each === 'full');
    login.link = link;
    if (!isRoom) sessions.noteSessionChanged(reader);
  }

  #acknowledge(reader: Reader, login: Login, count: number): void {
    receipts.trust(reader);
    login.sent.splice(0, count).forEach(receipts.acknowledgeCopy);
    login.uncounted = 0;
  }

  #takeSessionEvent(reader: Reader, login: Login, event: SessionEvent): unknown {
    switch (event.type) {
      case 'signal.accepted':
        return acceptStanza(reader, new Text(event.message));
      case 'presence.changed':
        login.presence = event.priority;
        return sessions.noteSessionChanged(reader);
      case 'list.changed':
        return String(login.denies) !== String((login.denies = event.denies)) && sessions.noteFilterChanged(reader);
      case 'link.changed':
        return this.#changeLink(reader, login, event.link);
      case 'client.left':
        this.#acknowledge(reader, login, login.acks ? login.uncounted : Infinity);
        return this.#changeLink(reader, login, event.link);
      case 'socket.closed':
        this.#readers.delete(login);
        return sessions.closeReader(reader, event.isSilent);
      case 'copies.confirmed':
        return login.sent.splice(0, event.count).forEach(receipts.confirmCopy);
      case 'copies.acknowledged':
        return this.#acknowledge(reader, login, login.uncounted + event.count);
      case 'acks.enabled':
        return ([login.acks, login.uncounted] = [true, login.sent.length]);
      case 'client.heard':
        if (!login.acks) receipts.endLogin(reader);
        return receipts.noteSignOfLife(reader);
      case 'login.expired':
        return receipts.endLogin(reader);
      case 'login.deaf':
        if (reader.login !== undefined) login.sent = [];
        return sessions.repeatLogin(reader);
      case 'wait.ended':
      case 'margin.passed': {
        const timer = event.type === 'wait.ended' ? 'offlineWait' : 'margin';
        return this.cancelTimer(reader, timer) && sessions.expireReader(reader, timer);
      }
      case 'fetch.requested':
        return this.effects.push({ type: 'list', session: login.id, positions: [...sessions.beginFetching(reader)] });
      case 'fetch.removed':
        return receipts.removeFetched(reader, event.positions);
      case 'archive.fetched':
        return event.positions.forEach((p) => login.fetched.add(p));
    }
  }
}

/** The effects of a step in a form that doesn't depend on the order of those that have none. */
function linesOf(effects: readonly Effect[]): string {
  const lines = effects.map((effect) => {
    if (effect.type === 'write' || effect.type === 'skip')
      return `${effect.type} ${effect.message.id} to ${effect.session}`;
    if (effect.type === 'safe') return `safe ${effect.message.id}`;
    if (effect.type !== 'save') return JSON.stringify(effect);
    return JSON.stringify({ ...effect, texts: effect.texts.map(([p]) => p).sort() });
  });
  const isWrite = (line: string): boolean => /^(write|skip)/.test(line);
  return [...lines.filter(isWrite), ...lines.filter((line) => !isWrite(line)).sort()].join('; ');
}

export function follow(limit: number): Follower {
  const host = new Host(limit);
  return (event, effects, onLine) => {
    const [own, expected] = [linesOf(host.step(event)), linesOf(effects)];
    if (own === expected) return;
    onLine?.(`  but the machines: ${own || 'nothing'}`);
    throw new Failure('the machines differ from the reference');
  };
}
