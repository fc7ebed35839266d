/** The models of presence hold, and each refutes a wrong server. Histories that they seldom draw are written out.
 *  @module */
import { describe, expect, test } from 'vitest';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { GATEWAY, patience } from '../../../properties/models/cast.ts';
import { checkModel } from '../../../properties/models/check.ts';
import { answeredAgain, sightBetweenHomes } from '../../../properties/models/homes/sight.ts';
import { SingleNode } from '../../../properties/models/homes/single-node.ts';
import type { Model } from '../../../properties/models/model.ts';
import { contactsElsewhere } from '../../../properties/models/presence/contacts.ts';
import { groupMembers } from '../../../properties/models/presence/groups.ts';
import { limitedPlaces } from '../../../properties/models/presence/places.ts';
import { lateRooms } from '../../../properties/models/presence/visits.ts';
import { Stage } from '../../../properties/models/stage.ts';
import { presencesIn } from '../../../properties/models/stanzas.ts';
import type { CoreWrapper } from '../../../properties/simulator/environment/server.ts';
import { plainProfile } from '../../../properties/simulator/generator/settings.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';

/** A server that never sends what matches. */
const without =
  (pattern: RegExp): CoreWrapper =>
  (core) => {
    const step: typeof core.step = (...told) =>
      core.step(...told).filter((effect) => !('xml' in effect && pattern.test(effect.xml)));
    // A node's methods use its private fields.
    const bound = (value: unknown): unknown => (typeof value === 'function' ? value.bind(core) : value);
    return new Proxy(core, { get: (_, key) => (key === 'step' ? step : bound(Reflect.get(core, key))) });
  };

describe.each([
  [lateRooms, /code="333"/],
  [limitedPlaces, /<presence[^>]*type="unavailable"[^>]*gateway/],
  [contactsElsewhere, /type="unsubscribed"/],
  [groupMembers, /type="set"><query xmlns="jabber:iq:roster"/],
])('$name', (model, lost) => {
  const seeds = [1, 2, 3];

  test('holds', async () => {
    for (const seed of seeds) expect(await checkModel(model, seed)).toBeUndefined();
  });

  test(`refutes a server that loses ${lost.source}`, async () => {
    const faults = [];
    for (const seed of [...seeds, 4, 5, 6, 7, 8, 9])
      faults.push((await checkModel(model, seed, { wrapCore: without(lost) }))?.fault);
    expect(faults.join()).toMatch(/the model has|still believes/);
  });
});

describe.each([
  [sightBetweenHomes, /<presence[^>]*type="unavailable"/],
  [answeredAgain, /type="set"><query xmlns="jabber:iq:roster"/],
])('between homes %#', (model, lost) => {
  test('holds', async () => {
    expect(await checkModel(model, 1)).toBeUndefined();
  });

  test(`refutes a node that loses ${lost.source}`, async () => {
    const play: Model['play'] = (run) => {
      const start = run.start.bind(run);
      // A node takes the place of the core that the run has wrapped.
      run.start = (settings, wrappers) =>
        start(settings, {
          ...wrappers,
          wrapCore: (core, ...rest) => without(lost)(wrappers?.wrapCore?.(core, ...rest) ?? core, ...rest),
        });
      return model.play(run);
    };
    expect((await checkModel({ ...model, play }, 1))?.fault).toMatch(/the model has/);
  });
});

test('after a removal, all homes agree on an account that was made without a word', async () => {
  const play: Model['play'] = async (run) => {
    const profiles = Array.from({ length: 6 }, () => ({ ...plainProfile, roster: true }));
    const stage = await new Stage(run).start({ profiles }, { node: new SingleNode(3), hasGateway: true });
    const { driver } = stage.site.server;
    const [juliet, romeo] = stage.world.accounts as [BareJid, BareJid];
    await stage.act('romeo is removed', () => driver.feed({ type: 'account.removing', account: romeo }));
    await stage.act('all are in a group', () => driver.feed({ type: 'groups.changed', groups: { All: ['@all'] } }));
    const nurse = await stage.logIn(4);
    await stage.site.addAccount(romeo);
    await stage.act("the nurse's home removes juliet", () =>
      driver.feed({ type: 'account.removing', account: juliet }),
    );
    await stage.logIn(2);
    run.expect("the nurse's contacts", [...nurse.view.roster.keys()], [romeo]);
  };
  expect(await checkModel({ ...groupMembers, play }, 1)).toBeUndefined();
});

describe('a room elsewhere is told at the nick that it has given', () => {
  /** @param lines `join`, `leave`, and the room's `welcome`, `refusal` and `goodbye`, each with a nick
   *  @returns the nicks to which the end of the session goes */
  async function nicksToldAfter(...lines: readonly string[]): Promise<string[]> {
    let nicks: string[] = [];
    const play: Model['play'] = async (run) => {
      const stage = await new Stage(run).start({ config: patience }, { hasGateway: true });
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

test('of the silent rooms the oldest visit ends first, also after an earlier refusal by another', async () => {
  expect(await checkModel(limitedPlaces, 415709632)).toBeUndefined();
});
