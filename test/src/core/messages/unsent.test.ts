/** Messages that never left the process are decided about again: none is lost or stranded, and none is repeated that
 *  another client of the user has got. The driver here is one that confirms nothing by itself. Spec: DESIGN D7, D11,
 *  RFC 6120 §10.1. @module */
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { heard } from '../../../support/world/heard.ts';
import { InProcess } from '../../../support/world/in-process.ts';
import type { Client } from '../../../support/world/world.ts';

let world: InProcess;
let romeo: Client;
beforeEach(async () => {
  world = new InProcess({ config: { archive: {} } });
  for (const name of ['juliet', 'romeo']) await world.account(name);
  romeo = await world.connect('romeo', 'orchard');
});
afterEach(async () => {
  expect(world.core.census().held).toBe(0);
  await world.dispose();
});

const [bare, full] = ['juliet@localhost', 'juliet@localhost/phone'];
const carbons = '<iq id="c" type="set"><enable xmlns="urn:xmpp:carbons:2"/></iq>';
const priority = (value: number) => `<presence><priority>${value}</priority></presence>`;

async function say(to: string, ...ids: string[]) {
  for (const id of ids) romeo.send(`<message id="${id}" to="${to}" type="chat"><body>${id}</body></message>`);
  await world.settle();
}

/** A client of Juliet's whose socket can stop taking bytes, and can die. */
async function logIn(resource: string, first = '<presence/>') {
  const client = await world.connect('juliet', resource);
  const stream = world.core.standing().findLast(({ jid }) => jid === client.jid)?.stream ?? '';
  client.send(first);
  await world.settle();
  let stuckAt = Infinity;
  return {
    ...client,
    stream,
    /** What is written from now on does not leave. */
    stall() {
      stuckAt = world.effects.length;
      world.stuckStreams.add(stream);
    },
    congest: () => world.feed({ type: 'stream.congested', stream }),
    async die() {
      const stanzas = world.effects
        .slice(stuckAt)
        .flatMap((effect) => (effect.type === 'send' && effect.stream === stream ? [effect.xml] : []));
      world.feed({ type: 'stream.unsent', stream, stanzas });
      client.drop();
      await world.settle();
    },
  };
}

const atNextLogin = async (resource = 'next') => heard(await logIn(resource));

describe('after the route has closed', () => {
  test.each([full, bare])(
    'a resource conflict: messages to %s reach the new session, and so do later ones',
    async (to) => {
      const old = await logIn('phone');
      old.stall();
      await say(to, '1', '2');
      old.congest();
      await say(to, '3');
      expect(world.core.census().held).toBe(1);
      const phone = await logIn('phone');
      await old.die();
      await say(to, '4');
      expect(await heard(phone)).toEqual(['1', '2', '3', '4']);
    },
  );

  test('a closed stream: they are stored, although its socket outlives it', async () => {
    const phone = await logIn('phone');
    phone.stall();
    await say(full, '1', '2');
    phone.close();
    await world.settle();
    await phone.die();
    expect(world.core.census()).toMatchObject({ streams: 1, accounts: 1 });
    expect(await atNextLogin()).toEqual(['1', '2']);
  });

  test('a removed account: whoever takes its name gets none of them', async () => {
    const phone = await logIn('phone');
    phone.stall();
    romeo.send(
      `<message id="1" to="${bare}" type="chat"><body>1</body><no-permanent-store xmlns="urn:xmpp:hints"/></message>`,
    );
    world.feed({ type: 'account.removing', account: bare as never });
    await world.settle();
    await world.account('juliet');
    await phone.die();
    expect(await atNextLogin()).toEqual([]);
  });

  test('a replaced client that reads slowly is sent the goodbye of its room', async () => {
    const old = await logIn(
      'phone',
      '<presence to="tomb@rooms.localhost/j"><x xmlns="http://jabber.org/protocol/muc"/></presence>',
    );
    old.congest();
    await logIn('phone');
    const sent = world.effects.flatMap((effect) =>
      effect.type === 'send' && effect.stream === old.stream ? [effect.xml] : [],
    );
    expect(sent.slice(-2)).toEqual([expect.stringMatching(/unavailable.*"110"/), expect.stringContaining('<conflict')]);
  });
});

