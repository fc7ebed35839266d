/** The models of presence hold, and each refutes a wrong server. Histories that they seldom draw are written out.
 *  @module */
import { describe, expect, test } from 'vitest';
import { checkModel } from '../../../properties/models/check.ts';
import type { Model } from '../../../properties/models/model.ts';
import { presenceOnArrival } from '../../../properties/models/presence/arrival.ts';
import { contactsElsewhere } from '../../../properties/models/presence/contacts.ts';
import { groupMembers } from '../../../properties/models/presence/groups.ts';
import { limitedPlaces } from '../../../properties/models/presence/places.ts';
import { GATEWAY, Stage, patience, presencesIn } from '../../../properties/models/presence/stage.ts';
import { lateRooms } from '../../../properties/models/presence/visits.ts';
import type { CoreWrapper } from '../../../properties/simulator/environment/server.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';

/** A server that never sends what matches. */
const without =
  (pattern: RegExp): CoreWrapper =>
  (core) => ({
    ...core,
    step: (...told) => core.step(...told).filter((effect) => !('xml' in effect && pattern.test(effect.xml))),
  });

describe.each([
  [lateRooms, /code="333"/],
  [limitedPlaces, /<presence[^>]*type="unavailable"[^>]*gateway/],
  [contactsElsewhere, /type="unsubscribed"/],
  [presenceOnArrival, /<presence from="friar/],
  [groupMembers, /type="set"><query xmlns="jabber:iq:roster"/],
])('$name', (model, lost) => {
  const seeds = [1, 2, 3];

  test('holds', async () => {
    for (const seed of seeds) expect(await checkModel(model, seed)).toBeUndefined();
  });

  test(`refutes a server that loses ${lost.source}`, async () => {
    const faults = [];
    for (const seed of seeds) faults.push((await checkModel(model, seed, { wrapCore: without(lost) }))?.fault);
    expect(faults.join()).toMatch(/the model has|still believes/);
  });
});

describe('a room elsewhere is told at the nick that it has given', () => {
  /** @param lines `join`, `leave`, and the room's `welcome`, `refusal` and `goodbye`, each with a nick
   *  @returns the nicks to which the end of the session goes */
  async function nicksToldAfter(...lines: readonly string[]): Promise<string[]> {
    let nicks: string[] = [];
    const play: Model['play'] = async (run) => {
      const stage = await Stage.of(run, await run.start({ config: patience }));
      const session = await stage.logIn(0);
      for (const [verb, nick] of lines.map((line) => line.split(' '))) {
        const occupant = `hall@${GATEWAY}/${nick}`;
        const type = verb === 'leave' || verb === 'goodbye' ? 'unavailable' : 'available';
        const answer = verb === 'refusal' ? { type: 'error', condition: 'conflict' } : { type, codes: ['110'] };
        if (verb === 'join' || verb === 'leave')
          await stage.send(session, { to: occupant, type }, `<x xmlns="${NS.muc}"/>`);
        else await stage.send('elsewhere', { from: occupant, to: session.jid, ...answer });
      }
      stage.takeElsewhere();
      session.stream.close();
      await run.rest();
      nicks = presencesIn(stage.takeElsewhere()).map(({ to }) => to.slice(to.indexOf('/') + 1));
    };
    expect(await checkModel({ ...lateRooms, play }, 1)).toBeUndefined();
    return nicks;
  }

  test('after it has refused that nick to an earlier visit', async () => {
    const asked = ['join a', 'join b', 'leave a', 'join b'];
    expect(await nicksToldAfter(...asked, 'welcome a', 'refusal b', 'goodbye a', 'welcome b')).toEqual(['b']);
  });

  test('after the late answers to an earlier visit', async () => {
    const asked = ['join a', 'leave a', 'join b'];
    expect(await nicksToldAfter(...asked, 'welcome a', 'goodbye a', 'welcome c')).toEqual(['c']);
  });
});
