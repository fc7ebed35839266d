/** Random requests for an account's log. Their positions are drawn as small numbers, and then fitted to the history.
 *  @module */
import * as fc from 'fast-check';
import { intersection, prefix, rangesOf, type Ranges } from '../../../machines/inbox/ranges.ts';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { InboxOperations } from '../../../src/core/store/inbox-operations.ts';
import type { SharedText } from '../../../src/core/store/shared-operations.ts';
import type { StoreRequest } from '../../../src/core/store/store.ts';

/** A drawn request is about so many of the account's last positions. */
const WINDOW = 8;

const small = fc.nat({ max: 6 });
const some = fc.subarray(Array.from({ length: WINDOW }, (_, index) => index + 1)).map(rangesOf);

const ledger = fc
  .tuple(fc.array(fc.constantFrom('open', 'aside', 'none'), { minLength: WINDOW, maxLength: WINDOW }), some, some)
  .map(([states, balcony, chamber]) => {
    const of = (wanted: string): Ranges => rangesOf(states.flatMap((state, at) => (state === wanted ? at + 1 : [])));
    const had = Object.entries({ balcony, ü: chamber }).map(
      ([name, own]) => [name, intersection(own, of('aside'))] as const,
    );
    return { open: of('open'), aside: of('aside'), had };
  });

export function logParameters(
  account: fc.Arbitrary<BareJid>,
  xml: fc.Arbitrary<string>,
  shared: { readonly [K in keyof SharedText]: fc.Arbitrary<SharedText[K]> },
): { readonly [O in keyof InboxOperations]: fc.Arbitrary<InboxOperations[O]['request']> } {
  const [place, yes] = [{ position: fc.integer({ min: 1, max: WINDOW }), at: small }, fc.constant(true as const)];
  const text = fc.oneof(
    fc.record({ ...place, xml }),
    fc.record({ ...place, xml, room: shared.room, isExempt: yes }, { requiredKeys: ['position', 'at', 'xml'] }),
    fc.record({ ...place, shared: fc.record(shared), hasEnded: yes }, { requiredKeys: ['position', 'at', 'shared'] }),
  );
  return {
    'inbox.load': fc.record({ account }),
    'inbox.read': fc.record({ account, positions: some, maxBytes: fc.constantFrom(1_000, 0, 5) }),
    'inbox.save': fc.record({
      account,
      // A head beyond the window leaves room for new texts, and one within it is behind the store.
      ledger: fc
        .tuple(ledger, fc.integer({ min: WINDOW - 2, max: WINDOW + 2 }))
        .map(([sets, head]) => ({ ...sets, head })),
      texts: fc.uniqueArray(text, { selector: ({ position }) => position, maxLength: 5 }),
      lasting: some,
      lastingAt: small,
      aside: fc.record({ since: fc.nat({ max: 3 }), limit: fc.nat({ max: 3 }) }),
    }),
  };
}

const shifted = (ranges: Ranges, by: number): Ranges =>
  intersection(
    ranges.map(({ after, upTo }) => ({ after: after + by, upTo: upTo + by })),
    prefix(Infinity),
  );

/** Moves the drawn positions to the end of each account's log, and gives positions to archived messages. */
export function withPositions(history: readonly (readonly StoreRequest[])[]): StoreRequest[][] {
  /** No position of an account is above its number here. */
  const heads = new Map<string, number>();
  const advance = (account: string, by = 1): number => {
    heads.set(account, (heads.get(account) ?? 0) + by);
    return heads.get(account) as number;
  };
  const fit = (request: StoreRequest): StoreRequest => {
    switch (request.op) {
      case 'offline.append':
        advance(request.account);
        return request;
      case 'offline.share':
        for (const account of request.accounts) advance(account);
        return request;
      case 'archive.append': {
        const entries = request.entries.map((entry) => {
          const { owner, peer, offline, sender } = entry;
          if (peer.startsWith(`${owner}/`)) return entry;
          const position = advance(owner);
          if (offline !== undefined) return entry;
          return { ...entry, log: { position, ...(sender !== undefined && { room: sender }) } };
        });
        return { ...request, entries };
      }
      case 'inbox.read':
        return { ...request, positions: shifted(request.positions, advance(request.account, 0) - WINDOW) };
      case 'inbox.save': {
        const { account, ledger: drawn, texts, lasting } = request;
        const head = Math.max(0, advance(account, 0) + drawn.head - WINDOW);
        const moved = (ranges: Ranges): Ranges => shifted(ranges, head - WINDOW);
        heads.set(account, Math.max(head, advance(account, 0)));
        const had = drawn.had.map(([name, positions]) => [name, moved(positions)] as const);
        return {
          ...request,
          ledger: { head, open: moved(drawn.open), aside: moved(drawn.aside), had },
          texts: texts.map((text) => ({ ...text, position: text.position + head - WINDOW })),
          lasting: moved(lasting),
        };
      }
      default:
        return request;
    }
  };
  return history.map((group) => group.map(fit));
}
