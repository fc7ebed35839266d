/** Records the log of a history at the edges of its servers: their input and output, their stores, and their clients.
 *  Not here: what the log means (../specification), what failures destroy (holdings.ts). @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Call } from '../../../src/core/application/call.ts';
import type { Effect } from '../../../src/core/effect.ts';
import type { AnyOrder, Input, StreamId } from '../../../src/core/input.ts';
import type { Kernel } from '../../../src/core/kernel/kernel.ts';
import { kernelIn } from '../../../src/core/server.ts';
import type { Core } from '../../../src/core/server.ts';
import type { Account } from '../../../src/core/state/resources.ts';
import { tell } from '../../../src/core/traces/recording.ts';
import { batchLength } from '../../../src/runtime/connection/output.ts';
import { bareOf } from '../specification/log.ts';
import type { Connection, Entry, Event, Item, Message, Phase, Stanza } from '../specification/log.ts';
import { isStanza } from '../../random/world/acknowledging.ts';
import { peek } from '../../random/world/parse.ts';
import type { ClientStream, Heard, StreamWatcher } from '../client/stream.ts';
import type { Failures } from '../failures.ts';
import type { EventLoop } from './event-loop.ts';
import { Holdings } from './holdings.ts';
import { administeredBy, isRequest, itemsIn, messageItemOf, requestIn } from './items.ts';

interface Recorded extends Connection {
  jid?: string | undefined;
  /** The server has written its closing tag, or has hung up. */
  isClosed?: boolean;
  /** With stream management: how many stanzas were written, and which of them was the last message. */
  counts?: { written: number; lastMessage: number };
  /** Without it: the messages that the transport has not confirmed, by their numbers. */
  unflushed?: Map<number, Element>;
  /** The `h` with which the client asks to resume. */
  handled?: number;
  /** What it asks for along with Bind 2. */
  inline?: readonly Element[] | undefined;
}

/** What is known of one process of a server. */
interface Process {
  readonly site: string;
  readonly connections: Map<StreamId, Recorded>;
  /** Its requests to the store that have no answer. */
  readonly requests: Set<number>;
}

export class Recorder {
  /** Nothing is recorded without it. */
  onEntry: ((entry: Entry) => void) | undefined;
  readonly holdings: Holdings;
  readonly #loop: Pick<EventLoop, 'now'>;
  readonly #failures: Failures;
  readonly #messages = new Map<string, Message>();
  /** The connections of which a client or a server still has its end. */
  readonly #clients = new Map<ClientStream, Recorded>();
  /** The full JIDs, by the tokens of their sessions. */
  readonly #jids = new Map<string | undefined, string | undefined>();
  /** The connection that a server has just accepted from a client. */
  #accepted: Recorded | undefined;
  #step = 0;

