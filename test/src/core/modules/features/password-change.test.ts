/** People change their password also where nobody registers. Spec: XEP-0077 §3.2, §3.3. @module */
import { afterEach, beforeEach, expect, test } from 'vitest';
import { standardFeatures } from '../../../../../src/core/modules/features/all.ts';
import { passwordChange } from '../../../../../src/core/modules/features/register.ts';
import { InProcess } from '../../../../support/world/in-process.ts';
import type { Client } from '../../../../support/world/world.ts';

let world: InProcess;
let juliet: Client;

beforeEach(async () => {
  world = new InProcess({ features: [...standardFeatures, passwordChange] });
  await world.account('juliet');
  juliet = await world.connect('juliet', 'balcony');
});
afterEach(() => world.dispose());

const ask = async (payload: string, type = 'set'): Promise<string> => {
  juliet.send(`<iq type="${type}" id="q" to="localhost"><query xmlns="jabber:iq:register">${payload}</query></iq>`);
  return String(await juliet.next());
};

test.each([
  {
    what: 'another password is taken (XEP-0077 §3.3)',
    payload: '<username>juliet</username><password>my own</password>',
    answer: /type="result"/,
  },
  {
    what: 'that of somebody else is not',
    payload: '<username>romeo</username><password>my own</password>',
    answer: /<bad-request/,
  },
  {
    what: "an account can't be removed where none can be made (XEP-0077 §3.2)",
    payload: '<remove/>',
    answer: /<not-allowed/,
  },
])('$what', async ({ payload, answer }) => {
  expect(await ask(payload)).toMatch(answer);
});

test('clients find it where they look for it: in disco#info, and by asking for the form', async () => {
  expect(await ask('', 'get')).toMatch(/<username>juliet<\/username>.*<registered\/>/);
  juliet.send('<iq type="get" id="d" to="localhost"><query xmlns="http://jabber.org/protocol/disco#info"/></iq>');
  expect(String(await juliet.next())).toContain('var="jabber:iq:register"');
});
