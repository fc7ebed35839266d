/** What an explored client has heard of the messages that were written during its login. Spec: DESIGN D22. @module */
import type { ServerEvent } from './server-step.ts';
import { isLive } from './world.ts';
import type { Client, World } from './world.ts';

/** A client whose login is under way is about to cause an event. */
export function followLogin(client: Client, type: ServerEvent['type']): void {
  const { login, written } = client;
  if (login === 'unconfirmed') {
    // The id of the session came behind the early messages.
    if (type === 'session.resumed' || type === 'close.received') delete client.login;
  } else if (type === 'session.requested' || type === 'element.received') {
    if (type === 'session.requested' && login === 'silent') loseWritten(client);
    client.login = 'speaking';
  } else if (type.endsWith('.enabled') && written.length > 0) client.login = 'unconfirmed';
  else if (type.endsWith('.enabled') || type.endsWith('.available')) delete client.login;
}

/** The line of a session that ends before its first acknowledgement has lost all that was written to it. */
export function loseUnconfirmed({ clients }: World): void {
  for (const client of clients) if (client.login === 'unconfirmed' && !isLive(client)) loseWritten(client);
}

function loseWritten(client: Client): void {
  const { unheard = [], written } = client;
  Object.assign(client, { unheard: [...unheard, ...written], written: [], received: 0, passed: [] });
}
