/** The server of `waystate serve --demo`: the usual one, with a room and two accounts, whose passwords are drawn at
 *  each start and known only to the inspector's page. Not here: its configuration (src/config/config-demo.ts).
 *  @module */
import { randomBytes } from 'node:crypto';
import type { Config } from '../config/config.ts';
import { loadCounterexamples } from '../counterexamples/load.ts';
import { serverAccounts } from '../embedded/accounts.ts';
import { serverRooms } from '../embedded/rooms.ts';
import type { Chat, ChatUser } from '../inspector/data/chat.ts';
import type { Log } from '../runtime/log.ts';
import { serverContacts } from '../server/changes/contacts.ts';
import type { OperatedServer } from '../server/operations/operation.ts';
import type { RunningServer } from '../server/running-server.ts';
import { startServer } from '../server/start.ts';

const nothingAdded = { extensions: [], store: undefined, authenticator: undefined, http: undefined, isCounted: false };

/** Starts the server, makes Juliet and Romeo each other's contacts, and opens their room.
 *  @throws (rejects) as `startServer` does */
export async function startDemo(config: Config, { log }: { readonly log: Log }): Promise<RunningServer> {
  const userOf = (name: string, resource: string): ChatUser => ({
    name,
    account: `${name.toLowerCase()}@${config.domain}`,
    resource,
    password: randomBytes(24).toString('base64url'),
  });
  const users = [userOf('Juliet', 'balcony'), userOf('Romeo', 'orchard')] as const;
  const room = `garden@${config.rooms.domain}`;
  const started = Promise.withResolvers<OperatedServer>();
  const chat = Promise.withResolvers<Chat>();
  const program = { ...nothingAdded, onStarted: started.resolve, chat: chat.promise };
  const server = await startServer(config, { log, program, loadTraces: loadCounterexamples });
  try {
    const parts = await started.promise;
    for (const { account, password } of users) await serverAccounts(parts).create(account, password);
    await serverContacts(config.domain, parts.calls).add(users[0].account, users[1].account);
    await serverRooms(parts).create(room);
  } catch (error) {
    await server.stop();
    throw error;
  }
  chat.resolve({ service: `ws://${server.addresses.http}/xmpp-websocket`, users, room });
  return server;
}
