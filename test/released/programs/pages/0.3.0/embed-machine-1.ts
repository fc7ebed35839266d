import { createHubClient } from 'waystate/client';

const client = createHubClient<string, 'online' | 'away'>({
  connect: 'wss://example.org/hub',
  onEvent(event) {
    if (event.type === 'message') console.log(event.from?.user, event.message);
    if (event.type === 'presence') console.log(event.user, event.status ?? 'gone');
    if (event.type === 'connected' && !event.resumed) client.join('lobby').catch(console.error);
  },
});
await client.send({ user: 'romeo' }, 'Wherefore art thou?');
