/** Recognizes the messages that another server sends again because it has missed their acknowledgement. Spec: XEP-0198
 *  §4, XEP-0359 §2.1. Not here: what this server sends again (link/repetition.ts), a client's repetitions
 *  (messages/repeated.ts). @module */
import type { Element } from 'ltx';
import type { StreamId } from '../input.ts';
import { isLasting, isText } from '../messages/content.ts';
import { Recent } from '../recent.ts';
import { childElements } from '../stanzas/stanza.ts';
import { NS } from '../xml/namespaces.ts';
import { serialize } from '../xml/writer.ts';

/** How many messages and closed streams are remembered, and for how many milliseconds a message is. */
const MOST_MESSAGES = 10_000;
const MOST_STREAMS = 1_000;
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
  readonly #closed = new Recent<true>(MOST_STREAMS);

  /** Notes a stanza whose turn has come.
   *  @param stream that has carried it; of resumed streams the first, since a resumption repeats nothing
   *  @param at in milliseconds since the epoch
   *  @returns whether it is a repetition */
  isDuplicate(stanza: Element, stream: StreamId, at: number): boolean {
    if (!isRecognizable(stanza)) return false;
    const children = childElements(stanza);
    const content = children.filter((child) => !isServerStamp(child));
    const { from, to, id, type } = stanza.attrs;
    const name = nameOf(from, to, id);
    const key = `${name}${type}${content.map((child) => serialize(child)).join('')}`;
    const received = isLasting(stanza) ? this.#lasting : this.#transient;
    const last = this.#refused.take(name) ? undefined : received.get(key);
    // A server that has closed its stream has read the last acknowledgement, unless it says that the message is old.
    const isInDoubt =
      last !== undefined
      && Math.abs(at - last.at) <= WINDOW_MS
      && (content.length < children.length || !this.#closed.has(last.stream));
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

  /** Notes that the other server has sent the closing tag of a stream. */
  noteClosed(stream: StreamId): void {
    this.#closed.set(stream, true);
  }
}

const nameOf = (from = '', to = '', id = ''): string => JSON.stringify([from, to, id]);

/** A room's subject, what a node announces, and the error for a second attempt are rightly said again. */
function isRecognizable(stanza: Element): boolean {
  const { from = '', id, type } = stanza.attrs;
  if (stanza.name !== 'message' || id === undefined || type === 'error') return false;
  if (type === 'groupchat') return isLasting(stanza) && childElements(stanza).some(isText);
  const isFromClient = from.includes('/');
  return isFromClient || (type !== 'headline' && isLasting(stanza));
}

/** A server may stamp what it sends again (XEP-0203). A room's own stamp marks its history, which is no repetition. */
const isServerStamp = ({ name, attrs: { xmlns, from = '@' } }: Element): boolean =>
  name === 'delay' && xmlns === NS.delay && !from.includes('@');
