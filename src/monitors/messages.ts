/** T1.a, T3 and T4 for messages that have an id, judged by what is written to streams. Not here: whether one is missed
 *  (message-reach.ts), the rules themselves (src/judges), and order and repetition of what says that it is delayed
 *  (XEP-0203), which may come late or again for many reasons. @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import type { Effect } from '../core/effect.ts';
import type { ShardRequest } from '../core/kernel/shard-request.ts';
import type { AnyOrder, Input } from '../core/input.ts';
import type { Decision } from '../core/kernel/observer.ts';
import { parseJid } from '../core/stanzas/jid.ts';
import { kindOf } from '../core/stanzas/kind.ts';
import { childIn, ownChildren } from '../core/stanzas/stanza.ts';
import { NS } from '../core/xml/namespaces.ts';
import { unpack } from '../core/xml/packed.ts';
import { loggedFor, Memory, MOST_MESSAGES, MOST_WAITING, note, storedFor } from './message-memory.ts';
import type { Message, Storing, Verdict } from './message-memory.ts';
import { judgeReach } from './message-reach.ts';
import type { Session, Sessions } from './sessions.ts';
import { attributeIn, escaped, firstChildAt } from './written.ts';

const nameOf = (id: string, from: string): string => `${id} of ${from}`;

const bySessions = new WeakMap<Sessions, Messages>();

/** The messages of a core, which the monitors of the three theorems share. */
export function messagesOf(sessions: Sessions): Messages {
  return bySessions.getOrInsertComputed(sessions, () => new Messages(sessions));
}

/** Each of the three monitors passes on every step; it takes each once. */
export class Messages {
  readonly reach: Verdict = { premises: 0, fault: undefined };
  readonly order: Verdict = { premises: 0, fault: undefined };
  readonly fate: Verdict = { premises: 0, fault: undefined };
  readonly #sessions: Sessions;
  #step = 0;
  #decisions: Decision[] = [];
  #memory = new Memory();
  /** The stream that has caused this step with something other than a message. */
  #origin: string | undefined;

  constructor(sessions: Sessions) {
    this.#sessions = sessions;
  }

