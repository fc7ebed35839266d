/** Somebody with several clients has one history on all of them, by copies and by the archive. Not here: archives of
 *  desktop clients (archive.full.test.ts), what else a client does (claims.ts). @module */
import { spawnSync } from 'node:child_process';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { reasonOf, referenceProgram, slixmpp } from './claims.ts';
import { startClient } from './client.ts';
import type { Client, Sight } from './client.ts';
import { password, startServer } from './server.ts';
import type { TestServer } from './server.ts';

// That it is installed is claimed in debian.long.test.ts.
const lacks = spawnSync('/usr/bin/python3', ['-c', 'import slixmpp']).status !== 0 ? 'python3-slixmpp' : undefined;
const rows = [
  { title: '@xmpp/client', command: referenceProgram, lacks: undefined },
  { title: `slixmpp${reasonOf(lacks)}`, command: slixmpp, lacks },
];

const romeo = 'romeo@localhost';
const juliet = 'juliet@localhost';
const room = 'verona@rooms.localhost';

/** A client, and the name that it has got. */
interface Device {
  readonly client: Client;
  readonly jid: string;
}

const bodiesOf = (messages: readonly { readonly body?: string }[]): readonly (string | undefined)[] =>
  messages.map(({ body }) => body);
const numbered = (text: string, count: number): readonly string[] =>
  Array.from({ length: count }, (_, index) => `${text}, ${index + 1}`);

describe.each(rows.map((row) => [row.title, row] as const))('%s', (_title, { command, lacks }) => {
  describe.skipIf(lacks)('on several devices', () => {
    /** All that Romeo and Juliet have said to each other. */
    const said: string[] = [];
    const started: Client[] = [];
    let server: TestServer;
    let hers: Client;

    const open = async (program: readonly string[], username: string, resource: string): Promise<Device> => {
      const client = startClient(program, server.trust);
      started.push(client);
      const { jid } = await client.connect({ service: server.services.starttls, username, password, resource });
      return { client, jid };
    };
    const say = async (who: Client, to: string, ...bodies: readonly string[]): Promise<void> => {
      said.push(...bodies);
      for (const body of bodies) await who.message(to, body);
    };

    beforeAll(async () => {
      server = await startServer(['romeo', 'juliet']);
      hers = (await open(referenceProgram, 'juliet', 'balcony')).client;
    });
    afterAll(async () => {
      await Promise.all(started.map((client) => client.end()));
      expect(await server.stop()).toEqual({ code: 0, complaints: [] });
    });

    test('each hears once what the other sends and receives, under the id that the archive has for it (XEP-0280 §6, §7, XEP-0313 §3.5)', async () => {
      const [phone, tablet] = await Promise.all([open(command, 'romeo', 'phone'), open(command, 'romeo', 'tablet')]);
      const both = [phone.client, tablet.client];
      for (const client of both) {
        await client.enableCopies();
        await client.presence();
      }
      const heard: Sight[] = [];
      // How the phone and the tablet hear of each; a message to the bare JID goes to one of them or to both.
      for (const { who, to, body, ways } of [
        { who: hers, to: phone.jid, body: 'to the phone', ways: ['itself', 'received'] },
        { who: phone.client, to: juliet, body: 'from the phone', ways: [undefined, 'sent'] },
        { who: hers, to: romeo, body: 'to all' },
        { who: tablet.client, to: juliet, body: 'from the tablet', ways: ['sent', undefined] },
      ]) {
        await say(who, to, body);
        // Whatever else one hears of it would come before the next.
        const sights = await Promise.all(
          both.map((client) => (client === who ? undefined : client.see({ kind: 'message' }))),
        );
        expect(sights.map((sight) => sight?.body)).toEqual(both.map((client) => (client === who ? undefined : body)));
        if (ways !== undefined) expect(sights.map((sight) => sight && (sight.copy ?? 'itself'))).toEqual(ways);
        heard.push(...sights.filter((sight) => sight !== undefined));
      }
      const archived = await tablet.client.history();
      expect(bodiesOf(archived)).toEqual(said);
      expect(heard.filter(({ id, body }) => archived.find((each) => each.id === id)?.body !== body)).toEqual([]);
      await Promise.all(both.map((client) => client.disconnect()));
    });

    test('one that comes later and asks the archive first has everything from there, in order, and nothing once more (XEP-0313 §7)', async () => {
      await say(hers, romeo, ...numbered('while all are away', 12));
      const { client } = await open(command, 'romeo', 'laptop');
      expect(bodiesOf(await client.history())).toEqual(said);
      await client.presence();
      await say(hers, romeo, 'after that');
      expect(await client.see({ kind: 'message' })).toMatchObject({ body: 'after that' });
      await client.disconnect();
    });

    test('one that shows its presence first is told what has waited, under the ids that the archive has, too (XEP-0313 §7)', async () => {
      const waiting = numbered('while all are away again', 12);
      await say(hers, romeo, ...waiting);
      const { client } = await open(command, 'romeo', 'desktop');
      await client.presence();
      const told: Sight[] = [];
      while (told.length < waiting.length) told.push(await client.see({ kind: 'message' }));
      expect(bodiesOf(told)).toEqual(waiting);
      const archived = await client.history();
      expect(bodiesOf(archived)).toEqual(said);
      expect(archived.slice(-waiting.length).map(({ id }) => id)).toEqual(told.map(({ id }) => id));
      await client.disconnect();
    });

    test('after a restart of the server the archive of a room has what was said there, under the ids that were heard (XEP-0313 §6.1.2)', async () => {
      const { client } = await open(command, 'romeo', 'phone');
      await client.enter(room, 'romeo');
      await client.keep(room);
      await hers.enter(room, 'juliet');
      const heard: Sight[] = [];
      for (const [who, body] of [
        [client, 'It is the lark.'],
        [hers, 'It was the nightingale.'],
        [client, 'Look, love.'],
      ] as const) {
        await who.say(room, body);
        heard.push(await client.see({ kind: 'message', body }));
      }
      await Promise.all(started.map((each) => each.end()));
      await server.restart();
      const { client: later } = await open(command, 'romeo', 'phone');
      expect(await later.history(room)).toEqual(heard.map(({ id, from, body }) => ({ id, from, body })));
      await later.enter(room, 'romeo');
      for (const { id, body } of heard) expect(await later.see({ kind: 'message' })).toMatchObject({ id, body });
    });
  });
});
