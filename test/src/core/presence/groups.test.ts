/** Members of a group see each other without asking, beside what they have agreed themselves. RFC 6121 §2, §3, THEOREMS
 *  T5, T6. @module */
import type { Element } from 'ltx';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { standardFeatures } from '../../../../src/core/modules/features/all.ts';
import { register } from '../../../../src/core/modules/features/register.ts';
import type { Groups } from '../../../../src/core/state/groups.ts';
import { parseBare } from '../../../../src/core/stanzas/jid.ts';
import { NS } from '../../../../src/core/xml/namespaces.ts';
import { InProcess } from '../../../support/world/in-process.ts';
import type { Client } from '../../../support/world/world.ts';
import { all, ask } from '../modules/pubsub/asking.ts';

const family = ['juliet@localhost', 'nurse@localhost', 'nobody@localhost'];

let world: InProcess;
let juliet: Client;
let nurse: Client;

beforeEach(async () => {
  world = new InProcess({ features: [...standardFeatures, register()] });
  for (const name of ['juliet', 'nurse', 'romeo']) await world.account(name);
});
afterEach(() => world.dispose());

const regroup = async (groups?: Groups): Promise<void> => {
  world.feed({ type: 'groups.changed', ...(groups && { groups }) });
  await world.settle();
};

const itemOf = ({ attrs }: Element, item: Element): string =>
  [
    item.attrs.jid,
    item.attrs.name,
    item.attrs.subscription,
    ...item.getChildren('group').map((group) => group.getText()),
    attrs.ver === '' ? 'incomplete' : undefined,
  ]
    .filter(Boolean)
    .join(' ');
/** What a client hears, in few words: roster pushes and presence. */
const wordsOf = (stanza: Element): string => {
  const query = stanza.getChild('query', NS.roster);
  return query === undefined
    ? `${stanza.attrs.from} ${stanza.attrs.type ?? 'available'}`
    : query
        .getChildren('item')
        .map((item) => itemOf(query, item))
        .join('; ');
};
const hears = async (client: Client): Promise<string[]> => (await all(client)).map(wordsOf);

async function rosterOf(
  client: Client,
  ver?: string,
): Promise<{ readonly items: string[]; readonly ver: string | undefined }> {
  const { answer } = await ask(
    client,
    'get',
    `<query xmlns="${NS.roster}"${ver === undefined ? '' : ` ver="${ver}"`}/>`,
  );
  const query = answer.getChild('query');
  return {
    items: query
      ?.getChildren('item')
      .map((item) => itemOf(query, item))
      .sort() ?? ['unchanged'],
    ver: query?.attrs.ver,
  };
}

/** Comes online as clients do. */
async function comeOnline(name: string, resource: string): Promise<Client> {
  const client = await world.connect(name, resource);
  await rosterOf(client);
  client.send('<presence/>');
  await world.settle();
  return client;
}

async function both(): Promise<void> {
  juliet = await comeOnline('juliet', 'balcony');
  nurse = await comeOnline('nurse', 'hall');
  await Promise.all([all(juliet), all(nurse)]);
}

describe('members', () => {
  test('have each other in a group of that name, and see each other from the beginning; who has no account is not there', async () => {
    await regroup({ Capulets: family });
    juliet = await comeOnline('juliet', 'balcony');
    expect((await rosterOf(juliet)).items).toEqual(['nurse@localhost both Capulets']);
    await all(juliet);
    nurse = await comeOnline('nurse', 'hall');
    expect(await hears(juliet)).toEqual(['nurse@localhost/hall available']);
    expect(await hears(nurse)).toEqual(['nurse@localhost/hall available', 'juliet@localhost/balcony available']);
  });

  test('who come to be some while they are online see each other at once, in one step; others hear nothing', async () => {
    await both();
    const romeo = await comeOnline('romeo', 'orchard');
    await all(romeo);
    await regroup({ Capulets: family });
    expect((await hears(juliet)).sort()).toEqual(['nurse@localhost both Capulets', 'nurse@localhost/hall available']);
    expect((await hears(nurse)).sort()).toEqual([
      'juliet@localhost both Capulets',
      'juliet@localhost/balcony available',
    ]);
    expect(await hears(romeo)).toEqual([]);
  });

  test('who are none any more are told unavailable, once, also when they leave after that (THEOREMS T6)', async () => {
    await regroup({ Capulets: family });
    await both();
    await regroup({});
    expect((await hears(juliet)).sort()).toEqual(['nurse@localhost remove', 'nurse@localhost/hall unavailable']);
    expect((await hears(nurse)).sort()).toEqual(['juliet@localhost remove', 'juliet@localhost/balcony unavailable']);
    juliet.close();
    expect(await hears(nurse)).toEqual([]);
  });

  test('who go from one group to another stay online for each other', async () => {
    await regroup({ Capulets: family });
    await both();
    await regroup({ Verona: ['@all'], Capulets: family });
    expect((await hears(juliet)).sort()).toEqual([
      'nurse@localhost both Verona Capulets incomplete',
      'romeo@localhost both Verona',
    ]);
    await regroup({ Verona: ['@all'] });
    expect(await hears(juliet)).toEqual(['nurse@localhost both Verona']);
  });
});

