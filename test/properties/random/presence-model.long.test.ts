/** Written-out histories in which the server has differed from the model of presence. @module */
import { describe, expect, test } from 'vitest';
import type { Act, Deed } from '../../../properties/random/arbitrary/history.ts';
import { PRESENCE_LISTS } from '../../../properties/random/arbitrary/presence-histories.ts';
import { homesApart } from '../../../properties/random/world/homes-apart.ts';
import { exactPresence } from '../../../properties/presence-model.property.ts';
import { judge } from '../../../properties/random/theorem.ts';
import { realCore } from '../../../properties/random/world/world.ts';

const [JULIET, ROMEO] = ['juliet@localhost', 'romeo@localhost'];
const actOf =
  (name: string) =>
  (deed: Deed): Act => ({ by: { name, resource: 'a' }, deed });
const [juliet, romeo] = [actOf('juliet'), actOf('romeo')];
const connect: Deed = { do: 'roster' };
const available: Deed = { do: 'available', priority: 0 };
const approval = juliet({ do: 'subscription', to: ROMEO, type: 'subscribed' });
const request = romeo({ do: 'subscription', to: JULIET, type: 'subscribe' });

describe.each([
  ['one core', realCore],
  ['homes apart', homesApart],
])('%s', (_name, makeCore) => {
  const faultOf = (...acts: readonly Act[]): string | undefined =>
    judge(exactPresence, [juliet(connect), romeo(connect), ...acts], makeCore).fault;

  test('the limit of directed presence does not show a resource to a subscriber that it has withdrawn from', () => {
    const told = ['juliet@localhost/a', 'romeo@localhost/a', 'nurse@localhost'];
    const fault = faultOf(
      approval,
      request,
      romeo(available),
      romeo({ do: 'unavailable' }),
      juliet(available),
      juliet({ do: 'directed', to: ROMEO, isAvailable: false }),
      ...told.map((to) => juliet({ do: 'directed', to, isAvailable: true })),
      romeo(available),
    );
    expect(fault).toBeUndefined();
  });

  test('who was told after a withdrawal reads the end, also once the subscription is over', () => {
    const fault = faultOf(
      approval,
      request,
      juliet(available),
      romeo(available),
      juliet({ do: 'directed', to: ROMEO, isAvailable: false }),
      juliet({ do: 'directed', to: `${ROMEO}/a`, isAvailable: true }),
      juliet({ do: 'subscription', to: ROMEO, type: 'unsubscribed' }),
      juliet({ do: 'close' }),
    );
    expect(fault).toBeUndefined();
  });

  test.each([
    ['an approval', [approval]],
    ['a subscription', [request, approval]],
  ])('%s beneath a shared group does not hold for the successor of a removed account', (_what, granted) => {
    const fault = faultOf(
      ...granted,
      juliet(available),
      juliet({ do: 'share', members: [JULIET, ROMEO] }),
      romeo({ do: 'renew' }),
      juliet({ do: 'share', members: [] }),
      romeo(connect),
      romeo(available),
      request,
    );
    expect(fault).toBeUndefined();
  });

  test('a withdrawal that a list has kept past the subscription does not hold for the successor of an account', () => {
    const fault = faultOf(
      juliet({ do: 'share', members: [JULIET, ROMEO] }),
      romeo(available),
      romeo({ do: 'directed', to: JULIET, isAvailable: false }),
      romeo({ do: 'list', list: PRESENCE_LISTS.out }),
      juliet({ do: 'renew' }),
      romeo({ do: 'list', list: PRESENCE_LISTS.none }),
      juliet(connect),
      juliet(available),
    );
    expect(fault).toBeUndefined();
  });
});
