/** One user of the view Guarantees with that user's server. The two guarantees are judged here, by what arrives at the
 *  server and what the client reads, whatever rule the server follows. @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import type { Wiring } from '../../../../machines/wires.ts';
import type { Transition } from '../../../core/kernel/observer.ts';
import { rewire } from '../../../core/server.ts';
import type { Core } from '../../../core/server.ts';
import { GoodbyeJudge } from '../../../judges/goodbye.ts';
import { bareOf } from '../../../judges/presence.ts';
import { memoryStore } from '../../../stores/memory/memory.ts';
import { hasTag, statePath } from '../../data/sheets.ts';
import { PlayServer } from '../server.ts';
import { ROOM, users } from './cases.ts';
import type { Action, User } from './cases.ts';
import type { Network } from './network.ts';
import { CLOSING_TAG, isGoodbye } from './words.ts';

export type Guarantee = 'delivery' | 'goodbye';

/** What one step has meant for a user. */
export interface Outcome {
  /** By machine. There is no session before the first login. */
  readonly states: Readonly<Record<string, string>>;
  readonly transitions: readonly Transition[];
  /** The XML that the client has read in this step. */
  readonly read: readonly string[];
  /** The last that the client has read of the room is that it is in there. */
  readonly isShownInRoom: boolean;
  /** The goodbyes of rooms that the route has been told to wait for. */
  readonly owed: number;
  readonly broken: readonly Guarantee[];
  /** What the user can do next. */
  readonly possible: readonly Action[];
}

const texts = { Juliet: 'Good night, good night!', Romeo: 'Are you there?' };
const privacy = (inside: string): string =>
  `<iq type="set" id="privacy"><query xmlns="jabber:iq:privacy">${inside}</query></iq>`;
const makePersistent =
  `<iq type="set" id="keep" to="${ROOM}"><query xmlns="http://jabber.org/protocol/muc#owner">`
  + '<x xmlns="jabber:x:data" type="submit">'
  + '<field var="FORM_TYPE"><value>http://jabber.org/protocol/muc#roomconfig</value></field>'
  + '<field var="muc#roomconfig_persistentroom"><value>1</value></field></x>'
  + '</query></iq>';

/** A transition has no context, so the route's count is kept from its events. */
function owedAfter(owed: number, { machine, event, to, ignored }: Transition): number {
  if (machine !== 'route' || ignored) return owed;
  if (hasTag('route', statePath(to), 'closed')) return 0;
  if (event.type === 'answer.owed') return owed + 1;
  return event.type === 'answer.settled' ? Math.max(0, owed - 1) : owed;
}

export class PlayedUser {
  readonly server: PlayServer;
  readonly #name: User;
  #judge = new GoodbyeJudge();
  #states: Outcome['states'] = {};
  #transitions: Transition[] = [];
  #judgedLines = 0;
  #messages = 0;
  #owed = 0;
  #isHiding = false;
  /** The user has asked to join the room, and has done nothing since that leaves it. */
  #hasJoined = false;

  constructor(name: User, network: Network, wiring: Wiring) {
    const { domain, jid } = users[name];
    const observed = (inner: Core): Core => {
      const core = rewire(inner, wiring);
      core.observe({
        onTransition: (transition) => {
          if (transition.machine === 'stream' || transition.of.startsWith(jid)) this.#transitions.push(transition);
        },
      });
      return core;
    };
    this.#name = name;
    this.server = new PlayServer(memoryStore(), 0, observed, { domain, room: ROOM, network });
  }

