/** The messages of the models of delivery, and what their contents ask for. Spec: XEP-0160 §3, XEP-0280 §6.1,
 *  XEP-0313 §6.1.1, XEP-0334, the tables in docs/reference/delivery.md. Not here: where they go (verdict.ts).
 *  @module */
import type { MessageType } from '../../../machines/vocabulary.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import type { Random } from '../../random/world/random.ts';
import { ROMEO } from '../cast.ts';

const empty = (name: string, xmlns: string): string => `<${name} xmlns="${xmlns}"/>`;
const ofRoom = (children: string): string => `<x xmlns="${NS.mucUser}">${children}</x>`;
const event = (item: string): string =>
  `<event xmlns="${NS.pubsubEvent}"><items node="n"><item>${item}</item></items></event>`;
const carried = (children: string): string => event(`<message xmlns="${NS.client}">${children}</message>`);

/** What is worth reading later. */
const lasting = {
  text: '<body>x</body>',
  subject: '<subject>x</subject>',
  encrypted: empty('encrypted', 'urn:xmpp:omemo:2'),
  receipt: empty('received', 'urn:xmpp:receipts'),
  invitation: ofRoom('<invite/>'),
  'declined invitation': ofRoom('<decline/>'),
  'invitation of romeo': ofRoom(`<invite from="${ROMEO}"/>`),
  'event with text': carried('<body>x</body>'),
};

/** What is outdated a moment later. */
const passing = {
  'chat state': empty('composing', NS.chatStates),
  event: event(empty('tune', 'urn:example:tune')),
  'event with chat state': carried(empty('composing', NS.chatStates)),
  'mark of a room': ofRoom(''),
  'result of an archive': empty('result', NS.archive),
};

/** What is nothing by itself. */
const beside = {
  'no-store': empty('no-store', NS.hints),
  store: empty('store', NS.hints),
  'no-permanent-store': empty('no-permanent-store', NS.hints),
  'no-copy': empty('no-copy', NS.hints),
  private: empty('private', NS.carbons),
  thread: '<thread>t</thread>',
  whitespace: '\n ',
  'request for a receipt': empty('request', 'urn:xmpp:receipts'),
};

const parts = {
  ...lasting,
  ...passing,
  ...beside,
  error: `<error type="cancel">${empty('gone', NS.stanzas)}</error>`,
};

export type Part = keyof typeof parts;

export interface Message {
  readonly id: string;
  readonly type: MessageType;
  readonly from: string;
  readonly to: string;
  readonly parts: readonly Part[];
  /** Who hands it to the server. `server`: it is the server's own error. */
  readonly origin: 'client' | 'program' | 'component' | 'server';
  /** It has no `to`, which stands for the account of its sender (RFC 6120 §10.3.1). */
  readonly isUnaddressed?: boolean;
  /** The accounts in whose names it claims an identifier (XEP-0359 §5). */
  readonly claims?: readonly string[];
  /** What the filter of the embedding program does with it. */
  readonly filter?: 'waits' | 'refuses';
  /** Of an error: its condition. */
  readonly condition?: string;
  /** Of an error of the server: the message that it returns. */
  readonly returns?: Message;
}

type Content = Pick<Message, 'parts'>;

const has = (message: Content, ...wanted: Part[]): boolean => message.parts.some((part) => wanted.includes(part));

/** Something in it is outdated a moment later, and nothing lasts. */
export const isPassing = ({ parts: all }: Content): boolean =>
  all.some((part) => part in passing) && !all.some((part) => part in lasting);

/** Whether its content may wait for who is away. */
export const isStorable = (message: Content): boolean =>
  !has(message, 'no-store') && (has(message, 'store') || !isPassing(message));

export const mayStay = (message: Message): boolean => isStorable(message) && !has(message, 'no-permanent-store');

export const isConversation = ({ type }: Message): boolean => type === 'chat' || type === 'normal';

/** Whether a message of type `normal` has text, or an extension other than an event. */
const isOfChat = ({ parts: all }: Content): boolean =>
  all.some((part) => !/^(event|subject|thread|whitespace)/.test(part));

/** Whether the other clients of its sender get copies. */
export const isCopied = (message: Message): boolean =>
  !has(message, 'private', 'no-copy', 'result of an archive')
  && (message.type === 'chat' || (message.type === 'normal' && isOfChat(message)));

/** What an occupant says to one other, which the room itself sends to each client. */
export const isPrivateInRoom = (message: Message): boolean =>
  has(message, 'mark of a room') && message.from.includes('/');

/** The user whose words a room relays in it. */
export const relayedFor = (message: Message): string | undefined =>
  has(message, 'invitation of romeo') && message.type !== 'groupchat' ? ROMEO : undefined;

export function drawParts(random: Random, type: MessageType): Part[] {
  if (type === 'error') return ['error'];
  const some = (of: object, chance: number): Part[] =>
    random.chance(chance) ? [random.pick(Object.keys(of) as Part[])] : [];
  const main = random.chance(0.3) ? ['text' as const] : some(lasting, 0.5);
  const hasRoom = main.some((part) => part.includes('invitation'));
  const brief = some(passing, main.length > 0 ? 0.3 : 0.9).filter((part) => !hasRoom || part !== 'mark of a room');
  const drawn = [...some(beside, 0.4), ...main, ...brief, ...some(beside, 0.2)];
  // XEP-0280 leaves open whether such a message is copied once the server has added its identifier.
  const isOpen = type === 'normal' && !isOfChat({ parts: drawn }) && isStorable({ parts: drawn });
  return isOpen ? [...drawn, 'request for a receipt'] : drawn;
}

export function xmlOf({ id, type, from, to, parts: all, isUnaddressed, claims = [], filter }: Message): string {
  const optional = `${isUnaddressed === true ? '' : ` to="${to}"`}${filter === undefined ? '' : ` filter="${filter}"`}`;
  const forged = claims.map((by) => `<stanza-id xmlns="${NS.stanzaIds}" by="${by}" id="forged"/>`);
  const children = [...forged, ...all.map((part) => parts[part])].join('');
  return `<message id="${id}" type="${type}" from="${from}"${optional}>${children}</message>`;
}