  decision(decision: Decision): void {
    if (decision.id !== undefined && decision !== this.#decisions.at(-1)) this.#decisions.push(decision);
  }

  /** Steps will go by unseen, so nothing that was seen can be judged any more. */
  paused(): void {
    this.#memory = new Memory();
    this.#decisions = [];
  }

  stepped(input: Input | AnyOrder, effects: readonly Effect[]): void {
    const sessions = this.#sessions;
    sessions.stepped(input, effects);
    if (this.#step === sessions.step) return;
    this.#step = sessions.step;
    this.reach.fault = this.order.fault = this.fate.fault = undefined;
    this.#take(input);
    if (this.#decisions.length > 0) this.#noteDecisions(this.#decisions.splice(0));
    for (const effect of effects) {
      if (effect.type === 'send' && effect.xml.startsWith('<message')) this.#noteWritten(effect.stream, effect.xml);
      else if (effect.type === 'store') this.#noteStored(effect.operation);
    }
    for (const session of sessions.changed) this.#reconsider(session);
    if (!sessions.isAtRest) return;
    const memory = this.#memory;
    if (memory.due.length > 0) for (const message of memory.due.splice(0)) judgeReach(message, sessions, memory, this);
    if (memory.isComplete || this.#step < memory.nextLook) return;
    memory.isComplete = !sessions.isAnyAwaited();
    memory.nextLook = this.#step + sessions.size;
  }

  #take(input: Input | AnyOrder): void {
    this.#origin = 'stream' in input ? input.stream : undefined;
    if (input.type === 'stream.element' && input.element.name === 'message') {
      this.#origin = undefined;
      this.#noteSent(input.element, input.stream, this.#sessions.on(input.stream));
    } else if (input.type === 'errand.arrived' && input.errand.type === 'stanza.route') {
      const { stanza } = input.errand as ShardRequest<'stanza.route'>;
      if (stanza[0] === 'message' && stanza[1].type !== 'groupchat') this.#noteSent(unpack(stanza), '', undefined);
    } else if (input.type === 'stream.unsent') {
      for (const xml of input.stanzas) if (xml.startsWith('<message')) this.#noteUnsent(input.stream, xml);
    } else if (input.type === 'store.failed') {
      // Whatever was under way may be bounced now, or wait in the store for a later attempt.
      this.paused();
    }
  }

  #noteSent(element: Element, stream: string, sender: Session | undefined): void {
    const { id: given, to: address, type = 'normal' } = element.attrs;
    const jid = sender?.jid ?? element.attrs.from;
    if (given === undefined || jid === undefined) return;
    const { ledger, order, messages, due } = this.#memory;
    const [id, from] = [escaped(given), escaped(jid)];
    // A recipient may answer with an error what it has read.
    if (type === 'error') return ledger.accepted(nameOf(id, escaped(address ?? '')));
    const name = nameOf(id, from);
    // The messages of another server keep their order for each sender, not for the whole link. That server may
    // repeat a message whose first copy came in unseen, so its order is judged only when no such copy is under way.
    if (sender !== undefined || this.#memory.isComplete)
      order.sent(sender === undefined ? `${stream} ${from}` : stream, name);
    if (type === 'groupchat') return;
    ledger.accepted(name);
    const former = messages.get(name);
    if (former !== undefined) return void (former.isExcused = true);
    const to = parseJid(address ?? sender?.account ?? '');
    const hasBody = ownChildren(element, 'body').length > 0;
    const message: Message = {
      name,
      id,
      from,
      sender,
      arrival: this.#step,
      since: this.#step,
      readers: [],
      stanzaId: undefined,
      to: to?.full ?? to?.bare ?? '',
      account: to?.bare ?? '',
      type: type === 'chat' ? type : 'normal',
      isStorable: childIn(element, 'no-store', NS.hints) === undefined,
      // What has no body may be replaced by a newer message while its client is inactive (XEP-0352).
      isAccepted: false,
      bouncedOn: undefined,
      isExcused: !hasBody || (type !== 'chat' && type !== 'normal'),
    };
    messages.set(name, message);
    this.#memory.last = message;
    if (due.length < MOST_MESSAGES) due.push(message);
  }

  /** Most messages are written before the next comes in, and comparing costs less than making and hashing a key. */
  #find(id: string, from: string): Message | undefined {
    const { last, messages } = this.#memory;
    return last?.id === id && last.from === from ? last : messages.get(nameOf(id, from));
  }

  #noteDecisions(decisions: readonly Decision[]): void {
    for (const [index, decision] of decisions.entries()) this.#noteDecided(decision, decisions[index - 1]);
  }

  /** @param before the decision before it in the same step */
  #noteDecided({ id = '', from = '', type, reach, routes }: Decision, before: Decision | undefined): void {
    const message = type === 'error' ? undefined : this.#find(escaped(id), escaped(from));
    if (message === undefined) return;
    message.isAccepted = true;
    if (reach === 'bounce' || reach === 'drop') message.isExcused ||= this.#sessions.guarded.has(message.account);
    // Too many messages wait for the chosen session; or that may end, and leave only one whose list denies the message.
    const isOverLimit = reach === 'bounce' && before?.id === id && before.from === from && before.chosen.length > 0;
    message.isExcused ||= isOverLimit || routes.some(({ deniedBy }) => deniedBy !== undefined);
  }

