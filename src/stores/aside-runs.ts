/** Finds the requests that a store can carry out as one. A run is a sequence of requests that set messages aside for
 *  one account on the same terms, as one receipt for many messages makes them. Forgetting what is too old or too much
 *  once, at its end, leaves the same messages as doing so after each. @module */
import { accountOf, isAsideAppend, type AsideAppend } from '../core/store/aside-appends.ts';
import type { StoreRequest } from '../core/store/store.ts';

/** Whether a request belongs to the run of the one before it.
 *  @internal */
export function continuesRun(before: AsideAppend, request: AsideAppend): boolean {
  const [a, b] = [before.aside, request.aside];
  return (
    accountOf(before) === accountOf(request)
    && before.screened === request.screened
    && a.at === b.at
    && a.since === b.since
    && a.limit === b.limit
    && a.had.length === b.had.length
    && a.had.every((name, index) => name === b.had[index])
  );
}

/** A batch in its order, with each run as a list.
 *  @internal */
export function inRuns(batch: readonly StoreRequest[]): (StoreRequest | AsideAppend[])[] {
  const parts: (StoreRequest | AsideAppend[])[] = [];
  for (const request of batch) {
    const last = parts.at(-1);
    if (!isAsideAppend(request)) parts.push(request);
    else if (Array.isArray(last) && continuesRun(last[0] as AsideAppend, request)) last.push(request);
    else parts.push([request]);
  }
  return parts;
}
