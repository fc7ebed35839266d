/** A domain of another make, with rooms, a contact and a guest: a gateway that connects as a component, or a server
 *  that acknowledges nothing. It tells nobody what happens while it is cut off, and a crash makes it forget all. Spec:
 *  XEP-0045 §7, XEP-0410 §3, RFC 6121 §4.3.2, XEP-0114. @module */
import type { Element } from 'ltx';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { bareOf, presenceOf } from '../../../src/judges/presence.ts';
import { ForeignServer } from '../../simulator/client/foreign-server.ts';
import { shakeHands } from '../../simulator/client/scripted-peers.ts';
import { Line } from '../../simulator/environment/line.ts';
import type { Site } from '../../simulator/environment/site.ts';
import type { World } from '../../simulator/world.ts';
import type { Random } from '../../random/world/random.ts';
import { JULIET, ROOM } from '../cast.ts';

/** Where servers differ. */
export interface Habits {
  readonly isComponent: boolean;
  /** It passes an occupant's ping to itself on to the occupant. */
  readonly reflectsPings: boolean;
  /** It answers a probe also for a contact who is not there. */
  readonly answersForAbsent: boolean;
  /** It drops a room's message for a session that is gone, where others return it. */
  readonly dropsMessages: boolean;
  /** Its clients answer a ping as it does for a session that is gone. */
  readonly lacksPings: boolean;
  /** Its answer to the ping of somebody who is no occupant. */
  readonly refusal: string;
}

export class OtherDomain {
  readonly domain: string;
  readonly contact: string;
  readonly guest: string;
  readonly isComponent: boolean;
  /** The truth: its rooms' occupants as `room session`, and the contact's available resources. */
  readonly occupants = new Set<string>();
  readonly resources = new Set<string>();
  /** Those of the resources that have only sent directed presence, which the answer to a probe leaves out. */
  readonly #hidden = new Set<string>();
  /** What it believes: Juliet's available resources, and that its guest is in the hall. */
  readonly seen = new Set<string>();
  isGuestInside = false;
  /** The `id` of each message that it has read. */
  readonly read = new Set<string>();
  /** How many requests it answers. At the next one it is cut off. */
  answersLeft = Infinity;
  readonly #world: World;
  readonly #habits: Habits;
  #isReachable = true;
  #lines: Line[] = [];
  #say: ((xml: string) => void) | undefined;