describe('while the route is open', () => {
  test('nothing is written to a dead socket whose loss waits behind the store', async () => {
    const phone = await logIn('phone');
    world.heldAccount = bare;
    phone.send('<iq id="v" type="get"><vCard xmlns="vcard-temp"/></iq>');
    phone.drop();
    await say(full, '1');
    await world.releaseStore();
    expect(await atNextLogin()).toEqual(['1']);
  });

  test('what was written before the client enabled acknowledgements is taken back, and the rest once', async () => {
    const phone = await logIn('phone');
    phone.stall();
    await say(full, '1');
    phone.send('<enable xmlns="urn:xmpp:sm:3"/>');
    await say(full, '2');
    await phone.die();
    expect((await atNextLogin()).toSorted()).toEqual(['1', '2']);
  });

  test('a session that was congested before it enabled resumption holds nothing back without its socket', async () => {
    const phone = await logIn('phone');
    phone.congest();
    phone.send('<enable xmlns="urn:xmpp:sm:3" resume="true"/>');
    await say(full, '1');
    phone.drop();
    expect(world.core.standing(phone.stream)[0]?.states).toMatchObject({ session: 'detached', delivery: 'live' });
  });

  test('a socket that fills while the store is read holds back the stored messages, and what follows them', async () => {
    await say(bare, '1');
    const phone = await logIn('phone', priority(-1));
    phone.send(priority(0));
    phone.congest();
    await say(full, '2');
    expect(await heard(phone)).toEqual([]);
    world.feed({ type: 'stream.relieved', stream: phone.stream });
    expect(await heard(phone)).toEqual(['1', '2']);
  });
});

