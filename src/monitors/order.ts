/** T4, for messages that have an id and that nobody has stored: those of one stream come out of another in the order in which they went in. What was
 *  stored says so by its date (XEP-0203), and may come later for many reasons; the schedules of the core know them all. @module */
import type { Effect } from '../core/effect.ts';
import type { Input, Order } from '../core/input.ts';
import { messageOfRequest } from './arrival.ts';
import type { Fault, Watch } from './monitor.ts';
import { Newest } from '../judges/newest.ts';

/** Messages that nobody has begun with, and so nobody has said whose they are. */
const MOST_WAITING = 64;

interface Sent {
  readonly stream: string;
  /** Undefined where the sender has used its id again, and nobody can say which is which. */
  number: number | undefined;
}

interface Waiting {
  readonly attrs: Readonly<Record<string, string | undefined>>;
  readonly sent: Sent;
}

/** An attribute of the first tag; nothing of the rest is looked at. */
function attributeIn(xml: string, name: string): string | undefined {
  const begin = xml.indexOf(` ${name}="`);
  return begin === -1 || begin > xml.indexOf('>') ? undefined : xml.slice(begin + name.length + 3, xml.indexOf('"', begin + name.length + 3));
}

export class InOrder implements Watch {
  premises = 0;
  #numbers = 0;
  /** By who has sent it, and its id. */
  #sent = new Newest<Sent>(10_000);
  /** By the two streams, the number of what came last. */
  #last = new Newest<number>(10_000);
  #waiting: Waiting[] = [];

  paused(): void {
    this.#sent = new Newest(10_000);
    this.#last = new Newest(10_000);
    this.#waiting = [];
  }

  stepped(input: Input | Order, effects: readonly Effect[]): Fault | undefined {
    if (input.type === 'stream.element' && input.element.name === 'message' && input.element.attrs.id !== undefined) {
      this.#numbers += 1;
      this.#waiting.push({ attrs: input.element.attrs, sent: { stream: input.stream, number: this.#numbers } });
    }
    const attrs = messageOfRequest(input);
    // Its stream is at another home: the sender stands for it.
    if (attrs?.id !== undefined && attrs.type !== 'groupchat') this.#waiting.push({ attrs, sent: { stream: attrs.from ?? '', number: (this.#numbers += 1) } });
    if (this.#waiting.length > 0) this.#waiting = this.#waiting.filter((each) => !this.#isKnown(each)).slice(-MOST_WAITING);
    let fault: Fault | undefined;
    for (const effect of effects) if (effect.type === 'send' && effect.xml.startsWith('<message')) fault ??= this.#judge(effect.stream, effect.xml);
    return fault;
  }

  /** The core says whose a message is as it begins with it (RFC 6120 §8.1.2.1). */
  #isKnown({ attrs: { from, id = '' }, sent }: Waiting): boolean {
    if (from === undefined) return false;
    const name = `${from} ${id}`;
    const former = this.#sent.get(name);
    if (former !== undefined) former.number = undefined;
    this.#sent.set(name, former === undefined ? sent : { ...sent, number: undefined });
    return true;
  }

  #judge(stream: string, xml: string): Fault | undefined {
    const [from, id] = [attributeIn(xml, 'from'), attributeIn(xml, 'id')];
    const sent = from === undefined || id === undefined ? undefined : this.#sent.get(`${from} ${id}`);
    if (sent?.number === undefined || xml.includes('<delay xmlns="urn:xmpp:delay"')) return undefined;
    const pair = `${sent.stream} ${stream}`;
    const last = this.#last.get(pair) ?? 0;
    this.premises += 1;
    if (last <= sent.number) return void this.#last.set(pair, sent.number);
    return { sentence: `${stream} gets message ${id} of ${from} after one that was sent later`, of: from ?? '' };
  }
}
