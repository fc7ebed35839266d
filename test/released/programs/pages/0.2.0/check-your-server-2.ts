import { checkServer, serverTheorems, webSocketServer } from 'waystate/properties';

const server = webSocketServer('ws://127.0.0.1:5280/xmpp-websocket', { password: 'secret' });
for (const theorem of serverTheorems) console.log(theorem.name, (await checkServer(theorem, server, { runs: 5, seed: 1, acts: 15 })).failure?.fault ?? 'holds');
