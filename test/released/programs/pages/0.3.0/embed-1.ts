import { createServer } from 'waystate';

const xmpp = await createServer({ domain: 'localhost', memory: true });
await xmpp.accounts.create('juliet', 'a secret');
console.log(xmpp.addresses); // { c2s: '127.0.0.1:5222', ... }
await xmpp.stop();
