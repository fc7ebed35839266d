/** Watches who learns of which items while a history is played, and compares that with what the store says at that
 *  moment: whose contact somebody is, who is blocked, who may read a node, and what is in it. It knows nothing of how a
 *  core decides. Spec: XEP-0163 §4.3, XEP-0191 §3.3; THEOREMS T5. Not here: what is sent (node-stanzas.ts). @module */
import type { Element } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Observer } from '../../../src/core/kernel/observer.ts';
import { GROUP } from '../arbitrary/deeds-at-nodes.ts';
import type { Deed } from '../arbitrary/history.ts';
import type { KeptNode } from './contents.ts';
import type { Contents } from './contents.ts';
import type { App } from './app.ts';
import { itemName, itemsIn } from './node-stanzas.ts';
import type { Published } from './run.ts';

/** What a user has published, by its number: the items of all users are numbered together, from 1. */
interface Publication {
  readonly number: number;
  readonly owner: BareJid;
  readonly node: string;
}

/** Somebody has learnt of an item without right, unless the store says otherwise once it has carried out what it was
 *  asked by then: memory is ahead of it. */
interface Doubt {
  readonly client: Pick<App, 'jid'>;
  readonly item: Publication;
  readonly isGone: boolean;
  readonly what: string;
  readonly until: number;
}

/** What a stand-in for a cluster tells beside the events of its cores. */
export interface HandoverObserver extends Observer {
  /** A stanza has left its sender's home, and may wait behind earlier ones at that of its recipient. */
  onHandover?(to: string, xml: string): void;
}

/** A client has been told of an item by itself. */
interface Notice {
  readonly client: App;
  readonly item: Publication;
}

const bareOf = ({ jid }: Pick<App, 'jid'>): BareJid => jid.replace(/\/.*/s, '') as BareJid;
const keyOf = ({ owner, node }: Pick<Publication, 'owner' | 'node'>): string => `${owner} ${node}`;
const numbersOf = (node?: KeptNode): readonly number[] => node?.items.flatMap(({ id }) => itemsIn(id)) ?? [];

/** After these a client may be told once more what is newest. */
const comings: readonly Deed['do'][] = [
  'interested',
  'available',
  'unavailable',
  'subscription',
  'remove',
  'block',
  'unblock',
  'follow',
];

export class NodeWatch implements Published {
  readonly leaks: string[] = [];
  readonly misheard: string[] = [];
  notices = 0;
  readonly #contents: Contents;
  readonly #live: () => Iterable<App>;
  readonly #all: Publication[] = [];
  #asked = 0;
  #answered = 0;
  #doubts: Doubt[] = [];
  /** Since the store had nothing left to do: what was done, and who was told what. */
  #deeds: Deed[] = [];
  #told: Notice[] = [];
  #published = 0;
  /** For each user who has lost a connection since then: the items that the nodes have had from that moment on. */
  readonly #mayWait = new Map<BareJid, Set<number>>();
  /** The readers and numbers of the items that have rightly left their owner's home since then. */
  readonly #handedOver = new Set<string>();
  /** Which nodes each client has heard of by then. */
  #before = new Map<App, ReadonlySet<string>>();

  /** @param live the clients that are there */
  constructor(contents: Contents, live: () => Iterable<App>) {
    this.#contents = contents;
    this.#live = live;
  }

