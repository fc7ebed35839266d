/** No home grants a right to an account that another home is removing. Spec: XEP-0077 §3.2. @module */
import { expect, test } from 'vitest';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import type { Core } from '../../../../src/core/server.ts';
import { NS } from '../../../../src/core/xml/namespaces.ts';
import { ask } from '../../core/modules/pubsub/asking.ts';
import { apart, founding, hall, say } from './people.ts';
import { standardFeatures } from '../../../../src/core/modules/features/all.ts';
import { register } from '../../../../src/core/modules/features/register.ts';

const account = 'romeo@localhost' as BareJid;
const features = [...standardFeatures, register()];

/** Romeo's removal has passed Juliet's room, and waits for the store. */
async function removing() {
  let request: number | undefined;
  let outcome: 'store.replied' | 'store.failed' | undefined;
  function around(core: Core): Core {
    let isHolding = false;
    return {
      ...core,
      step: (input, at) =>
        core.step(input, at).filter((effect) => {
          if (effect.type !== 'store' || String(effect.operation.op) !== 'item.remove') return true;
          [request, isHolding] = [effect.request, true];
          return false;
        }),
      order(order, at) {
        if (!isHolding || outcome === undefined || request === undefined) return core.order(order, at);
        isHolding = false;
        return [...core.step({ type: outcome, request, reply: 0 }, at), ...core.order(order, at)];
      },
    };
  }
  const { world, juliet, romeo } = await apart({ features, around });
  await say(juliet, founding());
  romeo.send(`<iq type="set" id="r"><query xmlns="${NS.register}"><remove/></query></iq>`);
  await world.settle();
  const query = (attributes: string) =>
    `<query xmlns="${NS.mucAdmin}"><item affiliation="member" ${attributes}/></query>`;
  return {
    world,
    juliet,
    appoint: async () => (await ask(juliet, 'set', query(`jid="${account}"`), hall)).errors,
    isMember: async () => String((await ask(juliet, 'get', query(''), hall)).answer).includes(account),
    /** The other homes ask whether the removal goes on; the store answers first, if an answer is given. */
    check(answer?: typeof outcome) {
      outcome = answer;
      return world.fireAll(`fence ${account}`);
    },
  };
}

test('the fence lasts as long as the removal', async () => {
  const { world, juliet, appoint, check } = await removing();
  await check();
  expect(await appoint()).toEqual(['conflict']);
  await say(juliet, `<presence to="${account}" type="subscribed"/>`);
  await check('store.replied');
  expect(String((await ask(juliet, 'get', `<query xmlns="${NS.roster}"/>`)).answer)).not.toContain(account);
  expect(await appoint()).toEqual([]);
  expect([...world.timers.keys()].filter((timer) => timer.includes('fence'))).toEqual([]);
});

test('what a home grants that has opened meanwhile is taken back', async () => {
  const { world, appoint, isMember, check } = await removing();
  await world.move(world.shardOf(hall), world.nodeOf(hall) === 'n0' ? 'n1' : 'n0');
  await appoint();
  expect(await isMember()).toBe(true);
  await check('store.replied');
  expect(await isMember()).toBe(false);
});

test.each(['the store fails', 'its home dies'])('a stored removal keeps its fence when %s', async (fault) => {
  const { world, appoint, check } = await removing();
  if (fault === 'its home dies') world.give(world.shardOf(account), world.nodeOf(account));
  await world.settle();
  await check(fault === 'the store fails' ? 'store.failed' : undefined);
  expect(await appoint()).toEqual(['conflict']);
});
