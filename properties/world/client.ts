/** One session of a client while a history is played: what it has heard, and what it says by itself: how much that was,
 *  and that it wants the next page of its archive. Spec: XEP-0198 §4, XEP-0059 §2.2. Not here: what it is told to do
 *  (world.ts). @module */
import type { Element } from 'ltx';
import type { StreamId } from '../../src/core/input.ts';
import { Acknowledging, enableXml, isStanza } from './acknowledging.ts';
import { infoFor, interestsAfter } from './node-stanzas.ts';
import type { Reading, Session } from './run.ts';
import { readXml } from './stanza.ts';

/** A session, over one stream or over several. */
export class Client implements Session {
  readonly jid: string;
  readonly heard: (Element | 'closed')[] = [];
  readonly readings: Reading[] = [];
  /** The present one, or the last. */
  stream: StreamId;
  /** Its stream is lost, and it may come back. */
  isAway = false;
  /** The nodes of which it wants to hear. */
  interests: readonly string[] = [];
  #counts: Acknowledging | undefined;

  constructor(jid: string, stream: StreamId) {
    this.jid = jid;
    this.stream = stream;
  }

  get canReturn(): boolean {
    return this.#counts?.id !== undefined;
  }

  /** What is said to acknowledge; nothing where the two don't count. */
  get ack(): readonly string[] {
    return this.#counts?.isEnabled === true ? [this.#counts.ackXml] : [];
  }

  get resume(): string {
    return this.#counts?.resumeXml ?? '';
  }

  /** Has the two count from now on; once. */
  enable(): readonly string[] {
    if (this.#counts !== undefined) return [];
    this.#counts = new Acknowledging();
    return [enableXml];
  }

  /** Begins to read its archive. */
  read(): string {
    this.readings.push({ from: this.heard.length });
    return readXml(`read-${this.readings.length}`);
  }

  /** Takes note of a stanza that it says. */
  keep(xml: string): void {
    this.#counts?.left.push(xml);
    this.interests = interestsAfter(xml) ?? this.interests;
  }

  /** Hears something.
   *  @returns what it says to that */
  hear(item: Element | 'closed'): readonly string[] {
    const counts = this.#counts;
    if (item !== 'closed' && counts !== undefined && !isStanza(item.name) && item.name !== 'stream:error')
      return this.#count(counts, item);
    this.heard.push(item);
    if (item === 'closed') return [];
    if (counts?.isEnabled === true && isStanza(item.name)) counts.heard += 1;
    const info = infoFor(item);
    if (info === undefined) return this.#readOn(item);
    this.keep(info);
    return [info];
  }

  /** What is about the counts; what belongs to the beginning of a stream is passed over. */
  #count(counts: Acknowledging, item: Element): readonly string[] {
    switch (item.name) {
      case 'enabled':
        Object.assign(counts, { isEnabled: true, id: item.attrs.id });
        return [];
      case 'r':
        return this.ack;
      case 'a':
      case 'resumed': {
        const fault = counts.handled(Number(item.attrs.h));
        if (fault !== undefined) throw new Error(fault);
        return item.name === 'resumed' ? counts.left : [];
      }
      case 'failed':
        throw new Error(`${this.jid} can't come back: ${String(item)}`);
      default:
        return [];
    }
  }

  /** The next page, unless that was the last. */
  #readOn(stanza: Element): readonly string[] {
    const fin = stanza.name === 'iq' ? stanza.getChild('fin') : undefined;
    if (fin === undefined) return [];
    const last = fin.getChild('set')?.getChildText('last');
    if (fin.attrs['complete'] !== 'true' && last != null) {
      const next = readXml(stanza.attrs.id ?? '', last);
      this.keep(next);
      return [next];
    }
    const reading = this.readings[Number(stanza.attrs.id?.replace('read-', '')) - 1];
    if (reading !== undefined) reading.until = this.heard.length;
    return [];
  }
}
