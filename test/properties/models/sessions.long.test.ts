/** The models of sessions hold for the real server, and each refutes a wrong one. @module */
import { describe, expect, test } from 'vitest';
import { checkModel } from '../../../properties/models/check.ts';
import { answerToBinding } from '../../../properties/models/sessions/bound.ts';
import { drainsInTime } from '../../../properties/models/sessions/draining.ts';
import { placesOfResources } from '../../../properties/models/sessions/places.ts';
import { rememberedCounts } from '../../../properties/models/sessions/remembered.ts';
import { replacedInOrder } from '../../../properties/models/sessions/replacement.ts';
import { resumedOnce } from '../../../properties/models/sessions/resumption.ts';
import { waitingInAll } from '../../../properties/models/sessions/waiting.ts';
import { without, wrongStore } from '../simulator/wrong-servers.ts';

describe.each([
  { model: placesOfResources, wrong: without(/<ping /), fault: /"asked"/ },
  { model: answerToBinding, wrong: wrongStore('archive.read', () => null), fault: /the ends of the archive/ },
  { model: replacedInOrder, wrong: without(/^<message [^>]*id="m"/), fault: /"message m"/ },
  { model: resumedOnce, wrong: without(/<conflict /), fault: /"error conflict"/ },
  { model: waitingInAll, wrong: without(/type="headline"/), fault: /"message"/ },
  { model: rememberedCounts, wrong: wrongStore('document.write', () => null), fault: /item-not-found \d/ },
  { model: drainsInTime, wrong: without(/code="333"/), fault: /"unavailable device/ },
])('$model.name', ({ model, wrong, fault }) => {
  test('holds', async () => {
    for (const seed of [1, 2]) expect(await checkModel(model, seed)).toBeUndefined();
  });

  test('refutes a wrong server', async () => {
    let failure;
    for (let seed = 1; seed <= 20 && failure === undefined; seed += 1) failure = await checkModel(model, seed, wrong);
    expect(failure?.fault).toMatch(fault);
  });
});
