/** What clients put into their messages and requests. @module */
import type { Element } from 'ltx';
import { NS } from '../../../src/core/xml/namespaces.ts';

const body = '<body>x</body>';
const composing = `<composing xmlns="${NS.chatStates}"/>`;
const hint = (name: string): string => `<${name} xmlns="${NS.hints}"/>`;
const lasting = { wakes: false, isStored: true, isArchived: true, isCopied: true };
const passing = { wakes: false, isStored: false, isArchived: false, isCopied: true };

/** What a search of serialized stanzas would take for markup. */
export const quotedMarkup = {
  id: ` ${NS.delay} ${NS.archive} type='error'`,
  body: `${NS.delay} ${NS.archive} ${NS.chatStates} type="groupchat" Offline Storage `,
};

/** The contents of messages. `isStored`: it waits for an absent user (XEP-0160 §3, XEP-0334). `isArchived`: XEP-0313
 *  §6.1.1. `isCopied`: XEP-0280 §6.1. `wakes`: a person would want a notification of it. */
export const contents = {
  text: { ...lasting, wakes: true, xml: body },
  receipt: { ...lasting, xml: '<received xmlns="urn:xmpp:receipts" id="x"/>' },
  'chat state': { ...passing, xml: composing },
  'stored chat state': { ...lasting, xml: composing + hint('store') },
  'no-store': { ...passing, wakes: true, xml: body + hint('no-store') },
  'no-permanent-store': { ...lasting, wakes: true, xml: body + hint('no-permanent-store'), isArchived: false },
  private: { ...lasting, wakes: true, xml: `${body}<private xmlns="${NS.carbons}"/>`, isCopied: false },
  event: { ...passing, xml: `<event xmlns="${NS.pubsubEvent}"><items node="n"/></event>` },
  call: { ...lasting, wakes: true, xml: '<propose xmlns="urn:xmpp:jingle-message:0" id="x"/>' },
  invitation: { ...lasting, wakes: true, xml: '<x xmlns="jabber:x:conference" jid="hall@rooms.padua.test"/>' },
  correction: { ...lasting, xml: `${body}<replace xmlns="urn:xmpp:message-correct:0" id="x"/>` },
  'call retracted': { ...lasting, xml: '<retract xmlns="urn:xmpp:jingle-message:0" id="x"/>' },
  reaction: { ...lasting, xml: `${body}<reactions xmlns="urn:xmpp:reactions:0" id="x"/>` },
  // Its body is for older clients, and a notification doesn't show it.
  encrypted: { ...lasting, wakes: true, xml: '<encrypted xmlns="urn:xmpp:omemo:2"/><body xml:lang="en">sealed</body>' },
  'no-copy': { ...lasting, wakes: true, xml: body + hint('no-copy'), isCopied: false },
  subject: { ...lasting, xml: '<subject>x</subject>' },
  'threaded chat state': { ...passing, xml: `<thread>t</thread>${composing}` },
  long: { ...lasting, wakes: true, xml: `<body>${'x'.repeat(6_000)}</body>` },
};

export type Content = keyof typeof contents;

/** The children of available presence beside its priority. The number tells one status from the next. */
export const presences = {
  plain: () => '',
  away: (number) => `<show>away</show><status>${number}</status>`,
  busy: (number) => `<show>dnd</show><status xml:lang="it">${number} &lt;è&gt; &amp; 🌹</status>`,
  long: (number) => `<status>${number} ${'x'.repeat(1_000)}</status>`,
  capabilities: (number) =>
    `<status>${number}</status>`
    + `<c xmlns="${NS.caps}" hash="sha-1" node="urn:example:c" ver="${btoa(`v${number % 3}`)}"/>`,
  picture: (number) => `<status>${number}</status><x xmlns="vcard-temp:x:update"><photo/></x>`,
  idle: (number) =>
    `<show>xa</show><status>${number}</status><idle xmlns="urn:xmpp:idle:1" since="2026-01-01T00:00:00Z"/>`,
} satisfies Record<string, (number: number) => string>;

export type PresenceContent = keyof typeof presences;

/** What a person sees of available presence. */
export const statusOf = (presence: Element): string =>
  `${presence.getChildText('show') ?? ''}${presence.getChildText('status') ?? ''}`;

/** Whom a request concerns: the bare and the full JID of somebody, and the sender's own domain. */
export interface Addresses {
  readonly bare: string;
  readonly full: string;
  readonly domain: string;
}

export type Iq = readonly [type: 'get' | 'set', payload: string, to?: string];

export const ping = `<ping xmlns="${NS.ping}"/>`;
const pubsub = (children: string): string => `<pubsub xmlns="${NS.pubsub}">${children}</pubsub>`;

