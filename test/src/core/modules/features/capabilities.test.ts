/** The hash by which clients know what the server can do. XEP-0115 §6.3, XEP-0390 §5. Not here: how it is made
 *  (caps/hash.test.ts). @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { capabilityHashOf, verificationOf } from '../../../../../src/core/modules/caps/hash.ts';
import { NS } from '../../../../../src/core/xml/namespaces.ts';
import { InProcess } from '../../../../support/world/in-process.ts';
import type { Client } from '../../../../support/world/world.ts';
import { ask } from '../pubsub/asking.ts';

let world: InProcess;
let features: Element;
let juliet: Client;

beforeEach(async () => {
  world = new InProcess({ config: { contacts: { abuse: ['mailto:abuse@example.org'] } } });
  await world.account('juliet');
  juliet = await world.connect('juliet', 'balcony');
  const sent = world.effects.flatMap((effect) =>
    effect.type === 'send' && effect.xml.includes('<bind ') && effect.xml.startsWith('<stream:features')
      ? [effect.xml]
      : [],
  );
  features = parse(
    (sent[0] ?? '').replace('<stream:features', '<stream:features xmlns:stream="http://etherx.jabber.org/streams"'),
  );
});
afterEach(() => world.dispose());

const info = async (node?: string): Promise<Element | undefined> =>
  (
    await ask(
      juliet,
      'get',
      `<query xmlns="${NS.discoInfo}"${node === undefined ? '' : ` node="${node}"`}/>`,
      'localhost',
    )
  ).answer.getChild('query');

test('both hashes are those of what the server answers, with its forms', async () => {
  const answer = await info();
  const older = features.getChild('c', NS.caps);
  const hash = features.getChild('c', NS.caps2)?.getChild('hash', NS.hashes);
  if (answer === undefined) throw new Error('no answer');
  expect(older?.attrs).toMatchObject({ hash: 'sha-1', ver: verificationOf(answer, 'sha-1'), node: 'xmpp:localhost' });
  expect([hash?.attrs.algo, hash?.getText()]).toEqual(['sha-256', capabilityHashOf(answer, 'sha-256')]);
});

test('who asks under a hash gets the same answer, with the node that was asked for', async () => {
  const { node, ver } = features.getChild('c', NS.caps)?.attrs ?? {};
  const hash = features.getChild('c', NS.caps2)?.getChildText('hash', NS.hashes);
  const whole = String(await info());
  for (const asked of [`${node}#${ver}`, `${NS.caps2}#sha-256.${hash}`]) {
    const answer = await info(asked);
    expect(answer?.attrs.node).toBe(asked);
    expect(String(answer).replace(` node="${asked}"`, '')).toBe(whole);
  }
  expect(
    (await ask(juliet, 'get', `<query xmlns="${NS.discoInfo}" node="${node}#another"/>`, 'localhost')).errors,
  ).toEqual(['item-not-found']);
});
