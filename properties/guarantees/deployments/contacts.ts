/** What a client sends to another user beside messages. None of it is judged, and none of it may change what that user
 *  or the sender is owed. Spec: RFC 6121 §3, §4.3, §4.6. @module */
import { NS } from '../../../src/core/xml/namespaces.ts';
import { bareOf } from '../../../src/judges/presence.ts';

const presence = (to: string, type?: string): string => `<presence to="${to}"${type ? ` type="${type}"` : ''}/>`;
const iq = (type: string, payload: string, to?: string): string =>
  `<iq type="${type}" id="contact"${to ? ` to="${to}"` : ''}>${payload}</iq>`;
const blocking = (name: string, to: string): string =>
  iq('set', `<${name} xmlns="${NS.blocking}"><item jid="${to}"/></${name}>`);

/** By the words of a story, the stanzas for the full JID of another user's client. */
export const contactActs = {
  'asks for the presence of': (to) => [presence(bareOf(to), 'subscribe')],
  'approves a request of': (to) => [presence(bareOf(to), 'subscribed')],
  'cancels the subscription of': (to) => [presence(bareOf(to), 'unsubscribed')],
  'unsubscribes from': (to) => [presence(bareOf(to), 'unsubscribe')],
  probes: (to) => [presence(bareOf(to), 'probe')],
  'sends directed presence to': (to) => [presence(to)],
  'sends directed presence to the account of': (to) => [presence(bareOf(to))],
  'withdraws its directed presence from': (to) => [presence(to), presence(to, 'unavailable')],
  'sends a presence error to': (to) => [presence(bareOf(to), 'error')],
  'asks for the version of': (to) => [iq('get', `<query xmlns="${NS.version}"/>`, to)],
  // A block of a user would be an exception of the first guarantee.
  'blocks and unblocks an unknown client of': (to) =>
    ['block', 'unblock'].map((name) => blocking(name, `${bareOf(to)}/unknown`)),
} satisfies Record<string, (to: string) => readonly string[]>;

export type ContactAct = keyof typeof contactActs;
