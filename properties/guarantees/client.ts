/** A device of the simulation, as a plain property needs it: it does one thing after the other, and keeps what it has
 *  read. It loses nothing that it has sent. @module */
import type { Element } from 'ltx';
import { CLOSING_TAG, actionOf } from '../../src/core/traces/stanza-words.ts';
import { NS } from '../../src/core/xml/namespaces.ts';
import { Device } from '../simulator/client/device.ts';
import type { Session } from '../simulator/client/session.ts';
import { ping } from '../simulator/client/stanzas.ts';
import type { Iq } from '../simulator/client/stanzas.ts';
import type { Heard } from '../simulator/client/stream.ts';
import type { ActOf } from '../simulator/generator/acts.ts';
import { plainProfile } from '../simulator/generator/settings.ts';
import type { Profile } from '../simulator/generator/settings.ts';
import { close, speeds } from '../simulator/perform/clients.ts';
import type { Site } from '../simulator/environment/site.ts';
import type { World } from '../simulator/world.ts';
import type { Narrator } from '../random/story/narrator.ts';
import { isStanza } from '../random/world/acknowledging.ts';
import type { ClientTrait } from './api.ts';
import { restoreIds } from './contents.ts';
import { JWT_SECONDS } from './deployments/parts.ts';

/** The acts of a slow client come while its socket is full, and before and after the server's timeouts. */
const SLOW_ACT_MS = 700;

const profiles = {
  acknowledges: { management: 'acks' },
  resumes: { management: 'resumption' },
  slow: {},
  halfCloses: {},
  carbons: { carbons: true },
  sasl2: { login: 'sasl2' },
  scram: { login: 'scram' },
  token: { login: 'token' },
  unnamed: { isUnnamed: true },
  deaf: { asksForSession: true, bindPauseMs: SLOW_ACT_MS },
  pauses: { bindPauseMs: SLOW_ACT_MS },
  starttls: { transport: 'starttls' },
  websocket: { transport: 'websocket' },
  bosh: { transport: 'bosh' },
  withoutAck: {},
  flaky: {},
  miscounts: { uncounted: 'answers' },
  withholds: { uncounted: 'all' },
  push: { push: true },
  roster: { roster: true },
} satisfies Record<ClientTrait, Partial<Profile>> & Record<string, Partial<Profile>>;

/** Programs get only `ClientTrait`. A BOSH client may be `withoutAck` (XEP-0124 §9.2), and the requests of a `flaky`
 *  one are late, lost or doubled. */
export type Trait = keyof typeof profiles;

/** The simulation's profile of a client with some traits. */
export function profileOf(traits: readonly Trait[]): Profile {
  const bosh = { usesAcks: !traits.includes('withoutAck'), mishaps: traits.includes('flaky') ? 0.2 : 0, retryMs: 1 };
  const profile = traits.reduce<Profile>((sum, trait) => ({ ...sum, ...profiles[trait] }), plainProfile);
  return profile.transport === 'bosh' ? { ...profile, bosh } : profile;
}

/** The simulation's other ways to close are a step or a trait here, or cut the connection as a reset does. */
type SimulatedEnding = Exclude<ActOf<'close'>['how'], 'tag' | 'half-close' | 'unavailable first' | 'bad frame'>;

/** How a stream ends other than by the closing tag alone, and what a story calls that. */
const endings = {
  'stream error': 'ends the stream with an error',
  'bad XML': 'sends XML that is not well-formed',
  'wrong count': 'acknowledges more than was sent',
  'no count': 'acknowledges without a count',
  'wrong sender': 'sends a stanza in the name of another',
  'unknown stanza': 'sends a stanza of an unknown kind',
  'unknown namespace': 'sends an element of an unknown namespace',
  'server fault': 'sends a stanza at which the core throws',
  operator: 'is logged out by the operator',
} satisfies Record<SimulatedEnding, string> & Record<string, string>;

/** The id of a stanza at which a simulated core throws, as it would at a bug. */
export const FAULT_ID = 'server-fault';

/** What a client sends for an ending that the simulation's own acts lack. */
const offences = {
  'wrong count': `<a xmlns="${NS.streamManagement}" h="1000000"/>`,
  'no count': `<a xmlns="${NS.streamManagement}"/>`,
  'wrong sender': '<message from="tybalt@verona.test"/>',
  'unknown stanza': '<letter/>',
  'unknown namespace': '<letter xmlns="urn:example:letter"/>',
  'server fault': `<message id="${FAULT_ID}"/>`,
};

