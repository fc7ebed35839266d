/** Programs that use the installed package under any runtime. @module */

/** A whole use of machines and core, which need nothing of Node's. */
export const anywhere = `
import { stepPresence } from 'waystate/machines';
import { createCore, defaultConfig, standardFeatures } from 'waystate/core';
const core = createCore({ domain: 'localhost', ...defaultConfig }, standardFeatures);
const channel = { secure: true, startTls: false, tlsRequired: true, mechanisms: ['PLAIN'], channelBindings: [] };
core.step({ type: 'stream.opened', stream: 's1', channel }, 0);
const header = { wellNamed: true, xmlns: 'jabber:client', to: 'localhost', version: '1.0' };
const effects = core.step({ type: 'stream.header', stream: 's1', header, entropy: 'e'.repeat(32) }, 1);
const said = [stepPresence.initial.value, ...effects.map(({ type }) => type)].join(' ');
globalThis.console.log(said);
globalThis.said = said;
`;
export const saidAnywhere = 'connected open send';

/** A hub with its client and its SQLite store. */
export const hub = `
import { createHubClient } from 'waystate/client';
import { sqliteHubStore } from 'waystate/hub-sqlite';
import { createHub } from 'waystate/hub';
const hub = createHub({ store: sqliteHubStore(':memory:'), persistent: () => true });
await hub.join('romeo', 'ball');
await hub.send({ room: 'ball' }, 'stored');
const client = createHubClient({
  connect(link) {
    const { receive, closed } = hub.accept('romeo', { send: link.receive, close: link.closed });
    link.opened();
    return { send: receive, close: closed };
  },
  onEvent: (event) => event.type === 'message' && console.log(event.message),
});
await client.send({ room: 'ball' }, 'live');
await client.close();
`;
