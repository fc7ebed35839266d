/** A server around `stepAccount` in simulated time, which makes one mistake of an embedder if it is told to. It has no
 *  rosters, rooms or directed presence. @module */
import { includes } from '../../../../machines/inbox/ranges.ts';
import { parse } from 'ltx';
import type { Element } from 'ltx';
import { SimulatedClock } from 'xstate';
import { initialAccount, stepAccount } from '../../../../machines/index.ts';
import type { AccountEffect, AccountEvent, AccountLedger, AccountState } from '../../../../machines/index.ts';
import type { AccountStoredMessage } from '../../../../machines/index.ts';
import type { TestedClient, TestedServer } from '../../../../properties/index.ts';

/** By the part of `checkServer` that must refute them. */
export const mistakes = {
  'stored messages': [
    'a read deletes all',
    'a read gives a part of a page, and does not say so',
    'a read skips a message between two pages',
    'the ledger forgets who has had a message',
    'a save deletes all earlier messages',
    'a save deletes what is set aside',
    'a full store drops its oldest message',
    'a write during a read is lost',
  ],
  'stream management': [
    'an acknowledgement of some counts for all',
    'an acknowledgement empties the queue',
    'h counts as the number of a message',
    'a resumption repeats no message',
    'a resumption repeats no presence',
    'a resumption repeats no iq',
    'a resumption repeats backwards',
    'a resumption empties the queue',
    'what a resumption repeats counts as received',
  ],
  restarts: [
    'the store is only in memory',
    'the state is only in memory',
    'the state is saved only when the store is idle',
    'dead sessions stay connected',
    'sequences begin anew',
  ],
} as const;

export type Mistake = (typeof mistakes)[keyof typeof mistakes][number];
type Effect = AccountEffect<string>;
type Request = Extract<Effect, { request: number }>;
type Hear = (xml: string) => void;

interface User {
  state: AccountState<string>;
  rows: AccountStoredMessage<string>[];
  ledger: AccountLedger;
  requests: Request[];
  readonly timers: Map<string, number>;
}

interface Session {
  readonly id: string;
  readonly jid: string;
  readonly user: User;
  hear: Hear | undefined;
  isShown?: boolean;
  queue?: { readonly xml: string; readonly number: number | undefined }[];
  handled: number;
  acknowledged: number;
}

const SM = 'xmlns="urn:xmpp:sm:3"';
const EMPTY: AccountLedger = { head: 0, open: [], aside: [], had: [] };
const fresh = () => initialAccount<string>({ resumptionTimeout: 20_000 });
const errorFor = ({ name, attrs: { id, from, to = 'localhost' } }: Element): string =>
  `<${name} type="error" id="${id}" from="${to}" to="${from}"/>`;

export class AccountHost implements TestedServer {
  readonly offers = { offlineWaitMs: 3_000, resumptionMs: 20_000, setsAside: true };
  readonly #mistake: Mistake | undefined;
  readonly #users = new Map<string, User>();
  readonly #sessions = new Map<string, Session>();
  #clock = new SimulatedClock();
  #logins = 0;

  constructor(mistake?: Mistake) {
    this.#mistake = mistake;
  }

  connectUnbound = (account: string, hear: Hear): TestedClient => this.connect(account, hear);

