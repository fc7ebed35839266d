/** Somebody who chats over a cluster with xmpp.js. The library reconnects and resumes; this adds what any application
 *  does: it tries the next address, and sends again what a lost session has left unacknowledged. @module */
import { client, xml } from '@xmpp/client';
import type { XmppClient } from '@xmpp/client';
import type { Element } from 'ltx';
import type { Judge } from '../faults/judge.ts';
import { ports } from '../faults/site.ts';
import type { Site } from '../faults/site.ts';
import { until } from '../faults/until.ts';
import { Wire } from '../faults/wire.ts';
import '../clients/programs/native-scram.ts';

const password = 'nightingale';

export class Correspondent {
  readonly name: string;
  readonly #site: Site;
  readonly #judge: Judge;
  readonly #client: XmppClient;
  /** Recipients, by the `id` of the message. */
  readonly #unacknowledged = new Map<string, string>();
  #node: number;
  #isOnline = false;
  #lastArchived: string | undefined;

  /** @param node the one that it tries first, from 0 */
  constructor(name: string, node: number, site: Site, judge: Judge, tell: (sentence: string) => void) {
    this.name = name;
    this.#node = node;
    this.#site = site;
    this.#judge = judge;
    const account = { username: name.toLowerCase(), password };
    // The library takes seconds for SCRAM, which would look like the cluster's.
    const entity = (this.#client = client({
      ...account,
      service: this.#service,
      domain: 'localhost',
      timeout: 30_000,
      credentials: (logIn) => logIn(account, 'PLAIN'),
    }));
    entity.reconnect.delay = 200;
    entity.on('error', () => {}).on('stanza', (stanza: Element) => this.#take(stanza));
    entity.on('disconnect', () => {
      if (this.#isOnline) tell(`${name} loses the connection to ${this.#nodeName}.`);
      this.#isOnline = false;
      this.#node = (this.#node + 1) % site.nodes.length;
      (entity as XmppClient & { options: { service: string } }).options.service = this.#service;
    });
    // The library begins to count stanzas only after it has said so.
    entity.on('online', () =>
      setImmediate(() => {
        const { size } = this.#unacknowledged;
        tell(
          `${name} logs in at `
            + `${this.#nodeName}${size > 0 ? `, and sends again what was not acknowledged (${size})` : ''}.`,
        );
        this.#isOnline = true;
        entity.send(xml('presence')).catch(() => {});
        for (const [id, to] of this.#unacknowledged) this.#send(id, to);
      }),
    );
    entity.streamManagement
      .on('resumed', () => {
        this.#isOnline = true;
        tell(`${name} resumes the session at ${this.#nodeName}.`);
      })
      .on('ack', ({ attrs: { id = '' } }: Element) => this.#unacknowledged.delete(id) && judge.acknowledged(id));
    Object.assign(entity.streamManagement, { requestAckDebounce: 10, requestAckInterval: 1_000 });
  }

  get #service(): string {
    return `ws://${this.#site.hosts[this.#node]}:${ports.http}/xmpp-websocket`;
  }

  get #nodeName(): string | undefined {
    return this.#site.nodes[this.#node]?.name;
  }

  async enter(): Promise<void> {
    await until(() => this.#register().catch(() => [`${this.name} can't register`]));
    this.#client.start().catch(() => {});
    await until(() => (this.#isOnline ? [] : [`${this.name} can't log in`]));
  }

  /** Writes a message, if it is connected. */
  write({ name }: Correspondent): void {
    if (!this.#isOnline) return;
    const id = this.#judge.written(this.name, name);
    this.#unacknowledged.set(id, name);
    this.#send(id, name);
  }

  /** Shows its archive to the judge (XEP-0313). */
  readArchive(): Promise<void> {
    return until(async () => {
      const page = xml(
        'set',
        { xmlns: 'http://jabber.org/protocol/rsm' },
        xml('max', {}, '250'),
        ...(this.#lastArchived === undefined ? [] : [xml('after', {}, this.#lastArchived)]),
      );
      const query = xml('iq', { type: 'set' }, xml('query', { xmlns: 'urn:xmpp:mam:2' }, page));
      const answer = this.#isOnline
        ? await this.#client.iqCaller.request(query, 10_000).catch(() => undefined)
        : undefined;
      return answer?.getChild('fin')?.attrs['complete'] === 'true' ? [] : [`${this.name} can't read the archive`];
    });
  }

  async leave(): Promise<void> {
    this.#isOnline = false;
    this.#client.reconnect.stop();
    await this.#client.stop().catch(() => {});
  }

  async #register(): Promise<readonly string[]> {
    const wire = new Wire(this.#site.hosts[this.#node] ?? '', 'localhost', () => {});
    await wire.open();
    const error = (await wire.register(this.name.toLowerCase(), password)).getChild('error');
    wire.cut();
    return error === undefined || error.getChild('conflict') !== undefined ? [] : [String(error)];
  }

  #send(id: string, to: string): void {
    this.#client
      .send(
        xml(
          'message',
          { id, to: `${to.toLowerCase()}@localhost`, type: 'chat' },
          xml('body', {}, 'Good night, good night!'),
        ),
      )
      .catch(() => {});
  }

  #take(stanza: Element): void {
    const result = stanza.getChild('result');
    if (stanza.attrs.type === 'chat')
      this.#judge.heard(this.name, stanza.attrs.id ?? '', stanza.getChild('stanza-id')?.attrs.id);
    if (result === undefined) return;
    this.#lastArchived = result.attrs.id ?? '';
    this.#judge.archived(
      this.name,
      result.getChild('forwarded')?.getChild('message')?.attrs.id ?? '',
      this.#lastArchived,
    );
  }
}
