/** What the models of stored messages share: others write to Juliet, and her clients and her store are looked at.
 *  @module */
import type { Element } from 'ltx';
import { NS } from '../../../src/core/xml/namespaces.ts';
import type { Device } from '../../simulator/client/device.ts';
import type { Session } from '../../simulator/client/session.ts';
import { contents } from '../../simulator/client/stanzas.ts';
import type { Content } from '../../simulator/client/stanzas.ts';
import { EPOCH } from '../../simulator/environment/server.ts';
import { close } from '../../simulator/perform/clients.ts';
import { JULIET } from '../cast.ts';
import { Stage } from '../stage.ts';
import { conditionOf } from '../stanzas.ts';

/** A stamp may be so much later than the sending of its message: less than the time between two steps. */
const STAMP_SLACK_MS = 2_000;

export const idOf = ({ xml }: { readonly xml: string }): string => /^<message[^>]* id="(.*?)"/.exec(xml)?.[1] ?? xml;

export interface Sending {
  readonly from?: Device;
  readonly type?: string;
  readonly content?: Content;
  /** Further children. */
  readonly more?: string;
}

export class Scene extends Stage {
  readonly #sentAt = new Map<string, number>();

  get romeo(): Device {
    return this.device(3);
  }

  /** The time of day at her server. */
  get now(): number {
    return EPOCH + this.world.loop.now + this.site.clockSkewMs;
  }

  /** Waits for the start that follows a stop or a crash, and no longer. */
  async awaitStart(): Promise<void> {
    while (this.site.server.state !== 'running') await this.world.loop.pass(100);
  }

  /** Writes a message, and notes the time that its stamp must have.
   *  @returns its `id` */
  post(to: string, { from = this.romeo, type = 'chat', content = 'text', more = '' }: Sending = {}): string {
    const id = this.write(to, type, contents[content].xml + more, from);
    this.#sentAt.set(id, this.now);
    return id;
  }

  /** The messages that a session has read since this was last asked, such as "m1 identified delayed": with a stanza id
   *  of its account, and with one stamp of the server that says when it was sent. */
  read(session: Session | undefined): string[] {
    return this.stanzas(session, 'message').flatMap((heard) => {
      if (heard.getChild('result', NS.archive)) return [];
      const copy = heard.getChild('received', NS.carbons)?.getChild('forwarded')?.getChild('message');
      return copy === undefined ? this.#summary(heard) : `${copy.attrs.id} copied`;
    });
  }

  /** The same, as their `id`s. */
  readIds(session: Session | undefined): string[] {
    return this.read(session).map((summary) => summary.replace(/ .*/, ''));
  }

  /** What the store keeps for Juliet, such as "m1", which no client has received, and "m2 aside". */
  async stored(): Promise<string[]> {
    const { messages } = await this.store.perform({ op: 'offline.read', account: JULIET, after: 0, maxBytes: 1e9 });
    return messages.map((message) => `${idOf(message)}${message.aside === undefined ? '' : ' aside'}`);
  }

  /** Her archive. */
  async archived(): Promise<{ readonly id: string; readonly xml: string }[]> {
    const range = { isLast: false, limit: 1e6, maxLength: 1e9 };
    const page = await this.store.perform({ op: 'archive.read', owner: JULIET, ...range });
    return (page?.messages ?? []).map(({ xml }) => ({ id: idOf({ xml }), xml }));
  }

  /** Everybody logs out, and the server must keep nothing of them in memory. */
  async end(): Promise<void> {
    for (const session of this.world.connected) close(this.world, session, 'tag');
    await this.run.rest();
    const { accounts, requests, held, timers } = this.census;
    this.run.expect('accounts, requests, held stanzas and timers', [accounts, requests, held, timers], [0, 0, 0, 0]);
  }

  #summary(message: Element): string {
    const { id = '', type } = message.attrs;
    const sentAt = this.#sentAt.get(id) ?? NaN;
    const condition = type === 'error' ? [conditionOf(message)] : [];
    const ids = message.getChildren('stanza-id', NS.stanzaIds).map(() => 'identified');
    const stamps = message
      .getChildren('delay', NS.delay)
      .filter(({ attrs }) => attrs.from === this.site.domain)
      .map(({ attrs: { stamp = '' } }) => {
        const lateMs = Date.parse(stamp) - Math.floor(sentAt);
        return lateMs >= 0 && lateMs < STAMP_SLACK_MS ? 'delayed' : `stamped ${stamp}`;
      });
    return [id, ...condition, ...ids, ...stamps].join(' ');
  }
}
