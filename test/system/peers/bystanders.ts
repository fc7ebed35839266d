/** People who chat and sit in rooms while a stranger visits: with a library, or with a plain client. @module */
import { setTimeout as sleep } from 'node:timers/promises';
import { roomForm } from '../../../properties/simulator/client/stanzas.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { Connection } from '../../support/world/connection.ts';
import type { Client } from '../clients/client.ts';
import { password } from './person.ts';
import type { Home } from './person.ts';

export interface Bystander extends Pick<Client, 'enter' | 'message' | 'say' | 'end'> {
  /** Her localpart and her nick. */
  readonly name: string;
  readonly jid: string;
  readonly home: Home;
  count(wanted: { readonly body: string }): number;
}

/** Enough for Prosody to read the largest stanza several times, since a room sends it to each guest. */
export const patienceMs = 90_000;

/** Waits until a condition holds, or the patience is at its end. */
export async function until(holds: () => boolean): Promise<void> {
  const deadline = Date.now() + patienceMs;
  while (!holds() && Date.now() < deadline) await sleep(20);
}

/** Logs a library in.
 *  @param port of 127.0.0.1, where its program finds the server */
export async function withLibrary(client: Client, home: Home, name: string, port: number): Promise<Bystander> {
  await home.addAccount(name, password);
  const service = `xmpp://127.0.0.1:${port}`;
  const { jid } = await client.connect({ service, domain: home.domain, username: name, password });
  await client.presence();
  return { ...client, name, jid, home };
}

/** Logs a plain client in. A room that she is the first to enter gets the default configuration. */
export async function withPlainClient(home: Home, name: string): Promise<Bystander> {
  await home.addAccount(name, password);
  const connection = await Connection.open(`${home.c2s.host}:${home.c2s.port}`, 'plain', home.domain);
  connection.isLenient = true;
  const jid = await connection.logIn(name, password);
  const send = (xml: string): Promise<void> => Promise.resolve(void connection.send(xml));
  const write = (type: string) => (to: string, body: string) =>
    send(`<message to="${to}" type="${type}" id="${body}"><body>${body}</body></message>`);
  const seen: (string | null | undefined)[] = [];
  const answers = new Set<string | undefined>();
  connection.patienceMs = Infinity;
  const read = async (): Promise<void> => {
    for (let stanza; (stanza = await connection.next()) !== 'closed';) {
      const { type, id } = stanza.attrs;
      if (stanza.name === 'iq') answers.add(id);
      // An error need not have the body of the message that it returns.
      if (stanza.name === 'message') seen.push(type === 'error' ? id : stanza.getChildText('body'));
    }
  };
  // A lost connection shows in the lines that she misses.
  read().catch(() => {});
  await send('<presence/>');
  return {
    name,
    jid,
    home,
    message: write('chat'),
    say: write('groupchat'),
    async enter(room, nick) {
      await send(`<presence to="${room}/${nick}"><x xmlns="${NS.muc}"/></presence>`);
      await send(`<iq to="${room}" type="set" id="${room}">${roomForm({})}</iq>`);
      await until(() => answers.has(room));
      if (!answers.has(room)) throw new Error(`${name} has no answer from ${room}`);
    },
    count: ({ body }) => seen.filter((each) => each === body).length,
    end: () => Promise.resolve(connection.drop()),
  };
}
