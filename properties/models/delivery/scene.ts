/** The scene of a model of delivery: it changes clients and accounts, both really and in the model, sends messages,
 *  and compares what has happened with the prediction. @module */
import { parse } from 'ltx';
import type { BareJid, MessageType } from '../../../machines/vocabulary.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { bareOf } from '../../../src/judges/presence.ts';
import type { Site } from '../../simulator/environment/site.ts';
import type { Settings } from '../../simulator/generator/settings.ts';
import type { Random } from '../../random/world/random.ts';
import { JULIET, ROMEO } from '../cast.ts';
import { Stage } from '../stage.ts';
import type { Facts } from './facts.ts';
import { drawParts, xmlOf } from './message.ts';
import type { Message } from './message.ts';
import { Prediction } from './prediction.ts';
import type { Premises } from './prediction.ts';
import { Account, LISTS, isAvailable, withheldFrom } from './verdict.ts';
import type { Client } from './verdict.ts';
import { Witness, filter } from './witness.ts';

export const NOBODY = 'nobody@verona.test';
export const RESOURCES = ['phone', 'desk', 'tablet'];

export interface SceneOptions extends Partial<Settings> {
  /** All clients acknowledge what they read (XEP-0198). */
  readonly hasAcks?: boolean;
  /** The embedding program filters messages. */
  readonly hasFilter?: boolean;
}

export class Scene extends Stage {
  readonly witness = new Witness();
  readonly accounts = new Map<string, Account>();
  /** Of the present step. */
  predicted!: Prediction;
  #premises!: Premises;
  #hasAcks = false;
  #sent: Message[] = [];
  #count = 0;

