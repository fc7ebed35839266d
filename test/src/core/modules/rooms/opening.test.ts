/** A new room that nobody configures is open to others after a while (XEP-0045 §10.1.1). Not here: that it is once its
 *  maker speaks in it (test/scenarios/rooms-instant.txt). @module */
import { afterEach, describe, expect, test } from 'vitest';
import { InProcess } from '../../../../support/world/in-process.ts';
import type { Client } from '../../../../support/world/world.ts';

const room = 'verona@rooms.localhost';
const muc = 'http://jabber.org/protocol/muc';
const join = (nick: string): string => `<presence to="${room}/${nick}"><x xmlns="${muc}"/></presence>`;
const minute = 60_000;

let world: InProcess;
let juliet: Client;
let romeo: Client;
afterEach(() => world.dispose());

async function begin(openAfterMs?: number): Promise<void> {
  world = new InProcess({
    config: { rooms: { domain: 'rooms.localhost', ...(openAfterMs !== undefined && { openAfterMs }) } },
  });
  for (const name of ['juliet', 'romeo']) await world.account(name);
  juliet = await world.connect('juliet', 'balcony');
  romeo = await world.connect('romeo', 'orchard');
  juliet.send(join('Juliet'));
  await world.settle();
}

/** What is said to who wants to come in. */
async function answer(): Promise<string> {
  romeo.send(join('Romeo'));
  const next = await romeo.next();
  return next === 'closed' ? next : (next.getChild('error')?.getChildElements()[0]?.name ?? 'welcome');
}

describe('a new room', () => {
  test('is open five minutes after it was made, unless the configuration says otherwise', async () => {
    await begin();
    world.now += 5 * minute - 1;
    expect(await answer()).toBe('item-not-found');
    world.now += 1;
    expect(await answer()).toBe('welcome');
  });

  test.each([
    [0, 0],
    [minute, minute],
  ])('with openAfterMs %i it is after that', async (openAfterMs, passed) => {
    await begin(openAfterMs);
    world.now += passed;
    expect(await answer()).toBe('welcome');
  });

  test('waits anew when its owner asks for the form, and can be configured later all the same', async () => {
    await begin();
    world.now += 4 * minute;
    juliet.send(`<iq id="f" type="get" to="${room}"><query xmlns="${muc}#owner"/></iq>`);
    world.now += 4 * minute;
    expect(await answer()).toBe('item-not-found');
    world.now += minute;
    expect(await answer()).toBe('welcome');
    juliet.send(
      `<iq id="s" type="set" to="${room}"><query xmlns="${muc}#owner">`
        + '<x xmlns="jabber:x:data" type="submit"/></query></iq>',
    );
    await world.settle();
    expect(world.effects.findLast((effect) => effect.type === 'send' && effect.xml.includes('id="s"'))).toMatchObject({
      xml: expect.stringContaining('type="result"'),
    });
  });

  test('is listed once it is open, though nobody has asked it anything (XEP-0045 §6.3)', async () => {
    await begin();
    const listed = async (): Promise<number> => {
      romeo.send(
        '<iq id="l" type="get" to="rooms.localhost"><query xmlns="http://jabber.org/protocol/disco#items"/></iq>',
      );
      const next = await romeo.next();
      return next === 'closed' ? -1 : (next.getChild('query')?.getChildElements().length ?? -1);
    };
    expect(await listed()).toBe(0);
    world.now += 5 * minute;
    expect(await listed()).toBe(1);
  });
});
