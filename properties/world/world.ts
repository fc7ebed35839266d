/** The real core in a simulated world: clients without sockets, a store that answers when told to, no
 *  clock but the one that counts steps. Nothing here is asynchronous: a history has one outcome. @module */
import type { Element } from 'ltx';
import type { BareJid } from '../../machines/vocabulary.ts';
import { defaultConfig } from '../../src/core/config.ts';
import type { CoreConfig } from '../../src/core/config.ts';
import type { Effect } from '../../src/core/effect.ts';
import { standardFeatures } from '../../src/core/features/all.ts';
import { isOrder } from '../../src/core/input.ts';
import type { AnyOrder, Channel, Input, StreamId } from '../../src/core/input.ts';
import type { Fate, Transition } from '../../src/core/kernel/observer.ts';
import { createCore } from '../../src/core/server.ts';
import type { Core } from '../../src/core/server.ts';
import type { TraceStep } from '../../src/core/traces/trace.ts';
import { deedOf, NAMES, labelsOf } from '../arbitrary/history.ts';
import type { Act, Actor, AnyDeed, History } from '../arbitrary/history.ts';
import { Client } from './client.ts';
import { contentsOf, Refusal } from './contents.ts';
import { NodeWatch } from './node-watch.ts';
import { stanzasAtNodes } from './node-stanzas.ts';
import { parse } from './parse.ts';
import type { Run, SentMessage, Session, Shown } from './run.ts';
import { stanzaOf } from './stanza.ts';

const channel: Channel = { secure: true, startTls: false, tlsRequired: true, mechanisms: ['PLAIN'], channelBindings: [] };
const header = { wellNamed: true, xmlns: 'jabber:client', to: 'localhost', version: '1.0' };

/** What of its configuration a theorem wants to be other than usual. */
export type Wanted = Pick<CoreConfig, 'archive' | 'pubsub'> & Partial<Pick<CoreConfig, 'directedLimit'>>;

/** Which core is looked at, or what stands in for it. */
export type CoreMaker = (wanted?: Wanted) => Core;

type Told = Input | AnyOrder;

const ACCOUNTS = NAMES.map((name) => `${name}@localhost` as BareJid);

/** The core that this project ships. */
export const realCore: CoreMaker = (wanted) => createCore({ domain: 'localhost', ...defaultConfig, secret: 'what nobody outside this run knows', ...wanted }, standardFeatures);

/** Told of each step of a history: an act, or an end of it that follows by itself. */
export type StepListener = (step: TraceStep) => void;

/** Plays a history to its end: the store answers everything, all sessions close, the last one last.
 *  @param onStep hears what the machines did in each step, and what each session heard; costs nothing when left out
 *  @example
 *  play(history).sessions.map(({ heard }) => heard.length) */
export function play(history: History, makeCore: CoreMaker = realCore, onStep?: StepListener, wanted: Wanted = {}): Run {
  return new World(makeCore(wanted), onStep, wanted).play(history);
}

class World {
  readonly #core: Core;
  readonly #onStep: StepListener | undefined;
  readonly #contents = contentsOf(ACCOUNTS);
  readonly #requests: Extract<Effect, { type: 'store' }>[] = [];
  readonly #sessions: Client[] = [];
  #streams = 0;
  readonly #live = new Map<string, Client>();
  readonly #byStream = new Map<StreamId, Client>();
  readonly #fates: Fate[] = [];
  readonly #messages: SentMessage[] = [];
  #transitions: Transition[] = [];
  readonly #told: (readonly Shown[])[] = [];
  /** Of the step at hand. */
  #shown: Shown[] = [];
  #isHeld = false;
  #at = 0;
  /** The times for the return of clients. */
  readonly #timers = new Set<string>();
  readonly #departures: string[] = [];
  /** What clients say to what they have heard, once the step is over. */
  readonly #answers: (() => void)[] = [];
  readonly #hasArchives: boolean;
  readonly #tooEarly: string[] = [];
  /** Where people may publish. */
  readonly #watch: NodeWatch | undefined;

