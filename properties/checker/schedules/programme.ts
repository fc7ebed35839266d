/** A programme: what each of a few clients does, one thing after the other, and what has happened before.
 *  In what order the clients and the store get their turns is not part of it: every order is tried. Not
 *  here: the orders (schedules.ts), the programmes themselves (programmes/). @module */
import type { StoreOperation } from '../../../src/core/store/store.ts';
import { bareOf } from '../../../src/judges/presence.ts';
import { wordsOf } from '../../random/arbitrary/history.ts';
import type { Deed as DeedOfHistory } from '../../random/arbitrary/history.ts';
import { stanzaOf } from '../../random/world/stanza.ts';

/** One thing that a client does. */
export type Deed =
  /** Opens a stream, authenticates, and asks for its resource. */
  | { readonly do: 'connect' }
  | { readonly do: 'close' }
  /** Its transport dies, and the server finds out. */
  | { readonly do: 'cut' }
  /** Its transport dies, and the server does not know yet. */
  | { readonly do: 'vanish' }
  /** Has the server acknowledge, and acknowledges itself, so that it can come back (XEP-0198 §3). */
  | { readonly do: 'enable' }
  /** Asks what the server has handled (XEP-0198 §4). */
  | { readonly do: 'request' }
  /** Comes back to its session over another stream (XEP-0198 §5). */
  | { readonly do: 'resume' }
  | Extract<DeedOfHistory, { do: 'available' | 'unavailable' | 'directed' | 'subscription' | 'message' }>
  /** Wants copies of what its user sends and gets elsewhere (XEP-0280); reads its archive (XEP-0313). */
  | { readonly do: 'carbons' | 'read' }
  | { readonly do: 'probe'; readonly to: string }
  /** Asks for its roster, and is interested in it from then on (RFC 6121 §2.2). */
  | { readonly do: 'roster' }
  /** Asks an entity, or its own server, whether it is there (XEP-0199). */
  | { readonly do: 'ping'; readonly to?: string }
  /** Enters a room, by its occupant JID (XEP-0045 §7.2). */
  | { readonly do: 'join'; readonly occupant: string }
  /** Leaves it again (XEP-0045 §7.14). */
  | { readonly do: 'leave'; readonly occupant: string }
  /** Lets others into a room that it has made, as it is (XEP-0045 §10.1.2). */
  | { readonly do: 'unlock'; readonly room: string }
  /** Blocks somebody, or lets him through again (XEP-0191). */
  | { readonly do: 'block' | 'unblock'; readonly of: string }
  /** Makes a privacy list by which somebody hears nothing of one's presence, and makes it active (XEP-0016 §2.11). */
  | { readonly do: 'conceal'; readonly of: string }
  /** Several deeds in one write: nothing comes between them. */
  | { readonly do: 'together'; readonly deeds: readonly Deed[] };

/** A client, by the full JID that it binds, and what it does in this order. */
export interface Script {
  readonly jid: string;
  /** Tells it from another client that binds the same full JID. */
  readonly device?: string;
  readonly does: readonly Deed[];
}

/** A small concurrent programme. Its clients are all of `localhost`, or of `verona.test` and `mantua.test`. */
export interface Programme {
  readonly name: string;
  /** What races with what, in a sentence. */
  readonly about: string;
  /** Done first and in this order, while the store answers at once. */
  readonly before: readonly Script[];
  /** What is done in every order. */
  readonly clients: readonly Script[];
  /** One request of this kind may fail. */
  readonly mayFail?: StoreOperation;
  /** The loading of a ledger has a time of its own. Otherwise it follows the reading of the account at once. */
  readonly loadsSlowly?: true;
  /** The server sets aside what only resources without available presence have had. Otherwise `asideTime` is 0. */
  readonly setsAside?: true;
  /** The time for the return of a client may run out, at any moment while it is away. */
  readonly mayRunOut?: true;
  /** Messages are archived. */
  readonly hasArchives?: true;
  /** T1.b: the account whose presence is left out of a second run. */
  readonly erased?: string;
  /** T5: who must not see, whether this account is there at all. */
  readonly stranger?: { readonly jid: string; readonly of: string };
  /** Whether the rooms are those of this project, or the model of room.ts, which answers when its turn comes. */
  readonly roomsAre?: 'model' | 'real';
  /** At some moment the model of the rooms says nothing any more. */
  readonly mayFallSilent?: true;
  /** This server stops at some moment (RFC 6120 §4.9.3.20). */
  readonly mayStop?: 'verona.test' | 'mantua.test';
  /** One line may break, and what is on its way over it is lost. */
  readonly mayCut?: true;
  /** The first attempt to connect may fail. */
  readonly mayRefuse?: true;
  /** The deadline of a drain or of a link, or the end of the wait for stored messages, may come at any moment. */
  readonly mayExpire?: 'drain' | 'link' | 'wait';
  /** The store answers at once. */
  readonly isStoreQuick?: true;
  /** No certificate is trusted: servers prove themselves by dialback (XEP-0220). */
  readonly isUncertified?: true;
}

