/** Rooms whose occupants, and whose neighbours in the list of rooms, have other homes. Spec: XEP-0045, XEP-0313 §6.1.
 *  @module */
import { expect, test } from 'vitest';
import { NS } from '../../../../src/core/xml/namespaces.ts';
import { ask } from '../../core/modules/pubsub/asking.ts';
import { all } from '../../../support/world/all.ts';
import type { Client } from '../../../support/world/world.ts';
import { apart, bodiesIn, founding, hall, joining, say, watchRequests } from './people.ts';

const config = { archive: {} };
const sm = `xmlns="${NS.streamManagement}"`;
const saying = (text: string, room = hall): string =>
  `<message type="groupchat" id="${text}" to="${room}"><body>${text}</body></message>`;
const whisper = `<message type="chat" id="w" to="${hall}/Romeo"><body>psst</body></message>`;
const rooms = [...'abcdefghijklmnopqrstuvwxyz'].map((name) => `${name}@rooms.localhost`);
const archived = async (client: Client, owner?: string): Promise<number> =>
  (await ask(client, 'set', `<query xmlns="${NS.archive}"/>`, owner)).others.filter(
    (each) => each.getChild('result') !== undefined,
  ).length;

test('each room is listed once after a takeover, and the limits count all homes', async () => {
  const { world, juliet, romeo } = await apart({
    config: { rooms: { domain: 'rooms.localhost', limits: { rooms: 5, roomsOfCreator: 3 } } },
  });
  for (const room of rooms.slice(0, 4)) await say(juliet, founding(room));
  for (const room of rooms.slice(4, 7)) await say(romeo, founding(room));
  await world.kill('n0');
  const { answer } = await ask(
    await world.connect('nurse', 'new'),
    'get',
    `<query xmlns="${NS.discoItems}"/>`,
    'rooms.localhost',
  );
  expect(
    answer
      .getChild('query')
      ?.getChildElements()
      .map(({ attrs }) => attrs.jid?.[0])
      .join(''),
  ).toBe('abcef');
});

test('what is said goes to a shard once; a private message is archived once, and is not overtaken (XEP-0313 §6.1.1, RFC 6120 §10.1)', async () => {
  const { world, juliet, romeo } = await apart({ config });
  const sessions = [romeo, await world.connect('romeo', 'tomb')];
  await say(juliet, founding());
  for (const client of sessions) await say(client, joining('Romeo'));
  const sent = watchRequests();
  await say(juliet, saying('one'));
  expect(sent('stanza.copy')).toEqual(['juliet@localhost', 'romeo@localhost'].map((account) => world.shardOf(account)));
  await say(juliet, saying('two') + whisper + saying('three'));
  for (const client of sessions) expect(bodiesIn(await all(client))).toEqual(['one', 'two', 'psst', 'three']);
  expect(await archived(romeo)).toBe(1);
});

test.each(['another', 'the same'])(
  'messages for a room of %s home go to its archive together, and are acknowledged only then (XEP-0198 §4)',
  async (which) => {
    const { world, juliet } = await apart({ config });
    const room =
      which === 'another'
        ? hall
        : (rooms.find((each) => world.shardOf(each) === world.shardOf('juliet@localhost')) ?? '');
    await say(juliet, `${founding(room)}<enable ${sm}/>`);
    const counts = async (xml: string): Promise<unknown[]> =>
      (await say(juliet, `${xml}<r ${sm}/>`)).filter(({ name }) => name === 'a').map(({ attrs }) => attrs.h);
    world.isStoreHeld = true;
    expect((await counts(['1', '2', '3'].map((text) => saying(text, room)).join(''))).filter((h) => h !== '0')).toEqual(
      [],
    );
    expect(world.effects.filter((effect) => JSON.stringify(effect).includes('archive.append'))).toHaveLength(3);
    await world.releaseStore();
    expect((await counts('')).at(-1)).toBe('3');
  },
);

test("what a client says again after a failed resumption is in the room's archive once (XEP-0198 §5)", async () => {
  const { world, juliet } = await apart({ config });
  await say(juliet, founding() + saying('one'));
  await world.kill(world.nodeOf('juliet@localhost'));
  const again = await world.logIn('juliet');
  await say(
    again,
    `<resume ${sm} previd="gone" h="0"/><iq type="set" id="b">`
      + `<bind xmlns="${NS.bind}"/></iq>${joining('Owner')}${saying('one')}${saying('two')}`,
  );
  expect(await archived(again, hall)).toBe(2);
});
