/** What a hub remembers of the requests that it has carried out, so that one that comes again is only answered again.
 *  Not here: their queues (requests.ts), when this is stored (writes.ts). @module */
import type { HubErrorCode } from './protocol.ts';
import { limits } from './users.ts';
import type { Progress, User } from './users.ts';

/** How a request has ended. `json` is its reply, or the data of its error. */
export interface Outcome {
  readonly code?: HubErrorCode;
  readonly json?: string | undefined;
}

/** The progress of a client. A user's state keeps that of her live clients, and as many of the latest others.
 *  @param isBusy whether a client has open requests */
export function progressOf(user: User, client: string, isBusy: (client: string) => boolean): Progress {
  const all = user.state?.progress ?? [];
  const known = all.find((each) => each.client === client);
  if (known !== undefined) return known;
  const isGone = (each: Progress): boolean =>
    !isBusy(each.client) && user.connections.every((other) => other.client !== each.client);
  while (all.length >= 2 * limits.connections && all.some(isGone)) all.splice(all.findIndex(isGone), 1);
  const progress = { client, handled: 0, refused: [] };
  all.push(progress);
  return progress;
}

export function record(user: User, progress: Progress, seq: number, { code, json }: Outcome): void {
  progress.handled = seq;
  if (code !== undefined) refuse(progress, seq, code);
  if (json === undefined) return;
  let length = json.length;
  // The newest replies are kept. A client that asks for another again must not take its absence for an empty reply.
  for (const each of user.state?.progress.toReversed() ?? []) {
    const count = each.replies?.length ?? 0;
    const first = each.replies?.findLastIndex(([, text], index) => {
      return (length += text.length) > limits.repliesLength || count - index >= limits.window;
    });
    for (const [lost] of each.replies?.splice(0, (first ?? -1) + 1) ?? [])
      if (!each.refused.some(([refused]) => refused === lost)) refuse(each, lost, 'failed');
  }
  (progress.replies ??= []).push([seq, json]);
}

function refuse(progress: Progress, seq: number, code: HubErrorCode): void {
  progress.refused = [...progress.refused.slice(1 - limits.window), [seq, code]];
}

/** The frame that answers a request. One that was not carried out has ended with its connection. */
export function answerOf({ handled, refused, replies }: Progress, seq: number): string {
  const code = seq > handled ? 'closed' : refused.find(([each]) => each === seq)?.[1];
  const json = replies?.find(([each]) => each === seq)?.[1];
  return `{"type":"done","seq":${seq}${code ? `,"error":"${code}"` : ''}${json ? `,"value":${json}` : ''}}`;
}

/** A client has the answers to all its requests before this number. */
export function confirm({ state }: User, client: string, oldest: number): void {
  const progress = state?.progress.find((each) => each.client === client);
  if (progress === undefined || oldest <= (progress.oldest ?? 0)) return;
  progress.oldest = oldest;
  if (progress.refused.length > 0) progress.refused = progress.refused.filter(([seq]) => seq >= oldest);
  if (progress.replies !== undefined) progress.replies = progress.replies.filter(([seq]) => seq >= oldest);
}

/** The progress that a snapshot and the store know between them: either may be the newer one. */
export function merged(some: readonly Progress[], others: readonly Progress[]): Progress[] {
  const byClient = new Map(some.map((each) => [each.client, each]));
  for (const each of others)
    if (each.handled > (byClient.get(each.client)?.handled ?? -1)) byClient.set(each.client, each);
  return [...byClient.values()];
}
