/** Wraps a store without the loss of a capability. Not here: wrappers that a program makes itself (capabilities.ts).
 *  @module */
import { defaultsOf, editions, type Edition } from '../../../machines/editions.ts';
import { withFlagsOf } from './capabilities.ts';
import type { FullStore } from './operations.ts';
import type { Store } from './store.ts';

/** Gets each request to a wrapped store, and returns its reply. `next` asks the store inside.
 *
 *  Requests include operations that no public type names, and later releases add more: pass those on. Call `next` in
 *  the order of the requests. */
export type StoreMiddleware = (
  request: { readonly op: string; readonly [field: string]: unknown },
  next: (request: { readonly op: string; readonly [field: string]: unknown }) => Promise<unknown>,
) => unknown;

/** Makes a store that has the capabilities of another, and whose every operation passes through your function. Its
 *  `close` closes the other store. Several operations can reach the same data, so a function that changes data must
 *  cover them all (docs/guides/store.md).
 *  @param options `edition` names the release whose operations your function covers. The wrapper lacks the
 *   capabilities of later ones, so that no new operation passes it unseen; '0.7' unless given
 *  @throws RangeError for an unknown edition
 *  @throws TypeError if `store` is not a store, or `middleware` is not a function
 *  @example
 *  const seen: string[] = [];
 *  const logging: StoreMiddleware = (request, next) => {
 *    seen.push(request.op);
 *    return next(request);
 *  };
 *  const store = wrapStore(memoryStore(), logging, { edition: '0.10' });
 *  await store.perform({ op: 'room.list', domain: 'rooms.capulet.lit' });
 *  seen; // ['room.list'] */
export function wrapStore<Inner extends Store>(
  store: Inner,
  middleware: StoreMiddleware,
  options: { readonly edition?: Edition | undefined } = {},
): Pick<Inner, keyof Store | (keyof FullStore & keyof Inner)> {
  if (typeof store?.perform !== 'function' || typeof middleware !== 'function')
    throw new TypeError('wrapStore takes a store, and a function (request, next) that returns the reply.');
  const next = (request: object): Promise<unknown> => store.perform(request as never);
  const wrapper = {
    perform: async (request: { readonly op: string }): Promise<unknown> => await middleware(request, next),
    close: () => store.close(),
    // A server stops when this settles.
    ...('failure' in store && { failure: store.failure }),
  };
  const known = (defaultsOf(options.edition) ?? editions['0.7']).store;
  return withFlagsOf(store, wrapper, Object.values(known)) as Inner;
}
