/** Plays acts on one world, with clients that read by a strict parser, count, and answer each request. @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import { SaxesParser } from 'saxes';
import { isArchived } from '../../../machines/stanzas/content.ts';
import type { XmlElement } from '../../../machines/stanzas/element.ts';
import { bareOf } from '../../../src/account-host/stanzas/address.ts';
import { faultOf, readElement } from '../../../src/account-host/stanzas/xml.ts';
import { seats } from './history.ts';
import type { Act } from './history.ts';
import { CLOSE } from './worlds.ts';
import type { Line, World } from './worlds.ts';

const SM = 'xmlns="urn:xmpp:sm:3"';

/** An element whose prefixes are resolved. */
export interface Tree {
  readonly name: string;
  readonly uri: string;
  readonly attrs: Readonly<Record<string, string | undefined>>;
  readonly children: (Tree | string)[];
  /** For a first-level element, which of the world's connections has brought it. */
  readonly line?: number;
}

const additionalNamespaces = { '': 'jabber:client', stream: 'http://etherx.jabber.org/streams' };

/** ltx accepts what throws real clients out.
 *  @throws Error if it is not well-formed */
function treeOf(xml: string): Tree {
  const open: Tree[] = [{ name: '', uri: '', attrs: {}, children: [] }];
  const parser = new SaxesParser({ xmlns: true, additionalNamespaces });
  parser.on('opentag', ({ local: name, uri, attributes }) => {
    const kept = Object.values(attributes).filter(({ name, prefix }) => name !== 'xmlns' && prefix !== 'xmlns');
    const entries = kept.map(({ uri, local, value }) => [uri ? `{${uri}}${local}` : local, value]);
    open.push({ name, uri, attrs: Object.fromEntries(entries.sort()), children: [] });
    open.at(-2)!.children.push(open.at(-1)!);
  });
  parser.on('text', (text) => open.at(-1)!.children.push(text));
  parser.on('closetag', () => void open.pop());
  parser.write(xml).close();
  return open[0]!.children[0] as Tree;
}

export function textOf(tree: Tree | string): string {
  if (typeof tree === 'string') return tree;
  const attrs = Object.entries(tree.attrs).map(([key, value]) => (value === undefined ? '' : ` ${key}=${value}`));
  const uri = tree.uri === 'jabber:client' ? '' : ` {${tree.uri}}`;
  return `<${tree.name}${uri}${attrs.join('')}>${tree.children.map(textOf).join('')}</>`;
}

export const childOf = (tree: Tree | undefined, name: string): Tree | undefined =>
  tree?.children.find((child): child is Tree => typeof child !== 'string' && child.name === name);

export const forwardedBy = (tree: Tree | undefined): Tree | undefined => childOf(childOf(tree, 'forwarded'), 'message');

const unlimited = { stanzaLength: Infinity, depth: Infinity };

/** Broken XML stays as it is. */
export function unprefixed(stanza: Element): XmlElement {
  try {
    return readElement(stanza, unlimited).element;
  } catch {
    return stanza;
  }
}

/** Whether a stanza is refused whoever it is for. Broken XML ends the stream instead. */
export function isFaulty(stanza: Element): boolean {
  try {
    return faultOf(readElement(stanza, unlimited)) !== undefined;
  } catch {
    return false;
  }
}

/** The ids of drawn stanzas begin with `d`. */
export const isServersOwn = ({ name, attrs }: Tree): boolean =>
  name === 'iq' && !/^(d\d+|bind)$/.test(attrs.id ?? 'd0');

/** A message, by its id and its sender. */
export const nameOf = (id: string | undefined, sender = ''): string => `${id} ${sender}`;

const pairOf = (one = '', other = ''): string => [bareOf(one), bareOf(other)].sort().join();

const isRequest = ({ name, attrs }: Tree): boolean => name === 'iq' && ['get', 'set'].includes(attrs.type ?? '');