  #noteWritten(stream: string, xml: string): void {
    const { ledger, order } = this.#memory;
    const id = attributeIn(xml, ' id="');
    if (id === undefined) return this.#noteCopied(stream, xml);
    if (attributeIn(xml, ' type="') === 'error') return this.#noteBounced(stream, id, xml);
    const from = attributeIn(xml, ' from="') ?? '';
    const message = this.#find(id, from);
    const name = message?.name ?? nameOf(id, from);
    const isDelayed = hasDelay(xml);
    if (message !== undefined) this.#noteReader(message, stream, isDelayed);
    if (isDelayed) return;
    note(this.order, order.read(stream, name), from);
    if (message === undefined) return;
    this.order.premises += 1;
    this.fate.premises += 1;
    const isSame = this.#isSame(message, stream, xml);
    const fault = ledger.read(stream, name);
    if (isSame) note(this.fate, fault, from);
  }

  /** Whether what is written is certainly the message that came in: its sender may have used the same id for one
   *  that came in unseen. */
  #isSame(message: Message, stream: string, xml: string): boolean {
    const start = firstChildAt(xml, '<stanza-id ');
    if (start === undefined || attributeIn(xml, ' by="', start) !== escaped(message.account))
      return this.#memory.isComplete && this.#sessions.on(stream)?.isAdopted !== true;
    const stanzaId = attributeIn(xml, ' id="', start) ?? '';
    return (message.stanzaId ??= stanzaId) === stanzaId;
  }

  #noteReader(message: Message, stream: string, isDelayed: boolean): void {
    const session = this.#sessions.on(stream);
    // An id that is used again and again must not grow the list.
    if (message.readers.length < MOST_WAITING) message.readers.push({ stream, session });
    // The store keeps a delayed message until it is acknowledged.
    if (session?.isAcknowledging !== true || isDelayed) return;
    const { unacknowledged } = this.#memory;
    const known = unacknowledged.get(session);
    if (known?.acknowledgements !== session.acknowledgements) {
      unacknowledged.set(session, { acknowledgements: session.acknowledgements, messages: [message] });
    } else if (known.messages.length < MOST_WAITING) known.messages.push(message);
  }

  /** The account has a message once one of its clients has a carbon copy, or has read it in the archive (XEP-0280,
   *  XEP-0313 §6.3, DESIGN D11). */
  #noteCopied(stream: string, xml: string): void {
    const account = this.#sessions.on(stream)?.account;
    const wrapper =
      firstChildAt(xml, `<received xmlns="${NS.carbons}"`) ?? firstChildAt(xml, `<result xmlns="${NS.archive}"`);
    if (account === undefined || wrapper === undefined) return;
    // Anybody can send such a child, but only the server writes in the name of the account (XEP-0280 §11).
    const from = attributeIn(xml, ' from="');
    const start = from === undefined || from === escaped(account) ? xml.indexOf('<message', wrapper) : -1;
    const message = start === -1 ? undefined : this.#memory.messages.get(nameIn(xml, start));
    if (message?.account === account) message.isExcused = true;
  }

  #noteBounced(stream: string, id: string, xml: string): void {
    const { ledger, messages } = this.#memory;
    const to = attributeIn(xml, ' to="') ?? '';
    const name = nameOf(id, to);
    const message = messages.get(name);
    if (message === undefined) return;
    // A resumed stream gets again the errors that its client had not acknowledged (XEP-0198 §5), and a login those
    // that it can't have heard, with a stamp (DESIGN D22).
    const isResent = message.bouncedOn !== undefined && (message.bouncedOn !== stream || hasDelay(xml));
    message.bouncedOn = stream;
    // What has waited for a link may be a repetition, or the error for an earlier attempt that came in unseen.
    const hasWaited = stream === this.#origin && this.#sessions.on(stream) === undefined;
    if (isResent || hasWaited) return;
    this.fate.premises += 1;
    // What a client or another server has not acknowledged may be bounced after all.
    for (const { stream, session } of message.readers) {
      if (session?.isAcknowledging !== false) ledger.unread(stream, name);
    }
    const fault = ledger.bounced(name);
    if (message.isAccepted && !message.isExcused && this.#memory.isComplete) note(this.fate, fault, to);
  }

  #noteStored(operation: Storing): void {
    for (const account of storedFor(operation)) this.#memory.storedAt.set(account, this.#step);
    for (const account of loggedFor(operation)) this.#memory.loggedAt.set(account, this.#step);
    // What was under way to an account goes with it.
    if (operation.op === 'account.remove') this.paused();
  }

  #noteUnsent(stream: string, xml: string): void {
    const name = nameIn(xml);
    const message = this.#memory.messages.get(name);
    const session = this.#sessions.on(stream);
    this.#memory.ledger.unread(stream, name);
    // The store keeps a delayed message until it has left the process, and an unacknowledged one waits for resumption.
    if (message === undefined || session?.isAcknowledging !== false || hasDelay(xml)) return;
    this.#reopen(message, session);
  }

  /** A session has changed: what waited for it is judged again, and so is what it ended without acknowledging. */
  #reconsider(session: Session): void {
    const { waiting, unacknowledged, due } = this.#memory;
    due.push(...(waiting.get(session.account)?.splice(0) ?? []));
    const known = session.isGone ? unacknowledged.get(session) : undefined;
    if (known?.acknowledgements !== session.acknowledgements) return;
    for (const message of known.messages.splice(0)) this.#reopen(message, session);
  }

  #reopen(message: Message, former: Session): void {
    for (const { stream, session } of message.readers) {
      if (session === former) this.#memory.ledger.unread(stream, message.name);
    }
    message.readers = message.readers.filter(({ session }) => session !== former);
    // The core decides again only about a message that no other session has.
    if (message.readers.length > 0) return;
    message.since = Math.max(message.since, former.leftAt);
    if (this.#memory.due.length < MOST_MESSAGES) this.#memory.due.push(message);
  }
}

/** The search only saves parsing most messages: a stamp may also belong to a message that this one forwards. */
const hasDelay = (xml: string): boolean => xml.includes(NS.delay) && kindOf(parse(xml)).isDelayed;

const nameIn = (xml: string, start = 0): string =>
  nameOf(attributeIn(xml, ' id="', start) ?? '', attributeIn(xml, ' from="', start) ?? '');
