/** A server is administered from a client. XEP-0133. @module */
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { standardFeatures } from '../../../../../src/core/modules/features/all.ts';
import { register } from '../../../../../src/core/modules/features/register.ts';
import { parseBare } from '../../../../../src/core/stanzas/jid.ts';
import { NS } from '../../../../../src/core/xml/namespaces.ts';
import type { BareJid } from '../../../../../machines/vocabulary.ts';
import { InProcess } from '../../../../support/world/in-process.ts';
import type { Client } from '../../../../support/world/world.ts';
import { all, ask } from '../pubsub/asking.ts';
import { run, step } from './commanding.ts';

const jid = (name: string): BareJid => parseBare(`${name}@localhost`)!;

let world: InProcess;
let prince: Client;

beforeEach(async () => {
  world = new InProcess({
    features: [...standardFeatures, register()],
    config: { admins: ['prince@localhost', 'friar@localhost'] },
  });
  for (const name of ['prince', 'juliet', 'romeo']) await world.account(name);
  prince = await world.connect('prince', 'square');
});
afterEach(() => world.dispose());

const exists = async (name: string): Promise<boolean> =>
  (await world.store.perform({ op: 'account.read', account: jid(name) })).exists;
const textsIn = (heard: readonly { getChildText(name: string): string | null }[]): string[] =>
  heard.flatMap((stanza) => stanza.getChildText('body') ?? []);

describe('who administers', () => {
  test('an administrator sees every command, others none, and run none (§3, §5)', async () => {
    const list = async (client: Client): Promise<string[]> => {
      const { answer } = await ask(
        client,
        'get',
        `<query xmlns="${NS.discoItems}" node="${NS.commands}"/>`,
        'localhost',
      );
      return (
        answer
          .getChild('query')
          ?.getChildren('item')
          .map((item) => String(item.attrs.node).replace(`${NS.admin}#`, '')) ?? []
      );
    };
    const nodes = [
      'add-user',
      'delete-user',
      'change-user-password',
      'end-user-session',
      'disable-user',
      'reenable-user',
      'get-registered-users-num',
      'get-registered-users-list',
      'get-online-users-num',
      'get-online-users-list',
      'get-user-lastlogin',
      'get-user-roster',
      'user-stats',
      'announce',
      'set-motd',
      'edit-motd',
      'delete-motd',
    ];
    const forRooms = ['urn:waystate:admin#own-room', 'urn:waystate:admin#destroy-room'];
    expect(await list(prince)).toEqual([...nodes, ...forRooms]);
    const juliet = await world.connect('juliet', 'balcony');
    expect(await list(juliet)).toEqual([]);
    for (const node of nodes) expect((await run(juliet, node)).status).toBe('forbidden');
  });

  test('nobody registers under the name of an administrator', async () => {
    const stranger = world.client(world.open(), 'stranger');
    stranger.send(
      '<stream:stream xmlns="jabber:client" '
        + 'xmlns:stream="http://etherx.jabber.org/streams" to="localhost" version="1.0">',
    );
    await stranger.next();
    stranger.send(
      `<iq type="set" id="r"><query xmlns="${NS.register}">`
        + '<username>friar</username><password>herbs</password></query></iq>',
    );
    expect(String(await stranger.next())).toContain('<conflict');
    expect(await exists('friar')).toBe(false);
  });

  test.each(['prince@verona.lit', 'prince@localhost/square', 'localhost', 'Prince@localhost'])(
    "%j can't administer",
    (admin) => {
      expect(() => new InProcess({ config: { admins: [admin] } })).toThrow(admin);
    },
  );
});

