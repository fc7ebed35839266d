/** Commands from the menus of clients: who sees them, their forms and their sessions. XEP-0050. @module */
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { standardFeatures } from '../../../../../src/core/modules/features/all.ts';
import type { Command, Feature } from '../../../../../src/core/kernel/feature.ts';
import { NS } from '../../../../../src/core/xml/namespaces.ts';
import { InProcess } from '../../../../support/world/in-process.ts';
import type { Client } from '../../../../support/world/world.ts';
import { ask } from '../pubsub/asking.ts';
import { step, submitted } from './commanding.ts';

const node = 'urn:example:lunch';
const secret: Command = { node: 'urn:example:bill', name: 'Send the bill', run: () => ({ note: 'Sent.' }) };
const lunch: Command = {
  node,
  name: 'Order lunch',
  mayRun: ({ config }, { domain }) => domain === config.domain,
  form: () => ({
    instructions: 'Before eleven.',
    fields: [
      { var: 'dish', type: 'text-single', label: 'Dish', isRequired: true },
      { var: 'wishes', type: 'text-multi', label: 'Wishes' },
    ],
  }),
  run: (_host, { values, from }) => ({
    note: `${values.get('dish')?.[0]} for ${from.local}`,
    fields: [{ var: 'price', type: 'text-single', label: 'Price', values: ['7'] }],
  }),
};
const kitchen: Feature = { name: 'kitchen', commands: [lunch, secret] };

let world: InProcess;
let juliet: Client;

beforeEach(async () => {
  world = new InProcess({ features: [...standardFeatures, kitchen] });
  await world.account('juliet');
  juliet = await world.connect('juliet', 'balcony');
});
afterEach(() => world.dispose());

const discover = async (about: 'info' | 'items', of?: string): Promise<string> => {
  const { answer } = await ask(
    juliet,
    'get',
    `<query xmlns="http://jabber.org/protocol/disco#${about}"${of === undefined ? '' : ` node="${of}"`}/>`,
    'localhost',
  );
  return String(answer);
};

describe('who sees commands', () => {
  test('the server lists what the asker may run, and nothing else (§2.2)', async () => {
    expect(await discover('info')).toContain(`var="${NS.commands}"`);
    const list = await discover('items', NS.commands);
    expect(list).toContain(`<item jid="localhost" node="${node}" name="Order lunch"/>`);
    expect(list).not.toContain(secret.node);
    expect(await discover('info', NS.commands)).toContain('type="command-list"');
  });

  test('a command tells what it is, to whom it is for (§2.2)', async () => {
    expect(await discover('info', node)).toMatch(
      /category="automation" type="command-node" name="Order lunch".*commands.*jabber:x:data/,
    );
    expect(await discover('info', secret.node)).toContain('<forbidden');
    expect(await discover('info', 'urn:example:dinner')).toContain('<item-not-found');
  });

  test('a server without commands does not know them (XEP-0133 §5)', async () => {
    const bare = new InProcess();
    const client = await bare.connect('juliet', 'balcony');
    expect((await step(client, node, '')).status).toBe('service-unavailable');
    await bare.dispose();
  });

  test("two commands can't have one node (§3.2)", () => {
    expect(() => new InProcess({ features: [kitchen, { name: 'canteen', commands: [{ ...secret, node }] }] })).toThrow(
      node,
    );
  });
});

