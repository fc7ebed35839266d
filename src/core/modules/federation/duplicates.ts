/** Drops the messages that another server sends again, where an id that must be unique shows that. An equal `id`
 *  attribute and equal content show nothing: a sensor may send both with each alert. Spec: XEP-0198 §4, XEP-0359 §2,
 *  RFC 6120 §8.1.3, DESIGN D16. Not here: what this server sends again (link/repetition.ts), a client's repetitions
 *  (messages/repeated.ts). @module */
import type { Element } from 'ltx';
import type { StreamId } from '../../input.ts';
import type { Kernel } from '../../kernel/kernel.ts';
import { isLasting, isText } from '../../messages/content.ts';
import { settle } from '../../messages/fate.ts';
import { Recent } from '../../support/recent.ts';
import type { Jid } from '../../stanzas/jid.ts';
import { childElements } from '../../stanzas/stanza.ts';
import { NS } from '../../xml/namespaces.ts';
import { serialize } from '../../xml/writer.ts';

/** How many messages are remembered, and for how many milliseconds. */
const MOST_MESSAGES = 10_000;
const WINDOW_MS = 600_000;

/** The messages that have one sender, recipient, `id` and content. */
interface Received {
  /** When the last new one came, in milliseconds since the epoch. */
  readonly at: number;
  /** The stream of the last one, and how many have come over that. */
  readonly stream: StreamId;
  readonly count: number;
  /** How many have come over earlier streams: so many on this one are repetitions. */
  readonly earlier: number;
}

/** The recent messages of other servers. No server repeats a message on the stream that has carried it, so equal
 *  messages on one stream are distinct. */
export class Duplicates {
  readonly #lasting = new Recent<Received>(MOST_MESSAGES);
  /** Chat states outnumber texts, so they have a table of their own and displace none. */
  readonly #transient = new Recent<Received>(MOST_MESSAGES);
  readonly #refused = new Recent<true>(MOST_MESSAGES);
  readonly #kernel: Kernel;

  constructor(kernel: Kernel) {
    this.#kernel = kernel;
  }

  /** Notes a stanza whose turn has come, and drops it if it is a repetition.
   *  @param stream that has carried it; of resumed streams the first, since a resumption repeats nothing
   *  @returns whether it is dropped */
  drop(stanza: Element, to: Jid, stream: StreamId): boolean {
    if (!isRecognizable(stanza, to) || !this.#isDuplicate(stanza, stream)) return false;
    const rule = 'XEP-0359 §2: a message with this unique id has arrived before';
    settle(this.#kernel, stanza, to, { fate: 'dropped', rule, reason: { code: 'extension', name: 'duplicates' } });
    return true;
  }

  #isDuplicate(stanza: Element, stream: StreamId): boolean {
    const { at } = this.#kernel;
    const content = childElements(stanza).filter((child) => !isServerStamp(child));
    const { from, to, id, type } = stanza.attrs;
    const name = nameOf(from, to, id);
    const key = `${name}${type}${content.map((child) => serialize(child)).join('')}`;
    const received = isLasting(stanza) ? this.#lasting : this.#transient;
    const last = this.#refused.take(name) ? undefined : received.get(key);
    const isInDoubt = last !== undefined && Math.abs(at - last.at) <= WINDOW_MS;
    const isSameStream = isInDoubt && last.stream === stream;
    const count = isSameStream ? last.count + 1 : 1;
    const earlier = !isInDoubt ? 0 : Math.max(last.earlier, isSameStream ? 0 : last.count);
    const isDuplicate = isInDoubt && count <= earlier;
    received.set(key, { at: isDuplicate ? last.at : at, stream, count, earlier });
    return isDuplicate;
  }

  /** Notes a stanza for another server. Whoever reads an error may send the same message once more, and means it. */
  noteOutbound({ name, attrs: { from, to, id, type } }: Element): void {
    if (name === 'message' && type === 'error') this.#refused.set(nameOf(to, from, id), true);
  }
}

const nameOf = (from = '', to = '', id = ''): string => JSON.stringify([from, to, id]);

/** A room's subject and history, and the error for a second attempt, are rightly said again. */
function isRecognizable(stanza: Element, to: Jid): boolean {
  const { from = '', type } = stanza.attrs;
  if (stanza.name !== 'message' || type === 'error') return false;
  const children = childElements(stanza);
  const ids = children.filter(({ attrs }) => attrs.xmlns === NS.stanzaIds && attrs.id !== undefined);
  const hasOriginId = ids.some(({ name }) => name === 'origin-id');
  if (type !== 'groupchat' || to.resource === undefined) return hasOriginId;
  const isLive = children.some(isText) && !children.some(({ attrs }) => attrs.xmlns === NS.delay);
  return isLive && (hasOriginId || ids.some(({ attrs }) => attrs['by'] === from.split('/', 1)[0]));
}

/** A server may stamp what it sends again (XEP-0203). */
const isServerStamp = ({ name, attrs: { xmlns, from = '@' } }: Element): boolean =>
  name === 'delay' && xmlns === NS.delay && !from.includes('@');
