/** StanzaJS with its default settings as a program: WebSocket and BOSH. @module */
import { once } from 'node:events';
import type { EventEmitter } from 'node:events';
import { createRequire } from 'node:module';
import { obey, saw } from './obey.ts';

/** What is used of the library. Its own declarations need those of a browser, and of another Node. */
interface Agent extends EventEmitter {
  readonly jid: string;
  connect(): Promise<void>;
  disconnect(): Promise<void>;
  getRoster(): Promise<unknown>;
  sendPresence(): string;
  send(kind: 'message', message: object): Promise<void>;
}

const { createClient } = createRequire(import.meta.url)('stanza') as { createClient: (config: object) => Agent };

let agent: Agent;

const until = (event: string): Promise<unknown> => once(agent, event);

obey({
  async connect({ service, username, password, defaults }) {
    const transports = service.startsWith('ws') ? { websocket: service } : { bosh: service };
    agent = createClient({ jid: `${username}@localhost`, password, transports });
    let mechanism = '';
    agent.on(
      'raw:outgoing',
      (xml: string) => (mechanism = /<auth [^>]*mechanism="([^"]+)/.exec(xml)?.[1] ?? mechanism),
    );
    agent.on('message', ({ from, body }: { from: string; body?: string }) =>
      saw({ kind: 'message', from, ...(body && { body }) }),
    );
    const refused = until('auth:failed').then(() => Promise.reject(new Error('The login was refused.')));
    await Promise.all([Promise.race([until('session:started'), refused]), agent.connect()]);
    if (defaults?.roster === true) await agent.getRoster();
    if (defaults?.presence === true) agent.sendPresence();
    return { jid: agent.jid, mechanism };
  },
  async disconnect() {
    await Promise.all([until('disconnected'), agent.disconnect()]);
  },
  // Unlike `sendMessage`, this tells when the message has left the library's queue, which a logout would overtake.
  message: (to, body) => agent.send('message', { to, type: 'chat', body }),
});