  constructor(loop: Pick<EventLoop, 'now'>, failures: Failures) {
    this.#loop = loop;
    this.#failures = failures;
    this.holdings = new Holdings(this.#messages, (event) => this.record(event));
  }

  record(event: Event): void {
    if (this.onEntry === undefined) return;
    if (event.type === 'sent') this.#messages.set(event.message.id, event.message);
    this.holdings.take(event);
    this.onEntry(Object.assign(event, { step: this.#step, at: this.#loop.now }));
  }

  /** The sender of a message has learned that the server has it. */
  accepted(id: string): void {
    const message = this.#messages.get(id);
    if (message !== undefined) this.record({ type: 'accepted', message });
  }

  /** A client has read that its login has succeeded. */
  authenticated(stream: ClientStream, login: Omit<Extract<Event, { type: 'authenticated' }>, 'type' | 'connection'>) {
    const connection = this.#clients.get(stream);
    if (connection !== undefined) this.record({ type: 'authenticated', connection, ...login });
  }

  /** Records what the core of a new process consumes and writes, and what its accounts know.
   *  @param inner the same without its wrappers
   *  @param connections is filled with those of the process */
  watch(site: string, core: Core, inner: Core, connections = new Map<StreamId, Connection>()): Core {
    const process: Process = { site, connections, requests: new Set() };
    const { events, note } = this.#watchAccounts(process, inner);
    const step = (input: Input | AnyOrder, at: number): readonly Effect[] => {
      if (this.onEntry === undefined) return tell(core, input, at);
      this.#step += 1;
      this.#input(process, input);
      const effects = tell(core, input, at);
      for (const effect of effects) this.#effect(process, effect);
      // Carbons are switched outside the steps of an account.
      for (const account of kernelIn(inner)?.accounts.keys() ?? []) note(account);
      for (const event of events.splice(0)) this.record(event);
      if (process.requests.size === 0 && !isRemovingSender(inner)) this.record({ type: 'idle', site });
      return effects;
    };
    return { ...core, step, order: step };
  }

  /** The events wait for the effects of their step, which name its new sessions. */
  #watchAccounts({ site, connections }: Process, core: Core): { events: Event[]; note(account: BareJid): void } {
    const { accounts, steps } = kernelIn(core) as Kernel;
    const [events, last, { observer }] = [[] as Event[], new Map<string, string>(), steps];
    const note = (account: BareJid): void => {
      if (this.onEntry === undefined) return;
      let key = '';
      const open = [...(accounts.get(account)?.resources.values() ?? [])].filter(({ hasEnded }) => !hasEnded);
      const sessions = open.map((resource) => {
        const { jid, stream, hasCarbons, isDetached, isStalled } = resource;
        const priority = resource.isAvailable ? resource.priority : undefined;
        key += [stream.id, priority, hasCarbons, isDetached, isStalled].join();
        const connection = connections.get(stream.id);
        return { jid, connection, priority, hasCarbons, isDetached, isStalled };
      });
      if (key !== (last.get(account) ?? '')) events.push({ type: 'known', account, sessions });
      last.set(account, key);
    };
    steps.observer = (account, ...rest) => {
      const ended = observer?.(account, ...rest);
      return () => (ended?.(), note((account as Account).jid));
    };
    core.observe({
      onDecision: ({ id = '', type, to }) => {
        const message = this.#messages.get(id);
        if (message?.target !== 'account' || (type === 'error' && message.type !== type)) return;
        note(bareOf(to) as BareJid);
        events.push({ type: 'decided', message });
      },
      // A log in memory applies the limit, and leaves a message to the store, without a request.
      onFate: ({ id = '', type, reason }) => {
        const message = this.#messages.get(id);
        const as = reason?.code === 'offline' ? 'offline' : reason?.code === 'offline-store-full' ? 'full' : undefined;
        if (message?.target !== 'account' || as === undefined) return;
        const isError = type === 'error' && message.type !== type;
        events.push({ type: 'committed', site, stanza: { message, isError }, as });
      },
    });
    return { events, note };
  }

  /** Records what clients read. */
  readonly clients: StreamWatcher = {
    accepted: (stream) => {
      if (this.#accepted !== undefined) this.#clients.set(stream, this.#accepted);
      this.#accepted = undefined;
    },
    slowed: (stream) => {
      const connection = this.#clients.get(stream);
      if (connection) this.record({ type: 'slowed', connection, pace: stream.wasDeaf ? 'stopped' : 'slow' });
    },
    heard: (stream, heard) => this.#heard(stream, heard),
  };

  read(connection: Recorded, heard: Element | 'closing tag'): void {
    const items = heard === 'closing tag' ? [{ is: heard } as const] : itemsIn(heard, this.#messages, connection.jid);
    for (const item of items) this.record({ type: 'read', connection, item });
  }

  /** @param stalled connections whose clients don't read, beside those that {@link clients} watches */
  rest(phase: Phase, stalled = new Set<Connection>()): void {
    for (const [stream, connection] of this.#clients) {
      const { state, deafSince, releasedAt } = stream;
      if (deafSince !== undefined || state !== 'open') stalled.add(connection);
      if (state !== 'over' || releasedAt === undefined) continue;
      this.#clients.delete(stream);
      const failure = {
        kind: 'connection',
        at: connection.jid ?? '',
        from: deafSince ?? releasedAt,
        until: releasedAt,
      } as const;
      this.record({ type: 'destroyed', failure, socket: connection, stanzas: this.#stanzasIn(stream.unread()) });
    }
    this.#step += 1;
    this.record({ type: 'rest', phase, stalled });
  }

  #stanzasIn(elements: readonly Element[]): Stanza[] {
    return elements.flatMap((element) => messageItemOf(element, this.#messages) ?? []);
  }

  #heard(stream: ClientStream, heard: Heard): void {
    const connection = this.#clients.get(stream);
    if (connection === undefined) return;
    if (heard === 'disconnected') return this.record({ type: 'disconnected', connection, isCut: stream.isCut });
    this.read(connection, heard);
  }

  #input({ site, connections, requests }: Process, input: Input | AnyOrder): void {
    if ('request' in input) requests.delete(input.request);
    else if (input.type === 'server.stopping') this.record({ type: 'stopping', site });
    else if (input.type === 'stanza.submitted') this.#element({ site, peer: 'program' }, input.element);
    else if (input.type === 'call.made') this.#call({ site, peer: 'program' }, input.call);
    else if (input.type === 'stream.opened') {
      connections.set(input.stream, { site, peer: input.peer ?? 'client' });
      if (input.peer === undefined) this.#accepted = connections.get(input.stream);
    }
    const connection = 'stream' in input ? connections.get(input.stream) : undefined;
    if (connection === undefined) return;
    if (input.type === 'stream.element') this.#element(connection, input.element);
    else if (input.type === 'stream.ended') this.record({ type: 'consumed', connection, item: { is: 'closing tag' } });
    else if (input.type === 'stream.broken') {
      if (input.condition === 'resource-constraint') this.record({ type: 'overrun', connection });
      this.record({ type: 'consumed', connection, item: { is: 'stream error' } });
    } else if (input.type === 'stream.lost') this.record({ type: 'released', connection, end: input.end });
    else if (input.type === 'stream.unsent') this.#returned(connection, input.stanzas);
    else if (input.type === 'stream.heard') this.record({ type: 'heard', connection });
    else if (input.type === 'stream.blocked') this.record({ type: 'blocked', connection });
    else if (input.type === 'stream.congested') this.record({ type: 'congested', connection });
    else if (input.type === 'stream.relieved') this.record({ type: 'relieved', connection });
    else if (input.type === 'stream.confirmed') this.#flushed(connection, input.sequence);
  }

  #call(connection: Connection, call: Call): void {
    if (call.type === 'room.request') this.record({ type: 'administered', room: call.address });
    if (call.type === 'message.send') this.#element(connection, parse(call.xml));
    const item = call.type === 'message.submit' ? messageItemOf(parse(call.xml), this.#messages) : undefined;
    if (item !== undefined) this.record({ type: 'consumed', connection, item });
  }

  #flushed(connection: Recorded, upTo: number): void {
    const flushed = [...(connection.unflushed ?? [])].filter(([sequence]) => sequence <= upTo);
    for (const [sequence] of flushed) connection.unflushed?.delete(sequence);
    this.record({ type: 'flushed', connection, stanzas: this.#stanzasIn(flushed.map(([, element]) => element)) });
  }

  #returned(connection: Connection, texts: readonly string[]): void {
    const elements = texts.map((xml) => parse(xml));
    let length = 0;
    const ofOneWrite = elements.filter((_, index) => (length += texts[index]?.length ?? 0) <= batchLength);
    const [stanzas, inDoubt] = [this.#stanzasIn(elements), this.#stanzasIn(ofOneWrite).length];
    this.record({ type: 'returned', connection, stanzas, inDoubt });
  }

  #element(connection: Recorded, element: Element): void {
    const { peer, counts, isClosed = false } = connection;
    const { now } = this.#loop;
    // No acknowledgement can follow a closing tag, so to the other server this is a connection that has broken.
    if (peer === 'server' && isClosed && isStanza(element.name))
      this.#failures.add({ kind: 'link', at: '', from: now, until: now });
    if (element.name === 'authenticate') connection.inline = element.getChild('bind')?.getChildElements();
    const resume = element.name === 'resume' ? element : element.getChild('resume');
    if (resume !== undefined) connection.handled = Number(resume.attrs['h']);
    if (element.name === 'a' && !isClosed && Number(element.attrs['h']) >= (counts?.lastMessage ?? Infinity))
      this.record({ type: 'acknowledged', connection });
    if (isRequest(element)) this.record({ type: 'requested', connection });
    const room = administeredBy(element);
    if (room !== undefined) this.record({ type: 'administered', room });
    const item =
      peer === 'client' ? requestIn(element, this.#messages, connection.jid) : messageItemOf(element, this.#messages);
    if (item !== undefined) this.record({ type: 'consumed', connection, item });
    if (peer === 'program') this.accepted(element.attrs.id ?? '');
  }

  #effect({ connections, requests }: Process, effect: Effect): void {
    if ('request' in effect) requests.add(effect.request);
    const connection = 'stream' in effect ? connections.get(effect.stream ?? '') : undefined;
    if (connection === undefined) return;
    if (effect.type === 'send') this.#written(connection, peek(effect.xml), effect.sequence);
    else if (effect.type === 'close') this.record({ type: 'written', connection, item: { is: 'closing tag' } });
    else if (effect.type === 'disconnect') this.record({ type: 'written', connection, item: { is: 'stream error' } });
    connection.isClosed ||= effect.type === 'close' || effect.type === 'disconnect';
  }

  #written(connection: Recorded, element: Element, sequence: number | undefined): void {
    if (sequence !== undefined) (connection.unflushed ??= new Map()).set(sequence, element);
    const { counts, peer, jid } = connection;
    if (counts !== undefined && isStanza(element.name)) counts.written += 1;
    if (counts !== undefined && element.name === 'message') counts.lastMessage = counts.written;
    const isForPush = peer === 'component' && element.name === 'iq';
    const items: readonly Item[] =
      peer === 'client' || element.name === 'message' || isForPush ? itemsIn(element, this.#messages, jid) : [];
    for (const item of items) {
      if (item.is === 'bound') connection.jid = item.jid;
      if (item.is === 'enabled') this.#jids.set(item.token, connection.jid);
      if (item.is === 'resumed') connection.jid = this.#jids.get(item.token);
      if ('token' in item)
        connection.counts = { written: item.is === 'resumed' ? (connection.handled ?? 0) : 0, lastMessage: 0 };
      this.record({ type: 'written', connection, item });
      for (const request of item.is === 'bound' ? (connection.inline ?? []) : []) this.#element(connection, request);
    }
  }
}

/** A stream waits for the removal of its account, which may wait for a link to a sibling and not for the store. */
const isRemovingSender = (core: Core): boolean =>
  [...(kernelIn(core)?.accounts.values() ?? [])].some(({ removal }) => removal?.requester !== undefined);
