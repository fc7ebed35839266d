/** An account that is removed is gone everywhere: for itself, for others, and for whoever takes its name.
 *  XEP-0077 §3.2. Not here: its rooms (test/src/core/modules/rooms/forget.test.ts). @module */
import type { Element } from 'ltx';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import { register } from '../../../../src/core/modules/features/register.ts';
import { standardFeatures } from '../../../../src/core/modules/features/all.ts';
import type { Removal } from '../../../../src/core/kernel/observer.ts';
import type { Store } from '../../../../src/core/store/store.ts';
import { memoryStore } from '../../../../src/stores/memory/memory.ts';
import { InProcess } from '../../../support/world/in-process.ts';
import type { Client } from '../../../support/world/world.ts';

const tybaltJid = 'tybalt@localhost' as BareJid;
const remove = { type: 'account.removing', account: tybaltJid } as const;
const message = (to: string, id: string): string =>
  `<message to="${to}" type="chat" id="${id}"><body>${id}</body></message>`;
const roster = '<iq id="r" type="get"><query xmlns="jabber:iq:roster"/></iq>';

let world: InProcess;
let removals: Removal[];
let tybalt: Client;
let juliet: Client;

beforeEach(async () => {
  world = new InProcess({ features: [...standardFeatures, register()] });
  removals = [];
  world.core.observe({ onRemoval: (removal) => removals.push(removal) });
  for (const name of ['juliet', 'tybalt', 'romeo']) await world.account(name);
  tybalt = await world.connect('tybalt', 'street');
  juliet = await world.connect('juliet', 'balcony');
});
afterEach(() => world.dispose());

/** All that has come for a client, in few words. */
async function heard(client: Client): Promise<string[]> {
  const all: string[] = [];
  for (;;) {
    const next = await client.next().catch(() => undefined);
    if (next === undefined) return all;
    all.push(next === 'closed' ? next : wordsOf(next));
  }
}

function wordsOf(stanza: Element): string {
  if (stanza.name === 'stream:error') return `error ${stanza.getChildElements()[0]?.name}`;
  const item = stanza.getChild('query')?.getChild('item');
  if (item !== undefined && stanza.attrs.type === 'set') return `push ${item.attrs.jid} ${item.attrs.subscription}`;
  return [stanza.name, stanza.attrs.id ?? stanza.attrs.from, stanza.attrs.type].filter(Boolean).join(' ');
}

async function befriend(): Promise<void> {
  for (const each of [juliet, tybalt]) each.send(`${roster}<presence/>`);
  await world.settle();
  for (const [one, other] of [
    [juliet, 'tybalt'],
    [tybalt, 'juliet'],
  ] as const)
    one.send(
      `<presence to="${other}@localhost" type="subscribed"/><presence to="${other}@localhost" type="subscribe"/>`,
    );
  await world.settle();
  await heard(juliet);
  await heard(tybalt);
}

/** Somebody who has sent Tybalt's password, and waits for the outcome. */
async function loggingIn(): Promise<Client> {
  const late = world.client(world.open(), 'late');
  late.send(
    '<stream:stream xmlns="jabber:client" '
      + 'xmlns:stream="http://etherx.jabber.org/streams" to="localhost" version="1.0">',
  );
  await late.next();
  world.isHashingHeld = true;
  late.send(`<auth xmlns="urn:ietf:params:xml:ns:xmpp-sasl" mechanism="PLAIN">${btoa('\0tybalt\0secret')}</auth>`);
  return late;
}

/** Removes Tybalt, and lets somebody else have his name. */
async function succeeded(resource = 'street'): Promise<Client> {
  world.feed(remove);
  await world.settle();
  expect(removals).toEqual([{ account: tybaltJid, outcome: 'removed' }]);
  await heard(juliet);
  await world.account('tybalt');
  return await world.connect('tybalt', resource);
}

