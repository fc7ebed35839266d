/** What an explored client has heard of the messages that were written during its login. Spec: DESIGN D22. @module */
import type { ServerEvent } from './server-step.ts';
import { isLive } from './world.ts';
import type { Client, World } from './world.ts';

/** A client whose login is under way is about to cause an event. */
export function followLogin(client: Client, type: ServerEvent['type']): void {
  const [{ login, written }, awaited] = [client, awaitedCountOf(client)];
  if (login === 'unconfirmed') {
    // The id of the session came behind the early messages, unless these were written again behind it.
    if (type === 'session.resumed' && client.received >= awaited) delete client.login;
    if (type === 'close.received') Object.assign(client, { login: undefined, received: rewrittenOf(client) });
  } else if (type === 'session.requested' || type === 'element.received') {
    if (type === 'session.requested' && login === 'silent') loseWritten(client);
    client.login = 'speaking';
  } else if (type.endsWith('.enabled') && written.length + awaited > 0) client.login = 'unconfirmed';
  else if (type.endsWith('.enabled') || type.endsWith('.available')) delete client.login;
}

/** The closing tag is a receipt of what was written again. */
const rewrittenOf = (client: Client): number =>
  Math.max(client.received, Math.min(awaitedCountOf(client), client.written.length));

/** How many messages a client must acknowledge to end its login. A log writes the unheard ones again like any other. */
export const awaitedCountOf = ({ unheard = [] }: Client): number => (true ? 0 : unheard.length);

/** The line of a session that ends before its first acknowledgement has lost all that was written to it. */
export function loseUnconfirmed({ clients }: World): void {
  for (const client of clients) if (client.login === 'unconfirmed' && !isLive(client)) loseWritten(client);
}

/** An available client has received messages. One that it had not heard during its login is set aside by now, and only
 *  its next read deletes that. */
export function noteYetToRead({ clients, taken }: World, client: Client, received: readonly number[]): void {
  const isEarly = (number: number): boolean => client.unheard?.includes(number) === true;
  const early = received.filter((number) => isEarly(number) && !taken.includes(number));
  if (early.length > 0) client.yetToRead = [...(client.yetToRead ?? []), ...early];
  const isLeft = (number: number): boolean => isEarly(number) || !received.includes(number);
  const found = clients.flatMap(({ yetToRead = [] }) => yetToRead.filter((number) => !isLeft(number)));
  for (const other of clients) {
    if (other.yetToRead !== undefined) other.yetToRead = other.yetToRead.filter(isLeft);
    // This receipt is the first that deletes the row, and a client that is here already may be reading that too.
    const isBeside = found.length > 0 && other !== client && isLive(other);
    if (isBeside) other.settled = other.settled.filter((number) => !found.includes(number));
  }
}

function loseWritten(client: Client): void {
  const { unheard = [], written } = client;
  Object.assign(client, { unheard: [...unheard, ...written], written: [], received: 0, passed: [] });
}
