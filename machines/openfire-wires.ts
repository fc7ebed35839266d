/** A rule that Openfire has had, as wires: a client has a route only while it is available. The inspector and
 *  `npm run guarantees -- --openfire` run the real core with it, to show what goes wrong. No running server can choose
 *  it, and none of this is Openfire's code. @module */
import { newRoute, wires } from './wires.ts';
import type { Wiring } from './wires.ts';

const noRoute = { to: 'route', event: { type: 'route.abandoned' } } as const;

export const openfireWires: Wiring = {
  ...wires,
  // Binding a resource leaves it without a route.
  stream: { ...wires.stream, sendBindResult: noRoute },
  // The route opens with initial presence, and closes with unavailable presence, once the rooms have been told.
  presence: { broadcastAvailable: newRoute, endDirected: noRoute },
};