/** The name of a server that a JID belongs to. */
export function siteOf(jid: string): string {
  const start = jid.indexOf('@') + 1;
  const end = jid.indexOf('/', start);
  return jid.slice(start, end < 0 ? jid.length : end);
}

/** Whether a programme has two servers and a network between them. */
export const hasNetwork = ({ clients }: Programme): boolean => clients.some(({ jid }) => siteOf(jid) !== 'localhost');

const deedsOf = (scripts: readonly Script[]): Deed[] =>
  scripts.flatMap(({ does }) => does).flatMap((deed) => (deed.do === 'together' ? deed.deeds : deed));

/** The domain of the rooms that the clients of a programme enter, if they enter any. */
export function roomsOf({ before, clients }: Programme): string | undefined {
  const first = deedsOf([...before, ...clients]).find((deed) => deed.do === 'join');
  return first && siteOf(first.occupant);
}

/** The bounds of a programme in words, which are printed beside its result. */
export function boundsOf(programme: Programme): string {
  const { before, clients, mayFail, mayExpire, mayStop } = programme;
  const jids = new Set([...before, ...clients].map(({ jid }) => jid));
  const count = (number: number, noun: string): string => `${number} ${noun}${number === 1 ? '' : 's'}`;
  const users = count(new Set([...jids].map(bareOf)).size, 'user');
  return [
    `${users}, ${count(jids.size, 'resource')}, ${count(deedsOf(clients).length, 'act')}`,
    mayFail && `one ${mayFail} may fail`,
    mayExpire && `${mayExpire === 'wait' ? 'each' : 'one'} ${mayExpire} may time out`,
    mayStop && `${mayStop} may stop`,
    programme.mayCut && 'one line may break',
    programme.mayRefuse && 'one connection may be refused',
    programme.mayRunOut && 'the time to resume may run out',
    programme.mayFallSilent && programme.roomsAre !== 'real' && 'the rooms may fall silent',
    programme.isUncertified && 'links are proved by dialback',
    programme.isStoreQuick && 'the store answers at once',
  ].filter(Boolean).join('; ');
}

/** Deeds that are left out of a run. */
export type Erasure = (client: Script, deed: Deed) => boolean;

/** Clients that do the same things before. */
export const before = (...clients: readonly (readonly [jid: string, ...does: Deed[]])[]): Script[] => clients.map(([jid, ...does]) => ({ jid, does }));

/** Opens a stream and binds. */
export const connect: Deed = { do: 'connect' };
/** Ends the stream in order. */
export const close: Deed = { do: 'close' };
/** The transport dies. */
export const cut: Deed = { do: 'cut' };
/** The transport dies, and the server does not know. */
export const vanish: Deed = { do: 'vanish' };
/** Asks for acknowledgements. */
export const enable: Deed = { do: 'enable' };
/** Asks what was handled. */
export const request: Deed = { do: 'request' };
/** Comes back. */
export const resume: Deed = { do: 'resume' };
/** Unavailable presence to all. */
export const unavailable: Deed = { do: 'unavailable' };
/** Asks for the roster. */
export const roster: Deed = { do: 'roster' };
/** Available presence to all. */
export const available = (priority = 0): Deed => ({ do: 'available', priority });
/** Presence to one entity. */
export const directed = (to: string, isAvailable = true): Deed => ({ do: 'directed', to, isAvailable });
/** A message of type `chat`. */
export const chat = (to: string): Deed => ({ do: 'message', to, type: 'chat' });
/** A message of type `normal`. */
export const normal = (to: string): Deed => ({ do: 'message', to, type: 'normal' });
/** A message of type `headline`. */
export const headline = (to: string): Deed => ({ do: 'message', to, type: 'headline' });
/** A message that says that somebody types. */
export const typing = (to: string): Deed => ({ do: 'message', to, type: 'chat', isTyping: true });
/** Wants copies. */
export const carbons: Deed = { do: 'carbons' };
/** Reads its archive. */
export const read: Deed = { do: 'read' };
/** A presence probe. */
export const probe = (to: string): Deed => ({ do: 'probe', to });
/** A request; without `to`, to the server. */
export const ping = (to?: string): Deed => ({ do: 'ping', ...(to === undefined ? {} : { to }) });
/** A subscription stanza. */
export const subscription = (type: Extract<Deed, { do: 'subscription' }>['type'], to: string): Deed => ({ do: 'subscription', to, type });

