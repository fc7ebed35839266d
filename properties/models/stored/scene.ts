/** What the models of stored messages share: others write to Juliet, and her clients and her store are looked at.
 *  @module */
import type { Element } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { AnyRequest, FullStore } from '../../../src/core/store/operations.ts';
import type { OfflinePage } from '../../../src/core/store/store.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { Device } from '../../simulator/client/device.ts';
import type { Session } from '../../simulator/client/session.ts';
import { contents } from '../../simulator/client/stanzas.ts';
import type { Content } from '../../simulator/client/stanzas.ts';
import { DiskFailure } from '../../simulator/environment/disk.ts';
import { EPOCH } from '../../simulator/environment/server.ts';
import type { Site } from '../../simulator/environment/site.ts';
import { plainProfile } from '../../simulator/generator/settings.ts';
import type { Profile, Settings } from '../../simulator/generator/settings.ts';
import { close } from '../../simulator/perform/clients.ts';
import type { World } from '../../simulator/world.ts';
import type { ModelRun } from '../run.ts';
import { StoreFaults } from '../store-faults.ts';

export const JULIET = 'juliet@verona.test' as BareJid;
export const DAY_MS = 86_400_000;

/** A stamp may be so much later than the sending of its message: less than the time between two steps. */
const STAMP_SLACK_MS = 2_000;

const idOf = ({ xml }: { readonly xml: string }): string => /^<message[^>]* id="(.*?)"/.exec(xml)?.[1] ?? xml;

/** The store refuses a reference to a message that has expired, and the server logs that like a failure of the disk. */
function expectRefusal(error: unknown): never {
  throw String(error).includes('has no message') ? new DiskFailure(String(error)) : error;
}

export interface Sending {
  readonly from?: Device;
  readonly type?: string;
  readonly content?: Content;
  /** Further children. */
  readonly more?: string;
}

export class Scene {
  readonly faults = new StoreFaults();
  world!: World;
  romeo!: Device;
  /** The last page of stored messages that the server was given. */
  page = { ids: [] as string[], more: false };
  readonly #run: ModelRun;
  readonly #stepMs: number | undefined;
  readonly #sentAt = new Map<string, number>();

  /** @param stepMs how long a step takes; by default, until the world is at rest */
  constructor(run: ModelRun, stepMs?: number) {
    this.#run = run;
    this.#stepMs = stepMs;
  }

  /** @param pageSize how many messages the store gives at a time, as if they were that long */
  async start(settings: Partial<Settings>, pageSize = Infinity): Promise<this> {
    const wrapStore = (store: FullStore): FullStore => this.#paged(this.faults.wrapStore(store), pageSize);
    this.world = await this.#run.start(settings, { wrapStore });
    if (pageSize < Infinity) this.#run.say(`a page of the store has ${pageSize} messages`);
    this.romeo = this.device('romeo@verona.test/desk');
    return this;
  }

  get site(): Site {
    return this.world.sites[0] as Site;
  }

  /** Juliet's store, without faults and small pages. */
  get store(): FullStore {
    return this.faults.stores[0] as FullStore;
  }

  /** The time of day at her server. */
  get now(): number {
    return EPOCH + this.world.loop.now + this.site.clockSkewMs;
  }

  device(jid: string, profile: Partial<Profile> = {}): Device {
    const [account = '', name = ''] = jid.split('/');
    return new Device(this.world, account, name, { ...plainProfile, ...profile });
  }

  settle(): Promise<void> {
    return this.#stepMs === undefined ? this.#run.rest() : this.world.loop.pass(this.#stepMs);
  }

  /** Waits for the start that follows a stop or a crash, and no longer. */
  async awaitStart(): Promise<void> {
    while (this.site.server.state !== 'running') await this.world.loop.pass(100);
  }

  /** Logs in, or resumes. */
  async logIn(device: Device): Promise<Session> {
    const { management, presence } = device.profile;
    this.#run.say(`${device.jid} logs in: stream management ${management}, priority ${presence ?? 'none'}`);
    device.logIn(true);
    await this.settle();
    this.#run.check(device.session === undefined && `${device.jid} can't log in`);
    return device.session as Session;
  }

  async logOut(session: Session): Promise<void> {
    this.#run.say(`${session.name} logs out`);
    close(this.world, session, 'tag');
    await this.settle();
  }

  /** @param priority undefined for unavailable presence */
  broadcast(session: Session, priority: number | undefined): void {
    this.#run.say(`${session.name} sends presence: ${priority === undefined ? 'unavailable' : `priority ${priority}`}`);
    session.broadcast(priority);
  }

  /** Sends a message, after a login if need be.
   *  @returns its `id` */
  send(to: string, { from = this.romeo, type = 'chat', content = 'text', more = '' }: Sending = {}): string {
    const id = `m${this.#sentAt.size + 1}`;
    this.#sentAt.set(id, this.now);
    this.#run.say(`${from.jid} sends ${id} to ${to}: ${type}, ${content}`);
    const xml = `<message to="${to}" type="${type}" id="${id}">${contents[content].xml}${more}</message>`;
    from.online((session) => session.send(xml));
    return id;
  }

  /** The messages that a session has read since this was last asked, such as "m1 identified delayed": with a stanza id
   *  of its account, and with one stamp of the server that says when it was sent. */
  read(session: Session | undefined): string[] {
    return (session === undefined ? [] : this.#run.take(session)).flatMap((heard) => {
      if (typeof heard === 'string' || heard.name !== 'message' || heard.getChild('result', NS.archive)) return [];
      const copy = heard.getChild('received', NS.carbons)?.getChild('forwarded')?.getChild('message');
      return copy === undefined ? this.#summary(heard) : `${copy.attrs.id} copied`;
    });
  }

  /** The same, as their `id`s. */
  readIds(session: Session | undefined): string[] {
    return this.read(session).map((summary) => summary.replace(/ .*/, ''));
  }

  /** What is stored for Juliet, such as "m1" and "m2 aside".
   *  @param since what was set aside before this time has expired, and is left out */
  async stored(since = 0): Promise<string[]> {
    const { messages } = await this.store.perform({ op: 'offline.read', account: JULIET, after: 0, maxBytes: 1e9 });
    return messages
      .filter(({ aside }) => aside === undefined || aside.at >= since)
      .map((message) => `${idOf(message)}${message.aside === undefined ? '' : ' aside'}`);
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
    await this.#run.rest();
    const { accounts, requests, held, timers } = this.site.server.core.census();
    this.#run.expect('accounts, requests, held stanzas and timers', [accounts, requests, held, timers], [0, 0, 0, 0]);
  }

  #summary(message: Element): string {
    const { id = '', type } = message.attrs;
    const sentAt = this.#sentAt.get(id) ?? NaN;
    const condition = type === 'error' ? [message.getChild('error')?.getChildElements()[0]?.name] : [];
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

  #paged(store: FullStore, size: number): FullStore {
    const perform = async (request: AnyRequest): Promise<unknown> => {
      if (request.op === 'archive.read') return store.perform({ ...request, limit: Math.min(request.limit, size) });
      if (request.op === 'offline.append') return store.perform(request).catch(expectRefusal);
      if (request.op !== 'offline.read') return (store.perform as (request: AnyRequest) => unknown)(request);
      const all: OfflinePage = await store.perform(request);
      const page = { messages: all.messages.slice(0, size), more: all.more || all.messages.length > size };
      this.page = { ids: page.messages.map(idOf), more: page.more };
      return page;
    };
    return { ...store, perform } as FullStore;
  }
}