  override async start({ hasAcks = false, hasFilter, ...settings }: SceneOptions = {}): Promise<this> {
    const { witness, accounts } = this;
    const extensions = hasFilter === true ? [witness.extension, filter] : [witness.extension];
    const contacts = this.run.vary('contacts', 'none', 'both');
    await super.start({ contacts, ...settings }, { extensions });
    for (const jid of [...this.world.accounts, NOBODY])
      accounts.set(jid, Object.assign(new Account(jid, jid === ROMEO ? JULIET : ROMEO), { exists: jid !== NOBODY }));
    const hasArchive = settings.config?.['archive.accounts'] !== false;
    this.#hasAcks = hasAcks;
    this.#premises = { accounts, hasArchive, offlineLimit: this.world.config.offline.limit };
    this.predicted = new Prediction(this.#premises);
    return this;
  }

  account(jid: string): Account {
    return this.accounts.get(bareOf(jid)) as Account;
  }

  /** One of the connected clients of an account; if there is none, one logs in. */
  async clientOf(jid: string, random: Random): Promise<Client> {
    const { clients } = this.account(jid);
    return clients.length > 0 ? random.pick(clients) : this.addClient(`${jid}/${random.pick(RESOURCES)}`, random);
  }

  async addClient(jid: string, random: Random): Promise<Client> {
    const account = this.account(jid);
    const presence = random.pick([null, null, 0, 0, 1, -1]);
    const carbons = random.chance(0.6);
    const management = this.#hasAcks ? 'acks' : 'none';
    const session = await this.logIn(jid, { presence, carbons, management });
    const client = { jid, account, session, priority: presence ?? undefined, hasCarbons: carbons };
    account.clients.push(client);
    return client;
  }

  /** A client of the account comes, goes, or changes something; or the account blocks its foe, or lifts that. */
  async changeAccount(jid: string, random: Random): Promise<void> {
    const account = this.account(jid);
    const address = `${jid}/${random.pick(RESOURCES)}`;
    const client = account.clients.find((each) => each.jid === address);
    if (client === undefined) await this.addClient(address, random);
    else if (random.chance(0.25)) await this.toggleBlock(client, account.foe);
    else await this.changeClient(client, random);
  }

  /** Needs nothing of the store, once the account has its lists. */
  async changeClient(client: Client, random: Random, mayWriteLists = true): Promise<void> {
    const { account, session, jid } = client;
    const change = random.pick(['leaves', 'presence', 'presence', 'carbons', 'list', 'list'] as const);
    if (change === 'presence') session.broadcast((client.priority = random.pick([null, -1, -1, 0, 1]) ?? undefined));
    else if (change === 'carbons') {
      client.hasCarbons = !client.hasCarbons;
      session.request(['set', `<${client.hasCarbons ? 'enable' : 'disable'} xmlns="${NS.carbons}"/>`]);
    } else if (change === 'list' && (account.hasLists || mayWriteLists))
      activate(client, random.pick([...LISTS, 'none']));
    else return this.removeClient(client);
    this.run.say(`${jid}: priority ${client.priority}, carbons ${client.hasCarbons}, list denies ${client.list}`);
    await this.run.rest();
  }

  async toggleBlock({ account, session }: Client, jid: string): Promise<void> {
    if (!account.blocked.delete(jid)) account.blocked.add(jid);
    await this.block(session, jid, account.blocked.has(jid));
  }

  async removeClient(client: Client, how?: 'cut'): Promise<void> {
    const { account, session } = client;
    account.clients = account.clients.filter((each) => each !== client);
    if (account.clients.length === 0) account.copied.clear();
    await this.leave(session, how);
  }

  /** A message with a new `id`, and by chance its type and content unless they are given. */
  draw(random: Random, given: Pick<Message, 'origin' | 'from' | 'to'> & Partial<Message>): Message {
    const types: MessageType[] = ['chat', 'chat', 'chat', 'normal', 'normal', 'normal', 'headline', 'groupchat'];
    const { type = random.pick(types) } = given;
    return { id: `m${(this.#count += 1)}`, type, parts: drawParts(random, type), ...given };
  }

  /** The bare JID of an account, or one of its full JIDs. */
  addressOf(account: string, random: Random): string {
    return random.chance(0.5) ? account : `${account}/${random.pick(RESOURCES)}`;
  }

  /** Forgets what the changes have caused; what follows is judged. */
  async begin(): Promise<void> {
    const facts = await this.#observe();
    this.#sent = [];
    this.predicted = new Prediction(this.#premises);
    for (const account of this.accounts.values()) {
      account.stored = Number(facts.of(`stored messages of ${account.jid}`));
      account.waiting = account.waiting.filter((message) => this.witness.isWaiting(account.jid, message));
    }
  }

  /** Until the step is judged. */
  fail(operation: NonNullable<Prediction['failing']>): void {
    this.run.say(`the store fails at ${operation}`);
    this.predicted.failing = operation;
    this.faults.fail(operation, { count: Infinity });
  }

  /** Hands a message to the server, and predicts nothing. */
  transmit(message: Message): void {
    const { origin, from, to, type, id, parts, filter: verdict = '' } = message;
    const xml = xmlOf(message);
    this.#sent.push(message);
    this.run.say(
      `${from} (${origin}) → ${message.isUnaddressed ? '' : to}: ${type} ${id} [${parts.join(', ')}] ${verdict}`,
    );
    if (origin === 'component') this.gateway?.send(xml);
    else if (origin === 'client')
      this.account(from)
        .clients.find(({ jid }) => jid === from)
        ?.session.send(xml);
    else this.world.siteOf(from)?.server.driver.feed({ type: 'stanza.submitted', element: parse(xml) });
  }

  transmitAndPredict(message: Message): void {
    this.transmit(message);
    this.predicted.send(message);
  }

  /** Comes to rest, where all must be as predicted.
   *  @param unless the subjects of which the model says nothing */
  async judge(unless?: RegExp): Promise<void> {
    const { run, predicted } = this;
    await run.rest();
    this.faults.heal();
    for (const account of this.accounts.values()) {
      const { jid, stored, clients } = account;
      // A client without presence gets the stored messages after a wait (DESIGN D17), which may end in any step.
      const counts = [
        stored,
        ...clients.flatMap((each) => (isAvailable(each) ? [] : withheldFrom(account, [each]).length)),
      ];
      predicted.facts.allow(`stored messages of ${jid}`, counts.map(String));
    }
    predicted.facts.judge(run, await this.#observe(), (subject) => unless?.test(subject) === true);
  }

  /** What has been read, archived and stored since the last call. */
  async #observe(): Promise<Facts> {
    const { world, witness } = this;
    for (const account of this.accounts.keys() as Iterable<BareJid>) {
      const { direct } = (world.siteOf(account) as Site).disk;
      const read = world.sessions
        .filter((session) => session.account === account)
        .flatMap((session) => this.stanzas(session, 'message', 'presence').map((stanza) => ({ session, stanza })));
      await witness.noteArchive(direct, account);
      await witness.noteStore(
        direct,
        account,
        read.map(({ stanza }) => stanza),
      );
      for (const { session, stanza } of read) witness.noteRead(session, stanza, this.#sent);
    }
    for (const heard of this.takeElsewhere())
      if (typeof heard !== 'string' && heard.name === 'message') witness.noteRouted(heard);
    return witness.take();
  }
}

/** Writes the lists of the account if it has none yet, and makes one the active list of a client. */
function activate(client: Client, list: Client['list'] | 'none'): void {
  const { account, session } = client;
  const request = (child: string): void => session.request(['set', `<query xmlns="${NS.privacy}">${child}</query>`]);
  for (const name of account.hasLists ? [] : LISTS) {
    const attributes = `type="jid" value="${account.foe}" order="1" action="${name === 'nothing' ? 'allow' : 'deny'}"`;
    request(`<list name="${name}"><item ${attributes}>${name === 'messages' ? '<message/>' : ''}</item></list>`);
  }
  account.hasLists = true;
  client.list = list === 'none' ? undefined : list;
  request(list === 'none' ? '<active/>' : `<active name="${list}"/>`);
}
