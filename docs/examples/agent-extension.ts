/** An agent with an address, inside a server of your own: people write to it from any client. `node agent-extension.ts 5222` @module */
import { Element, createCore, defaultConfig, deriveCredentials, memoryStore, parseBare, saslAuthenticator, standardFeatures, startServer } from 'waystate';
import type { Feature } from 'waystate';

/** Replace this by what your agent does. */
const answer = async (question: string): Promise<string> => `${question.split(/\s+/).length} words, as far as I can see.`;

const agent: Feature = {
  name: 'agent',
  service: () => ({
    domain: 'agent.localhost',
    name: 'An agent that counts words',
    receive(stanza, from, to) {
      const reply = (name: string, type?: string): Element => new Element(name, { from: to.bare, to: from.full ?? from.bare, ...(type && { type }) });
      const question = stanza.getChildText('body');
      // An error is never answered, or two programs would go on for ever (RFC 6120 §8.3.1).
      if (stanza.is('message') && stanza.attrs.type !== 'error' && question) void answer(question).then((text) => server.send(reply('message', 'chat').c('body').t(text).root()));
      // Whoever adds the agent as a contact sees it online (RFC 6121 §3.1.5).
      if (stanza.is('presence') && stanza.attrs.type === 'subscribe') for (const type of ['subscribed', undefined]) server.send(reply('presence', type));
    },
  }),
};

const store = memoryStore();
const account = parseBare('juliet@localhost');
if (account !== undefined) await store.perform({ op: 'account.create', account, credentials: await deriveCredentials('secret') });
const server = await startServer({
  core: createCore({ domain: 'localhost', ...defaultConfig }, [...standardFeatures, agent]),
  store, deriveCredentials, authenticator: saslAuthenticator({ store }), domain: 'localhost', log: { ...console, debug() {}, info() {} },
  listeners: [{ kind: 'c2s', host: '127.0.0.1', port: Number(process.argv[2] ?? 5222) }],
});
console.log(`log in as juliet@localhost with the password "secret" at port ${server.addresses[0]?.port}, and write to agent.localhost`);