describe('accounts', () => {
  test('one is added, once (§4.1)', async () => {
    const values = { accountjid: 'nurse@localhost', password: 'angelica', 'password-verify': 'angelica' };
    expect(await run(prince, 'add-user', values)).toMatchObject({
      status: 'completed',
      note: 'Created the account nurse@localhost.',
    });
    expect(await exists('nurse')).toBe(true);
    expect(await run(prince, 'add-user', values)).toMatchObject({ status: 'conflict' });
  });

  test.each([
    {
      what: 'of another domain',
      values: { accountjid: 'nurse@verona.lit', password: 'a' },
      status: 'bad-request bad-payload',
    },
    { what: 'that is none', values: { accountjid: 'localhost', password: 'a' }, status: 'bad-request bad-payload' },
    {
      what: 'without a password',
      values: { accountjid: 'nurse@localhost', password: '' },
      status: 'bad-request bad-payload',
    },
    {
      what: 'with a password that is too long',
      values: { accountjid: 'nurse@localhost', password: 'a'.repeat(1025) },
      status: 'not-acceptable',
    },
    {
      what: 'with two passwords',
      values: { accountjid: 'nurse@localhost', password: 'a', 'password-verify': 'b' },
      status: 'not-acceptable',
    },
  ])('an account $what is refused', async ({ values, status }) => {
    expect((await run(prince, 'add-user', values)).status).toBe(status);
    expect(await exists('nurse')).toBe(false);
  });

  test('several are removed, with their sessions; a name that there is none of is told (§4.2)', async () => {
    const juliet = await world.connect('juliet', 'balcony');
    expect(
      await run(prince, 'delete-user', { accountjids: ['juliet@localhost', 'nobody@localhost', 'romeo@localhost'] }),
    ).toMatchObject({
      status: 'completed',
      note: 'Removed juliet@localhost, romeo@localhost. There is no account nobody@localhost.',
    });
    expect([await exists('juliet'), await exists('romeo')]).toEqual([false, false]);
    expect(String((await all(juliet))[0])).toContain('<not-authorized');
    expect((await run(prince, 'delete-user', { accountjids: 'juliet@localhost' })).status).toBe('item-not-found');
  });

  test('an administrator who removes his own account is told so before he has to go (§4.2)', async () => {
    expect((await run(prince, 'delete-user', { accountjids: 'prince@localhost' })).status).toBe('completed');
    expect(String(await prince.next())).toContain('<not-authorized');
    expect(await exists('prince')).toBe(false);
  });

  test('another password ends the sessions, but not the one in which it is given (§4.7)', async () => {
    const juliet = await world.connect('juliet', 'balcony');
    expect(
      (await run(prince, 'change-user-password', { accountjid: 'juliet@localhost', password: 'new' })).status,
    ).toBe('completed');
    expect(String((await all(juliet))[0])).toContain('<reset');
    expect(
      (await run(prince, 'change-user-password', { accountjid: 'nobody@localhost', password: 'new' })).status,
    ).toBe('item-not-found');
    expect(
      (await run(prince, 'change-user-password', { accountjid: 'prince@localhost', password: 'new' })).status,
    ).toBe('completed');
    expect(await all(prince)).toEqual([]);
  });

  test('one session ends, or all of an account (§4.5)', async () => {
    const [balcony, chamber, garden] = [
      await world.connect('juliet', 'balcony'),
      await world.connect('juliet', 'chamber'),
      await world.connect('juliet', 'garden'),
    ];
    expect((await run(prince, 'end-user-session', { accountjids: 'juliet@localhost/balcony' })).status).toBe(
      'completed',
    );
    expect([String((await all(balcony))[0]), await all(chamber)]).toEqual([
      expect.stringContaining('An administrator has ended the session.'),
      [],
    ]);
    expect((await run(prince, 'end-user-session', { accountjids: 'juliet@localhost' })).status).toBe('completed');
    for (const client of [chamber, garden]) expect(String((await all(client))[0])).toContain('<undefined-condition');
    expect((await run(prince, 'end-user-session', { accountjids: 'juliet@localhost' })).status).toBe('item-not-found');
    expect(await exists('juliet')).toBe(true);
  });
});

describe('what is known of accounts', () => {
  test('how many there are, and which (§4.13, §4.15, §4.18, §4.20)', async () => {
    await world.connect('juliet', 'balcony');
    expect((await run(prince, 'get-registered-users-num')).fields).toMatchObject({ registeredusersnum: ['3'] });
    expect((await run(prince, 'get-registered-users-list')).fields).toMatchObject({
      registereduserjids: ['juliet@localhost', 'prince@localhost', 'romeo@localhost'],
    });
    expect((await run(prince, 'get-online-users-num')).fields).toMatchObject({ onlineusersnum: ['2'] });
    expect((await run(prince, 'get-online-users-list')).fields).toMatchObject({
      onlineuserjids: ['juliet@localhost', 'prince@localhost'],
    });
  });

  test('a long list is cut, and counted by the store', async () => {
    const large = new InProcess({ config: { admins: ['prince@localhost'] } });
    onTestFinished(() => large.dispose());
    const names = ['prince', ...Array.from({ length: 1_001 }, (_, n) => `user${n}`)];
    for (const name of names) await large.account(name);
    const [admin, perform] = [await large.connect('prince', 'square'), vi.spyOn(large.store, 'perform')];
    expect((await run(admin, 'get-registered-users-num')).fields).toMatchObject({ registeredusersnum: ['1002'] });
    expect(await run(admin, 'get-registered-users-list')).toMatchObject({
      fields: { registereduserjids: names.map(jid).sort().slice(0, 1_000) },
      note: expect.stringContaining('the first 1000 of 1002'),
    });
    expect(perform.mock.calls.some(([{ op }]) => op === 'account.list')).toBe(false);
  });

  test('who logged in when, as far as the server knows (§4.9)', async () => {
    const juliet = await world.connect('juliet', 'balcony');
    juliet.close();
    await world.settle();
    world.now += 60_000;
    expect(
      await run(prince, 'get-user-lastlogin', { accountjids: ['juliet@localhost', 'romeo@localhost'] }),
    ).toMatchObject({
      fields: { accountjids: ['juliet@localhost'], lastlogin: ['2026-11-23T00:00:00.000Z'] },
      note: expect.stringContaining('no login of romeo@localhost'),
    });
    expect((await run(prince, 'get-user-lastlogin', { accountjids: 'nobody@localhost' })).status).toBe(
      'item-not-found',
    );
  });

  test('who takes the name of a removed account has not logged in before', async () => {
    await world.connect('juliet', 'balcony');
    await run(prince, 'delete-user', { accountjids: 'juliet@localhost' });
    await run(prince, 'add-user', { accountjid: 'juliet@localhost', password: 'a' });
    expect((await run(prince, 'get-user-lastlogin', { accountjids: 'juliet@localhost' })).fields).toMatchObject({
      lastlogin: [],
    });
  });

  test('contacts, for people and for programs, and their number (§4.8, §4.10)', async () => {
    const juliet = await world.connect('juliet', 'balcony');
    await ask(
      juliet,
      'set',
      `<query xmlns="${NS.roster}"><item jid="romeo@localhost" name="Romeo"><group>Friends</group></item></query>`,
    );
    const { fields, element } = await run(prince, 'get-user-roster', { accountjids: 'juliet@localhost' });
    expect(fields).toMatchObject({
      contacts: ['juliet@localhost: romeo@localhost, Romeo, subscription none, Friends'],
    });
    expect(String(element)).toContain(
      `<query xmlns="${NS.roster}"><item jid="romeo@localhost" name="Romeo" subscription="none">`
        + '<group>Friends</group></item></query>',
    );
    expect((await run(prince, 'user-stats', { accountjid: 'juliet@localhost' })).fields).toMatchObject({
      rostersize: ['1'],
      onlineresources: ['balcony'],
    });
  });
});

