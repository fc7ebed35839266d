/** The operation that sends a message. Not here: how an idempotency key holds (src/core/modules/backend/submit.ts).
 *  @module */
import { hash } from 'node:crypto';
import { Element } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Submitted } from '../../core/application/call.ts';
import type { ChatContent } from '../../core/application/chat-event.ts';
import { elementsOf } from '../../core/messages/meaning.ts';
import { NS } from '../../core/xml/namespaces.ts';
import { serialize } from '../../core/xml/writer.ts';
import { BackendError } from '../calls/backend-error.ts';
import { inTime } from '../calls/deadline.ts';
import { userOf } from '../calls/addresses.ts';
import { isRoom } from '../conversations/list.ts';
import { accountIn, addressIn, refuseService } from './addresses.ts';
import { contentIn, givenContent } from './content.ts';
import { operation, type Context } from './operation.ts';
import { boolean, object, text } from '../calls/schema.ts';

export const digestOf = (...parts: readonly unknown[]): string => hash('sha256', JSON.stringify(parts), 'base64url');

/** The members of an input that say between whom a message goes. */
export const parties = {
  from: text('The account that sends it, as shop or shop@example.org.', { minLength: 1 }),
  to: text('A user, as juliet or juliet@example.org; or a room, as team@rooms.example.org.', { minLength: 1 }),
};

export const idempotencyKey = text(
  'For 24 hours, a request with the same key, sender and recipient sends nothing new.',
  { minLength: 1 },
);

export const submitted = object(
  {
    id: text('The id of the message. All requests with one key get the same.'),
    isDuplicate: boolean('True if an earlier attempt had sent it.'),
  },
  { archiveId: text("Its stanza id in the recipient's archive, if this server has that.") },
);

/** A message in an account's name. */
export interface Outgoing {
  readonly from: BareJid;
  readonly to: BareJid;
  readonly id?: string;
  readonly children: readonly Element[];
  /** In a room; the sender's name unless given. */
  readonly nick?: string | undefined;
  readonly idempotency?: { readonly key: string; readonly digest: string } | undefined;
}

/** @throws BackendError */
export function partiesIn(context: Context, input: { readonly from: string; readonly to: string }) {
  const config = context.config();
  const [from, to] = [accountIn(context, input.from, 'from'), addressIn(() => userOf(input.to, config.domain), 'to')];
  if (!isRoom(config, to)) refuseService(context, to);
  return { from, to };
}

const nickOf = (context: Context, { from, to, nick }: Pick<Outgoing, 'from' | 'to' | 'nick'>): string | undefined =>
  isRoom(context.config(), to) ? (nick ?? from.slice(0, from.indexOf('@'))) : undefined;

/** Whether the nick that a sender gets by default is her e-mail address. */
const isNickPrivate = (context: Context, { from, nick }: Outgoing): boolean =>
  nick === undefined && context.config().jwt?.emailNames === true && from.includes('%40');

/** Sends a message, and waits until the server has accepted it.
 *  @throws (rejects) BackendError */
export function submit(context: Context, outgoing: Outgoing): Promise<Submitted> {
  const { from, to, id = context.newId(), children, idempotency } = outgoing;
  const nick = nickOf(context, outgoing);
  const message = new Element('message', { from, to, type: 'chat', id });
  message.children = [...children];
  // Other servers archive and store only what has a body, unless they are asked to (XEP-0334 §4.4).
  if (message.getChild('body') === undefined) message.c('store', { xmlns: NS.hints });
  return inTime(
    context.calls.make<Submitted>({
      type: 'message.submit',
      address: nick === undefined ? from : to,
      from,
      xml: serialize(message),
      ...(nick !== undefined && { nick, isNickPrivate: isNickPrivate(context, outgoing) }),
      ...(idempotency !== undefined && { idempotency }),
    }),
  );
}

/** Sends a content, as a new message or as the correction of the one with the id `replaces`.
 *  @throws (rejects) BackendError */
export function submitContent(
  context: Context,
  outgoing: Pick<Outgoing, 'from' | 'to' | 'nick'>,
  content: ChatContent,
  { key, replaces }: { readonly key: string | undefined; readonly replaces?: string },
): Promise<Submitted> {
  const { body, ...others } = content;
  // A plain text has a digest of its body and nick alone, which stored keys rely on.
  const more = Object.entries({ ...others, replaces }).filter(([, value]) => value !== undefined);
  const digest = digestOf(key, body, nickOf(context, outgoing), ...more.map(sorted));
  const children = [
    ...elementsOf(content),
    ...(replaces === undefined ? [] : [new Element('replace', { xmlns: NS.correction, id: replaces })]),
    // Without this, clients send no read marker (XEP-0333 §5).
    new Element('markable', { xmlns: NS.markers }),
  ];
  const idempotency = key === undefined ? undefined : { key: digestOf(outgoing.to, key), digest };
  return submit(context, { ...outgoing, children, idempotency });
}

/** Some languages write the members of an object in another order each time. */
function sorted(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(sorted);
  const members = Object.entries(JSON.parse(JSON.stringify(value)) as object).sort(([a], [b]) => (a < b ? -1 : 1));
  return Object.fromEntries(members.map(([name, member]) => [name, sorted(member)]));
}

export const send = operation({
  title: 'Send a message',
  description:
    "Sends a message in an account's name to a user or a room, and returns once the server has accepted it. The "
    + 'account need not be in the room.',
  scope: 'messages:send',
  writes: true,
  lastArgument: 'body',
  input: object(parties, {
    ...givenContent,
    idempotencyKey,
    nick: text(
      "In a room, the name that it appears under; by default the sender's, unless that is a hidden e-mail address.",
      { minLength: 1 },
    ),
  }),
  output: submitted,
  async run(context, input) {
    const content = contentIn(input);
    const { from, to } = partiesIn(context, input);
    if (input.nick !== undefined && !isRoom(context.config(), to))
      throw new BackendError('bad-request', `"nick" is for rooms, and ${to} is no room of this server.`);
    return submitContent(context, { from, to, nick: input.nick }, content, { key: input.idempotencyKey });
  },
});
