/** What users publish for themselves and for contacts, by slixmpp. Where it is not installed the tests are skipped,
 *  with the reason in their title; where WAYSTATE_REQUIRE_ALL is set, as in CI, that is a failure. Not here: clients
 *  with windows (family.full.test.ts), each case of the protocol (test/src/core/modules/pubsub). @module */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { reasonOf, slixmpp } from './claims.ts';
import { startClient } from './client.ts';
import type { Client } from './client.ts';
import { password, startServer } from './server.ts';
import type { TestServer } from './server.ts';

const lacks = spawnSync('/usr/bin/python3', ['-c', 'import slixmpp']).status === 0 ? undefined : 'python3-slixmpp';
if (lacks !== undefined) console.warn(`Not tested, because it is not installed: ${lacks} (apt-get install)`);

test.runIf(process.env['WAYSTATE_REQUIRE_ALL'])('the client is installed (WAYSTATE_REQUIRE_ALL)', () => {
  expect(lacks).toBeUndefined();
});

const [romeo, juliet] = ['romeo@localhost', 'juliet@localhost'];

describe.skipIf(lacks)(`slixmpp${reasonOf(lacks)}`, () => {
  let server: TestServer;
  let his: Client;
  let hers: Client;

  beforeAll(async () => {
    server = await startServer(['romeo', 'juliet']);
    const logIn = async (username: string): Promise<Client> => {
      const client = startClient(slixmpp, server.trust);
      await client.connect({ service: server.services.tls, username, password, resource: 'phone' });
      return client;
    };
    [his, hers] = await Promise.all([logIn('romeo'), logIn('juliet')]);
  });
  afterAll(async () => {
    await Promise.all([his?.end(), hers?.end()]);
    expect(await server.stop()).toEqual({ code: 0, complaints: [] });
  });

  test('publishes for contacts, and for everybody once it has changed the options of the node (XEP-0060 §7.1.5)', async () => {
    expect(
      await his.publish('urn:example:mood', 'current', 'in love', { access_model: 'presence', persist_items: 'true' }),
    ).toBe(false);
    await expect(hers.read(romeo, 'urn:example:mood')).rejects.toThrow('not-authorized');
    expect(
      await his.publish('urn:example:mood', 'current', 'in love again', {
        access_model: 'open',
        persist_items: 'true',
      }),
    ).toBe(true);
    expect(await hers.read(romeo, 'urn:example:mood')).toEqual(['in love again']);
  });

  test('hears of what a contact has published, and publishes (XEP-0163 §4.3)', async () => {
    await hers.hear('urn:example:mood');
    // Who has asked for the roster is told of approvals (RFC 6121 §3.1.6).
    await Promise.all([his, hers].map((client) => client.roster()));
    await Promise.all([his.presence(), hers.presence()]);
    const both = [
      [his, juliet],
      [hers, romeo],
    ] as const;
    for (const [one, other] of both) await one.presence('subscribe', other);
    for (const [one, other] of both) {
      await one.see({ kind: 'presence', type: 'subscribe' });
      await one.presence('subscribed', other);
    }
    for (const [one] of both) await one.see({ kind: 'presence', type: 'subscribed' });
    await his.publish('urn:example:mood', 'current', 'banished', {});
    expect(await hers.see({ kind: 'event', body: 'banished' })).toEqual({
      kind: 'event',
      from: romeo,
      node: 'urn:example:mood',
      id: 'current',
      body: 'banished',
    });
  });

  test('has the same bookmarks wherever it keeps them (XEP-0048, XEP-0049, XEP-0402)', async () => {
    expect([await his.bookmarks('xep_0049'), await his.bookmarks('xep_0223')]).toEqual([[], []]);
    await his.bookmark('xep_0049', 'hall@rooms.localhost');
    await his.bookmark('xep_0223', 'vault@rooms.localhost');
    const rooms = ['hall@rooms.localhost', 'vault@rooms.localhost'];
    expect([await his.bookmarks('xep_0049'), await his.bookmarks('xep_0223')]).toEqual([rooms, rooms]);
  });

  test.each([
    ['xep_0084', 'xep_0153'],
    ['xep_0153', 'xep_0084'],
  ] as const)(
    'shows a picture by %s, and a contact finds it by %s, once its presence has told (XEP-0398)',
    async (one, other) => {
      const picture = Buffer.from(`a picture by ${one}`);
      await his.showPicture(one, picture.toString('base64'));
      await hers.see({
        kind: 'presence',
        from: `${romeo}/phone`,
        picture: createHash('sha1').update(picture).digest('hex'),
      });
      for (const place of [one, other]) expect(await hers.pictureOf(place, romeo)).toBe(picture.toString('base64'));
    },
  );
});