/** Enters a room. */
export const join = (occupant: string): Deed => ({ do: 'join', occupant });
/** Leaves a room. */
export const leave = (occupant: string): Deed => ({ do: 'leave', occupant });
/** Lets others into a room. */
export const unlock = (room: string): Deed => ({ do: 'unlock', room });
/** Blocks somebody. */
export const block = (of: string): Deed => ({ do: 'block', of });
/** Lets somebody through again. */
export const unblock = (of: string): Deed => ({ do: 'unblock', of });
/** Hides one's presence from somebody. */
export const conceal = (of: string): Deed => ({ do: 'conceal', of });
/** Several deeds in one write. */
export const together = (...deeds: Deed[]): Deed => ({ do: 'together', deeds });

export { bareOf };

/** The stanzas that a client sends for a deed, in order.
 *  @param id names a message or an iq, and no other of the programme */
export function stanzasOf(deed: Deed, id: string): readonly string[] {
  switch (deed.do) {
    case 'available':
    case 'unavailable':
    case 'directed':
    case 'subscription':
    case 'probe':
    case 'message': return stanzaOf(deed, id);
    case 'carbons': return [`<iq id="${id}" type="set"><enable xmlns="urn:xmpp:carbons:2"/></iq>`];
    case 'read': return [`<iq id="${id}" type="set"><query xmlns="urn:xmpp:mam:2"/></iq>`];
    case 'roster': return [`<iq id="${id}" type="get"><query xmlns="jabber:iq:roster"/></iq>`];
    case 'ping': return [`<iq id="${id}" type="get"${deed.to === undefined ? '' : ` to="${deed.to}"`}><ping xmlns="urn:xmpp:ping"/></iq>`];
    case 'join': return [`<presence id="${id}" to="${deed.occupant}"><x xmlns="http://jabber.org/protocol/muc"/></presence>`];
    case 'unlock': return [`<iq id="${id}" to="${deed.room}" type="set"><query xmlns="http://jabber.org/protocol/muc#owner"><x xmlns="jabber:x:data" type="submit"/></query></iq>`];
    case 'block':
    case 'unblock': return [`<iq id="${id}" type="set"><${deed.do} xmlns="urn:xmpp:blocking"><item jid="${deed.of}"/></${deed.do}></iq>`];
    case 'leave': return [`<presence id="${id}" to="${deed.occupant}" type="unavailable"/>`];
    case 'conceal': return [
      `<list name="hidden"><item type="jid" value="${deed.of}" action="deny" order="1"><presence-out/></item></list>`,
      '<active name="hidden"/>',
    ].map((query) => `<iq id="${id}" type="set"><query xmlns="jabber:iq:privacy">${query}</query></iq>`);
    default: return [];
  }
}

/** A deed as a person reads it. */
export function lineOf(client: Script, deed: Deed): string {
  const { jid, device } = client;
  const who = device === undefined ? jid : `${jid} (${device})`;
  switch (deed.do) {
    case 'available':
    case 'directed':
    case 'subscription':
    case 'message': return `${who}: ${wordsOf(deed)}`;
    case 'carbons': return `${who}: wants copies`;
    case 'read': return `${who}: reads its archive`;
    case 'probe': return `${who}: probes ${deed.to}`;
    case 'ping': return `${who}: pings ${deed.to ?? 'the server'}`;
    case 'join': return `${who}: joins ${deed.occupant}`;
    case 'unlock': return `${who}: lets others into ${deed.room}`;
    case 'block':
    case 'unblock': return `${who}: ${deed.do}s ${deed.of}`;
    case 'conceal': return `${who}: hides its presence from ${deed.of} by a privacy list`;
    case 'leave': return `${who}: leaves ${deed.occupant}`;
    case 'together': return `${deed.deeds.map((each) => lineOf(client, each)).join('; ')}, in one write`;
    default: return `${who}: ${deed.do}`;
  }
}
