/** The stage of the models: it starts a world, lets clients, a component and the operator act, tells each act to the
 *  dialogue, and takes what was read. A subject with state of its own extends it as a `Scene`. Not here: chance and
 *  verdicts (run.ts). @module */
import { Element } from 'ltx';
import type { BareJid, SubscriptionState } from '../../machines/vocabulary.ts';
import type { AnyOrder } from '../../src/core/input.ts';
import type { Fate } from '../../src/core/kernel/observer.ts';
import type { Store } from '../../src/core/store/store.ts';
import { NS } from '../../src/core/xml/namespaces.ts';
import type { Presence } from '../random/presence/people.ts';
import { Device } from '../simulator/client/device.ts';
import { shakeHands } from '../simulator/client/scripted-peers.ts';
import type { Session } from '../simulator/client/session.ts';
import { ping } from '../simulator/client/stanzas.ts';
import type { Iq } from '../simulator/client/stanzas.ts';
import type { ClientStream, Heard } from '../simulator/client/stream.ts';
import type { Server } from '../simulator/environment/server.ts';
import { Site } from '../simulator/environment/site.ts';
import { plainProfile } from '../simulator/generator/settings.ts';
import type { Profile, Settings } from '../simulator/generator/settings.ts';
import { close } from '../simulator/perform/clients.ts';
import type { World, Wrappers } from '../simulator/world.ts';
import { writeContact, writeRoom } from '../random/world/contents.ts';
import { DOMAIN, GATEWAY, JULIET, ROOM } from './cast.ts';
import type { SingleNode } from './homes/single-node.ts';
import type { ModelRun } from './run.ts';
import { conditionOf, joinXml, labelOf, presencesIn, wordsOf, xmlOf } from './stanzas.ts';
import { StoreFaults } from './store-faults.ts';

export interface StageOptions extends Wrappers {
  /** Spreads the accounts and rooms over homes. */
  readonly node?: SingleNode | undefined;
  /** The component is connected from the beginning. */
  readonly hasGateway?: boolean;
  /** How many messages the store gives at a time. */
  readonly pageSize?: number;
}

/** A device; its number in the world, where Juliet has the first two and Romeo the next; or the JID of a new one. */
type Who = Device | number | string;
type Login = readonly [Who, Partial<Profile>?];

/** Methods that return a promise let the step pass; the others only begin something.
 *  @example
 *  const stage = await new Stage(run).start();
 *  const [juliet, romeo] = await stage.logInAll([`${JULIET}/phone`], [`${ROMEO}/desk`]);
 *  await stage.send(romeo, `<message to="${JULIET}" id="m"><body>x</body></message>`);
 *  run.expect('juliet reads', stage.messages(juliet), ['m']); */
export class Stage {
  readonly run: ModelRun;
  readonly faults = new StoreFaults();
  world!: World;
  gateway: ClientStream | undefined;
  readonly #stepMs: number | undefined;
  readonly #readElsewhere: Heard[] = [];
  #messages = 0;
  #node: SingleNode | undefined;

  /** @param stepMs how long a step takes; by default, until the world is at rest */
  constructor(run: ModelRun, stepMs?: number) {
    this.run = run;
    this.#stepMs = stepMs;
  }

  async start(settings: Partial<Settings> = {}, options: StageOptions = {}): Promise<this> {
    const { run, faults } = this;
    const { node, hasGateway, pageSize = Infinity, wrapStore: outer = (store) => store, ...wrappers } = options;
    const wrapStore = (store: Store): Store => outer(faults.wrapStore(store));
    faults.pageSize = pageSize;
    this.#node = node;
    this.world = await run.start(settings, { ...wrappers, wrapStore, ...(node && { wrapCore: node.wrapCore }) });
    if (node !== undefined) {
      run.say(`${node.shards} shards`);
      node.join(this.world);
      await run.rest();
    }
    if (pageSize < Infinity) run.say(`a page of the store has ${pageSize} messages`);
    if (hasGateway === true) await this.connectGateway();
    return this;
  }

  /** Juliet's site. */
  get site(): Site {
    return this.world.sites[0] as Site;
  }

  /** Juliet's store, without faults and short pages. */
  get store(): Store {
    return this.faults.stores[0] as Store;
  }

  get census(): ReturnType<Server['core']['census']> {
    return this.site.server.core.census();
  }