export const requests = {
  ping: ({ domain }) => ['get', ping, domain],
  'ping a client': ({ full }) => ['get', ping, full],
  'ask a client': ({ full }) => ['get', `<query xmlns="${NS.version}"/>`, full],
  'ask a client that is not there': ({ bare }) => ['get', `<query xmlns="${NS.version}"/>`, `${bare}/none`],
  'ask an account': ({ bare }) => ['get', `<query xmlns="${NS.discoInfo}"/>`, bare],
  'last activity': ({ bare }) => ['get', `<query xmlns="${NS.last}"/>`, bare],
  'list resources': ({ bare }) => ['get', `<query xmlns="${NS.discoItems}"/>`, bare],
  'list rooms': ({ domain }) => ['get', `<query xmlns="${NS.discoItems}"/>`, `rooms.${domain}`],
  'no such service': ({ domain }) => ['get', '<query xmlns="urn:example:none"/>', domain],
  'no such domain': () => ['get', ping, 'nowhere.test'],
  'no payload': ({ domain }) => ['get', '', domain],
  'ask a service wrongly': ({ domain }) => ['set', '<query xmlns="urn:example:none"/>', `pubsub.${domain}`],
  'bind again': () => ['set', `<bind xmlns="${NS.bind}"/>`],
  'upload slot': ({ domain }) => ['get', `<request xmlns="${NS.upload}" filename="a" size="0"/>`, `upload.${domain}`],
  'read the archive': () => ['set', `<query xmlns="${NS.archive}"/>`],
  'write a note': () => ['set', `<query xmlns="${NS.private}"><note xmlns="urn:example:note"/></query>`],
  'write a vCard': () => ['set', `<vCard xmlns="${NS.vcardTemp}"><FN>x</FN></vCard>`],
  'read a vCard': ({ bare }) => ['get', `<vCard xmlns="${NS.vcardTemp}"/>`, bare],
  publish: () => ['set', pubsub('<publish node="urn:example:n"><item><a xmlns="urn:example:n"/></item></publish>')],
  'read items': ({ bare }) => ['get', pubsub('<items node="urn:example:n"/>'), bare],
  'enable push': ({ domain }) => ['set', `<enable xmlns="${NS.push}" jid="pubsub.${domain}" node="n"/>`],
  'push to a client': ({ full }) => ['set', `<enable xmlns="${NS.push}" jid="${full}" node="n"/>`],
  'disable push': ({ domain }) => ['set', `<disable xmlns="${NS.push}" jid="pubsub.${domain}"/>`],
} satisfies Record<string, (addresses: Addresses) => Iq>;

export type Request = keyof typeof requests;

/** A submitted form that configures a room (XEP-0045 §10.2). */
export function roomForm(fields: Readonly<Record<string, string>>): string {
  const xml = Object.entries(fields).map(([name, value]) => {
    return `<field var="muc#roomconfig_${name}"><value>${value}</value></field>`;
  });
  const type = xml.length > 0 ? `<field var="FORM_TYPE"><value>${NS.mucRoomConfig}</value></field>` : '';
  return `<query xmlns="${NS.mucOwner}"><x xmlns="${NS.dataForms}" type="submit">${type}${xml.join('')}</x></query>`;
}

const item = (attributes: string): string => `<query xmlns="${NS.mucAdmin}"><item ${attributes}/></query>`;
const role = (name: string) => (nick: string) => item(`nick="${nick}" role="${name}"`);
const affiliation = (name: string) => (_nick: string, jid: string) => item(`jid="${jid}" affiliation="${name}"`);

/** The payloads by which a room is administered, for the nickname and the bare JID of somebody (XEP-0045 §8 to §10). */
export const roomCommands = {
  kick: role('none'),
  mute: role('visitor'),
  'grant voice': role('participant'),
  'make moderator': role('moderator'),
  ban: affiliation('outcast'),
  'make member': affiliation('member'),
  'make admin': affiliation('admin'),
  'revoke affiliation': affiliation('none'),
  'members only': () => roomForm({ membersonly: '1' }),
  moderated: () => roomForm({ moderatedroom: '1', persistentroom: '1' }),
  open: () => roomForm({ membersonly: '0', moderatedroom: '0' }),
  persistent: () => roomForm({ persistentroom: '1' }),
  temporary: () => roomForm({ persistentroom: '0' }),
  destroy: () => `<query xmlns="${NS.mucOwner}"><destroy/></query>`,
} satisfies Record<string, (nick: string, jid: string) => string>;

/** What the creator of a room answers to its request for a configuration; mostly that it may stay as it is. */
export const firstConfigurations = [
  ...Array<string>(6).fill(roomForm({})),
  roomCommands.moderated(),
  roomCommands.moderated(),
  roomCommands.persistent(),
  roomCommands.destroy(),
  `<query xmlns="${NS.mucOwner}"><x xmlns="${NS.dataForms}" type="cancel"/></query>`,
];
