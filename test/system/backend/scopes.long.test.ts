/** Who may send and read messages, and who can make a token for that. @module */
import { expect, test } from 'vitest';
import { allScopes } from '../../../src/console/scopes.ts';
import { operationsByName } from '../../../src/server/operations/all.ts';
import type { Client } from '../../src/console/client.ts';
import { command } from '../../src/server/operations/administered.ts';
import { scopes, withBackend } from './backend.ts';

/** What tokens that exist may do. No operation leaves its scope; a new one needs no entry. */
const released = {
  'messages:send': ['messages.send'],
  'messages:edit': ['messages.correct', 'messages.retract'],
  'messages:erase': ['messages.erase'],
  'messages:read': ['messages.history', 'conversations.list'],
  contacts: ['contacts.set', 'contacts.remove', 'contacts.list'],
  conversations: ['accounts.find', 'conversations.create', 'conversations.markRead'],
};
const grantedBy = (wanted: string): readonly string[] =>
  [...operationsByName].flatMap(([name, { scope }]) => (scope === wanted ? name : []));
const scoped = [...operationsByName].flatMap(([name, { scope }]) => (scope === undefined ? [] : name));

test.each(Object.entries(released))('the scope %s keeps its operations', (scope, names) => {
  expect(grantedBy(scope)).toEqual(expect.arrayContaining(names));
});

/** No operation takes the input, so none runs. */
async function permitted(client: Client, names: readonly string[]): Promise<readonly string[]> {
  const answers = await Promise.all(names.map((name) => client.call(name, { unknown: true })));
  return names.filter((_, index) => answers[index]?.status !== 403);
}

test('a token has only its scopes, and administrators can neither use the others nor give them', async () => {
  const { server, stranger, online, client } = await withBackend();
  const tokenOf = async (input: Parameters<typeof server.admin.tokens.create>[0]) =>
    stranger.with({ authorization: `Bearer ${(await server.admin.tokens.create(input)).token}` });
  expect(await permitted(client, [...operationsByName.keys()])).toEqual(scoped);
  for (const scope of scopes)
    expect(await permitted(await tokenOf({ name: scope, scopes: [scope] }), scoped)).toEqual(grantedBy(scope));

  const juliet = await stranger.logIn('juliet');
  const tokens = [await juliet.createToken('hers'), await tokenOf({ name: 'plain' })];
  const administrators = [juliet, await stranger.openLink(server.console), ...tokens];
  for (const each of administrators) expect(await permitted(each, scoped)).toEqual([]);
  for (const each of [...administrators, await tokenOf({ name: 'all', scopes: allScopes })])
    expect((await each.call('tokens.create', { name: 'x', scopes: ['admin', 'messages:read'] })).status).toBe(403);
  const chatClient = await online('juliet');
  expect((await command(chatClient, 'tokens.create', { name: 'x', scopes: 'messages:read' })).status).toBe('forbidden');
  expect((await command(chatClient, 'messages.history')).status).toBe('item-not-found');

  await expect(tokenOf({ name: 'x', scopes: ['read' as never] })).rejects.toThrow('must be a list of: admin, ');
  await expect(tokenOf({ name: 'x', scopes: [] })).rejects.toThrow('A token needs a scope.');
  const { items } = await server.admin.tokens.list();
  expect(items.at(-1)).toMatchObject({ name: 'plain', scopes: ['admin'] });
  expect(items).toContainEqual(expect.objectContaining({ scopes: ['conversations'] }));
});