  async storedCount(account: string): Promise<number> {
    const { direct } = (this.world.siteOf(account) as Site).disk;
    return (await direct.perform({ op: 'account.read', account: account as BareJid })).offline;
  }

  /** Writes a roster item into the store. Call it before the account logs in. */
  async addContact(account: BareJid, jid: string, subscription: SubscriptionState): Promise<void> {
    await this.store.perform(writeContact(account, jid, subscription));
  }

  /** Stores a persistent room of Juliet's. Call it before anybody has addressed a room of its server. */
  async addRoom(room = ROOM): Promise<void> {
    await this.world.siteOf(room)?.disk.direct.perform(writeRoom(room, JULIET));
  }

  settle(): Promise<void> {
    return this.#stepMs === undefined ? this.run.rest() : this.world.loop.pass(this.#stepMs);
  }

  async act(words: string, deed: () => void): Promise<void> {
    this.run.say(words);
    deed();
    await this.settle();
  }

  /** Ends the server or all of its homes, and starts them again. */
  async restartSite(signal: 'SIGTERM' | 'SIGKILL', whileDown = async (): Promise<void> => {}): Promise<void> {
    this.run.say(`the server ${signal === 'SIGTERM' ? 'stops' : 'is killed'}`);
    this.gateway = undefined;
    if (this.#node === undefined) Site.restartWithCommand([this.site], signal, () => {}, whileDown);
    else await this.#node.restart(this.world, signal === 'SIGTERM', whileDown);
    await this.settle();
  }

  async connectGateway(): Promise<void> {
    if (this.gateway !== undefined) return;
    const stream = this.world.connect(DOMAIN, { kind: 'component', transport: 'starttls' }) as ClientStream;
    this.gateway = stream;
    void shakeHands(stream, GATEWAY).then(() => stream.listen((heard) => this.#readElsewhere.push(heard)));
    await this.settle();
  }

  /** @param profile what is not plain about a new device */
  device(who: Who, profile: Partial<Profile> = {}): Device {
    if (typeof who !== 'string') return typeof who === 'number' ? (this.world.devices[who] as Device) : who;
    const [account = '', name = ''] = who.split('/');
    return new Device(this.world, account, name, { ...plainProfile, ...profile });
  }

  /** Resumes the last session of a device if that is possible, and replaces it otherwise. */
  async logIn(...login: Login): Promise<Session> {
    return (await this.logInAll(login))[0];
  }

  async logInAll<const T extends readonly Login[]>(...logins: T): Promise<{ [K in keyof T]: Session }> {
    const devices = logins.map((login) => this.device(...login));
    for (const device of devices) {
      const own = Object.entries(device.profile).filter(([key, value]) => value !== plainProfile[key as keyof Profile]);
      this.run.say(`${device.jid} logs in ${JSON.stringify(Object.fromEntries(own))}`);
      device.logIn(true);
    }
    await this.settle();
    for (const { session, jid } of devices) this.run.check(session === undefined && `${jid} can't log in`);
    return devices.map(({ session }) => session) as { [K in keyof T]: Session };
  }

  /** The session of a device, which logs in if it has no connection. */
  async online(device: Device): Promise<Session> {
    return device.session ?? this.logIn(device);
  }

  /** Ends a connection, if there is one: `close` ends its session too, `cut` leaves that to be resumed. */
  async leave(session: Session | undefined, how: 'close' | 'cut' = 'close'): Promise<void> {
    if (session === undefined) return;
    if (how === 'close') await this.act(`${session.name} logs out`, () => close(this.world, session, 'tag'));
    else await this.act(`${session.name} loses its connection`, () => session.stream.cut('reset'));
  }

  /** A client stops reading.
   *  @param length an answer of so many characters is on its way, which fills its socket and has no fate */
  stall(session: Session, length = 0): void {
    this.run.say(`${session.name} stops reading, with ${length} characters unread`);
    session.stream.readAt(0);
    if (length > 0) session.send(`<iq type="get" id="${'x'.repeat(length)}">${ping}</iq>`);
  }

  readOn(session: Session): void {
    this.run.say(`${session.name} reads again`);
    session.stream.readAt(Infinity);
  }

  /** A client or the component sends XML, or presence with further children. */
  async send(sender: Session | 'elsewhere', stanza: string | Partial<Presence>, more?: string): Promise<void> {
    const xml = typeof stanza === 'string' ? stanza : xmlOf(stanza, more);
    const [name, stream] = sender === 'elsewhere' ? [sender, this.gateway as ClientStream] : [sender.name, sender];
    await this.act(`${name}: ${xml.slice(0, 300)}`, () => stream.send(xml));
  }

  /** @param priority undefined for unavailable presence */
  broadcast(session: Session, priority: number | undefined): void {
    this.run.say(`${session.name} sends presence: ${priority === undefined ? 'unavailable' : `priority ${priority}`}`);
    session.broadcast(priority);
  }

  /** Sends a message, after a login if need be; by default from Romeo's phone.
   *  @returns its `id` */
  write(to: string, type: string, children: string, from = this.device(2)): string {
    const id = `m${(this.#messages += 1)}`;
    this.run.say(`${from.jid}: ${id} (${type}) to ${to}: ${children.slice(0, 120)}`);
    from.online((session) => session.send(`<message to="${to}" type="${type}" id="${id}">${children}</message>`));
    return id;
  }

  /** Sends a request, so that other steps can come before its answer.
   *  @returns a function that gives the answer so far: `none`, `result`, or the condition of the error */
  request(session: Session, iq: Iq): () => string {
    let outcome = 'none';
    this.run.say(`${session.name}: ${iq[1].replaceAll(/ xmlns="[^"]*"/g, '')}`);
    session.request(iq, (answer) => (outcome = conditionOf(answer) ?? 'result'));
    return () => outcome;
  }

  /** Sends a request of type `set`, and checks its answer. */
  async set(session: Session, payload: string, expected = 'result'): Promise<void> {
    const answer = this.request(session, ['set', payload]);
    await this.settle();
    this.run.expect('the answer', answer(), expected);
  }

  block(session: Session, jid: string, isOn: boolean): Promise<void> {
    const name = isOn ? 'block' : 'unblock';
    return this.set(session, `<${name} xmlns="${NS.blocking}"><item jid="${jid}"/></${name}>`);
  }

  /** Enters the room under the localpart of the account. A new room gets the default configuration. */
  enter(session: Session): Promise<void> {
    this.world.hasDefaultRooms = true;
    return this.send(session, joinXml(`${ROOM}/${session.account.split('@')[0]}`));
  }

  /** The embedding program sends a stanza. It waits in no stream, and no limit of a stanza applies. */
  submit(name: string, attrs: Readonly<Record<string, string>>, ...children: readonly Element[]): void {
    const element = new Element(name, { ...attrs });
    for (const child of children) element.cnode(child);
    const parts = children.map((child) => `${child.name} (${child.getText().length})`);
    this.run.say(`the program: ${[name, ...Object.entries(attrs).flat(), ...parts].join(' ')}`);
    this.site.server.driver.feed({ type: 'stanza.submitted', element });
  }

  order(order: AnyOrder): Promise<void> {
    return this.act(`the operator: ${JSON.stringify(order)}`, () => this.site.server.driver.feed(order));
  }

  /** The stanzas of these names that a session has read since it was last asked for any. */
  stanzas(session: Session | undefined, ...names: readonly string[]): Element[] {
    const heard = session === undefined ? [] : this.run.take(session);
    return heard.flatMap((each) => (typeof each !== 'string' && names.includes(each.name) ? each : []));
  }

  /** The same of its messages, by {@link labelOf}. */
  messages(session: Session): string[] {
    return this.stanzas(session, 'message').map((message) => labelOf(message, session));
  }

  /** The fates that observers were told for a message. */
  fatesOf(id: string): Fate[] {
    return this.world.reports.fatesOf(id);
  }

  /** What the component has read since this was last asked. */
  takeElsewhere(): Heard[] {
    return this.#readElsewhere.splice(0);
  }

  /** Compares the presence that somebody has read since the last time with what a model has. */
  expect(reader: Session | 'elsewhere', owed: readonly Presence[]): void {
    const [name, heard] =
      reader === 'elsewhere' ? [reader, this.takeElsewhere()] : [reader.name, this.run.take(reader)];
    this.run.expect(`${name} reads`, presencesIn(heard).map(wordsOf), owed.map(wordsOf));
  }
}
