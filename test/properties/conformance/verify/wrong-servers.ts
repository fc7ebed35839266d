/** Ways to be wrong, each with the theorem that must not survive it. Not here: how stanzas are tampered with
 *  (wrong-proxy.ts). @module */
import type { Element } from 'ltx';
import type { Tamper } from './wrong-proxy.ts';

/** A server that does something wrong. */
export interface WrongServer {
  /** After "a server that". */
  readonly about: string;
  readonly make: () => Tamper;
  /** The name of a theorem that fails. */
  readonly refutes: string;
  /** It shows only with another server. */
  readonly isElsewhere?: boolean;
}

const same = (stanza: Element): readonly string[] => [String(stanza)];
const isChat = ({ name, attrs: { type } }: Element): boolean => name === 'message' && type === 'chat';

/** Changes one kind of stanza. */
const tampering =
  (isMet: (stanza: Element, jid: string) => boolean, change: Tamper): (() => Tamper) =>
  () =>
  (stanza, jid) =>
    isMet(stanza, jid) ? change(stanza, jid) : same(stanza);

/** Holds a chat message back until the next message or presence: a time would be no delay on a machine that is slow
 *  enough. */
function delaying(): Tamper {
  const held: string[] = [];
  return (stanza) => {
    if (stanza.name === 'iq') return same(stanza);
    return isChat(stanza) ? held.splice(0, 1, String(stanza)) : [...held.splice(0), String(stanza)];
  };
}

/** Loses every chat message. */
export const dropping = tampering(isChat, () => []);

/** The article's second case: the route ends with the unavailable presence, and the room's answer finds nobody. */
export const deafToRooms = (): Tamper => {
  let hasLeft = false;
  return (stanza, jid) => {
    const { type, from = '' } = stanza.attrs;
    if (stanza.name === 'presence' && from === jid) hasLeft = type === 'unavailable';
    return hasLeft && stanza.name === 'presence' && from.includes('@s2.test/') ? [] : same(stanza);
  };
};

/** Drops stanzas by whether their reader is available, which the echo of its presence shows. On a resumed stream that
 *  is not known. */
const droppingIf = (isLost: (stanza: Element, isAvailable: boolean) => boolean) => (): Tamper => {
  let isAvailable = false;
  return (stanza, jid) => {
    const isOwn = stanza.name === 'presence' && stanza.attrs.from === jid;
    if (isOwn) isAvailable = stanza.attrs.type === undefined;
    return jid !== '' && !isOwn && isLost(stanza, isAvailable) ? [] : same(stanza);
  };
};

/** A message that a client without presence has read is gone from the store. */
export function usingUp(): () => Tamper {
  const read = new Set<unknown>();
  return droppingIf((stanza, isAvailable) => {
    if (stanza.name !== 'message') return false;
    if (!isAvailable) read.add(stanza.attrs.id);
    return isAvailable && read.has(stanza.attrs.id);
  });
}

/** The presence of users reaches only available clients. */
export const deafWithoutPresence = droppingIf(
  ({ name, attrs }, isAvailable) => name === 'presence' && !isAvailable && !attrs.from?.includes('@rooms.'),
);

export const withoutEchoes = tampering(
  ({ name, attrs }, jid) => name === 'presence' && attrs.from === jid,
  () => [],
);

/** @param sender a part of the addresses whose goodbyes a resumed session misses */
export const deafAfterResumption = (sender: string) =>
  tampering(
    ({ attrs: { type, from = '' } }, jid) => jid === '' && type === 'unavailable' && from.includes(sender),
    () => [],
  );

/** Those that random histories refute under the profile `rfc6121`. */
export const wrongServers: readonly WrongServer[] = [
  { about: 'drops every chat message', make: dropping, refutes: 'every message has one fate' },
  {
    about: 'delivers messages twice',
    make: tampering(isChat, (stanza) => [String(stanza), String(stanza)]),
    refutes: 'what one sends to another arrives in order',
  },
  {
    about: 'delivers messages late',
    make: delaying,
    refutes: 'a message to a connected resource is delivered at once',
  },
  {
    about: 'delivers stored messages backwards',
    refutes: 'what one sends to another arrives in order',
    make: () => {
      let held: string[] = [];
      return (stanza) => {
        if (stanza.name === 'message') {
          held.unshift(String(stanza));
          return [];
        }
        const before = held;
        held = [];
        return [...before, String(stanza)];
      };
    },
  },
  {
    about: 'answers nobody who is unavailable',
    refutes: 'the server serves its clients',
    make: () => {
      let hasLeft = false;
      return (stanza, jid) => {
        if (stanza.name === 'presence' && stanza.attrs.from === jid) hasLeft = stanza.attrs.type === 'unavailable';
        return hasLeft && stanza.name === 'iq' ? [] : same(stanza);
      };
    },
  },
  {
    about: 'forges senders',
    refutes: 'a message comes from the one who sent it',
    make: tampering(isChat, (stanza) => [String(stanza).replace(/ from="([^"/]*)\/[^"]*"/, ' from="$1"')]),
  },
  {
    about: 'tells nobody that somebody has gone',
    refutes: 'nobody goes on believing in a resource that is gone',
    make: tampering(
      ({ name, attrs: { type, from } }, jid) => name === 'presence' && type === 'unavailable' && from !== jid,
      () => [],
    ),
  },
  {
    about: 'does not tell a client that it is unavailable',
    refutes: 'a client that becomes unavailable hears its own goodbye',
    make: tampering(
      ({ name, attrs: { type, from } }, jid) => name === 'presence' && type === 'unavailable' && from === jid,
      () => [],
    ),
  },
  {
    about: 'reaches nobody who is unavailable from a room elsewhere',
    refutes: "a client that stays connected hears a remote room's goodbye",
    make: deafToRooms,
    isElsewhere: true,
  },
];
