/** What a history of requests says of who is there. @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { AnyRequest } from '../../../src/core/store/operations.ts';

/** All requests that were not rejected, in their order. */
export type History = readonly AnyRequest[];

/** A request by its operation. */
export type Request<O extends AnyRequest['op']> = Extract<AnyRequest, { readonly op: O }>;

/** The requests for an account from its creation on; undefined when it does not exist. */
export function life(history: History, account: BareJid): History | undefined {
  let requests: AnyRequest[] | undefined;
  for (const request of history) {
    if (!('account' in request) || request.account !== account) continue;
    if (request.op === 'account.remove') requests = undefined;
    else if (request.op === 'account.create') requests ??= [request];
    else requests?.push(request);
  }
  return requests;
}

/** The rooms are those that were written, and not removed afterwards. */
export function roomsOf(history: History): ReadonlyMap<BareJid, Request<'room.write'>> {
  const kept = new Map<BareJid, Request<'room.write'>>();
  for (const past of history) {
    if (past.op === 'room.write') kept.set(past.record.room, past);
    if (past.op === 'room.remove') kept.delete(past.room);
  }
  return kept;
}