interface Client {
  line: Line;
  isOpen: boolean;
  isSilent: boolean;
  isLost?: boolean;
  h: number;
  id: string | undefined;
  fetched: Set<string>;
  /** Its resumption has failed, and it has bound no resource since. */
  isUnbound?: boolean;
}

export const readers = [...seats, 'far'];

const siblingsOf = (seat: number): number[] =>
  [...seats.keys()].filter((each) => each !== seat && bareOf(seats[each]!) === bareOf(seats[seat]!));

export class Player {
  /** By reader, what it has read since that was last taken. */
  readonly read: Tree[][] = readers.map(() => []);
  /** The messages that have gone back to a client, by {@link nameOf}. */
  readonly returned = new Set<string>();
  /** The clients' messages that belong in no archive, by {@link nameOf}. */
  readonly unarchived = new Set<string>();
  /** By connection, the messages that its client has read in the archive, by {@link nameOf}. */
  readonly fetched = new Map<number | undefined, Set<string>>();
  /** By connection, the full JID of its seat. */
  readonly readerOf = new Map<number | undefined, string | undefined>();
  /** The users for whom presence may have been deferred. */
  readonly deferring = new Set<string>();
  /** The full JIDs that have registered for push. */
  readonly pushed = new Set<string>();
  /** The act that was played last. */
  act: Act | undefined;
  /** The pairs of which one has ever blocked the other. */
  readonly #blocks = new Set<string>();
  readonly #world: World;
  readonly #clients: (Client | undefined)[] = [];
  readonly #unreadable: string[] = [];
  #lines = 0;

  constructor(world: World) {
    this.#world = world;
  }

  /** Whether a seat's client is connected and reads. */
  isReading(seat: number): boolean {
    const client = this.#clients[seat];
    return client !== undefined && client.isOpen && !client.isSilent;
  }

  /** Whether a seat's client has gone without a word, so that its session may last. */
  isAway(seat: number): boolean {
    const client = this.#clients[seat];
    return client !== undefined && (client.isSilent || client.isLost === true);
  }

  /** Whether a session of the seat's user has a dead connection, which the next write to it may bring out. */
  hasSilentSibling(seat: number): boolean {
    return siblingsOf(seat).some((each) => this.#clients[each]?.isSilent === true);
  }

  isUnbound(seat: number): boolean {
    return this.#clients[seat]?.isUnbound === true;
  }

  hasBlocked(one: string | undefined, other: string | undefined): boolean {
    return this.#blocks.has(pairOf(one, other));
  }

  /** A host would take what is thrown here for a fault of its socket. */
  #take(reader: number, xml: string, line = 0): Tree | undefined {
    try {
      const tree = { ...treeOf(xml), line };
      this.read[reader]!.push(tree);
      return tree;
    } catch {
      return void this.#unreadable.push(xml);
    }
  }