describe('display names', () => {
  const name = async (nurse?: string): Promise<void> => {
    const names = { ...(nurse !== undefined && { 'nurse@localhost': nurse }), 'romeo@localhost': 'Romeo' };
    world.feed({ type: 'groups.changed', groups: { Capulets: family }, names });
    await world.settle();
  };
  const rename = async (to: string): Promise<void> => {
    const item = `<item jid="nurse@localhost" name="${to}"><group>Capulets</group></item>`;
    await ask(juliet, 'set', `<query xmlns="${NS.roster}">${item}</query>`);
    await all(juliet);
  };

  test('a new name is pushed without presence, changes the version, and outlasts a change of accounts', async () => {
    await name('Angelica');
    await both();
    const { items, ver } = await rosterOf(juliet);
    expect(items).toEqual(['nurse@localhost Angelica both Capulets']);
    await name('Angie');
    expect([await hears(juliet), await hears(nurse)]).toEqual([['nurse@localhost Angie both Capulets'], []]);
    await regroup();
    expect((await rosterOf(juliet, ver)).items).toEqual(['nurse@localhost Angie both Capulets']);
    await name();
    expect(await hears(juliet)).toEqual(['nurse@localhost both Capulets']);
  });

  test("a name that a client only sends back follows the server's, and one that the user gives stays", async () => {
    await name('Angelica');
    await both();
    await rename('Angelica');
    await name('Angie');
    expect(await hears(juliet)).toEqual(['nurse@localhost Angie both Capulets']);
    await rename('Nanny');
    await name('Angelica');
    expect((await rosterOf(juliet)).items).toEqual(['nurse@localhost Nanny both Capulets']);
  });
});

describe("a user's own contacts", () => {
  const befriend = async (): Promise<void> => {
    for (const [one, other] of [
      [juliet, 'nurse'],
      [nurse, 'juliet'],
    ] as const)
      one.send(
        `<presence to="${other}@localhost" type="subscribed"/><presence to="${other}@localhost" type="subscribe"/>`,
      );
    await world.settle();
    await Promise.all([all(juliet), all(nurse)]);
  };

  test('who share a group as well keep seeing each other when it ends', async () => {
    await both();
    await befriend();
    await regroup({ Capulets: family });
    expect([await hears(juliet), await hears(nurse)]).toEqual([
      ['nurse@localhost both Capulets'],
      ['juliet@localhost both Capulets'],
    ]);
    await regroup({});
    expect([await hears(juliet), await hears(nurse)]).toEqual([['nurse@localhost both'], ['juliet@localhost both']]);
  });

  test("a name and groups of the user's own go together with the shared ones, and stay", async () => {
    await regroup({ Capulets: family });
    await both();
    await ask(
      juliet,
      'set',
      `<query xmlns="${NS.roster}"><item jid="nurse@localhost" name="Angelica"><group>Dear</group></item></query>`,
    );
    expect((await rosterOf(juliet)).items).toEqual(['nurse@localhost Angelica both Dear Capulets']);
    expect((await world.store.perform({ op: 'roster.read', account: parseBare('juliet@localhost')! })).records).toEqual(
      [
        {
          jid: 'nurse@localhost',
          name: 'Angelica',
          groups: ['Dear'],
          subscription: 'none',
          approved: false,
          listed: true,
        },
      ],
    );
    await regroup({});
    expect((await hears(juliet)).sort()).toEqual([
      'nurse@localhost Angelica none Dear',
      'nurse@localhost/hall unavailable',
    ]);
  });

  test("a colleague can't be removed, and no subscription with one ended; the client is told how it is", async () => {
    await regroup({ Capulets: family });
    await both();
    expect(
      (
        await ask(
          juliet,
          'set',
          `<query xmlns="${NS.roster}"><item jid="nurse@localhost" subscription="remove"/></query>`,
        )
      ).errors,
    ).toEqual(['not-allowed']);
    for (const type of ['unsubscribe', 'unsubscribed', 'subscribe']) {
      juliet.send(`<presence to="nurse@localhost" type="${type}"/>`);
      expect(await hears(juliet)).toEqual(['nurse@localhost both Capulets']);
    }
    expect(await hears(nurse)).toEqual([]);
  });

  test('a colleague who is blocked sees nothing, and is shown nothing when the group ends (XEP-0191 §3.3)', async () => {
    await regroup({ Capulets: family });
    await both();
    await ask(juliet, 'set', `<block xmlns="${NS.blocking}"><item jid="nurse@localhost"/></block>`);
    expect(await hears(nurse)).toEqual(['juliet@localhost/balcony unavailable']);
    await regroup({});
    expect(await hears(nurse)).toEqual(['juliet@localhost remove']);
  });
});

