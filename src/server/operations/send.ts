/** The operation that sends a message. Not here: how an idempotency key holds (src/core/backend/submit.ts). @module */
import { hash, randomUUID } from 'node:crypto';
import { Element } from 'ltx';
import type { Submitted } from '../../core/call.ts';
import { NS } from '../../core/xml/namespaces.ts';
import { serialize } from '../../core/xml/writer.ts';
import { BackendError } from '../calls/backend-error.ts';
import { inTime } from '../calls/deadline.ts';
import { userOf } from '../control/addresses.ts';
import { isRoom } from '../conversations/list.ts';
import { accountIn, addressIn, refuseService } from './addresses.ts';
import { operation } from './operation.ts';
import { boolean, object, text } from './schema.ts';

const digestOf = (...parts: readonly unknown[]): string => hash('sha256', JSON.stringify(parts), 'base64url');

export const send = operation({
  title: 'Send a message',
  description:
    "Sends a message in an account's name to a user or a room, and returns once the server has accepted it. The "
    + 'account need not be in the room.',
  scope: 'messages:send',
  writes: true,
  input: object(
    {
      from: text('The account that sends it, as shop or shop@example.org.', { minLength: 1 }),
      to: text('A user, as juliet or juliet@example.org; or a room, as team@rooms.example.org.', { minLength: 1 }),
      body: text('The text.', { minLength: 1 }),
    },
    {
      idempotencyKey: text('For 24 hours, a request with the same key, sender and recipient sends nothing new.', {
        minLength: 1,
      }),
      nick: text("In a room, the name that it appears under; the sender's name unless given.", { minLength: 1 }),
    },
  ),
  output: object(
    {
      id: text('The id of the message. All requests with one key get the same.'),
      isDuplicate: boolean('True if an earlier attempt had sent it.'),
    },
    { archiveId: text("Its stanza id in the recipient's archive, if this server has that.") },
  ),
  async run(context, { body, idempotencyKey: key, ...input }) {
    const config = context.config();
    const [from, to] = [accountIn(context, input.from), addressIn(() => userOf(input.to, config.domain))];
    const isToRoom = isRoom(config, to);
    if (!isToRoom) refuseService(context, to);
    if (input.nick !== undefined && !isToRoom)
      throw new BackendError('bad-request', `"nick" is for rooms, and ${to} is no room of this server.`);
    if (key !== undefined && !('servesBackends' in context.store))
      throw new BackendError('feature-not-implemented', "The program's own store keeps no idempotency keys.");
    const nick = isToRoom ? (input.nick ?? from.slice(0, from.indexOf('@'))) : undefined;
    const message = new Element('message', { from, to, type: 'chat', id: randomUUID() });
    message.c('body').t(body);
    // Without this, clients send no read marker (XEP-0333 §5).
    message.c('markable', { xmlns: NS.markers });
    const submitted = context.calls.make<Submitted>({
      type: 'message.submit',
      address: isToRoom ? to : from,
      from,
      xml: serialize(message),
      ...(nick !== undefined && { nick }),
      ...(key !== undefined && { idempotency: { key: digestOf(to, key), digest: digestOf(key, body, nick) } }),
    });
    return inTime(submitted);
  },
});
