/** What a client announces of which nodes it wants to hear, and what it answers when it is asked: all of one kind say
 *  the same, as those of one program do (XEP-0115 §5, XEP-0163 §4.3.2). @module */
import { parse } from 'ltx';
import { verificationOf } from '../../../src/core/modules/caps/hash.ts';

/** The nodes that most people have. */
export const NODES = [
  'urn:xmpp:avatar:metadata',
  'http://jabber.org/protocol/nick',
  'eu.siacs.conversations.axolotl.devicelist',
  'http://jabber.org/protocol/mood',
  'http://jabber.org/protocol/tune',
];

const features = [
  'http://jabber.org/protocol/caps',
  'http://jabber.org/protocol/disco#info',
  'urn:xmpp:ping',
  'urn:xmpp:receipts',
  ...NODES.map((node) => `${node}+notify`),
];

/** The answer to disco#info. */
export const INFO =
  `<query xmlns='http://jabber.org/protocol/disco#info'><identity category='client' type='pc' name='Bench'/>`
  + `${features.map((name) => `<feature var='${name}'/>`).join('')}</query>`;

const ver = verificationOf(parse(INFO), 'sha-1') ?? '';

/** The presence of such a client. */
export const PRESENCE =
  '<presence>'
  + `<c xmlns='http://jabber.org/protocol/caps' hash='sha-1' node='https://bench.example' ver='${ver}'/></presence>`;

/** Publishes an item, the only one of its node. */
export const publication = (node: string, text: string): string =>
  `<pubsub xmlns='http://jabber.org/protocol/pubsub'><publish node='${node}'>`
  + `<item id='current'><entry xmlns='urn:example'>${text}</entry></item></publish></pubsub>`;
