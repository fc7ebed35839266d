/** Has made the folders `sqlite` and `postgres` beside it, by `node test/stored/data-schema-9/fill.ts CHECKOUT`,
 *  where CHECKOUT is one of release 0.3.0. That server stores what 0.2.0 did, imports an account, saves two sessions
 *  and a room at its stop, and makes a backup. Later releases don't make them again. @module */
import { fill, makeBoth, namedCheckout } from '../filling.ts';
import { inventory } from './inventory.ts';
import { importAndSave } from './write.ts';

await makeBoth(namedCheckout(), {
  release: import.meta.dirname,
  async write(making) {
    await making.withServer(fill);
    await importAndSave(making);
  },
  inventory,
});