describe('versions of the roster (RFC 6121 §2.6)', () => {
  test('who was away gets the roster anew when groups have changed, and only then', async () => {
    await regroup({ Capulets: family });
    juliet = await comeOnline('juliet', 'balcony');
    // A roster that was never written has no version to be asked for.
    await ask(juliet, 'set', `<query xmlns="${NS.roster}"><item jid="romeo@localhost"/></query>`);
    const { ver } = await rosterOf(juliet);
    juliet.close();
    await world.settle();
    juliet = await world.connect('juliet', 'balcony');
    expect((await rosterOf(juliet, ver)).items).toEqual(['unchanged']);
    juliet.close();
    await regroup({ Household: family });
    juliet = await world.connect('juliet', 'balcony');
    expect((await rosterOf(juliet, ver)).items).toEqual(['nurse@localhost both Household', 'romeo@localhost none']);
  });

  test('of many pushes only the last one has a version, so that nobody believes to know them all who has lost some', async () => {
    await both();
    await regroup({ Verona: ['@all'] });
    const versions = (await all(juliet)).flatMap((stanza) => stanza.getChild('query')?.attrs.ver ?? []);
    expect(versions).toEqual(['', expect.stringMatching(/^0-[\da-f]{16}$/)]);
    expect((await rosterOf(juliet)).ver).toBe(versions[1]);
  });
});

describe('accounts that come and go', () => {
  const verona = { Verona: ['@all'] };

  test('one that registers is there for everybody at once (XEP-0077 §3.1)', async () => {
    await regroup(verona);
    juliet = await comeOnline('juliet', 'balcony');
    await all(juliet);
    const stranger = world.client(world.open(), 'stranger');
    stranger.send(
      '<stream:stream xmlns="jabber:client" '
        + 'xmlns:stream="http://etherx.jabber.org/streams" to="localhost" version="1.0">',
    );
    stranger.send(
      `<iq type="set" id="r"><query xmlns="${NS.register}">`
        + '<username>paris</username><password>rosemary</password></query></iq>',
    );
    expect(await hears(juliet)).toEqual(['paris@localhost both Verona']);
  });

  test('one that the program has made comes with its first login', async () => {
    await regroup(verona);
    juliet = await comeOnline('juliet', 'balcony');
    await all(juliet);
    await world.account('paris');
    await comeOnline('paris', 'churchyard');
    expect(await hears(juliet)).toEqual(['paris@localhost both Verona', 'paris@localhost/churchyard available']);
  });

  test('one that is removed is gone from every roster, and says goodbye once (XEP-0077 §3.2)', async () => {
    await regroup(verona);
    await both();
    world.feed({ type: 'account.removing', account: parseBare('nurse@localhost')! });
    await world.settle();
    expect((await hears(juliet)).sort()).toEqual(['nurse@localhost remove', 'nurse@localhost/hall unavailable']);
    expect((await rosterOf(juliet)).items).toEqual(['romeo@localhost both Verona']);
  });
});