describe('who has received it is recorded', () => {
  test.each([
    ['both', '<presence/>', '<presence/>'],
    ['only the phone', '<presence/>', ''],
    ['only the desktop', '', '<presence/>'],
    ['neither', '', ''],
  ])('a desktop that logs in later gets each once, when %s sent presence', async (_who, ofPhone, ofDesktop) => {
    const phone = await logIn('phone', ofPhone);
    phone.stall();
    await say(bare, '1', '2');
    phone.congest();
    await say(bare, '3');
    const desktop = await logIn('desktop', ofDesktop);
    await phone.die();
    await world.pass(3_000);
    expect(await heard(desktop)).toEqual(['1', '2', '3']);
  });

  test.each(['phone', 'next'])('what was set aside and has not left comes once to %s', async (resource) => {
    const phone = await logIn('phone', '');
    phone.stall();
    await say(bare, '1', '2');
    await phone.die();
    expect(await atNextLogin(resource)).toEqual(['1', '2']);
  });

  test('what another client has got is not repeated, although that client has gone', async () => {
    const [phone, desktop] = [await logIn('phone'), await logIn('desktop')];
    phone.stall();
    await say(bare, '1');
    desktop.close();
    await say(bare, '2');
    await phone.die();
    expect([await heard(desktop), await atNextLogin()]).toEqual([['1'], ['2']]);
  });

  test.each([
    [0, 1],
    [1, 0],
  ])('two slow clients that both die lose nothing (%i first)', async (...order) => {
    const clients = [await logIn('phone'), await logIn('desktop')];
    for (const client of clients) client.stall();
    await say(bare, '1');
    clients[0]?.congest();
    await say(bare, '2');
    clients[1]?.congest();
    await say(bare, '3');
    for (const index of order) await clients[index]?.die();
    expect(await atNextLogin()).toEqual(['1', '2', '3']);
  });

  test('a client that acknowledges nothing of it does not count as having it', async () => {
    const [phone, desktop] = [
      await logIn('phone'),
      await logIn('desktop', '<enable xmlns="urn:xmpp:sm:3"/><presence/>'),
    ];
    phone.stall();
    await say(bare, '1');
    await phone.die();
    desktop.drop();
    expect(await atNextLogin()).toEqual(['1']);
  });

  test('a carbon that has left counts; carbons and results of the archive that have not are not repeated', async () => {
    const [phone, desktop] = [
      await logIn('phone', carbons + priority(1)),
      await logIn('desktop', carbons + priority(0)),
    ];
    phone.stall();
    await say(full, '1');
    await say(desktop.jid, '2');
    desktop.send('<message id="3" to="romeo@localhost" type="chat"><body>3</body></message>');
    phone.send('<iq id="q" type="set"><query xmlns="urn:xmpp:mam:2"/></iq>');
    await heard(desktop);
    const again = await logIn('phone');
    await phone.die();
    expect([await heard(desktop), await heard(again), await heard(romeo)]).toEqual([[], [], ['3']]);
  });

  test('when the carbon is the last to come back, the message itself is decided about', async () => {
    const [phone, desktop] = [await logIn('phone', priority(1)), await logIn('desktop', carbons + priority(0))];
    for (const client of [phone, desktop]) client.stall();
    await say(bare, '1');
    await phone.die();
    await desktop.die();
    expect(await atNextLogin()).toEqual(['1']);
  });

  test('so it is when the carbon is written only after the message itself has come back', async () => {
    const [phone, desktop] = [await logIn('phone', priority(1)), await logIn('desktop', carbons + priority(0))];
    for (const client of [phone, desktop]) client.stall();
    desktop.congest();
    await say(bare, '1');
    await phone.die();
    world.feed({ type: 'stream.relieved', stream: desktop.stream });
    await desktop.die();
    expect(await atNextLogin()).toEqual(['1']);
  });

  test('records of messages that have left are forgotten, and those of later ones are not', async () => {
    const [phone, desktop] = [await logIn('phone'), await logIn('desktop')];
    for (let n = 0; n < 130; n += 1) await say(bare, `a${n}`);
    await heard(desktop);
    phone.stall();
    await say(bare, 'last');
    await phone.die();
    expect(await heard(desktop)).toEqual(['last']);
  });

  test('two pages of stored messages that have not left come once', async () => {
    await say(bare, '1');
    const phone = await logIn('phone', priority(-1));
    phone.stall();
    world.isOutputStuck = true;
    phone.send(priority(0));
    await world.settle();
    phone.send(priority(-1));
    await say(bare, '2');
    phone.send(priority(0));
    await world.settle();
    await phone.die();
    world.isOutputStuck = false;
    expect(await atNextLogin()).toEqual(['1', '2']);
  });
});

describe('messages that are decided about again keep their place (RFC 6120 §10.1)', () => {
  const acknowledging = '<enable xmlns="urn:xmpp:sm:3"/><presence/>';

  test.each([
    ['acknowledges', acknowledging],
    ['does not', '<presence/>'],
  ])('before later ones on their way to the archive, for a client that %s', async (_how, first) => {
    const phone = await logIn('phone', first);
    phone.stall();
    await say(full, '1', '2');
    world.isStoreHeld = true;
    await say(full, '3', '4');
    await phone.die();
    await world.releaseStore();
    expect(await atNextLogin()).toEqual(['1', '2', '3', '4']);
  });

  test.each([2, 150])('%i of them, before later ones that are held back', async (count) => {
    const ids = Array.from({ length: count }, (_, n) => `${n}`);
    const [phone, desktop] = [await logIn('phone', acknowledging), await logIn('desktop')];
    await say(full, ...ids);
    desktop.congest();
    await say(desktop.jid, 'held');
    phone.drop();
    await world.settle();
    world.feed({ type: 'stream.relieved', stream: desktop.stream });
    expect(await heard(desktop)).toEqual([...ids, 'held']);
  });
});
