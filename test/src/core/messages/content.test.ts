/** What is kept for who is not there, and what is history: a row for each content that clients, rooms and nodes send.
 *  XEP-0160 §3, XEP-0334. @module */
import { parse } from 'ltx';
import { expect, test } from 'vitest';
import { hasWords, noStoreRuleOf } from '../../../../src/core/messages/content.ts';

const states = "xmlns='http://jabber.org/protocol/chatstates'";
const hint = (name: string): string => `<${name} xmlns='urn:xmpp:hints'/>`;
const requests =
  "<request xmlns='urn:xmpp:receipts'/><markable xmlns='urn:xmpp:chat-markers:0'/>"
  + "<origin-id xmlns='urn:xmpp:sid:0' id='o'/>";
const event = (item: string): string =>
  `<event xmlns='http://jabber.org/protocol/pubsub#event'><items node='n'><item id='i'>${item}</item></items></event>`;
const inRoom = (inside: string): string => `<x xmlns='http://jabber.org/protocol/muc#user'>${inside}</x>`;
const omemo = "<encrypted xmlns='eu.siacs.conversations.axolotl'><header sid='1'/><payload>AA==</payload></encrypted>";

const passing: readonly (readonly [what: string, content: string])[] = [
  ['a chat state', `<composing ${states}/>`],
  ['what Gajim and Dino send while somebody types', `<composing ${states}/>${hint('no-store')}`],
  ['what Conversations sends', `<paused ${states}/>${hint('no-store')}${hint('no-storage')}`],
  ['what Converse.js sends', `<active ${states}/>${hint('no-store')}${hint('no-permanent-store')}`],
  [
    'a chat state with all that goes with a message',
    `<thread>t</thread><active ${states}/>${requests}${hint('no-copy')}`
      + `<private xmlns='urn:xmpp:carbons:2'/><nick xmlns='http://jabber.org/protocol/nick'>Ishmael</nick>`,
  ],
  [
    'a chat state of an occupant',
    `<composing ${states}/>${inRoom('')}<occupant-id xmlns='urn:xmpp:occupant-id:0' id='o'/>`,
  ],
  ['a message event (XEP-0022)', "<x xmlns='jabber:x:event'><composing/><id>m</id></x>"],
  ['letters as they are typed (XEP-0301)', "<rtt xmlns='urn:xmpp:rtt:0' seq='1'><t>Hel</t></rtt>"],
  ['the event of a node (XEP-0060)', event('<entry xmlns="http://www.w3.org/2005/Atom"/>')],
  [
    'the event of a node, with headers (XEP-0131)',
    `${event('')}<headers xmlns='http://jabber.org/protocol/shim'><header name='SubID'>s</header></headers>`,
  ],
  ['the presence in a room, from a node', event("<presence xmlns='jabber:client'/>")],
  [
    'the configuration of a room, from a node',
    event(`<message xmlns='jabber:client' type='groupchat'>${inRoom("<status code='104'/>")}</message>`),
  ],
  [
    'what the archive of a room answers (XEP-0313 §4.2)',
    "<result xmlns='urn:xmpp:mam:2' id='a'><forwarded xmlns='urn:xmpp:forward:0'>"
      + "<message xmlns='jabber:client'><body>b</body></message></forwarded></result>",
  ],
  ['a new configuration of a room (XEP-0045 §10.2)', inRoom("<status code='104'/>")],
  ['a new affiliation (XEP-0045 §9)', inRoom("<item affiliation='none' jid='ishmael@localhost'/>")],
  ['a text that is not to be stored', `<body>b</body>${hint('no-store')}`],
  ['a text about which the hints disagree', `<body>b</body>${hint('store')}${hint('no-store')}`],
];

const lasting: readonly (readonly [what: string, content: string])[] = [
  ['a text', '<body>b</body>'],
  ['a text with a chat state', `<body>b</body><active ${states}/>${requests}`],
  ['a text that is not to be stored for good (XEP-0334 §3.3)', `<body>b</body>${hint('no-permanent-store')}`],
  ['a subject', '<subject>s</subject>'],
  ['nothing at all', ''],
  ['what is encrypted (XEP-0384)', `${omemo}<active ${states}/>`],
  ['what is encrypted today (XEP-0384)', "<encrypted xmlns='urn:xmpp:omemo:2'><header sid='1'/></encrypted>"],
  ['a receipt (XEP-0184)', `<received xmlns='urn:xmpp:receipts' id='m'/><active ${states}/>`],
  ['a marker (XEP-0333)', "<displayed xmlns='urn:xmpp:chat-markers:0' id='m'/>"],
  [
    'a call (XEP-0353)',
    "<propose xmlns='urn:xmpp:jingle-message:0' id='c'>"
      + "<description xmlns='urn:xmpp:jingle:apps:rtp:1' media='audio'/></propose>",
  ],
  ['a call that is over before it was taken (XEP-0353)', "<retract xmlns='urn:xmpp:jingle-message:0' id='c'/>"],
  ['an invitation by a room (XEP-0045 §7.8.2)', inRoom("<invite from='ishmael@localhost'/>")],
  ['the answer to an invitation', inRoom("<decline from='ishmael@localhost'/>")],
  ['an invitation (XEP-0249)', "<x xmlns='jabber:x:conference' jid='verona@rooms.localhost'/>"],
  ['a reaction (XEP-0444)', "<reactions xmlns='urn:xmpp:reactions:0' id='m'><reaction>👍</reaction></reactions>"],
  [
    'a text said in a room, from a node',
    event("<message xmlns='jabber:client' type='groupchat'><body>b</body></message>"),
  ],
  ['a chat state that is to be stored (XEP-0334 §4.4)', `<active ${states}/>${hint('store')}`],
  ['what nobody knows', "<constructor xmlns='constructor'/>"],
  ['what nobody knows, with a chat state', `<x xmlns='urn:example:x'/><active ${states}/>`],
];

const message = (content: string) => parse(`<message type='chat'>${content}</message>`);

test.each(passing)('%s is not kept for who is not there', (_what, content) => {
  expect(noStoreRuleOf(message(content))).toMatch(/^XEP-/);
});

test.each(lasting)('%s is kept for who is not there', (_what, content) => {
  expect(noStoreRuleOf(message(content))).toBeUndefined();
});

test('the history of a room has what can be read, encrypted or not (XEP-0045 §7.2.13)', () => {
  const remembered = [...passing, ...lasting].filter(([, content]) => hasWords(message(content))).map(([what]) => what);
  expect(remembered).toEqual(
    lasting.map(([what]) => what).filter((what) => /^(a text(?! said)|what is encrypted)/.test(what)),
  );
});
