/** The application on top of a client while a history is played: it pages through its archive, and tells the server
 *  which nodes it wants to hear of. Spec: XEP-0059 §2.2. Not here: its streams (client.ts). @module */
import type { Element } from 'ltx';
import { Client } from './client.ts';
import type { Driver } from './driver.ts';
import { infoFor, interestsAfter } from './node-stanzas.ts';
import { itemOf } from './parse.ts';
import type { Reading, Session } from './run.ts';
import { readXml } from './stanza.ts';
import type { Heard } from './transcript.ts';

export class App implements Session {
  readonly jid: string;
  readonly client: Client;
  readonly heard: (Element | 'closed')[] = [];
  readonly readings: Reading[] = [];
  /** The nodes of which it wants to hear. */
  interests: readonly string[] = [];

  /** @param read is told of all that the client reads, stream management included */
  constructor(driver: Driver, jid: string, read: (heard: Heard) => void) {
    this.jid = jid;
    this.client = new Client(driver, jid, {
      read,
      heard: ({ xml }) => {
        const item = itemOf(xml);
        this.heard.push(item);
        const answer = item === 'closed' ? undefined : (infoFor(item) ?? this.#nextPage(item));
        if (answer !== undefined) driver.afterStep(() => this.send(answer));
      },
    });
  }

  send(xml: string): void {
    this.interests = interestsAfter(xml) ?? this.interests;
    this.client.send(xml);
  }

  readArchive(): void {
    this.readings.push({ from: this.heard.length });
    this.send(readXml(`read-${this.readings.length}`));
  }

  /** The request for the next page, if a stanza ends a page that is not the last. */
  #nextPage(stanza: Element): string | undefined {
    const fin = stanza.name === 'iq' ? stanza.getChild('fin') : undefined;
    if (fin === undefined) return undefined;
    const last = fin.getChild('set')?.getChildText('last');
    if (fin.attrs['complete'] !== 'true' && last != null) return readXml(stanza.attrs.id ?? '', last);
    const reading = this.readings[Number(stanza.attrs.id?.replace('read-', '')) - 1];
    if (reading !== undefined) reading.until = this.heard.length;
    return undefined;
  }
}
