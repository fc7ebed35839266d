/** The messages that backend code sends. Not here: how a fate is found (src/core/modules/backend/fates.ts), the
 *  messages that it filters or listens to (src/server/plugins/extensions.ts). @module */
import { randomUUID } from 'node:crypto';
import { Element } from 'ltx';
import type { Fate } from '../core/kernel/observer.ts';
import { serialize } from '../core/xml/writer.ts';
import { stanzaOf } from '../runtime/stanza-of.ts';
import { addressOf, localOf } from '../server/calls/addresses.ts';
import type { Calls } from '../server/calls/calls.ts';
import { isDuration } from '../server/calls/duration.ts';

/** What a message says; it has a `body`, `children` or both.
 *  @public */
export interface MessageContent {
  readonly body?: string;
  /** Further elements, each with its `xmlns`. */
  readonly children?: readonly Element[];
  /** A random UUID unless given. */
  readonly id?: string;
}

/** A message for one user.
 *  @public */
export interface OutgoingMessage extends MessageContent {
  /** A name of this server, or the address of any user or session. */
  readonly to: string;
  /** The account in whose name it is sent; its archive and its clients get a copy. The server itself unless given. */
  readonly from?: string;
  /** `chat` unless given. A `headline` is not stored for a user who is offline. */
  readonly type?: 'chat' | 'normal' | 'headline';
  /** How long to wait for the fate, in milliseconds, up to 600,000; 5,000 unless given. */
  readonly timeoutMs?: number;
}

/** What has become of a message, and why.
 *  @public */
export interface SentMessage extends Omit<Fate, 'fate' | 'id'> {
  readonly id: string;
  /** `pending`: it has no fate yet, mostly because it waits for a client that is away. It stays on its way, and the
   *  event `fate` reports its end. */
  readonly fate: Fate['fate'] | 'pending';
}

/** @throws TypeError when the content is empty or malformed
 *  @internal */
export function messageOf(content: MessageContent, attributes: Readonly<Record<string, string>>): Element {
  const { body, children = [], id = randomUUID() } = content;
  if (typeof (body ?? '') !== 'string' || typeof id !== 'string') throw new TypeError('body and id are strings');
  const given: unknown = children;
  if (!Array.isArray(given) || !given.every((child) => child instanceof Element))
    throw new TypeError('children is a list of Elements');
  if (body === undefined && children.length === 0) throw new TypeError('a message needs a body or children');
  const message = new Element('message', { ...attributes, id });
  if (body !== undefined) message.c('body').t(body);
  message.children.push(...children);
  // An Element takes any name, and a malformed one would end the stream of whoever receives it.
  return children.length === 0 ? message : stanzaOf(serialize(message));
}

/** @internal */
export async function sendMessage(domain: string, calls: Calls, outgoing: OutgoingMessage): Promise<SentMessage> {
  const { type = 'chat', timeoutMs = 5_000 } = outgoing;
  if (!['chat', 'normal', 'headline'].includes(type))
    throw new TypeError(`the type is chat, normal or headline, not '${type}'; for a room, use rooms.post`);
  if (!isDuration(timeoutMs)) throw new TypeError('timeoutMs is an integer from 1 to 600000');
  const { full, bare } = addressOf(outgoing.to, domain);
  const [from, to] = [outgoing.from === undefined ? domain : localOf(outgoing.from, domain), full ?? bare];
  const message = messageOf(outgoing, { from, to, type });
  const fate = await calls.make<Fate | null>({ type: 'message.send', address: to, xml: serialize(message), timeoutMs });
  return { ...(fate ?? { type, from, to, fate: 'pending' }), id: message.attrs['id'] ?? '' };
}
