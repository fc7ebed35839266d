/** What an engine reports of the webhooks of the whole server. Not here: how they are sent, and how this is worded
 *  (../webhooks). @module */
import { integer, object, text, time, type ValueOf } from '../calls/schema.ts';

export const webhookStatus = object(
  {
    backlog: integer('How many events the endpoint has not accepted yet.'),
    limit: integer('How many may wait; beyond that the oldest are dropped.'),
    oldestSeconds: integer('The age of the oldest of them; 0 without any.'),
    delivered: integer('How many events were accepted since the sending process took over.'),
    dropped: integer('How many were given up since then.'),
    failedRequests: integer('How many requests have failed since then.'),
  },
  {
    lastFailure: text('Why the last request failed, while any waits to be repeated.'),
    disabledSince: time('When the endpoint answered 410, if it has got no requests since.'),
  },
);

export type WebhookStatus = ValueOf<typeof webhookStatus>;
