/** The handoff state that belongs to no session or room. Not here: how the format may change
 *  (handoff-state.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { refill } from '../kernel/moved.ts';
import type { Entries } from '../kernel/moved.ts';
import type { FilledGroups } from '../presence/groups.ts';
import { audienceOf } from '../modules/pubsub/audience.ts';
import type { MovedAudience } from '../modules/pubsub/audience.ts';

export interface MovedShard {
  readonly lastUnavailable: Entries<number>;
  readonly lastLogin: Entries<number>;
  readonly departures: readonly BareJid[];
  readonly audience: MovedAudience;
  readonly groups?: FilledGroups;
}

export const packShard = (kernel: Kernel): MovedShard => ({
  lastUnavailable: kernel.lastUnavailable.entries(),
  lastLogin: kernel.lastLogin.entries(),
  departures: kernel.departures.accounts,
  audience: audienceOf(kernel).pack(),
  groups: { wanted: kernel.groups.wanted, names: kernel.groups.wantedNames, accounts: kernel.groups.accounts },
});

/** Restores the shard's state, after its sessions.
 *  @param isFresh whether the state was written recently */
export function unpackShard(
  kernel: Kernel,
  { lastUnavailable, lastLogin, departures, audience }: MovedShard,
  isFresh: boolean,
): void {
  refill(kernel.lastUnavailable, lastUnavailable);
  refill(kernel.lastLogin, lastLogin);
  if (isFresh) for (const account of departures) kernel.noteDeparture(account);
  audienceOf(kernel).unpack(audience);
}
