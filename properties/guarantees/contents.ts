/** What clients put into messages and presence: all that the simulation's clients do, and more. @module */
import { Element } from 'ltx';
import { priorityOf } from '../../machines/stanzas/presence.ts';
import { NS } from '../../src/core/xml/namespaces.ts';
import { contents as simulated, presences } from '../simulator/client/stanzas.ts';

export const BURST = { messages: 5, characters: 20_000 };

interface Kind {
  /** The children of a message, given its id. What they refer to is no message of the history. */
  readonly xml: (id: string) => string;
  /** It waits for an absent user, her archive keeps it, and her other clients get carbons of it. */
  readonly isStored: boolean;
  readonly isArchived: boolean;
  readonly isCopied: boolean;
  /** It may be deferred for an inactive client (XEP-0352 §5). */
  readonly isChatState?: boolean;
  /** How often the very same stanza is sent; once unless given. */
  readonly times?: number;
  /** The attribute `id` that it has in place of its own; null for none. */
  readonly id?: string | null;
}

const lasting = (xml: Kind['xml'], more: Partial<Kind> = {}): Kind => ({
  xml,
  isStored: true,
  isArchived: true,
  isCopied: true,
  ...more,
});
const hint = (name: string): string => `<${name} xmlns="${NS.hints}"/>`;
const text = (id: string, more = ''): string =>
  `<body>${id} &lt;è&gt; 🌹${more}</body><seal xmlns="urn:example:seal" of="${id}"/>`;
const originId = (id: string): string => `<origin-id xmlns="${NS.stanzaIds}" id="${id}"/>`;

/** All of one kind have equal texts. */
const ofSimulation = Object.fromEntries(
  Object.entries(simulated).map(([name, { xml, isStored, isArchived, isCopied }]): [string, Kind] => {
    return [
      name,
      { xml: () => xml, isStored, isArchived, isCopied, isChatState: !isStored && xml.includes(NS.chatStates) },
    ];
  }),
) as Record<keyof typeof simulated, Kind>;

export const contents = {
  ...ofSimulation,
  text: lasting((id) => text(id)),
  'equal text': ofSimulation.text,
  'equal id': lasting((id) => text(id), { id: '1' }),
  'no id': lasting((id) => text(id), { id: null }),
  twice: lasting((id) => text(id), { times: 2 }),
  'origin-id': lasting((id) => text(id) + originId(id)), // XEP-0359
  /** One of several long messages, more than the socket of a slow client takes. */
  burst: lasting((id) => text(id, 'x'.repeat(BURST.characters))),
  'off-the-record': lasting((id) => text(id) + hint('no-copy') + hint('no-permanent-store'), {
    isArchived: false,
    isCopied: false,
  }),
  typing: { ...ofSimulation['chat state'], xml: () => `<paused xmlns="${NS.chatStates}"/>` }, // XEP-0085
  retraction: lasting(() => `<retract xmlns="urn:xmpp:message-retract:1" id="x"/>${hint('store')}`), // XEP-0424
  marker: lasting(() => `<displayed xmlns="${NS.markers}" id="x"/>`), // XEP-0333
  file: lasting((id) => `<x xmlns="jabber:x:oob"><url>https://verona.test/${id}</url></x>`), // XEP-0066
  'reaction without a body': lasting(() => '<reactions xmlns="urn:xmpp:reactions:0" id="x"/>'), // XEP-0444
  'encrypted without a body': lasting(() => '<encrypted xmlns="urn:xmpp:omemo:2"/>'), // XEP-0384
} satisfies Record<string, Kind>;

export type Content = keyof typeof contents;

/** The payloads that the server knows by a rule of their own, and not by a table. */
export const unlistedPayloads = [
  '<proceed xmlns="urn:xmpp:jingle-message:0" id="x"/>', // XEP-0353
  `<x xmlns="${NS.mucUser}"><decline/></x>`, // XEP-0045 §7.8.2
  `<file-sharing xmlns="${NS.fileSharing}"><file xmlns="${NS.fileMetadata}"/></file-sharing>`, // XEP-0447
  `<reference xmlns="${NS.references}"><media-sharing xmlns="${NS.mediaSharing}"/></reference>`, // XEP-0385
  `<payload xmlns="${NS.jsonMessage}"><json xmlns="${NS.json}">{}</json></payload>`, // XEP-0432
  `<apply-to xmlns="${NS.fastening}" id="x"><retract xmlns="${NS.retraction0}"/></apply-to>`, // XEP-0422
  `<reply xmlns="${NS.reply}" id="x"/>`, // XEP-0461
];

/** Gives each message within a stanza the id by which the judges know it, if it was sent with an equal one or none. */
export function restoreIds(element: Element): Element {
  const own = element.getChild('seal')?.attrs['of'];
  if (own !== undefined && (element.attrs.id ?? '1') === '1') element.attrs.id = own;
  element.getChildElements().forEach(restoreIds);
  return element;
}

/** The children of presence beside its priority. */
export const presenceContents = {
  ...presences,
  chatty: () => '<show>chat</show>',
  'unknown child': () => '<mask xmlns="urn:example:mask"><priority>-1</priority></mask>',
} satisfies Record<string, (number: number) => string>;

export type PresenceContent = keyof typeof presenceContents;

/** Each priority that the server takes. */
export const PRIORITIES = Array.from({ length: 1_999 }, (_, index) => index - 999).filter(
  (priority) => priorityOf(new Element('presence').c('priority').t(`${priority}`).root()) !== undefined,
);
