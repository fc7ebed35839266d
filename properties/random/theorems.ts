/** All theorems that are checked over random histories of the real core. @module */
import {
  inOrder, inOrderArchived, oneFate, oneFateArchived, presenceDecidesNothing, reached,
} from '../message.property.ts';
import { everyDevice } from '../archive.property.ts';
import { blocksCommute, blocksCommuteArchived, blocksCommutePublishing } from '../blocking.property.ts';
import { goodbyeFirst, noGhosts, noGhostsBehindLists, noLeak, nothingLeft } from '../presence.property.ts';
import { exactPresence } from '../presence-model.property.ts';
import { eachOnce, nothingHidden, strangersSeeNothing } from '../publishing.property.ts';
import type { Theorem } from './theorem.ts';

/** In the order in which they are checked.
 *  @example
 *  const oneFate = theorems.find(({ name }) => name === 'every message has one fate');
 *  oneFate?.statement; // 'A message that was accepted is delivered, stored, bounced or dropped by a rule; one of these, and once.' */
export const theorems: readonly Theorem[] = [presenceDecidesNothing, reached, oneFate, inOrder, goodbyeFirst, noGhosts, noLeak, nothingLeft, noGhostsBehindLists, blocksCommute];

/** Those that are about a core with archives: `check` asks the maker of a core for them in the configuration that it is given.
 *  @example
 *  archiveTheorems[0]?.name; // 'every device has every message' */
export const archiveTheorems: readonly Theorem[] = [everyDevice, oneFateArchived, inOrderArchived, blocksCommuteArchived];

/** Those that are about a core where people may publish.
 *  @example
 *  nodeTheorems[0]?.name; // 'nobody learns of an item who may not read it' */
export const nodeTheorems: readonly Theorem[] = [nothingHidden, strangersSeeNothing, eachOnce, blocksCommutePublishing];

export const allTheorems: readonly Theorem[] = [...theorems, ...archiveTheorems, ...nodeTheorems, exactPresence];
