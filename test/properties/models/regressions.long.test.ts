/** Histories of the models that have failed, for a fault of the server or of the model. @module */
import { expect, test } from 'vitest';
import { boshRequests } from '../../../properties/models/bosh/requests.ts';
import { checkModel } from '../../../properties/models/check.ts';
import { followsTheTables } from '../../../properties/models/delivery/tables.ts';
import { homesLookLikeOneCore, restartChangesNothing } from '../../../properties/models/homes/moved.ts';
import type { Model } from '../../../properties/models/model.ts';
import { contactsElsewhere } from '../../../properties/models/presence/contacts.ts';
import type { RunOptions } from '../../../properties/models/run.ts';

// A failure prints its variations, which go behind the seed.
test.each<[string, Model, number, RunOptions['variations']?]>([
  ['a restored session that has opted out leaves messages aside', restartChangesNothing, 88001204],
  ['no acknowledgement crosses the request for a page', restartChangesNothing, 75060134],
  ['the stanza ids of a temporary room differ by their time', homesLookLikeOneCore, 461760196],
  ['a store that fails does not tell of a block', followsTheTables, 1173006814],
  ['a returned message that a list denies is dropped for that list', followsTheTables, 634006366],
  ['an error that a full store refuses has still returned its message', followsTheTables, 1270244028],
  ['a stored message that only an active list denies stays', followsTheTables, 1410829948],
  ['a held message keeps its time when its home moves', homesLookLikeOneCore, 510438224],
  ['unavailable presence to a bare JID leaves that to a full JID', homesLookLikeOneCore, 1812472842],
  ['a lifted block shows all resources of a contact at another home', homesLookLikeOneCore, 1557588133],
  ['the answer to a probe may wait for the store', contactsElsewhere, 510433821],
  ['that to a probe for a full JID has no time to wait for', contactsElsewhere, 510435626],
  ['the refusal of a doubled request does not overtake its answer', boshRequests, 5005, { store: 'batched' }],
  ['nor does its reset when the process ends', boshRequests, 1442565542, { store: 'batched' }],
  ['a far room returns a message to an absent user with lists', followsTheTables, 1583159414],
])('%s', async (_what, model, seed, variations = {}) => {
  expect(await checkModel(model, seed, { variations })).toBeUndefined();
});
