/** T17 holds for the real server, and refutes a server without each of its parts. @module */
import { expect, test } from 'vitest';
import { nobodyLeftBelieving } from '../../../properties/models/beliefs/told.ts';
import { checkModel } from '../../../properties/models/check.ts';
import { deafTo, without, wrongStore } from '../simulator/wrong-servers.ts';

const withoutNotes = (pattern: RegExp) =>
  wrongStore('note.write', (request, perform) => (pattern.test(request['text']) ? null : perform(request)));

test('holds', async () => {
  for (const seed of [1, 2, 3]) expect(await checkModel(nobodyLeftBelieving, seed)).toBeUndefined();
  expect(await checkModel(nobodyLeftBelieving, 149, { variations: {} })).toBeUndefined();
});

test.each([
  ['asks no room', without(/id="waystate-ping-/), /^the visits/],
  ['takes a room that is gone for a change of nick', without(/id="waystate-info-/), /^the visits/],
  ['checks nothing', deafTo(/^check /), /^the (visits|resources|guest)|believes/],
  ['asks no guest', without(/^<message type="groupchat"[^>]* to="guest@[^>]*lute"><no-store/), /^the guest/],
  ['asks no guest whose server drops messages', without(/^<iq[^>]* to="guest@/), /^the guest/],
  ['asks no resource that a probe leaves out', without(/^<iq[^>]* to="romeo@/), /^the resources that juliet/],
  ['forgets at a crash whom it has shown', withoutNotes(/"shown"/), /the other domain sees/],
  ['forgets at a crash which rooms it has told', withoutNotes(/"directed"/), /^the visits/],
  ['keeps no goodbye across a restart', withoutNotes(/"outbound".*<presence/), /the other domain sees|^the visits/],
  ['keeps no message across a restart', withoutNotes(/"outbound".*<message/), /neither delivered nor returned/],
])('refutes a server that %s', async (_about, wrong, fault) => {
  let failure;
  for (let seed = 1; seed <= 100 && !fault.test(failure?.fault ?? ''); seed += 1)
    failure = await checkModel(nobodyLeftBelieving, seed, wrong);
  expect(failure?.fault).toMatch(fault);
});