describe('a removed account', () => {
  test('hears not-authorized in every session, and its contacts hear that it is gone and that both subscriptions are (RFC 6121 §3.2, §3.3)', async () => {
    await befriend();
    const phone = await world.connect('tybalt', 'phone');
    world.feed(remove);
    await world.settle();
    for (const client of [tybalt, phone])
      expect((await heard(client)).slice(-2)).toEqual(['error not-authorized', 'closed']);
    expect(await heard(juliet)).toEqual([
      'presence tybalt@localhost/street unavailable',
      'presence tybalt@localhost unsubscribe',
      'push tybalt@localhost to',
      'presence tybalt@localhost unsubscribed',
      'push tybalt@localhost none',
      // She had approved him beforehand, and has not any more.
      'push tybalt@localhost none',
    ]);
    expect(await world.store.perform({ op: 'account.read', account: tybaltJid })).toMatchObject({ exists: false });
  });

  test('by its own user is the same, and the answer comes first (XEP-0077 §3.2)', async () => {
    await befriend();
    const phone = await world.connect('tybalt', 'phone');
    tybalt.send('<iq id="leave" type="set"><query xmlns="jabber:iq:register"><remove/></query></iq>');
    await world.settle();
    expect((await heard(tybalt)).slice(-4)).toEqual([
      'iq leave result',
      'presence tybalt@localhost/street unavailable',
      'error not-authorized',
      'closed',
    ]);
    expect((await heard(phone)).slice(-2)).toEqual(['error not-authorized', 'closed']);
    expect((await heard(juliet)).filter((each) => each.endsWith('unavailable'))).toEqual([
      'presence tybalt@localhost/street unavailable',
    ]);
    expect(removals).toEqual([{ account: tybaltJid, outcome: 'removed' }]);
  });

  test('leaves nothing in memory but what says for a while that it is gone', async () => {
    await befriend();
    juliet.close();
    world.feed(remove);
    await world.settle();
    const [timer = ''] = [...world.timers.keys()].filter((name) => name.startsWith('departed'));
    world.fire(timer);
    expect(world.core.census()).toMatchObject({ accounts: 0, resources: 0, requests: 0 });
    expect([...world.timers.keys()].filter((name) => name.startsWith('departed'))).toEqual([]);
  });

  test('that there is none of is said to be unknown, and one that two operators remove is removed for both', async () => {
    world.feed({ type: 'account.removing', account: 'nobody@localhost' as BareJid });
    await world.settle();
    world.feed(remove);
    world.feed(remove);
    await world.settle();
    expect(removals.map(({ outcome }) => outcome)).toEqual(['unknown', 'removed']);
  });

  test('whose removal the store can not carry out stays locked, and can be removed again', async () => {
    const { perform } = world.store;
    let isFull = true;
    world.store.perform = (request) =>
      isFull && request.op === 'account.remove'
        ? Promise.reject(new Error('the disk is full'))
        : (perform.call(world.store, request) as never);
    world.feed(remove);
    await world.settle();
    await expect(world.connect('tybalt', 'again')).rejects.toThrow('could not bind');
    isFull = false;
    world.feed(remove);
    await world.settle();
    expect(removals.map(({ outcome }) => outcome)).toEqual(['failed', 'removed']);
  });
});

describe('while an account is being removed', () => {
  test('who logs in is refused, also when the password was looked at before (RFC 6120 §6.5.10)', async () => {
    const late = await loggingIn();
    world.feed(remove);
    await world.settle();
    expect(removals).toHaveLength(1);
    await world.releaseStore();
    expect(await heard(late)).toEqual(['failure']);
  });

  test('who writes to it is told that there is nobody (RFC 6121 §8.5.1)', async () => {
    world.heldAccount = tybaltJid;
    world.feed(remove);
    await world.settle();
    juliet.send(message('tybalt@localhost', 'a'));
    await world.releaseStore();
    juliet.send(message('tybalt@localhost', 'b'));
    expect(await heard(juliet)).toEqual(['message a error', 'message b error']);
  });
});