  constructor(world: World, habits: Habits, random: Random) {
    this.#world = world;
    this.#habits = habits;
    this.domain = habits.isComponent ? 'gateway.verona.test' : 'far.rome.test';
    this.contact = `romeo@${this.domain}`;
    this.guest = `guest@${this.domain}/lute`;
    this.isComponent = habits.isComponent;
    world.network.scripted.set(this.domain, async ({ stream: asked }) => {
      await new Promise<void>((resolve) => world.loop.io(1, resolve));
      const { server } = world.siteOf(JULIET) as Site;
      if (!this.#isReachable || server.state === 'ended') return 'remote-server-timeout';
      const line = new Line(world.loop, random, { latencyMs: world.settings.latencyMs, bufferBytes: 65_536 }, false);
      const foreign = new ForeignServer(this.domain, { outcome: 'answered', lacks: ['sm'] });
      foreign.onStanza = (stanza, say) => {
        if (!stanza.attrs.from?.includes('rooms.')) this.#say = say;
        this.#hear(stanza, say);
      };
      foreign.accept(line.acceptor);
      this.#lines.push(line);
      server.accept(line.initiator, { kind: 'server', transport: 'starttls', certified: [this.domain], asked });
      return undefined;
    });
  }

  /** Can be reached again; a component connects. */
  async connect(): Promise<void> {
    this.#isReachable = true;
    const stream = this.isComponent && this.#world.connect(JULIET, { kind: 'component', transport: 'starttls' });
    if (!stream) return;
    this.#lines.push(stream.line);
    await shakeHands(stream, this.domain);
    const say = (this.#say = (xml) => stream.send(xml));
    stream.listen((heard) => void (typeof heard !== 'string' && this.#hear(heard, say)));
  }

  /** Its connections end, or their lines go dead. What is written to a dead one never arrives. */
  disconnect(how: 'reset' | 'silence'): void {
    this.#isReachable = false;
    this.#say = undefined;
    for (const line of this.#lines) line[how]();
    if (how === 'reset') this.#lines = [];
  }

  forget(): void {
    for (const set of [this.occupants, this.resources, this.seen]) set.clear();
    this.isGuestInside = false;
  }

  /** A resource of the contact comes or goes. */
  toggle(resource: string, isSilent: boolean): void {
    const from = `${this.contact}/${resource}`;
    const hasGone = this.resources.delete(from);
    if (!hasGone) this.resources.add(from);
    if (!isSilent) this.#say?.(`<presence from="${from}" to="${JULIET}"${hasGone ? ' type="unavailable"' : ''}/>`);
  }

  /** A resource of the contact shows itself to Juliet alone. */
  showHidden(): void {
    const from = `${this.contact}/hidden`;
    for (const set of [this.resources, this.#hidden]) set.add(from);
    this.#say?.(`<presence from="${from}" to="${JULIET}"/>`);
  }

  enterHall(): void {
    this.#say?.(`<presence from="${this.guest}" to="${ROOM}/guest"><x xmlns="${NS.muc}"/></presence>`);
  }

  #hear(stanza: Element, say: (xml: string) => void): void {
    const { from = '', to = '', type, id = '' } = stanza.attrs;
    const reply = (content: string, as: string): void =>
      say(`<${stanza.name} from="${to}" to="${from}" id="${id}" type="${as}">${content}</${stanza.name}>`);
    const refuse = (condition: string): void =>
      reply(`<error type="cancel"><${condition} xmlns="${NS.stanzas}"/></error>`, 'error');
    if (type === 'error' || type === 'result') return;
    if ((type === 'get' || type === 'probe') && (this.answersLeft -= 1) < 0) return this.disconnect('reset');
    if (stanza.name === 'presence') return this.#hearPresence(stanza, say);
    const isThere = this.resources.has(to) || (to === this.guest && this.isGuestInside);
    if (stanza.name === 'message') {
      const isReturned = type === 'groupchat' && !isThere && !this.#habits.dropsMessages;
      return isReturned ? refuse('service-unavailable') : void this.read.add(id);
    }
    const room = bareOf(to);
    if (to === this.domain || (isThere && !(this.#habits.lacksPings && stanza.getChild('ping')))) reply('', 'result');
    else if (room === this.contact || to === this.guest) refuse('service-unavailable');
    else if (![...this.occupants].some((each) => each.startsWith(`${room} `))) refuse('item-not-found');
    else if (to !== room && !this.occupants.has(`${room} ${from}`)) refuse(this.#habits.refusal);
    else if (to === room || !this.#habits.reflectsPings) reply('', 'result');
    else {
      say(`<iq type="get" id="reflected" from="${to}" to="${from}"><ping xmlns="${NS.ping}"/></iq>`);
      reply('', 'result');
    }
  }

  #hearPresence(stanza: Element, say: (xml: string) => void): void {
    const { from, to, type, codes = [] } = presenceOf(stanza);
    if (to === this.guest) {
      if (codes.includes('110')) this.isGuestInside = type === undefined;
    } else if (type === 'probe') {
      const shown = [...this.resources].filter((resource) => !this.#hidden.has(resource));
      for (const resource of shown) say(`<presence from="${resource}" to="${from}"/>`);
      if (shown.length === 0 && this.#habits.answersForAbsent)
        say(`<presence from="${this.contact}" to="${from}" type="unavailable"/>`);
    } else if (to === this.contact) this.seen[type === undefined ? 'add' : 'delete'](from);
    else {
      const occupant = `${bareOf(to)} ${from}`;
      if (type === undefined) this.occupants.add(occupant);
      else if (!this.occupants.delete(occupant)) return;
      const x = `<x xmlns="${NS.mucUser}"><status code="110"/></x>`;
      say(`<presence from="${to}" to="${from}"${type === undefined ? '' : ` type="${type}"`}>${x}</presence>`);
    }
  }
}
