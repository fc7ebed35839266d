/** Sees what a page may ask for, while one does: the last transitions of everybody, the last messages with what
 *  was decided about them, the stanzas of the sessions that are open on a page. Redacted as it comes in, bounded
 *  everywhere; while nobody looks it keeps only failures and stored messages. Not here: how it is kept (entries.ts,
 *  fates.ts), who may look (server.ts), what of it is sent (feed.ts). @module */
import type { Effect } from '../../core/effect.ts';
import type { AnyOrder, Input } from '../../core/input.ts';
import type { Broadcast } from '../../core/kernel/broadcast.ts';
import { tell } from '../../core/traces/recording.ts';
import type { Decision, Fate, Transition } from '../../core/kernel/observer.ts';
import type { Redaction } from '../../core/watching/redaction.ts';
import type { Core } from '../../core/server.ts';
import { wrapCore } from '../../core/traces/wrapper.ts';
import { inboxPlacesOf, isLedgerPlace, isOfInbox } from '../../core/watching/standing.ts';
import { inboxAtRest, inboxesOf, isOwed } from '../views/inbox.ts';
import type { Inbox } from '../views/inbox.ts';
import { Entries } from './entries.ts';
import type { Listener, Step } from './entries.ts';
import { Fates } from './fates.ts';
import type { FateLimits } from './fates.ts';
import { Opened } from './opened.ts';
import { Pace } from './pace.ts';
import type { PaceLimits } from './pace.ts';
import { Roll } from './roll.ts';
import type { Owner, RollLimits } from './roll.ts';
import { withoutSecrets } from '../data/guest-secrets.ts';
import { statePath } from '../data/sheets.ts';
import type { Described, Source, Told } from './source.ts';
import type { Subject } from './subject.ts';
import { TOO_LARGE } from '../../core/xml/reader.ts';
import type { Store } from '../../core/store/store.ts';
import type { MessageEntry } from './message-entry.ts';
import { StoreView } from './store-view.ts';
import type { StoreConfig } from './stored-account.ts';

/** How much is kept. */
export interface RecorderLimits extends RollLimits, FateLimits, PaceLimits {
  /** Entries of all subjects together. */
  readonly total: number;
  /** Characters of one stanza. */
  readonly stanza: number;
}

/** Some 30 MB at the most, with entries of the usual size.
 *  @example
 *  const limits = { ...recorderLimits, total: 10_000 };
 *  const config = { domain: 'capulet.lit', ...defaultConfig } as const;
 *  const recorder = new Recorder(createCore(config, standardFeatures), { keepBodies: false }, limits);
 *  recorder.isLooking; // false */
export const recorderLimits: RecorderLimits = { subjects: 20_000, ended: 500, entries: 200, total: 50_000, fates: 1_000, stanza: 4_000, id: 200, entriesAtOnce: 200, fatesAtOnce: 1_000, stretchMs: 250 };

/** So many inboxes and messages are read for each count, on average: with more, the inboxes are read less often. */
const inboxShare = 5_000;

/** Makes a core that can be looked at.
 *  @example
 *  const config = { domain: 'capulet.lit', ...defaultConfig } as const;
 *  const recorder = new Recorder(createCore(config, standardFeatures), { keepBodies: false });
 *  // Whoever drives the core drives this one instead.
 *  recorder.core.step({ type: 'server.stopping' }, Date.now());
 *  recorder.isLooking; // false */
export class Recorder {
  /** Does what the core inside does. */
  readonly core: Core;
  /** Whom it has seen.
   *  @internal */
  roll: Roll;
  /** How many stanzas wait for whom, when it was last counted.
   *  @internal */
  waiting: ReadonlyMap<Subject, number> = new Map();
  /** The inboxes that were not at rest then, by bare JID.
   *  @internal */
  inboxes: ReadonlyMap<string, Inbox> = new Map();
  /** Machines that are looked at beside those of the core.
   *  @internal */
  source: Source | undefined;
  /** For each of `waiting`, the machine at which most of its stanzas wait.
   *  @internal */
  waitingFor: ReadonlyMap<Subject, string> = new Map();
  /** The last messages.
   *  @internal */
  readonly messages: Fates;
  /** Since when it has kept failures, and since when it has looked; in milliseconds since the epoch.
   *  @internal */
  readonly since = { made: Date.now(), looking: 0 };
  /** What the store has now, where it may be asked.
   *  @internal */
  store: StoreView | undefined;
  readonly #inner: Core;
  readonly #redaction: Redaction;
  readonly #limits: RecorderLimits;
  readonly #entries: Entries;
  /** The time of the step at hand. */
  #at = 0;
  readonly #pace: Pace;
  readonly #opened = new Opened();
  /** The version at which the inboxes were read; -1 after any step, since a receipt may be reported to nobody. */
  #readAt = -1;
  /** How many of them and of their messages were listed then, less {@link inboxShare} for each count since. */
  #listed = 0;
  #lookers = 0;
  #leave: (() => void) | undefined;
  /** Asks no more for decisions; undefined while it doesn't. */
  #leaveDecisions: (() => void) | undefined;
  /** Grows with everything that is kept.
   *  @internal */
  version = 0;
  /** How often it has failed to keep something; whom it looked at is none the worse for it.
   *  @internal */
  faults = 0;

