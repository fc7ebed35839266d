/** A room that welcomes whoever joins and never says goodbye, so that the occupant's server must say it in the room's
 *  name (DESIGN D5). It is a component of the second server. @module */
import { NS } from '../../src/core/xml/namespaces.ts';
import type { World } from '../simulator/world.ts';
import { connectGateway } from './deployments/component.ts';

export const SILENT_ROOM = 'tomb@gateway.mantua.test';

const SELF = `<x xmlns="${NS.mucUser}"><item affiliation="none" role="participant"/><status code="110"/></x>`;

/** Connects the room to a running server. It answers once the world has come to rest. */
export function connectSilentRoom(world: World): void {
  const send = connectGateway(world, 'mantua.test', ({ name, attrs: { from, to, type } }) => {
    if (name === 'presence' && type === undefined) send(`<presence from="${to}" to="${from}">${SELF}</presence>`);
  });
}
