/** A room that welcomes whoever joins and never says goodbye, so that the occupant's server must say it in the room's
 *  name (DESIGN D5). It is a component of the second server. @module */
import { NS } from '../../src/core/xml/namespaces.ts';
import { shakeHands } from '../simulator/client/scripted-peers.ts';
import type { ClientStream } from '../simulator/client/stream.ts';
import type { World } from '../simulator/world.ts';

const DOMAIN = 'gateway.mantua.test';
export const SILENT_ROOM = `tomb@${DOMAIN}`;

const SELF = `<x xmlns="${NS.mucUser}"><item affiliation="none" role="participant"/><status code="110"/></x>`;

/** After a stop, the room comes back with its server. */
function connectAgain(world: World): void {
  const isRunning = (): boolean => world.siteOf(DOMAIN)?.server.state === 'running';
  world.loop.io(100, () => (isRunning() ? connectSilentRoom(world) : connectAgain(world)), true);
}

/** Connects the room to a running server. It answers once the world has come to rest. */
export function connectSilentRoom(world: World): void {
  const stream = world.connect('mantua.test', { kind: 'component', transport: 'starttls' }) as ClientStream;
  void shakeHands(stream, DOMAIN).then(() =>
    stream.listen((heard) => {
      if (heard === 'disconnected') connectAgain(world);
      if (typeof heard === 'string') return;
      const { from, to, id, type } = heard.attrs;
      // A component that answers no ping is given up.
      if (heard.name === 'iq' && type === 'get')
        stream.send(`<iq type="result" id="${id}" from="${to}" to="${from}"/>`);
      if (heard.name === 'presence' && type === undefined)
        stream.send(`<presence from="${to}" to="${from}">${SELF}</presence>`);
    }),
  );
}
