/** Smack's `OfflineMessageManager` fetches stored messages without presence. Spec: XEP-0013. Each test goes on where
 *  the one before it has ended. @module */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { reasonOf, referenceProgram } from './claims.ts';
import { startClient } from './client.ts';
import type { Client, Session } from './client.ts';
import { smack, startLibrary } from './libraries/libraries.ts';
import { password, startServer } from './server.ts';
import type { TestServer } from './server.ts';

describe.skipIf(smack.lacks)(`Smack's OfflineMessageManager${reasonOf(smack.lacks)}`, () => {
  const bodies = ['one', 'two', 'three'];
  let server: TestServer;
  let bot: Client;
  let manager: Client;
  let sender: Session;
  const logIn = (): Promise<unknown> =>
    bot.connect({ service: server.services.starttls, username: 'bot', password, defaults: { presence: false } });
  const nodes = async (): Promise<string[]> => (await bot.listStored()).map(({ node }) => node);

  beforeAll(async () => {
    server = await startServer(['bot', 'manager']);
    [bot, manager] = [startLibrary(smack, server), startClient(referenceProgram, server.trust)];
    sender = await manager.connect({ service: server.services.starttls, username: 'manager', password });
  });
  afterAll(async () => {
    await Promise.all([bot.end(), manager.end()]);
    expect(await server.stop()).toEqual({ code: 0, complaints: [] });
  });

  // This login also warms the JVM, so that the next one asks before the server has waited `offline.waitMs`.
  test('finds the feature, and an empty store (§2.1)', async () => {
    await logIn();
    expect([await bot.canRetrieve(), await bot.countStored(), await nodes()]).toEqual([true, 0, []]);
    await bot.disconnect();
  });

  test('counts and lists the messages, and is sent none (§2.2, §2.3)', async () => {
    for (const body of bodies) await manager.message('bot@localhost', body);
    await manager.roster();
    await logIn();
    expect(await bot.countStored()).toBe(3);
    expect((await bot.listStored()).map(({ from }) => from)).toEqual(bodies.map(() => sender.jid));
    expect(bot.count({ kind: 'message' })).toBe(0);
  });

  test('views some, and fetches all, which removes none (§2.4, §2.6)', async () => {
    expect(await bot.readStored(...(await nodes()).slice(1))).toEqual(['two', 'three']);
    expect(await bot.readStored()).toEqual(bodies);
    expect(await bot.countStored()).toBe(3);
  });

  test('removes one, and finds the others at its next login (§2.5)', async () => {
    const [, second = ''] = await nodes();
    await bot.removeStored(second);
    await expect(bot.readStored(second)).rejects.toThrow('item-not-found');
    await bot.disconnect();
    await logIn();
    expect(await bot.readStored()).toEqual(['one', 'three']);
  });

  test('purges the rest, so that the next login gets only what is new (§2.7)', async () => {
    await bot.removeStored();
    expect(await bot.countStored()).toBe(0);
    await bot.disconnect();
    await manager.message('bot@localhost', 'new');
    await logIn();
    await bot.see({ body: 'new' });
    expect(bodies.map((body) => bot.count({ body }))).toEqual([2, 2, 3]);
  });
});