  constructor(core: Core, redaction: Redaction, limits: RecorderLimits = recorderLimits) {
    this.#inner = core;
    this.#redaction = redaction;
    this.#limits = limits;
    this.roll = new Roll(limits);
    this.messages = new Fates(limits);
    this.#pace = new Pace(limits);
    this.#entries = new Entries(redaction, limits, this.#pace);
    this.core = wrapCore(core, {
      step: (input, at) => {
        this.#at = at;
        if (input.type === 'stream.broken' && input.text === TOO_LARGE) this.#noteTooLarge(input.stream);
        return this.#leave === undefined ? core.step(input, at) : this.#step(input, at);
      },
      order: (order, at) => {
        this.#at = at;
        return this.#leave === undefined ? core.order(order, at) : this.#step(order, at);
      },
    });
    core.observe({
      onFate: (fate) => this.#noteFate(fate),
      onFollowUp: (followUp) => this.#change(() => this.messages.followUp(followUp, this.#at)),
      onBroadcast: (broadcast) => this.#safely(() => this.#noteBroadcast(broadcast)),
      onRefusal: (refusal) => this.#change(() => this.messages.refused(refusal, this.#at)),
    });
  }

  /** Whether somebody looks: until then it keeps only failures and stored messages. */
  get isLooking(): boolean {
    return this.#leave !== undefined;
  }