describe('how one runs', () => {
  test('a form comes first, and says how to go on (§2.4.2, §3.4)', async () => {
    const first = await step(juliet, node, '');
    expect(first.status).toBe('executing');
    expect(String(first.element)).toMatch(
      /<actions execute="complete"><complete\/><\/actions><x xmlns="jabber:x:data" type="form"><title>Order lunch<\/title><instructions>Before eleven.<\/instructions>/,
    );
    const done = await step(juliet, node, `sessionid="${first.session}"`, submitted({ dish: 'Soup' }, node));
    expect(done).toMatchObject({
      status: 'completed',
      session: first.session,
      note: 'Soup for juliet',
      fields: { price: ['7'] },
    });
  });

  test.each(['', 'action="execute"', 'action="complete"'])('%j sends the form (XEP-0050 §3.4)', async (action) => {
    const { session } = await step(juliet, node, '');
    expect(
      (await step(juliet, node, `${action} sessionid="${session}"`, submitted({ dish: 'Soup' }, node))).status,
    ).toBe('completed');
  });

  test.each(['action="complete"', 'action="complete" sessionid=""'])('%s begins a command', async (attributes) => {
    expect((await step(juliet, node, attributes)).status).toBe('executing');
    expect((await step(juliet, node, attributes, submitted({ dish: 'Soup' }, node))).note).toBe('Soup for juliet');
    expect((await step(juliet, node, attributes, submitted({}, node))).status).toBe('bad-request bad-payload');
    expect((await step(juliet, secret.node, attributes)).status).toBe('forbidden');
  });

  test('who has forgotten a field may try again in the same session (§4.4)', async () => {
    const { session } = await step(juliet, node, '');
    const refused = await step(juliet, node, `sessionid="${session}"`, submitted({ wishes: 'Salt' }, node));
    expect(refused).toMatchObject({ status: 'bad-request bad-payload', note: 'Fill in the field: Dish' });
    expect((await step(juliet, node, `sessionid="${session}"`)).status).toBe('bad-request bad-payload');
    expect((await step(juliet, node, `sessionid="${session}"`, submitted({ dish: 'Soup' }, node))).status).toBe(
      'completed',
    );
  });

  test('a command that was cancelled, or has run, is over (§2.4.3, §3.3)', async () => {
    const { session } = await step(juliet, node, '');
    expect((await step(juliet, node, `sessionid="${session}" action="cancel"`)).status).toBe('canceled');
    expect((await step(juliet, node, `sessionid="${session}"`, submitted({ dish: 'Soup' }, node))).status).toBe(
      'not-allowed session-expired',
    );
  });

  test.each([
    { what: 'an action that there is none of', attributes: 'action="explode"', status: 'bad-request malformed-action' },
    {
      what: 'a step back from the first',
      attributes: 'action="prev" sessionid="SESSION"',
      status: 'bad-request bad-action',
    },
    { what: 'a step that was never begun', attributes: 'action="next"', status: 'bad-request bad-action' },
    {
      what: 'a session that there is none of',
      attributes: 'sessionid="nothing"',
      status: 'not-allowed session-expired',
    },
  ])('$what is refused (§4.4)', async ({ attributes, status }) => {
    const { session } = await step(juliet, node, '');
    expect((await step(juliet, node, attributes.replace('SESSION', session))).status).toBe(status);
  });

  test('an error says which session it belongs to, as slixmpp needs it, and gives back nothing that was filled in (§3.7)', async () => {
    const { session } = await step(juliet, node, '');
    const { element } = await step(juliet, node, `sessionid="${session}"`, submitted({ wishes: 'Salt' }, node));
    expect(element.toString()).toBe(`<command xmlns="${NS.commands}" node="${node}" sessionid="${session}"/>`);
  });

  test('who may not run one asks in vain (§4.4)', async () => {
    expect((await step(juliet, secret.node, '')).status).toBe('forbidden');
    expect((await step(juliet, 'urn:example:dinner', '')).status).toBe('item-not-found');
  });
});

describe('sessions', () => {
  test('one belongs to the client that has begun it (§3.3)', async () => {
    const { session } = await step(juliet, node, '');
    const other = await world.connect('juliet', 'chamber');
    expect((await step(other, node, `sessionid="${session}"`, submitted({ dish: 'Soup' }, node))).status).toBe(
      'not-allowed session-expired',
    );
  });

  test('one ends after a quarter of an hour', async () => {
    const { session } = await step(juliet, node, '');
    world.now += 900_000;
    expect((await step(juliet, node, `sessionid="${session}"`, submitted({ dish: 'Soup' }, node))).status).toBe(
      'not-allowed session-expired',
    );
  });

  test('of more than ten the oldest ends', async () => {
    const sessions: string[] = [];
    for (let count = 0; count < 11; count += 1) sessions.push((await step(juliet, node, '')).session);
    expect(new Set(sessions).size).toBe(11);
    const states = [];
    for (const session of sessions.slice(0, 2))
      states.push((await step(juliet, node, `sessionid="${session}"`, submitted({ dish: 'Soup' }, node))).status);
    expect(states).toEqual(['not-allowed session-expired', 'completed']);
  });
});