  async #open(seat: number, h = 0, id?: string): Promise<Client> {
    const client = { isOpen: true, isSilent: false, h, id } as Client;
    const line = (this.#lines += 1);
    const resumed = id === undefined ? undefined : this.#clients[seat]?.fetched;
    const fetched = (client.fetched = resumed ?? new Set());
    this.fetched.set(line, fetched);
    this.readerOf.set(line, seats[seat]);
    const send = (xml: string) => queueMicrotask(() => client.isOpen && !client.isSilent && client.line.send(xml));
    client.line = await this.#world.open(seats[seat]!.replace(/\/.*/, ''), (xml) => {
      if (client.isSilent || !client.isOpen) return;
      client.isOpen = xml !== CLOSE;
      const tree = this.#take(seat, client.isOpen ? xml : '<closed/>', line);
      if (tree === undefined) return;
      const { id, from } = tree.attrs;
      if (['message', 'presence', 'iq'].includes(tree.name)) client.h += 1;
      if (tree.name === 'message' && tree.attrs.type === 'error') this.returned.add(nameOf(id, seats[seat]));
      const archived = forwardedBy(childOf(tree, 'result'))?.attrs;
      if (archived) fetched.add(nameOf(archived.id, archived.from));
      if (tree.name === 'failed' && resumed !== undefined) client.isUnbound = true;
      if (tree.name === 'enabled') [client.h, client.id] = [0, id];
      if (tree.name === 'r') send(`<a ${SM} h="${client.h}"/>`);
      if (isRequest(tree)) send(`<iq type="result" id="${id}"${from ? ` to="${from}"` : ''}/>`);
    });
    return (this.#clients[seat] = client);
  }

  start(): Promise<void> {
    return this.#world.start((xml) => {
      const tree = this.#take(seats.length, xml.replace(/^(<\w+) xmlns="jabber:component:accept"/, '$1'));
      if (tree === undefined || !isRequest(tree) || !isServersOwn(tree)) return;
      const { id, from, to } = tree.attrs;
      queueMicrotask(() => this.#world.fromFar(`<iq type="result" id="${id}" from="${to}" to="${from}"/>`));
    });
  }

  pass(ms: number): Promise<void> {
    return this.#world.clock.pass(ms, () => this.#world.settle());
  }

  /** @param restMs the time that passes afterwards; the timers of two hosts differ by moments
   *  @throws Error if somebody can't parse what it is sent */
  async play(act: Act, restMs = 1_100): Promise<void> {
    const blocked = act.do === 'send' && /<block .* jid="(.*?)"/.exec(act.xml)?.[1];
    if (blocked) this.#blocks.add(pairOf(seats[act.seat], blocked));
    if (act.do === 'send' && !isArchived(unprefixed(parse(act.xml))))
      this.unarchived.add(nameOf(parse(act.xml).attrs['id'], seats[act.seat]));
    if (act.do === 'drop' || (act.do === 'send' && act.xml.startsWith('<inactive')))
      this.deferring.add(bareOf(seats[act.seat]!));
    if (act.do === 'send' && act.xml.includes('<enable xmlns="urn:xmpp:push:0"')) this.pushed.add(seats[act.seat]!);
    this.act = act;
    if (act.do === 'far') this.#world.fromFar(act.xml);
    else if (act.do === 'crash') {
      for (const each of this.#clients) if (each) each.isOpen = false;
      await this.start();
    } else if (act.do !== 'pass') await this.#playAt(act);
    await this.pass(restMs + (act.do === 'pass' ? act.ms : 0));
    if (this.#unreadable.length > 0) throw new Error(`A strict parser refuses ${this.#unreadable[0]}`);
  }

  async #playAt(act: Extract<Act, { seat: number }>): Promise<void> {
    const { seat } = act;
    const client = this.#clients[seat];
    if (act.do === 'log in') {
      const { line } = await this.#open(seat);
      const resource = `<resource>${seats[seat]!.at(-1)}</resource>`;
      line.send(`<iq type="set" id="bind"><bind xmlns="urn:ietf:params:xml:ns:xmpp-bind">${resource}</bind></iq>`);
      await this.pass(0);
      if (act.acks !== 'none') line.send(`<enable ${SM} resume="${act.acks === 'resumable'}"/>`);
      if (act.presence) line.send('<presence/>');
    }
    if (client === undefined) return;
    if (act.do === 'send' && this.isReading(seat)) client.line.send(act.xml);
    else if (act.do === 'close' && this.isReading(seat)) client.line.send(CLOSE);
    else if (act.do === 'go silent') client.isSilent = true;
    else if (act.do === 'drop' && client.isOpen) {
      [client.isOpen, client.isLost] = [false, true];
      client.line.drop();
    } else if (act.do === 'resume' && client.id !== undefined) {
      client.isSilent = true;
      const { line } = await this.#open(seat, client.h, client.id);
      line.send(`<resume ${SM} previd="${client.id}" h="${client.h}"/>`);
    }
  }
}
