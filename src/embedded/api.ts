/** The calls and events of a started server, which a program and a plugin share. Not here: what only the program may
 *  do, such as stopping the server (start.ts). @module */
import type { Config } from '../config/config.ts';
import { parseJid } from '../core/stanzas/jid.ts';
import { textOfMetrics } from '../runtime/driver/metrics.ts';
import { stanzaOf } from '../runtime/stanza-of.ts';
import { serverContacts } from '../server/changes/contacts.ts';
import type { OperatedServer } from '../server/operations/operation.ts';
import { withMethods } from '../server/plugins/members.ts';
import type { Addresses } from '../server/running-server.ts';
import { serverAccounts } from './accounts.ts';
import { serverAdmin } from './admin.ts';
import { serverArchive } from './archive.ts';
import { listen, type Listened } from './events.ts';
import { sendMessage } from './messages.ts';
import { serverRooms } from './rooms.ts';
import type { PluginServer } from './server.ts';

type SharedApi = Omit<PluginServer, 'log' | 'isLeader'>;

export function apiOf(parts: OperatedServer & Pick<Listened, 'hearsRemoval'>, addresses: Addresses): SharedApi {
  const config = parts.config();
  const { domain } = config;
  const { calls, engine, log } = parts;
  const observe: SharedApi['observe'] = (observer) => engine.driven.core.observe(observer);
  // An observer runs within a step of the core, which its error would break off.
  const guarded = (hook: string, method: (seen: unknown) => unknown) => async (seen: unknown) => {
    try {
      await method(seen);
    } catch (error) {
      log.error({ err: error, hook }, 'an observer has failed');
    }
  };
  return {
    domain,
    addresses,
    accounts: serverAccounts(parts),
    admin: serverAdmin(parts),
    contacts: serverContacts(domain, calls),
    rooms: serverRooms(parts),
    archive: serverArchive(config, calls),
    sendMessage: (message) => sendMessage(domain, calls, message),
    send: (stanza) => parts.runtime.send(unlessJoin(stanzaOf(stanza), config)),
    on: (event: string, listener: (value: never) => unknown) => listen({ ...parts, domain, observe }, event, listener),
    observe: (observer) => observe(withMethods(observer, guarded)),
    async metrics() {
      if (engine.driven.metrics === undefined)
        throw new Error('Pass metrics: true to createServer. For waystate serve, set health.port.');
      return textOfMetrics(await engine.metrics());
    },
  };
}

/** @param parts with the plugin's own log */
export function pluginApiOf(parts: OperatedServer, addresses: Addresses): PluginServer {
  const { engine, log } = parts;
  const api = apiOf({ ...parts, hearsRemoval: (account) => engine.isHomeOf?.(account) !== false }, addresses);
  return {
    ...api,
    log,
    isLeader: () => engine.isFirst?.() !== false,
  };
}

/** The program has no session that could stay in a room: the room would end with the first error that it gets back. */
function unlessJoin(stanza: ReturnType<typeof stanzaOf>, { rooms }: Config): ReturnType<typeof stanzaOf> {
  const { type, to = '' } = stanza.attrs;
  if (stanza.name === 'presence' && type === undefined && parseJid(to)?.domain === rooms.domain)
    throw new TypeError("a program can't join a room; use rooms.create and rooms.post");
  return stanza;
}