  constructor(core: Core, onStep: StepListener | undefined, { archive, pubsub }: Wanted) {
    this.#core = core;
    this.#onStep = onStep;
    this.#hasArchives = archive !== undefined;
    this.#watch = pubsub && new NodeWatch(this.#contents, () => this.#live.values());
    core.observe({
      onFate: (fate) => this.#settle(fate),
      ...(onStep && { onTransition: (transition: Transition) => void this.#transitions.push(transition) }),
    });
  }

  play(history: History): Run {
    const labels = this.#onStep === undefined ? [] : labelsOf(history);
    history.forEach((act, index) => this.#tell(labels[index] ?? '', () => this.#act(act)));
    this.#tell('the store answers everything', () => this.#answer(Infinity));
    if (this.#timers.size > 0) this.#tell('time passes, and nobody can come back any more', () => this.#wait());
    const readers = this.#hasArchives ? this.#readAll() : undefined;
    const last = [...this.#live.values()].at(-1);
    for (const session of [...this.#live.values()]) if (session !== last) this.#leave(session);
    const heardByLast = last && { ...last, heard: [...last.heard] };
    if (last !== undefined) this.#leave(last);
    return { sessions: this.#sessions, last: heardByLast, fates: this.#fates, messages: this.#messages, steps: this.#told, ...(readers && { archived: { readers, tooEarly: this.#tooEarly } }), ...(this.#watch && { published: this.#watch }), census: this.#core.census() };
  }

  /** Does something, and tells of it as one step; also of a step that fails half-way. */
  #tell(label: string, act: () => void): void {
    try {
      act();
      this.#watch?.settle();
    } finally {
      this.#told.push(this.#shown.filter(({ to }) => to !== 'fate'));
      this.#onStep?.({ step: this.#told.length, label, transitions: this.#transitions, shown: this.#shown });
      this.#transitions = [];
      this.#shown = [];
    }
  }

  /** Whoever is there reads its archive; where nobody is, somebody comes and does. */
  #readAll(): readonly Session[] {
    for (const name of NAMES) {
      const isThere = [...this.#live.values()].some(({ jid }) => jid.startsWith(`${name}@`));
      if (!isThere && this.#messages.some(({ by, to }) => by.startsWith(name) || to.startsWith(name))) this.#tell(`${name}/late connects`, () => this.#connect({ name, resource: 'late' }));
    }
    for (const session of this.#live.values()) this.#tell(`${session.jid.replace('@localhost', '')} reads its archive`, () => this.#say(session, session.read()));
    return [...this.#live.values()].map(({ jid, heard, readings }) => ({ jid, heard: [...heard], readings: [...readings] }));
  }

  #act(act: Act): void {
    const { by } = act;
    const deed = deedOf(act);
    if (deed.do === 'hold') this.#isHeld = true;
    else if (deed.do === 'wait') this.#wait();
    else if (deed.do === 'answer') this.#answer(deed.requests === 'all' ? Infinity : deed.requests);
    else {
      const session = this.#live.get(`${by.name}@localhost/${by.resource}`);
      if (session === undefined) this.#connect(by);
      else if (session.isAway) this.#resume(session);
      else this.#do(session, deed);
    }
  }

  #leave(session: Client): void {
    this.#tell(`${session.jid.replace('@localhost', '')} closes its stream`, () => this.#end(session));
  }

  #settle(fate: Fate): void {
    this.#fates.push(fate);
    if (this.#onStep === undefined) return;
    const { type, id = '', from, to, fate: what, routes, rule } = fate;
    const detail = routes === undefined ? rule : routes.join(', ');
    this.#shown.push({ to: 'fate', what: `${type} message ${id} from ${from ?? 'the server'} to ${to}: ${what}${detail === undefined ? '' : ` (${detail})`}` });
  }

  #do(session: Client, deed: AnyDeed): void {
    switch (deed.do) {
      case 'close': return this.#end(session);
      case 'cut':
        session.isAway = session.canReturn;
        if (!session.isAway) this.#live.delete(session.jid);
        return this.#feed({ type: 'stream.lost', stream: session.stream });
      case 'share': return this.#feed({ type: 'groups.changed', groups: { household: deed.members } });
      case 'renew': return this.#renew(session.jid.slice(0, session.jid.indexOf('/')) as BareJid);
      case 'enable': return this.#write(session, session.enable());
      case 'acknowledge': return this.#write(session, session.ack);
      case 'read': return this.#say(session, session.read());
      default:
        if (deed.do === 'message') this.#messages.push({ by: session.jid, to: deed.to, type: deed.type, ...(deed.isTyping === true && { isTyping: true }) });
        for (const stanza of this.#stanzasOf(session, deed)) this.#say(session, stanza);
    }
  }

  #renew(account: BareJid): void {
    for (const jid of this.#live.keys()) if (jid.startsWith(`${account}/`)) this.#live.delete(jid);
    this.#feed({ type: 'account.removing', account });
    // For a while after a removal, a successor is not given the resources that it asks for.
    for (const timer of this.#departures.splice(0)) this.#feed({ type: 'timer.fired', timer });
    this.#contents.add(account);
    this.#feed({ type: 'groups.changed' });
  }

  #stanzasOf(session: Client, deed: AnyDeed): readonly string[] {
    const stanzas = this.#watch && stanzasAtNodes(deed, session.jid, this.#watch.of(session));
    this.#watch?.begin(session, deed);
    return stanzas ?? stanzaOf(deed, this.#messages.length);
  }

  /** A log-in needs the store; one that was slow answers first. */
  #connect({ name, resource }: Actor): void {
    this.#answer(Infinity);
    const session = new Client(`${name}@localhost/${resource}`, this.#nextStream());
    this.#sessions.push(session);
    this.#live.set(session.jid, session);
    this.#open(session);
    this.#say(session, `<iq id="b" type="set"><bind xmlns="urn:ietf:params:xml:ns:xmpp-bind"><resource>${resource}</resource></bind></iq>`);
    session.heard.length = 0;
    // How a stream is negotiated is in the transitions.
    this.#shown = this.#shown.filter(({ to }) => to !== session.jid);
  }

  #nextStream(): StreamId {
    this.#streams += 1;
    return `s${this.#streams - 1}`;
  }

  #open(session: Client): void {
    const { stream, jid } = session;
    this.#byStream.set(stream, session);
    const entropy = stream.padEnd(32, '-');
    this.#feed({ type: 'stream.opened', stream, channel });
    this.#feed({ type: 'stream.header', stream, header, entropy });
    this.#write(session, ['<auth xmlns="urn:ietf:params:xml:ns:xmpp-sasl" mechanism="PLAIN"/>']);
    this.#feed({ type: 'sasl.succeeded', stream, account: jid.slice(0, jid.indexOf('/')) as BareJid });
    this.#feed({ type: 'stream.header', stream, header, entropy });
  }

  /** Comes back to its session over another stream. */
  #resume(session: Client): void {
    this.#answer(Infinity);
    session.stream = this.#nextStream();
    session.isAway = false;
    this.#open(session);
    this.#write(session, [session.resume]);
  }

  /** Whoever is away has no session to come back to. */
  #wait(): void {
    this.#answer(Infinity);
    for (const timer of this.#timers) this.#feed({ type: 'timer.fired', timer });
    this.#timers.clear();
    for (const session of this.#live.values()) if (session.isAway) this.#live.delete(session.jid);
  }

  #end(session: Client): void {
    this.#live.delete(session.jid);
    // Or what it has heard would come again.
    this.#write(session, session.ack);
    this.#feed({ type: 'stream.ended', stream: session.stream });
  }

  #say(session: Client, xml: string): void {
    session.keep(xml);
    this.#write(session, [xml]);
  }

  #write({ stream }: Client, all: readonly string[]): void {
    for (const xml of all) this.#feed({ type: 'stream.element', stream, element: parse(xml) });
  }

  #answer(requests: number): void {
    if (requests === Infinity) this.#isHeld = false;
    for (let count = 0; count < requests; count += 1) if (!this.#answerOne()) return;
  }

  #answerOne(): boolean {
    const next = this.#requests.shift();
    if (next === undefined) return false;
    const isGone = next.after !== undefined && this.#byStream.get(next.after)?.heard.at(-1) === 'closed';
    const answer = isGone ? { type: 'store.failed', request: next.request } as const : this.#perform(next);
    this.#watch?.answer();
    this.#step(answer);
    if (isGone && next.after !== undefined) this.#step({ type: 'stream.lost', stream: next.after });
    return true;
  }

  #perform({ request, operation }: Extract<Effect, { type: 'store' }>): Input {
    try {
      return { type: 'store.replied', request, reply: this.#contents.perform(operation) };
    } catch (error) {
      if (error instanceof Refusal) return { type: 'store.failed', request };
      throw error;
    }
  }

  #feed(input: Told): void {
    this.#step(input);
    while (!this.#isHeld && this.#answerOne());
  }

  /** One step, and then what clients say to that. */
  #step(input: Told): void {
    this.#stepOnce(input);
    for (let answer = this.#answers.shift(); answer !== undefined; answer = this.#answers.shift()) answer();
  }

  #stepOnce(input: Told): void {
    this.#at += 1;
    const effects = isOrder(input) ? this.#core.order?.(input, this.#at) ?? [] : this.#core.step(input, this.#at);
    this.#watch?.ask(effects.filter(({ type }) => type === 'store').length);
    for (const effect of effects) {
      if (effect.type === 'store') this.#requests.push(effect);
      else if (effect.type === 'report') throw effect.error;
      else if (effect.type === 'startTimer' && effect.timer.startsWith('session ')) this.#timers.add(effect.timer);
      else if (effect.type === 'startTimer' && effect.timer.startsWith('departed ')) this.#departures.push(effect.timer);
      else if (effect.type === 'cancelTimer') this.#timers.delete(effect.timer);
      else if (effect.type === 'close') this.#hear(effect.stream, 'closed', '</stream:stream>');
      else if (effect.type === 'send') this.#hear(effect.stream, elementOf(effect.xml), effect.xml);
    }
  }

  #hear(stream: StreamId, item: Element | 'closed', what: string): void {
    const session = this.#byStream.get(stream);
    // A stream that has lost the session to another one is nobody's.
    if (session?.stream !== stream) return;
    this.#shown.push({ to: session.jid, what });
    if (this.#hasArchives) this.#tooEarly.push(...this.#unknownIn(what));
    this.#watch?.hear(session, item, what);
    const answers = session.hear(item);
    if (answers.length > 0) this.#answers.push(() => this.#write(session, answers));
  }

  /** Identifiers in a stanza that the archive doesn't have. */
  #unknownIn(xml: string): readonly string[] {
    return (xml.match(/<stanza-id[^>]*>/g) ?? []).filter((mark) => {
      const owner = / by="([^"]*)"/.exec(mark)?.[1] as BareJid;
      const number = Number.parseInt(/ id="([^"-]*)/.exec(mark)?.[1] ?? '', 36);
      return !this.#contents.archive(owner).some(({ id }) => id === number);
    });
  }
}

function elementOf(xml: string): Element {
  return parse(xml.replace(/^<(stream:\w+)/, '<$1 xmlns:stream="http://etherx.jabber.org/streams"'));
}
