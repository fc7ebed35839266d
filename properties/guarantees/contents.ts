/** The kinds of message that clients send, by what they contain. Most have no body. @module */
import { NS } from '../../src/core/xml/namespaces.ts';

export const BURST = { messages: 5, characters: 20_000 };

const hint = (name: string): string => `<${name} xmlns="${NS.hints}"/>`;
const text = (id: string, more = ''): string =>
  `<body>${id} &lt;è&gt; 🌹${more}</body><seal xmlns="urn:example:seal" wax="red"/>`;

/** The children of a message, given its id. What they refer to is no message of the history. */
export const contents = {
  text: (id) => text(id),
  /** One of several long messages, more than the socket of a slow client takes. */
  burst: (id) => text(id, 'x'.repeat(BURST.characters)),
  'no-store': (id) => text(id) + hint('no-store'), // XEP-0334
  'off-the-record': (id) => text(id) + hint('no-copy') + hint('no-permanent-store'), // XEP-0364
  correction: (id) => `${text(id)}<replace xmlns="urn:xmpp:message-correct:0" id="old"/>`, // XEP-0308
  retraction: () => `<retract xmlns="urn:xmpp:message-retract:1" id="old"/>${hint('store')}`, // XEP-0424
  receipt: () => '<received xmlns="urn:xmpp:receipts" id="old"/>', // XEP-0184
  marker: () => `<displayed xmlns="${NS.markers}" id="old"/>`, // XEP-0333
  typing: () => `<composing xmlns="${NS.chatStates}"/>`, // XEP-0085
  reaction: () => '<reactions xmlns="urn:xmpp:reactions:0" id="old"><reaction>🌹</reaction></reactions>', // XEP-0444
  call: (id) => `<propose xmlns="urn:xmpp:jingle-message:0" id="${id}"/>`, // XEP-0353
  invitation: () => '<x xmlns="jabber:x:conference" jid="hall@rooms.mantua.test"/>', // XEP-0249
  file: (id) => `<x xmlns="jabber:x:oob"><url>https://verona.test/${id}</url></x>`, // XEP-0066
  encrypted: (id) => `<encrypted xmlns="urn:xmpp:omemo:2"><payload>${btoa(id)}</payload></encrypted>`, // XEP-0384
} satisfies Record<string, (id: string) => string>;

export type Content = keyof typeof contents;