  /** The items that a user has published, oldest first, and the number of the next one. */
  of(client: App): { readonly published: readonly Publication[]; readonly number: number } {
    return { published: this.#all.filter(({ owner }) => owner === bareOf(client)), number: this.#all.length + 1 };
  }

  /** A client is about to do something. */
  begin(client: App, deed: Deed): void {
    this.#deeds.push(deed);
    if (deed.do === 'publish') this.#all.push({ number: this.#all.length + 1, owner: bareOf(client), node: deed.node });
  }

  /** A client loses its connection. Until its session has ended, a sender's later messages to the user wait behind
   *  those for this client (THEOREMS T4). */
  cut(client: App): void {
    if (!this.#mayWait.has(bareOf(client))) this.#mayWait.set(bareOf(client), new Set());
  }

  /** No home can call a stanza back, so its items are judged when it leaves. */
  handOver(jid: string, xml: string): void {
    for (const item of itemsIn(xml).flatMap((number) => this.#all[number - 1] ?? [])) {
      const key = `${bareOf({ jid })} ${item.number}`;
      if (this.#isRight({ client: { jid }, item, isGone: false })) this.#handedOver.add(key);
      else this.#handedOver.delete(key);
    }
  }

  /** The store is asked for so many things. */
  ask(requests: number): void {
    this.#asked += requests;
  }

  /** The store has carried out a request. */
  answer(): void {
    this.#answered += 1;
    for (const items of this.#mayWait.values())
      for (const number of this.#contents.nodes().flatMap(numbersOf)) items.add(number);
    this.#doubts = this.#doubts.filter((doubt) => !this.#isRight(doubt));
    for (const { what, until } of this.#doubts) if (until <= this.#answered) this.leaks.push(what);
    this.#doubts = this.#doubts.filter(({ until }) => until > this.#answered);
  }

  /** A client hears something. */
  hear(client: App, stanza: Element | 'closed', xml: string): void {
    if (stanza === 'closed') return;
    const isCalm = this.#asked === this.#answered;
    // The picture in presence is another one as soon as the store has said which.
    for (const number of stanza.name === 'presence' && !isCalm ? [] : itemsIn(xml)) {
      const item = this.#all[number - 1];
      if (item === undefined || item.owner === bareOf(client)) continue;
      if (this.#handedOver.has(`${bareOf(client)} ${number}`)) continue;
      const hasWaited = stanza.name === 'message' && this.#mayWait.get(bareOf(client))?.has(number) === true;
      const doubt = {
        client,
        item,
        isGone: xml.includes('<retract ') || hasWaited,
        what: `${client.jid} learns of ${itemName(number)} at ${item.node} of ${item.owner}: ${xml}`,
        until: this.#asked,
      };
      if (this.#isRight(doubt)) continue;
      if (isCalm) this.leaks.push(doubt.what);
      else this.#doubts.push(doubt);
    }
    const event = stanza.name === 'message' ? stanza.getChild('event')?.getChild('items') : undefined;
    for (const {
      attrs: { id = '' },
    } of event?.getChildren('item') ?? [])
      this.#note(client, this.#all[(itemsIn(id)[0] ?? 0) - 1]);
  }

  /** Something is done, and the store has nothing left to do: everybody has heard what there was to hear. */
  settle(): void {
    if (this.#asked !== this.#answered) return;
    const after = new Map<App, ReadonlySet<string>>();
    for (const client of this.#live()) {
      const heard = this.#contents.nodes().filter((node) => this.#hears(client, node));
      after.set(client, new Set(heard.map(keyOf)));
      for (const node of this.#contents.nodes()) this.#compare(client, node);
    }
    this.#before = after;
    this.#published = this.#all.length;
    this.#deeds = [];
    this.#told = [];
    this.#mayWait.clear();
    this.#handedOver.clear();
  }

  #note(client: App, item: Publication | undefined): void {
    if (item === undefined) return;
    this.notices += 1;
    const all = numbersOf(this.#nodeOf(item));
    const last = this.#told.findLast((notice) => notice.client === client && keyOf(notice.item) === keyOf(item))?.item
      .number;
    if (last !== undefined && all.indexOf(item.number) < all.indexOf(last))
      this.misheard.push(`${client.jid} hears of ${itemName(item.number)} after ${itemName(last)}, which is newer`);
    this.#told.push({ client, item });
  }

  /** What a client was told of a node, and what it ought to have been. */
  #compare(client: App, node: KeptNode): void {
    const told = this.#told
      .filter((notice) => notice.client === client && keyOf(notice.item) === keyOf(node))
      .map(({ item }) => item.number);
    const hears = this.#hears(client, node);
    const isFollower = node.record.subscriptions?.includes(bareOf(client)) === true;
    // Who has subscribed is told at its bare JID, or once more as it does.
    if (isFollower && (!hears || this.#deeds.some((deed) => deed.do === 'follow'))) return;
    const newest = numbersOf(node).at(-1);
    const isNew =
      newest !== undefined && (newest > this.#published || this.#before.get(client)?.has(keyOf(node)) !== true);
    const due = hears && isNew && this.#mayRead(bareOf(client), node) ? [newest] : [];
    const isRight = this.#deeds.length <= 1 ? told.join() === due.join() : this.#isPlausible(node, told, due);
    if (!isRight)
      this.misheard.push(
        `${client.jid} hears of these items at ${node.node} of ${node.owner}: `
          + `${told.map(itemName).join(', ') || 'none'}; and not: ${due.map(itemName).join(', ') || 'none'}`,
      );
  }

  /** Several things were done at once. Nobody knows in which order the store had them; but the newest item is heard, or
   *  one that was newer and is gone, and none more often than somebody came. */
  #isPlausible(node: KeptNode, told: readonly number[], due: readonly number[]): boolean {
    const times = 1 + this.#deeds.filter((deed) => comings.includes(deed.do)).length;
    const hasOther = this.#deeds.some((deed) => deed.do === 'access' || deed.do === 'group');
    return (
      (hasOther || due.every((number) => told.some((other) => other === number || !numbersOf(node).includes(other))))
      && told.every((number) => told.filter((other) => other === number).length <= times)
    );
  }

  #nodeOf(item: Publication): KeptNode | undefined {
    return this.#contents.nodes().find((each) => keyOf(each) === keyOf(item));
  }

  #isRight({ client, item, isGone }: Pick<Doubt, 'client' | 'item' | 'isGone'>): boolean {
    const node = this.#nodeOf(item);
    return (
      node !== undefined && this.#mayRead(bareOf(client), node) && (isGone || numbersOf(node).includes(item.number))
    );
  }

  /** Whether a client wants to hear of a node, and sees its owner. */
  #hears(client: App, { owner, node }: KeptNode): boolean {
    return client.interests.includes(node) && this.#sees(bareOf(client), owner);
  }

  #sees(reader: BareJid, owner: BareJid): boolean {
    return (
      reader === owner
      || (!this.#isBlocked(reader, owner) && /^(from|both)/.test(this.#recordOf(reader, owner)?.subscription ?? ''))
    );
  }

  #mayRead(reader: BareJid, { owner, record }: KeptNode): boolean {
    if (reader === owner) return true;
    if (this.#isBlocked(reader, owner)) return false;
    switch (record.options['access_model']?.[0]) {
      case 'open':
        return true;
      case 'presence':
        return this.#sees(reader, owner);
      case 'roster':
        return this.#recordOf(reader, owner)?.groups.includes(GROUP) === true;
      default:
        return false;
    }
  }

  #isBlocked(one: BareJid, other: BareJid): boolean {
    return [
      [one, other],
      [other, one],
    ].some(([by, whom]) => this.#contents.privacy(by as BareJid)?.includes(`"${whom}"`) === true);
  }

  #recordOf(contact: BareJid, owner: BareJid) {
    return this.#contents.roster(owner).find(({ jid }) => jid === contact);
  }
}