describe('whoever takes the name next', () => {
  test('does not get the password that the one before was about to have', async () => {
    world.isHashingHeld = true;
    tybalt.send(
      '<iq id="p" type="set"><query xmlns="jabber:iq:register">'
        + '<username>tybalt</username><password>mine for ever</password></query></iq>',
    );
    await new Promise((resolve) => setImmediate(resolve));
    world.isHashingHeld = false;
    world.feed(remove);
    await new Promise((resolve) => setImmediate(resolve));
    const theirs = { salt: 'theirs', iterations: 1, storedKey: '', serverKey: '' };
    const credentials = { 'SCRAM-SHA-1': theirs, 'SCRAM-SHA-256': theirs };
    await world.store.perform({ op: 'account.create', account: tybaltJid, credentials });
    await world.releaseStore();
    expect(await world.store.perform({ op: 'credentials.read', account: tybaltJid })).toEqual(credentials);
  });

  test('is not approved because the one before was, beforehand and without knowing it (RFC 6121 §3.4)', async () => {
    juliet.send(`${roster}<presence/><presence to="tybalt@localhost" type="subscribed"/>`);
    const next = await succeeded();
    next.send('<presence/><presence to="juliet@localhost" type="subscribe"/>');
    expect(await heard(next)).toEqual([`presence ${next.jid}`]);
    expect(await heard(juliet)).toEqual(['presence tybalt@localhost subscribe']);
  });

  test('hears nothing of those who had told the one before of themselves, and may ask them nothing (RFC 6121 §4.6)', async () => {
    juliet.send('<presence to="tybalt@localhost"/><presence to="tybalt@localhost/street"/>');
    const next = await succeeded();
    next.send('<presence/><iq id="v" type="get" to="juliet@localhost/balcony"><query xmlns="jabber:iq:version"/></iq>');
    await world.settle();
    juliet.close();
    expect(await heard(next)).toEqual([`presence ${next.jid}`, 'iq v error']);
  });

  test('does not get the answer to what the one before had asked, nor what was for its full JID', async () => {
    juliet.send('<presence to="tybalt@localhost/street"/>');
    tybalt.send('<iq id="v" type="get" to="juliet@localhost/balcony"><query xmlns="jabber:iq:version"/></iq>');
    const next = await succeeded('street');
    juliet.send(
      '<iq id="v" type="result" to="tybalt@localhost/street"/>'
        + '<message to="tybalt@localhost/street" type="error" id="m"/>',
    );
    expect(await heard(next)).toEqual([]);
  });

  test('does not get what was kept, or held back, for the one before', async () => {
    tybalt.close();
    juliet.send(message('tybalt@localhost', 'stored'));
    await world.settle();
    tybalt = await world.connect('tybalt', 'street');
    world.isStoreHeld = true;
    tybalt.send('<presence/>');
    juliet.send(message('tybalt@localhost', 'held'));
    await world.releaseStore();
    const next = await succeeded();
    next.send('<presence/>');
    expect(await heard(next)).toEqual([`presence ${next.jid}`]);
  });

  test('is in no roster what the one before was, though somebody was at work on it', async () => {
    await befriend();
    world.heldAccount = tybaltJid;
    juliet.send('<presence to="tybalt@localhost" type="unsubscribed"/>');
    await world.settle();
    world.heldAccount = undefined;
    const next = await succeeded();
    await world.releaseStore();
    next.send(roster);
    expect(await heard(next)).toEqual(['iq r result']);
    expect((await world.store.perform({ op: 'roster.read', account: tybaltJid })).records).toEqual([]);
  });
});

describe('another password', () => {
  const change =
    '<iq id="p" type="set"><query xmlns="jabber:iq:register">'
    + '<username>tybalt</username><password>another</password></query></iq>';

  test('that a user chooses ends its other sessions, and not the one that has chosen it (XEP-0077 §3.3)', async () => {
    const phone = await world.connect('tybalt', 'phone');
    tybalt.send(change);
    expect(await heard(tybalt)).toEqual(['iq p result']);
    expect(await heard(phone)).toEqual(['error reset', 'closed']);
  });

  test('that the operator gives ends every session, and a log-in with the old one that is under way (RFC 6120 §4.9.3.16)', async () => {
    const late = await loggingIn();
    world.feed({ type: 'password.changed', account: tybaltJid });
    await world.releaseStore();
    expect(await heard(late)).toEqual(['failure']);
    expect(await heard(tybalt)).toEqual(['error reset', 'closed']);
    world.isHashingHeld = false;
    expect((await world.connect('tybalt', 'new')).jid).toBe('tybalt@localhost/new');
    expect(await heard(juliet)).toEqual([]);
  });
});

/** A store that takes its time, and a different one for each request; those of one account keep their order. */
function slowStore(random: () => number): Store {
  const inner = memoryStore();
  const last = new Map<string, Promise<unknown>>();
  return {
    close: () => inner.close(),
    perform(request) {
      const account = 'account' in request ? String(request.account) : '';
      const reply = (last.get(account) ?? Promise.resolve())
        .catch(() => {})
        .then(async () => {
          for (let turns = Math.floor(6 * random()); turns > 0; turns -= 1)
            await new Promise((resolve) => setImmediate(resolve));
          return inner.perform(request);
        });
      last.set(account, reply);
      return reply;
    },
  };
}

test('friends who are removed together are all gone, whoever comes first', async () => {
  for (let seed = 1; seed <= 30; seed += 1) {
    let state = seed;
    await world.dispose();
    // Park and Miller.
    world = new InProcess({ store: slowStore(() => (state = (state * 48_271) % 2_147_483_647) / 2_147_483_647) });
    const outcomes: string[] = [];
    world.core.observe({ onRemoval: ({ outcome }) => outcomes.push(outcome) });
    const names = ['juliet', 'romeo', 'nurse', 'tybalt'];
    for (const name of names) await world.account(name);
    const clients = await Promise.all(names.map((name) => world.connect(name, 'r')));
    for (const type of ['subscribed', 'subscribe']) {
      for (const client of clients)
        for (const name of names)
          if (!client.jid.startsWith(name)) client.send(`<presence to="${name}@localhost" type="${type}"/>`);
      await world.settle();
    }
    for (const name of names) world.feed({ type: 'account.removing', account: `${name}@localhost` as BareJid });
    await world.settle();
    expect([seed, outcomes, await world.store.perform({ op: 'account.list', domain: 'localhost' })]).toEqual([
      seed,
      names.map(() => 'removed'),
      [],
    ]);
  }
});