  connect(jid: string, hear: Hear): TestedClient {
    const [[, resource], id] = [jid.split('/'), `s${(this.#logins += 1)}`];
    let session: Session = { id, jid, user: this.#userOf(jid), hear, handled: 0, acknowledged: 0 };
    if (resource !== undefined) {
      this.#sessions.set(id, session);
      this.#step(session.user, { type: 'resource.bound', session: id, resource });
    }
    return {
      send: (xml) => {
        if (xml.startsWith('</')) return this.#step(session.user, { type: 'stream.ended', session: session.id });
        const element = parse(xml);
        if (element.is('resume')) session = Object.assign(this.#sessions.get(element.attrs.previd!)!, { hear });
        this.#receive(session, element);
      },
      cut: () => {
        if (session.hear !== hear) return;
        session.hear = undefined;
        this.#step(session.user, { type: 'stream.lost', session: session.id });
      },
    };
  }

  /** The store answers only here. */
  advance(ms: number): void {
    this.#clock.increment(ms);
    for (const user of this.#users.values())
      while (user.requests.length > 0) this.#step(user, this.#answer(user, user.requests.shift()!));
  }

  restart(): void {
    this.#sessions.clear();
    this.#clock = new SimulatedClock();
    for (const user of this.#users.values()) {
      const wasBusy = user.requests.splice(0).length > 0;
      if (this.#does('the store is only in memory')) [user.rows, user.ledger] = [[], EMPTY];
      if (this.#does('sequences begin anew')) user.ledger = EMPTY;
      if (this.#does('dead sessions stay connected') && !wasBusy) continue;
      const isLost =
        this.#does('the state is only in memory')
        || (wasBusy && this.#does('the state is saved only when the store is idle'));
      if (isLost) user.state = fresh();
      this.#step(user, { type: 'server.restarted' });
    }
  }

  #does(mistake: Mistake): boolean {
    return this.#mistake === mistake;
  }

  #userOf(jid: string): User {
    const name = jid.replace(/@.*/, '');
    if (!this.#users.has(name))
      this.#users.set(name, { state: fresh(), rows: [], ledger: EMPTY, requests: [], timers: new Map() });
    return this.#users.get(name)!;
  }

  #receive(session: Session, element: Element): void {
    const [{ id, user }, { to, type, h }] = [session, element.attrs];
    if (element.is('r')) return session.hear?.(`<a ${SM} h="${session.handled}"/>`);
    if (element.is('a')) {
      this.#acknowledge(session, Number(h));
      if (this.#does('an acknowledgement empties the queue')) session.queue = [];
      return;
    }
    if (element.is('resume')) {
      this.#acknowledge(session, Number(h));
      this.#step(user, { type: 'session.resumed', session: id });
      if (this.#does('what a resumption repeats counts as received')) this.#confirm(session, session.queue);
      return;
    }
    if (element.is('enable')) {
      Object.assign(session, { queue: [], handled: 0 }).hear?.(`<enabled ${SM} id="${id}" resume="true"/>`);
      return this.#step(user, { type: 'resumption.enabled', session: id });
    }
    session.handled += 1;
    element.attrs.from = session.jid;
    const addressee = [...this.#sessions.values()].find(({ jid }) => jid === to);
    const priority = Number(element.getChildText('priority'));
    if (element.is('message')) this.#accept(element);
    else if (element.is('iq') && addressee !== undefined) this.#write(addressee, String(element));
    else if (element.getChild('query', 'jabber:iq:roster'))
      this.#write(session, `<iq type="result" id="${element.attrs.id}"/>`);
    else if (element.is('iq')) this.#write(session, errorFor(element));
    else if (to === undefined)
      this.#step(user, { type: type ? 'presence.unavailable' : 'presence.available', session: id, priority });
  }

  #accept(stanza: Element): void {
    const { from = '', to = '', type: messageType } = stanza.attrs;
    const [user, resource] = [this.#userOf(to), to.split('/')[1]];
    const isReading = user.state.sessions.length > 0 && user.requests.some(({ type }) => type !== 'saveLedger');
    if (this.#does('a write during a read is lost') && isReading) return;
    this.#step(user, { type: 'message.accepted', message: String(stanza), from, messageType, resource });
  }

  #acknowledge(session: Session, h: number): void {
    const all = [...session.queue!];
    const some = session.queue!.splice(0, h - session.acknowledged);
    session.acknowledged = h;
    if (some.length === 0) return;
    if (this.#does('an acknowledgement of some counts for all')) return this.#confirm(session, all);
    const isMisread = this.#does('h counts as the number of a message');
    this.#confirm(session, isMisread ? all.filter(({ number = 0 }) => number <= h) : some);
  }

  #confirm({ id, user }: Session, stanzas: Session['queue']): void {
    const upTo = stanzas?.findLast(({ number }) => number !== undefined)?.number;
    if (upTo !== undefined) this.#step(user, { type: 'messages.received', session: id, upTo });
  }

  #step(user: User, event: AccountEvent<string>): void {
    const { state, effects } = stepAccount(user.state, event);
    user.state = state;
    for (const effect of effects) {
      if ('request' in effect) user.requests.push(effect);
      else if ('session' in effect) this.#perform(this.#sessions.get(effect.session), effect);
      else if (effect.type === 'cancelTimer') this.#clock.clearTimeout(user.timers.get(effect.timer)!);
      else if (effect.type === 'startTimer') {
        const expire = () => this.#step(user, { type: 'timer.expired', timer: effect.timer });
        user.timers.set(effect.timer, this.#clock.setTimeout(expire, effect.delayMs));
      }
    }
    for (const effect of effects) if (effect.type === 'return') this.#accept(parse(errorFor(parse(effect.message))));
  }

  #perform(session: Session | undefined, effect: Effect): void {
    if (session === undefined) return;
    const { type } = effect;
    const others = [...this.#sessions.values()].filter(
      (it) => it !== session && it.user === session.user && it.isShown,
    );
    const show = ({ jid, isShown }: Session, to: Session): void =>
      this.#write(to, `<presence from="${jid}" to="${jid.split('/')[0]}"${isShown ? '' : ' type="unavailable"'}/>`);
    if (type === 'write') this.#write(session, effect.message, effect.number);
    else if (type === 'sendProbes') others.forEach((other) => show(other, session));
    else if (type === 'deliverQueue') this.#repeat(session);
    else if (type === 'closeRoute') {
      this.#sessions.delete(session.id);
      session.hear?.('</stream:stream>');
    } else if (/^(echo|broadcast)/.test(type)) {
      session.isShown = type.endsWith('Available');
      for (const to of type.startsWith('echo') ? [session] : others) show(session, to);
    }
  }

  #repeat({ id, hear, handled, queue = [] }: Session): void {
    hear?.(`<resumed ${SM} previd="${id}" h="${handled}"/>`);
    for (const { xml } of this.#does('a resumption repeats backwards') ? queue.toReversed() : queue)
      if (this.#mistake !== `a resumption repeats no ${parse(xml).name}`) hear?.(xml);
    if (this.#does('a resumption empties the queue')) queue.length = 0;
  }

  #write(session: Session, xml: string, number?: number): void {
    session.queue?.push({ xml, number });
    session.hear?.(xml);
  }

  #answer(user: User, effect: Request): AccountEvent<string> {
    const { type, request } = effect;
    if (type === 'loadLedger') {
      const { head, open, aside } = user.ledger;
      const forgetful = { ...EMPTY, head, open: [...open, ...aside] };
      const ledger = this.#does('the ledger forgets who has had a message') ? forgetful : user.ledger;
      return { type: 'ledger.loaded', request, ledger };
    }
    if (type === 'readTexts') {
      let messages = user.rows.filter(({ sequence }) => includes(effect.positions, sequence));
      if (this.#does('a read gives a part of a page, and does not say so')) messages = messages.slice(0, 50);
      if (this.#does('a read skips a message between two pages') && messages.length === 100) messages.pop();
      if (this.#does('a read deletes all')) user.rows = [];
      return { type: 'store.loaded', request, messages, more: false };
    }
    const { ledger, texts } = effect;
    const earlier = this.#does('a save deletes all earlier messages') ? [] : user.rows;
    const aside = this.#does('a save deletes what is set aside') ? [] : ledger.aside;
    user.ledger = ledger;
    user.rows = [...new Map([...earlier, ...texts].map((row) => [row.sequence, row])).values()]
      .filter(({ sequence }) => includes(ledger.open, sequence) || includes(aside, sequence))
      .sort((one, other) => one.sequence - other.sequence);
    if (this.#does('a full store drops its oldest message')) user.rows = user.rows.slice(-100);
    return { type: 'store.done', request };
  }
}
