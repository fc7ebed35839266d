/** Negative controls of trace validation: cores that do something else than the composed system, because a wire leads
 *  elsewhere or because a client is not sent what it should be. A follower that accepts one of them looks at too
 *  little. @module */
import { wires } from '../../../machines/wires.ts';
import type { Wire } from '../../../machines/wires.ts';
import type { Effect } from '../../../src/core/effect.ts';
import type { Core } from '../../../src/core/server.ts';

/** A core that is wrong in one way. */
export interface WrongWire {
  /** What it does. */
  readonly name: string;
  readonly around: (core: Core) => Core;
}

/** Has other wires while the core works, and the right ones while the composed system does: both read the same
 *  table. */
function crossed(table: Readonly<Record<string, unknown>>, effect: string, wire: Wire): WrongWire['around'] {
  return (core) => {
    const step: Core['step'] = (input, at) => {
      const right = table[effect];
      Object.assign(table, { [effect]: wire });
      try {
        return core.step(input, at);
      } finally {
        Object.assign(table, { [effect]: right });
      }
    };
    return { ...core, step };
  };
}

const without =
  (pattern: RegExp): WrongWire['around'] =>
  (core) => {
    const isKept = (effect: Effect): boolean => effect.type !== 'send' || !pattern.test(effect.xml);
    return { ...core, step: (input, at) => core.step(input, at).filter(isKept) };
  };

/** All of them. */
export const wrongWires: readonly WrongWire[] = [
  {
    name: 'closes a route whatever is owed to it',
    around: crossed(wires.session, 'drainRoute', wires.session.closeRoute),
  },
  {
    name: 'drains the route of a dead transport',
    around: crossed(wires.stream.endSession, 'stream.lost', wires.stream.endSession['stream.ended']),
  },
  {
    name: 'takes the end of a session for unavailable presence',
    around: crossed(wires.session, 'endPresence', { to: 'presence', event: { type: 'presence.unavailable' } }),
  },
  { name: 'waits for no room', around: crossed(wires.visit, 'oweAnswer', wires.visit.settleAnswer) },
  {
    name: 'takes a goodbye for one more that is owed',
    around: crossed(wires.visit, 'settleAnswer', wires.visit.oweAnswer),
  },
  {
    name: 'keeps a stream when its route has closed',
    around: crossed(wires.route, 'closeRoute', { to: 'route', event: { type: 'answer.settled' } }),
  },
  {
    name: "keeps a resource's own goodbye to itself",
    around: without(/^<presence to="([^"/]+)"(?=[^>]* from="\1\/)[^>]*type="unavailable"/),
  },
  {
    name: "keeps a room's goodbye to itself",
    around: without(/^<presence(?=[^>]* type="unavailable").*<status code="110"\/>/),
  },
];