  /** Begins to look, with everybody who is there already.
   *  @param at the time, in milliseconds since the epoch
   *  @internal */
  begin(at: number): void {
    if (this.#leave !== undefined) return;
    this.#entries.at = this.#at = this.since.looking = at;
    for (const standing of this.#inner.standing()) this.roll.enter(standing, at);
    for (const place of this.#inner.places()) if (!isOfInbox(place.machine)) this.roll.place(place, at);
    this.count();
    const leave = this.#inner.observe({
      onTransition: (transition) => this.#safely(() => this.#noteTransition(transition)),
    });
    const leaveSource = this.source?.watch((make) => this.#safely(() => this.#noteTold(make())));
    this.#leave = () => {
      leave();
      leaveSource?.();
    };
    this.#askDecisions(true);
  }

  /** Looks until this caller and all others have called the function that each was given back.
   *  @param at the time, in milliseconds since the epoch
   *  @internal */
  look(at: number): () => void {
    this.begin(at);
    this.#lookers += 1;
    return () => {
      this.#lookers -= 1;
      if (this.#lookers === 0) this.end();
    };
  }

  /** Lets it find out, while a page is open, what the store has.
   *  @param owns whether an account's home is this core
   *  @internal */
  askStore(store: Store, config: StoreConfig, owns: (account: string) => boolean = () => true): void {
    const ledgers = () => inboxPlacesOf(this.#inner.places()).filter(isLedgerPlace);
    this.store = new StoreView(store, config, owns, this.messages, ledgers);
  }

  /** Has the view of the store brought up to date, in the background.
   *  @internal */
  readStore(): void {
    const sessions = [...this.#opened.streams].flatMap((stream) => this.#inner.standing(stream)[0]?.jid ?? []);
    const accounts = [...this.#opened.accounts, ...sessions.map((jid) => jid.slice(0, jid.indexOf('/')))];
    this.store?.refresh(accounts, () => (this.version += 1));
  }

  /** The last messages as they stand now, and others that wait in the store; the oldest first.
   *  @internal */
  get shownMessages(): readonly MessageEntry[] {
    return this.store?.appliedTo(this.messages.entries) ?? this.messages.entries;
  }

  /** An account's inbox as it was last read. A ledger in memory is ahead of the store.
   *  @internal */
  inboxOf(account: string): Inbox {
    const { count, hasMore = false } = this.store?.counts.get(account) ?? {};
    const stored = count !== undefined && { stored: { count, hasMore } };
    return this.inboxes.get(account) ?? { ...inboxAtRest(account), ...stored };
  }

  /** Counts what waits, and for whom.
   *  @internal */
  count(): void {
    const before = this.waiting;
    const waiting = new Map<Subject, number>();
    const waitingFor = new Map<Subject, string>();
    for (const { machine, of, waiting: number } of this.#inner.waiting()) {
      const subject = machine === 'stream' ? this.roll.session(of) : this.roll.ownerOf(machine, of, this.#entries.at)?.subject;
      if (subject === undefined) continue;
      if (number > (waiting.get(subject) ?? 0)) waitingFor.set(subject, machine);
      waiting.set(subject, (waiting.get(subject) ?? 0) + number);
    }
    this.#safely(() => this.#readInboxes());
    for (const account of new Set([...this.inboxes.keys(), ...(this.store?.counts.keys() ?? [])])) {
      const inbox = this.inboxOf(account);
      const subject = isOwed(inbox) ? this.roll.account(account, this.#entries.at) : undefined;
      if (subject !== undefined) waiting.set(subject, inbox.undelivered + (inbox.stored?.count ?? 0));
    }
    this.waiting = waiting;
    this.waitingFor = waitingFor;
    this.#safely(() => {
      if (this.messages.refresh(this.#inner.waitingMessages(), this.#at)) this.version += 1;
    });
    if (waiting.size !== before.size || [...waiting].some(([subject, number]) => before.get(subject) !== number)) this.version += 1;
  }

  /** Looks no more, and forgets everything but the last messages.
   *  @internal */
  end(): void {
    this.#leave?.();
    this.#leave = undefined;
    this.#askDecisions(false);
    this.roll = new Roll(this.#limits);
    this.messages.rest();
    this.store?.rest();
    this.waiting = new Map();
    this.waitingFor = new Map();
    this.inboxes = new Map();
    this.#readAt = -1;
    this.#listed = 0;
    this.#entries.clear();
  }

  /** Keeps the stanzas of a session too, or the steps of an account's inbox, until the returned function is called.
   *  @internal */
  open(key: string): () => void {
    return this.#opened.open(key);
  }

  /** Tells of each entry that is kept, until the function that is given back is called.
   *  @internal */
  listen(listener: Listener): () => void {
    return this.#entries.listen(listener);
  }

  /** What else is to be said of a subject that is open.
   *  @internal */
  describe(key: string): Described | undefined {
    let described: Described | undefined;
    this.#safely(() => {
      const found = this.source?.describe(key);
      const contexts = withoutSecrets(found?.contexts, this.#redaction) as Described['contexts'];
      described = found && { ...found, contexts };
    });
    return described;
  }

  /** An account without contacts is listed only while it is owed something, or is open. */
  #readInboxes(): void {
    this.#listed -= inboxShare;
    if (this.#listed > 0 || this.#readAt === this.version) return;
    const before = this.inboxes;
    this.inboxes = inboxesOf(this.#inner, this.#limits.id);
    this.#listed = [...this.inboxes.values()].reduce((sum, { messages }) => sum + 1 + messages.length, 0);
    if (before.size + this.inboxes.size > 0) this.version += 1;
    this.#readAt = this.version;
    for (const subject of this.roll.subjects) {
      if (subject.kind !== 'account' || subject.states.size > 0 || this.#opened.accounts.has(subject.name)) continue;
      if (!isOwed(this.inboxOf(subject.name))) this.roll.forget(subject);
    }
  }

  /** A chat saves its ledger twice a second, which would displace all other steps: only an open account keeps them. */
  #noteInbox({ machine, of, event, from, to, effects, ignored }: Transition): void {
    this.version += 1;
    const subject = this.#opened.accounts.has(of) ? this.roll.account(of, this.#entries.at) : undefined;
    if (subject === undefined) return;
    subject.transitions += 1;
    const step = { machine, event, from: statePath(from), to: statePath(to), effects, ignored };
    this.#entries.keepStep(subject, '', step);
  }

  #step(input: Input | AnyOrder, at: number): readonly Effect[] {
    const { streams } = this.#opened;
    this.#readAt = -1;
    this.#entries.turn(at);
    this.#askDecisions(this.#pace.follow(input, at, streams, () => this.#opened.keys.map((key) => this.roll.get(key)?.name ?? '')));
    // Before the step: the core stamps what it is given (RFC 6120 §8.1.2.1).
    if (streams.size > 0 && input.type === 'stream.element' && streams.has(input.stream)) this.#safely(() => this.#noteStanza(input.stream, 'in', input.element));
    const effects = tell(this.#inner, input, at);
    if (streams.size > 0) for (const effect of effects) if (effect.type === 'send' && streams.has(effect.stream)) this.#safely(() => this.#noteStanza(effect.stream, 'out', effect.xml));
    if (input.type === 'sasl.succeeded') this.#notePassing(input.stream, effects);
    return effects;
  }

  /** A stream that a door has passed on is not over: its home shows it. */
  #notePassing(stream: string, effects: readonly Effect[]): void {
    const subject = this.roll.session(stream);
    if (subject !== undefined && effects.some((effect) => effect.type === 'store' && String(effect.operation.op) === 'home.pass')) this.roll.forget(subject);
  }

  /** In a rush a decision is put into words only where it will be kept. */
  #askDecisions(wanted: boolean): void {
    if (wanted === (this.#leaveDecisions !== undefined)) return;
    this.#leaveDecisions?.();
    const onDecision = (decision: Decision): void => this.#safely(() => this.messages.decided(decision));
    this.#leaveDecisions = wanted ? this.#inner.observe({ onDecision }) : undefined;
  }

  /** A fault of the one who looks must not become one of the stream that is looked at. */
  #safely(note: () => void): void {
    try {
      note();
    } catch {
      this.faults += 1;
      this.version += 1;
    }
  }

  #change(note: () => void): void {
    this.version += 1;
    this.#safely(note);
  }

  #noteTooLarge(stream: string): void {
    const from = this.#inner.standing(stream)[0]?.jid;
    if (from !== undefined) this.#change(() => this.messages.tooLarge(from, this.#at));
  }

  /** An incoming link is known by its stream until its header has named the two domains. */
  #nameLink(subject: Subject, stream: string): void {
    for (const { machine, of, name } of this.#inner.places())
      if (machine === 'peer' && of === stream) return void (subject.name = name ?? stream);
  }

  #noteTransition(transition: Transition): void {
    if (isOfInbox(transition.machine)) return this.#noteInbox(transition);
    const { machine, of, event, from, to, effects, ignored } = transition;
    // A login and a reader begin before their stream tells the full JID, which may still name a former session.
    if (machine === 'login' && event.type === 'resource.bound') return;
    if (machine === 'reader' && event.type === 'session.bound') return;
    const owner = this.roll.ownerOf(machine, of, this.#entries.at);
    if (owner === undefined) return;
    if (machine === 'stream' && owner.subject.name === of) this.#nameOf(owner.subject, of, event.type);
    if (machine === 'peer' && owner.subject.name === of) this.#nameLink(owner.subject, of);
    this.#noteStep(owner, { machine, event, from: statePath(from), to: statePath(to), effects, ignored });
  }

  #noteTold({ of, at, machine, part, to, isEnd, step }: Told): void {
    this.#entries.turn(at);
    const subject = this.roll.guest(of, at);
    if (subject === undefined) return;
    if (step !== undefined) return this.#noteStep({ subject, part }, { machine, to, ...step }, isEnd);
    subject.place(machine, part, to, isEnd);
    this.roll.settle(subject);
    this.version += 1;
  }

  #noteStep({ subject, part }: Owner, step: Step, isEnd?: boolean): void {
    const { machine, to } = step;
    subject.transitions += 1;
    if (to !== step.from || isEnd !== undefined || !subject.has(machine, part)) {
      subject.place(machine, part, to, isEnd);
      this.roll.settle(subject);
    }
    this.version += 1;
    this.#entries.keepStep(subject, part, step);
  }

  /** A stream that has just bound or resumed its resource tells its full JID, and where the resource's machines are. */
  #nameOf(subject: Subject, stream: string, event: string): void {
    const [standing] = this.#inner.standing(stream);
    if (standing?.jid === undefined) return;
    if (event === 'resume.succeeded') this.roll.sessionAt(standing.jid)?.handOver(subject);
    this.roll.enter(standing, this.#entries.at);
  }

  #noteStanza(stream: string, way: 'in' | 'out', stanza: unknown): void {
    const subject = this.roll.session(stream);
    if (subject === undefined) return;
    this.version += 1;
    this.#entries.keepStanza(subject, way, stanza);
  }

  #countMessage(jid: string | undefined): void {
    const subject = jid === undefined ? undefined : this.roll.sessionAt(jid);
    if (subject === undefined) return;
    subject.messages += 1;
    subject.last = this.#entries.at;
  }

  /** Without a page it keeps only what leads from a copy to its author, and nothing that grows with the room. */
  #noteBroadcast(broadcast: Broadcast): void {
    const { stories } = this.messages;
    if (!this.isLooking) return stories.defer(broadcast, this.#at);
    stories.note(broadcast, this.#at, this.#pace.stretch, () => this.#inner.audience?.(broadcast.room));
  }

  #noteFate(fate: Fate): void {
    const isRecorded = this.isLooking && this.#pace.take();
    if (this.isLooking) {
      for (const jid of [fate.from, ...(fate.routes ?? [])]) this.#countMessage(jid);
      if (!isRecorded) this.messages.ring.skip();
    }
    this.#change(() => this.messages.keep(fate, this.#at, isRecorded));
  }
}
