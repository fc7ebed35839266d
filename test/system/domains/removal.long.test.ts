/** The end of an account, and of a guest, at the other domains; and a domain that a plugin serves. @module */
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { waystate } from '../../src/cli/command-line.ts';
import { nameAt, patience } from '../../src/cluster/workers/serving.ts';
import { withPostgres } from '../../src/stores/postgres/suite.ts';
import type { Connection } from '../../support/world/connection.ts';
import { chat, club, guests, main, next, request, type Hosted, type Settings } from './hosted.ts';
import { command, hostedForTest, outputOf } from './operator.ts';
import { answerTo, bob, bobsRights, grantToBob, juliet, noRights, room, someRights } from './rights.ts';

const timeout = 180_000;
const muc = 'http://jabber.org/protocol/muc';

/** A service whose `forget` fails while the file `hold` exists. */
const agent = `import { existsSync, writeFileSync } from 'node:fs';
  export const extensions = [{ name: 'agent', service: (host) => ({
    domain: 'agent.${main}',
    receive: (stanza, from) => host.submit(Object.assign(stanza, { attrs: { ...stanza.attrs, from: stanza.attrs.to, to: from.full } })),
    async forget() {
      if (!existsSync('hold')) return;
      writeFileSync('held', '');
      throw new Error('held');
    },
  }) }];`;

/** Nobody can register the name of a removed account. */
const giveToBob = (server: Hosted): Promise<string> => outputOf(command(server, 'account', 'add', bob));

async function inheritsNothing(settings: Settings): Promise<void> {
  const server = await hostedForTest(settings);
  await server.register(juliet);
  const ways = [
    () => outputOf(command(server, 'account', 'remove', bob, '--yes')).then(() => giveToBob(server)),
    async () => {
      await server.process.stop();
      await outputOf(command(server, 'account', 'remove', bob, '--yes'));
      await giveToBob(server);
      await server.start(settings);
    },
  ];
  await server.register(bob);
  for (const removeAndAdd of ways) {
    const occupantId = await grantToBob(server);
    expect(await bobsRights(server, occupantId)).toEqual(someRights);
    await removeAndAdd();
    expect(await bobsRights(server, occupantId)).toEqual(noRights);
  }
  expect(server.complaints).toEqual([]);
}

async function guestOf(server: Hosted): Promise<Connection> {
  const guest = await server.connect(guests);
  await guest.openStream();
  await guest.ask('<auth xmlns="urn:ietf:params:xml:ns:xmpp-sasl" mechanism="ANONYMOUS">=</auth>');
  await guest.openStream();
  await request(guest, 'set', '<bind xmlns="urn:ietf:params:xml:ns:xmpp-bind"/>');
  return guest;
}

describe.for([1, 2])('domains, with workers: %i', { timeout }, (workers) => {
  it('the next account of a name inherits nothing at a sibling, whether the server ran or not', () =>
    inheritsNothing({ workers, resumption: { acrossRestarts: true } }));

  it("a guest's nick ends with her session, also at a crash", async () => {
    const server = await hostedForTest({ workers });
    await server.register(juliet);
    const lobby = `${nameAt(1, 'lobby', `rooms.${main}`)}@rooms.${main}`;
    await outputOf(command(server, 'admin', 'rooms', 'create', lobby));
    const field = (name: string, value: string): string => `<field var="${name}"><value>${value}</value></field>`;
    const form = field('FORM_TYPE', `${muc}#register`) + field('muc#register_roomnick', 'paris');
    const register = async (guest: Connection) =>
      answerTo(
        guest,
        'set',
        `<query xmlns="jabber:iq:register"><x xmlns="jabber:x:data" type="submit">${form}</x></query>`,
        lobby,
      );
    const [first, second] = [await guestOf(server), await guestOf(server)];
    expect([await register(first), await register(second)]).toEqual(['result', 'conflict']);
    first.drop();
    await expect.poll(() => register(second), patience).toBe('result');
    await server.kill();
    const third = await guestOf(await server.start({ workers }));
    await expect.poll(() => register(third), patience).toBe('result');
  });

  it("a plugin's service hears a sibling, and the name stays taken until it has forgotten her", async () => {
    const server = await hostedForTest();
    await server.register(juliet, bob);
    const occupantId = await grantToBob(server);
    await server.process.stop();
    const settings = {
      workers,
      plugins: [`./${server.write('agent.mjs', agent)}`],
      domains: { [club]: { siblingServices: [`agent.${main}`] } },
    };
    const writer = await (await server.start(settings)).logIn(bob);
    writer.send(chat(`agent.${main}`, 'echo'));
    expect((await next(writer, 'echo')).attrs).toMatchObject({ type: 'chat', from: `agent.${main}` });

    server.write('hold', '');
    expect((await command(server, 'account', 'remove', bob, '--yes')).code).toBe(1);
    expect(existsSync(join(server.folder, 'held'))).toBe(true);
    const item = `<query xmlns="${muc}#admin"><item jid="${bob}" affiliation="admin"/></query>`;
    expect(await answerTo(await server.logIn(juliet), 'set', item, room)).toBe('conflict');
    const isFree = async () =>
      (await (await server.connect(club)).register(bob.split('@')[0] ?? '', 'secret')).attrs['type'];
    expect(await isFree()).toBe('error');
    await server.kill();
    rmSync(join(server.folder, 'hold'));
    await server.start(settings);
    await expect.poll(() => outputOf(command(server, 'account', 'list', '--domain', club)), patience).toBe('');
    await giveToBob(server);
    expect(await bobsRights(server, occupantId)).toEqual(noRights);
  });
});

withPostgres('domains: a removal with a database for each', (cluster) => {
  it('leaves nothing to inherit', { timeout }, async () => {
    const store = async (name: string) => ({ store: await cluster.database(`removal_${name}`) });
    const domains = { [club]: await store('club'), [guests]: await store('guests') };
    await inheritsNothing({ ...(await store('main')), domains });
  });
});

describe('domains: a removal', { timeout }, () => {
  it('reaches a sibling that denies the domain', async () => {
    const server = await hostedForTest();
    await server.register(juliet, bob);
    const occupantId = await grantToBob(server);
    await server.process.stop();
    await server.start({ s2s: { enabled: false, deny: [club] }, domains: { [club]: { s2s: { deny: [] } } } });
    await outputOf(command(server, 'account', 'remove', bob, '--yes'));
    await server.process.stop();
    await giveToBob(await server.start());
    expect(await bobsRights(server, occupantId)).toEqual(noRights);
  });

  it("finds the siblings from the domain's own folder, and is left to the next start if it can't open one", async () => {
    const server = await hostedForTest();
    await server.register(juliet, bob);
    const occupantId = await grantToBob(server);
    await server.process.stop();
    const remove = () =>
      waystate(['account', 'remove', bob, '--yes', '--data', join(server.folder, 'data/domains', club)]);
    server.write(`data/domains/${guests}/waystate.db`, 'damaged'.repeat(1_000));
    expect(await remove()).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('disabled, but not removed') as string,
    });
    expect((await command(server, 'account', 'add', bob)).code).toBe(1);
    rmSync(join(server.folder, 'data/domains', guests), { recursive: true });
    await outputOf(remove());
    await giveToBob(await server.start());
    expect(await bobsRights(server, occupantId)).toEqual(noRights);
  });
});