  /** Makes the account and, on its server, the room: else a visitor would meet a missing user, or a locked room. */
  async prepare(): Promise<void> {
    const who = `${this.#name.toLowerCase()}/setup`;
    await this.server.act({ do: 'connect', who, mayReturn: false });
    if (ROOM.endsWith(users[this.#name].domain)) {
      // Under Openfire's rule only an available client has a route, and can make a room.
      await this.server.act({ do: 'send', who, xml: '<presence/>' });
      await this.server.act({ do: 'enter', who });
      await this.server.act({ do: 'send', who, xml: makePersistent });
    }
    await this.server.act({ do: 'close', who });
  }

  async act(action: Exclude<Action, 'deliver' | 'wait'>): Promise<void> {
    const { who, jid } = users[this.#name];
    if (['join', 'leave', 'unavailable', 'close'].includes(action)) this.#hasJoined = action === 'join';
    if (['hide', 'show', 'close'].includes(action)) this.#isHiding = action === 'hide';
    if (action === 'login') {
      this.#judge = new GoodbyeJudge(jid);
      await this.server.act({ do: 'connect', who, mayReturn: false });
    } else if (action === 'join' || action === 'close') {
      await this.server.act({ do: action === 'join' ? 'enter' : 'close', who });
    } else for (const xml of this.#stanzasOf(action)) await this.server.act({ do: 'send', who, xml });
  }

  /** Ends a step.
   *  @param arrived the stanzas that have come from the other server in it */
  conclude(arrived: readonly Element[]): Outcome {
    const client = this.server.clients.find(({ who }) => who === users[this.#name].who);
    const { lines = [], states = {}, isHere = false } = client ?? {};
    const read = lines.slice(this.#judgedLines).flatMap(({ way, xml }) => (way === 'heard' ? [xml] : []));
    this.#judgedLines = lines.length;
    const transitions = this.#transitions.splice(0);
    // The core forgets a session at its end, so the last states are only in the transitions.
    const reached = Object.fromEntries(transitions.map(({ machine, to }) => [machine, statePath(to)]));
    this.#states = { ...this.#states, ...reached, ...states };
    this.#owed = transitions.reduce(owedAfter, this.#owed);
    const broken = this.#brokenBy(arrived, read);
    const possible = isHere ? this.#possible() : (['login'] as const);
    const isShownInRoom = this.#judge.rooms.length > 0;
    return { states: this.#states, transitions, read, isShownInRoom, owed: this.#owed, broken, possible };
  }

  #brokenBy(arrived: readonly Element[], read: readonly string[]): Guarantee[] {
    const faults = read.map((xml) => (xml === CLOSING_TAG ? this.#judge.closed() : this.#judge.read(parse(xml))));
    const stanzas = read.filter((xml) => xml !== CLOSING_TAG).map(parse);
    const due = hasTag('session', this.#states['session'], 'connected') ? arrived : [];
    const isUnread = ({ attrs }: Element): boolean => !stanzas.some((each) => each.attrs.id === attrs.id);
    const isUntold = due.some(isGoodbye) && !stanzas.some(isGoodbye) && this.#judge.rooms.length > 0;
    const broken: Guarantee[] = [];
    if (due.filter(({ attrs }) => attrs.type === 'chat').some(isUnread)) broken.push('delivery');
    if (isUntold || faults.some((fault) => fault !== undefined)) broken.push('goodbye');
    return broken;
  }

  #possible(): readonly Action[] {
    if (!hasTag('session', this.#states['session'], 'connected')) return ['wait'];
    const presence = hasTag('presence', this.#states['presence'], 'available') ? 'unavailable' : 'available';
    return ['close', presence, this.#hasJoined ? 'leave' : 'join', 'write', this.#isHiding ? 'show' : 'hide'];
  }

  #stanzasOf(action: 'available' | 'unavailable' | 'leave' | 'hide' | 'show' | 'write'): readonly string[] {
    switch (action) {
      case 'available':
        return ['<presence/>'];
      case 'unavailable':
        return ['<presence type="unavailable"/>'];
      case 'leave':
        return [`<presence to="${ROOM}/${this.#name.toLowerCase()}" type="unavailable"/>`];
      case 'hide':
        return [
          '<list name="invisible"><item action="deny" order="1"><presence-out/></item></list>',
          '<active name="invisible"/>',
        ].map(privacy);
      case 'show':
        return [privacy('<active/>')];
      case 'write': {
        const to = bareOf(users[users[this.#name].other].jid);
        this.#messages += 1;
        return [`<message to="${to}" type="chat" id="m${this.#messages}"><body>${texts[this.#name]}</body></message>`];
      }
    }
  }
}
