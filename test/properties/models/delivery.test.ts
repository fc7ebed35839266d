/** The models of delivery hold for the real server, and each refutes a wrong one. @module */
import { describe, expect, test } from 'vitest';
import { checkModel } from '../../../properties/models/check.ts';
import { slowStoreChangesNothing } from '../../../properties/models/delivery/bursts.ts';
import { decidedAgain, decidedWhenArchived } from '../../../properties/models/delivery/changes.ts';
import { archivedOnce } from '../../../properties/models/delivery/rooms.ts';
import { followsTheTables } from '../../../properties/models/delivery/tables.ts';
import { backwards, without } from '../wrong-servers.ts';

describe.each([
  { model: followsTheTables, wrong: without(/<received xmlns="urn:xmpp:carbons:2"/), fault: /"received / },
  { model: slowStoreChangesNothing, wrong: backwards(/^<message/), fault: / reads/ },
  {
    model: decidedWhenArchived,
    wrong: without(/<received xmlns="urn:xmpp:carbons:2".*<stanza-id/),
    fault: /"received .* #1"/,
  },
  { model: decidedAgain, wrong: without(/^<message.*<delay (?!.*Offline)/), fault: / reads/ },
  { model: archivedOnce, wrong: without(/^<message.*<stanza-id.*muc#user/), fault: /"live chat .* #1"/ },
])('$model.name', ({ model, wrong, fault }) => {
  test('holds', async () => {
    for (const seed of [1, 2]) expect(await checkModel(model, seed)).toBeUndefined();
  });

  test('refutes a wrong server', async () => {
    let failure;
    for (let seed = 1; seed <= 20 && !fault.test(failure?.fault ?? ''); seed += 1)
      failure = await checkModel(model, seed, wrong);
    expect(failure?.fault).toMatch(fault);
  });
});