export type Ending = keyof typeof endings;
export const ENDINGS = Object.keys(endings) as Ending[];

/** What one session has brought. A resumption continues it. */
export interface Stream {
  /** The full JID that the server has bound. */
  readonly jid: string;
  /** The stanzas before the server's closing tag. */
  readonly read: Element[];
  /** The ids of the messages that came while it was deaf. */
  unheard?: (string | undefined)[];
  /** How many stanzas it had read when stream management was enabled. */
  beforeEnabled?: number;
  /** Of how many of them the server surely knows that they have arrived. */
  received: number;
  hasClosingTag: boolean;
  /** The server has sent its closing tag, or has hung up. */
  hasEnded: boolean;
}

interface Act {
  /** What a story says behind the client's name; empty for an act that is no step of its own. */
  readonly does: string;
  readonly perform: (session: Session) => void;
}

/** A client that sends no presence by itself. It acts while its servers settle, and logs in first if need be. */
export class Client {
  readonly jid: string;
  readonly traits: readonly Trait[];
  readonly #world: World;
  readonly #device: Device;
  readonly #streams = new Map<Session, Stream>();
  readonly #acts: Act[] = [];
  readonly #narrator: Narrator | undefined;
  /** The session whose end the present act waits for. */
  #closing: Session | undefined;
  /** The server may not have handled all that the client has sent. */
  #isUnconfirmed = false;

  constructor(world: World, jid: string, traits: readonly Trait[] = [], narrator?: Narrator) {
    const [account = '', resourcepart = ''] = jid.split('/');
    this.jid = jid;
    this.#world = world;
    this.traits = traits;
    this.#narrator = narrator;
    const logins = world.settings.hasJwt === true && { jwtSeconds: JWT_SECONDS };
    this.#device = new Device(world, account, resourcepart, { ...profileOf(traits), ...logins });
    world.judges = [
      ...world.judges,
      {
        loggedIn: ({ stream }, session) => {
          if (session === undefined || session !== this.#device.sessions.at(-1)) return;
          narrator?.meet(jid, traits, session.jid);
          if (!this.#streams.has(session))
            this.#streams.set(session, {
              jid: session.jid,
              read: [],
              received: 0,
              hasClosingTag: false,
              hasEnded: false,
            });
          // A session may be resumed after its server has hung up for a restart.
          const own = this.#streams.get(session) as Stream;
          own.hasEnded = own.hasClosingTag;
          if (traits.includes('slow')) stream.readAt(speeds.crawling);
        },
        heard: (session, heard) => this.#hear(session, heard),
      },
    ];
    this.logIn();
  }

  /** The full JID that the server has bound. It is `jid`, unless the server chooses it (`sasl2`, `unnamed`). */
  get address(): string {
    return this.#device.jid;
  }

