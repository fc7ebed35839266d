/** An agent with an address: people write to it from any client. It connects to a running server as a component (XEP-0114):
 *  `SECRET=... node agent-component.ts agent.example.org 127.0.0.1:5347` @module */
import { component, xml } from '@xmpp/component';

/** Replace this by what your agent does. */
const answer = async (question: string): Promise<string> => `${question.split(/\s+/).length} words, as far as I can see.`;

const [domain = 'agent.localhost', address = '127.0.0.1:5347'] = process.argv.slice(2);
const agent = component({ service: `xmpp://${address}`, domain, password: process.env['SECRET'] ?? '' });
agent.on('error', (error) => console.error(error.message));
agent.on('online', () => console.log(`people can write to anybody@${domain}`));
agent.on('stanza', async (stanza) => {
  const { from, to, type } = stanza.attrs;
  const question = stanza.getChildText('body');
  // An error is never answered, or two programs would go on for ever (RFC 6120 §8.3.1).
  if (stanza.is('message') && type !== 'error' && question) await agent.send(xml('message', { from: to, to: from, type }, xml('body', {}, await answer(question))));
  // Whoever adds the agent as a contact sees it online (RFC 6121 §3.1.5).
  if (stanza.is('presence') && type === 'subscribe') for (const reply of ['subscribed', undefined]) await agent.send(xml('presence', { from: to, to: from, type: reply }));
});
await agent.start();
