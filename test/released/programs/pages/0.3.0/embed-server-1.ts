import { createServer } from 'waystate';

const xmpp = await createServer({ domain: 'localhost', data: './data' });

await xmpp.accounts.create('juliet', 'a secret');
await xmpp.rooms.create('lobby', { name: 'The lobby' });
xmpp.on('message', ({ from, to, body }) => console.log(`${from} to ${to}: ${body}`));

const { fate } = await xmpp.sendMessage({ to: 'juliet', body: 'Welcome!' });
console.log(`Clients connect to ${xmpp.addresses.c2s}. The welcome was ${fate}.`);

process.once('SIGINT', () => void xmpp.stop());