describe('announcements', () => {
  test('one reaches every session, and nobody later (§4.23)', async () => {
    const juliet = await world.connect('juliet', 'balcony');
    await run(prince, 'announce', { announcement: ['The server restarts', 'at noon.'] });
    expect(textsIn(await all(juliet))).toEqual(['The server restarts\nat noon.']);
    const romeo = await world.connect('romeo', 'orchard');
    romeo.send('<presence/>');
    expect(textsIn(await all(romeo))).toEqual([]);
  });

  /** Comes online, and gives what it is told. */
  const greeting = async (name: string, resource: string): Promise<string[]> => {
    const client = await world.connect(name, resource);
    client.send('<presence/>');
    return textsIn(await all(client));
  };

  test('the message of the day reaches everybody once: who is here at once, others when they come (§4.24)', async () => {
    const juliet = await world.connect('juliet', 'balcony');
    juliet.send('<presence/>');
    await all(juliet);
    await run(prince, 'set-motd', { motd: 'No duels.' });
    expect(textsIn(await all(juliet))).toEqual(['No duels.']);
    expect(await greeting('juliet', 'chamber')).toEqual([]);
    expect([await greeting('romeo', 'orchard'), await greeting('romeo', 'street')]).toEqual([['No duels.'], []]);
  });

  test('one that is edited reaches who has not had it, one that is deleted nobody (§4.25, §4.26)', async () => {
    await run(prince, 'set-motd', { motd: 'No dules.' });
    expect(textsIn(await all(prince))).toEqual(['No dules.']);
    expect((await run(prince, 'edit-motd')).fields).toMatchObject({ motd: ['No dules.'] });
    await run(prince, 'edit-motd', { motd: 'No duels.' });
    expect(await all(prince)).toEqual([]);
    expect([await greeting('prince', 'palace'), await greeting('juliet', 'balcony')]).toEqual([[], ['No duels.']]);
    await run(prince, 'delete-motd');
    expect(await greeting('romeo', 'orchard')).toEqual([]);
    expect((await run(prince, 'delete-motd')).note).toBe('There is no message of the day.');
  });

  test('it outlives a restart, and the account of whoever wrote it', async () => {
    await world.account('friar');
    const friar = await world.connect('friar', 'cell');
    await run(friar, 'set-motd', { motd: 'No duels.' });
    await run(prince, 'delete-user', { accountjids: 'friar@localhost' });
    const { store } = world;
    world = new InProcess({ store, config: { admins: ['prince@localhost', 'friar@localhost'] } });
    expect(await greeting('romeo', 'orchard')).toEqual(['No duels.']);
  });
});

test('a form that was asked for is open to its administrator alone (XEP-0050 §3.3)', async () => {
  await world.account('friar');
  const friar = await world.connect('friar', 'cell');
  const node = `${NS.admin}#add-user`;
  const { session } = await step(prince, node, '');
  expect((await step(friar, node, `sessionid="${session}" action="cancel"`)).status).toBe(
    'not-allowed session-expired',
  );
});
