/** Wraps a store without the loss of a capability. Not here: wrappers that a program makes itself (capabilities.ts).
 *  @module */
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
 *  @throws TypeError if `store` is not a store, or `middleware` is not a function
 *  @example
 *  const seen: string[] = [];
 *  const store = wrapStore(memoryStore(), (request, next) => {
 *    seen.push(request.op);
 *    return next(request);
 *  });
 *  await store.perform({ op: 'room.list', domain: 'rooms.capulet.lit' });
 *  seen; // ['room.list'] */
export function wrapStore<Inner extends Store>(
  store: Inner,
  middleware: StoreMiddleware,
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
  return withFlagsOf(store, wrapper) as Inner;
}
