/** Has made the folders `sqlite` and `postgres` beside it, by `node test/stored/data-schema-6/fill.ts CHECKOUT`,
 *  where CHECKOUT is one of release 0.2.0. That server takes over the data of 0.1.0, is given more through the
 *  protocol, and says what it has. Later releases don't make them again: data that they wrote would prove nothing.
 *  @module */
import { fill, makeBoth, namedCheckout } from '../filling.ts';
import { at } from '../people.ts';
import { inventory, mam } from './inventory.ts';

const never = `<always/><never><jid>${at('tybalt')}</jid></never>`;
const preferences = `<prefs xmlns="${mam}" default="roster">${never}</prefs>`;

await makeBoth(namedCheckout(), {
  release: import.meta.dirname,
  write: ({ withServer }) => withServer((server) => fill(server, preferences)),
  inventory,
});
