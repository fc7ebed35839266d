/** The check of two ends of one stream that acknowledge each other's stanzas: T9.a, T9.b and T9.d for the counts
 *  themselves, however long the stream is. Not here: whose session it is, and what becomes of what is dealt out
 *  (../schedules/theorems/returns.ts). @module */
import type { Check, CheckScope } from '../check.ts';
import { pinnedOf } from '../counts.ts';
import { Ends, endsStatements } from './ends.ts';
import type { EndsScope } from './ends.ts';

const NAME = 'two ends of a stream';

/** The bounds, the smallest first. */
export const endsScopes: readonly (Omit<CheckScope, 'bounds' | 'system'> & { readonly scope: EndsScope })[] = [
  {
    name: 'one end writes',
    scope: { modulus: 8, unacknowledged: [2, 0], answersEarly: false },
    run: 'test',
  },
  {
    name: 'one end writes more, and is answered early',
    scope: { modulus: 8, unacknowledged: [3, 0], answersEarly: true },
    run: 'test',
  },
  {
    name: 'both write, with small counts',
    scope: { modulus: 4, unacknowledged: [1, 1], answersEarly: true },
    run: 'test',
  },
  {
    name: 'both write',
    scope: { modulus: 8, unacknowledged: [1, 1], answersEarly: true },
    run: 'full',
  },
  {
    name: 'both write, one of them more',
    scope: { modulus: 8, unacknowledged: [2, 1], answersEarly: true },
    run: 'full',
  },
  {
    name: 'both write more',
    scope: { modulus: 8, unacknowledged: [2, 2], answersEarly: true },
    run: 'full',
  },
];

const boundsOf = ({ modulus, unacknowledged: [u, v], answersEarly }: EndsScope): string =>
  'a stream without end, cut and resumed at any moment; '
  + `counts that begin anew after ${modulus} stanzas; not acknowledged at once: `
  + `${u} of one end, ${v} of the other${answersEarly ? '; requests may be answered early' : ''}`;

/** Two ends of one stream.
 *  @example
 *  explore(endsCheck.scopes[0].system()).broken.size // 0 */
export const endsCheck: Check = {
  name: NAME,
  about: 'Two ends that write to each other, count what they have handled, lose the line and go on over another one.',
  statements: endsStatements,
  machines: ['acknowledged'],
  scopes: endsScopes.map(({ scope, ...rest }) => ({
    ...rest,
    pinned: pinnedOf(NAME, rest.name),
    bounds: boundsOf(scope),
    system: (substitutes) => new Ends(scope, substitutes),
  })),
};