  /** One for each session, the oldest first. */
  get streams(): Stream[] {
    return [...this.#streams.values()];
  }

  /** All stanzas that it has read, session by session. */
  get read(): Element[] {
    return this.streams.flatMap(({ read }) => read);
  }

  get isConnected(): boolean {
    return this.#device.session !== undefined;
  }

  get isBusy(): boolean {
    return this.#acts.length > 0;
  }

  /** Nothing is under way, so the server has handled all that the client has sent. */
  noteRest(): void {
    const stream = this.#device.session && this.#streams.get(this.#device.session);
    if (stream !== undefined && !this.traits.includes('withholds')) stream.received = stream.read.length;
    this.#isUnconfirmed = false;
  }

  /** Logs in or resumes, unless it is connected. */
  logIn(): void {
    this.#enqueue('', () => this.#finishAct());
  }

  /** Sends a stanza.
   *  @param does what a story calls this action, such as `blocks Romeo`; empty if it belongs to the one before */
  send(xml: string, does?: string): void {
    this.#enqueue(does ?? (this.#narrator === undefined ? '' : actionOf(xml)), (session) => {
      session.send(xml);
      this.#isUnconfirmed = true;
      this.#finishAct();
    });
  }

  /** Says whether its user is looking at it (XEP-0352). */
  indicate(state: 'active' | 'inactive'): void {
    this.#enqueue(`says that it is ${state}`, ({ stream }) => {
      stream.send(`<${state} xmlns="${NS.clientState}"/>`);
      this.#finishAct();
    });
  }

  /** Sends the closing tag, and reads on until the server has hung up (RFC 6120 §4.4). */
  close(): void {
    this.#enqueue('closes the stream', (session) => {
      this.#closing = session;
      close(this.#world, session, this.traits.includes('halfCloses') ? 'half-close' : 'tag');
    });
  }

  /** Has its stream end in another way, and reads on until the server has hung up. */
  endBy(how: Ending): void {
    this.#enqueue(endings[how], (session) => {
      // The server reads nothing behind the cause of such an end.
      this.#confirm(session, () => {
        this.#closing = session;
        if (how === 'stream error' || how === 'bad XML') return close(this.#world, session, how);
        if (how !== 'operator') return session.stream.send(offences[how]);
        const { calls } = (this.#world.siteOf(this.jid) as Site).server.operated;
        void calls.make({ type: 'session.end', address: session.jid }).catch(() => {});
      });
    });
  }

  /** Sends a request at once, if it is connected. That is part of an incident, and no act of its own.
   *  @returns resolves with the answer, if one comes */
  request(iq: Iq): Promise<Element> {
    return new Promise((resolve) => this.#device.session?.request(iq, resolve));
  }

  /** Its connection dies, as part of an incident. */
  cut(how: 'reset' | 'silence'): void {
    this.#device.session?.stream.cut(how);
  }

  /** Binds its full JID anew over a second connection, and reads on over the first (RFC 6120 §7.7.2.2). */
  replace(): void {
    this.#enqueue('logs in anew, while the old stream is open', (session) => {
      const logIn = (): void => {
        this.#device.logIn(false);
        this.#device.online(() => this.#finishAct());
      };
      if (this.#isUnconfirmed) this.#confirm(session, logIn);
      else logIn();
    });
  }

  /** Loses its connection, and resumes the session with its next act. Only for a client that `resumes`. */
  disconnect(): void {
    this.#enqueue('loses the connection', (session) => this.#confirm(session, () => this.#cut(session)));
  }

  /** Loses its connection with whatever is under way, and resumes at once. Only for a client that `resumes`. */
  reconnect(): void {
    this.#enqueue('loses the connection, with whatever is under way', (session) => {
      if (session.counts?.id === undefined) this.#confirm(session, () => this.#cut(session));
      else this.#cut(session);
    });
    this.logIn();
  }

  #cut({ stream }: Session): void {
    stream.cut('reset');
    this.#finishAct();
  }

  /** The answer to a ping shows that the server has handled all before it (RFC 6120 §10.1). */
  #confirm(session: Session, then: () => void): void {
    this.#isUnconfirmed = false;
    session.request(['get', ping], () => this.#world.loop.io(1, then));
  }

  #hear(session: Session, heard: Heard): void {
    const stream = this.#streams.get(session);
    if (stream === undefined) return;
    const xml = this.#narrator && String(heard);
    if (typeof heard !== 'string') restoreIds(heard);
    if (session.isEstablishing && typeof heard !== 'string')
      return void (heard.name === 'message' && (stream.unheard ??= []).push(heard.attrs.id));
    if (heard !== 'disconnected' && !stream.hasEnded)
      this.#narrator?.read(this.jid, heard === 'closing tag' ? CLOSING_TAG : (xml as string));
    if (heard === 'closing tag') stream.hasClosingTag = stream.hasEnded = true;
    else if (heard === 'disconnected') stream.hasEnded ||= !session.stream.wasDeaf;
    else if (heard.name === 'enabled') stream.beforeEnabled = stream.read.length;
    else if (!stream.hasEnded && isStanza(heard.name)) stream.read.push(heard);
    if (heard !== 'disconnected' || session !== this.#closing) return;
    // A client that acknowledges can't do so behind its closing tag, and no request confirms the last answers of BOSH.
    if (session.counts === undefined && !this.traits.includes('bosh')) stream.received = stream.read.length;
    this.#closing = undefined;
    this.#isUnconfirmed = false;
    this.#finishAct();
  }

  #enqueue(does: string, perform: Act['perform']): void {
    if (this.#acts.push({ does, perform }) === 1) this.#beginAct();
  }

  #beginAct(): void {
    const [act] = this.#acts;
    const isSlow = this.traits.includes('slow');
    if (act !== undefined) this.#world.loop.io(isSlow ? SLOW_ACT_MS : 1, () => this.#perform(act), isSlow);
  }

  #perform({ does, perform }: Act): void {
    if (!this.isConnected && this.#streams.size > 0) this.#narrator?.begin('connects again', this.jid);
    this.#device.online((session) => {
      if (does !== '') this.#narrator?.begin(does, this.jid);
      perform(session);
    });
  }

  #finishAct(): void {
    this.#acts.shift();
    this.#beginAct();
  }
}
