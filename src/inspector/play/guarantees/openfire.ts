/** A model of a rule that Openfire has had, around the real core: a client has a route only while it is available.
 *  Without a route, messages for it wait for its presence, and what a room of another server says to it is dropped.
 *  Observers are told of this route in place of the core's. None of this is Openfire's code. @module */
import { parse } from 'ltx';
import type { Effect } from '../../../core/effect.ts';
import type { Input, StreamId } from '../../../core/input.ts';
import type { Observer } from '../../../core/kernel/observer.ts';
import type { Core } from '../../../core/server.ts';

/** Wraps the core of a domain. The rooms of every server must be at its subdomain `rooms`. */
export function withOpenfireRoutes(core: Core, { domain }: { readonly domain: string }): Core {
  /** The clients without a route, and the messages that wait for each. */
  const unrouted = new Map<StreamId, Effect[]>();
  /** The streams that the model has closed while the core still waits for a room. */
  const closed = new Set<StreamId>();
  const observers = new Set<Observer>();
  const routeOf = (stream: StreamId): string => (unrouted.has(stream) ? 'closed' : 'open');

  return {
    ...core,
    step,
    observe(observer) {
      observers.add(observer);
      const leave = core.observe(withoutRoutes(observer));
      return () => {
        observers.delete(observer);
        leave();
      };
    },
    standing: (stream) =>
      core
        .standing(stream)
        .map((each) =>
          each.jid === undefined ? each : { ...each, states: { ...each.states, route: routeOf(each.stream) } },
        ),
  };

  function step(input: Input, at: number): readonly Effect[] {
    if (input.type === 'stream.opened' && input.peer === undefined) unrouted.set(input.stream, []);
    const type = presenceChangeOf(input);
    const [client] = type !== undefined && 'stream' in input ? core.standing(input.stream) : [];
    const effects = core.step(input, at);
    const released = type !== undefined && client?.jid !== undefined ? follow(client.stream, client.jid, type) : [];
    return [...released, ...effects.filter(isRouted), ...closeDraining()];
  }

  /** Lets a route follow presence.
   *  @returns the messages that have waited for it */
  function follow(stream: StreamId, jid: string, type: string): readonly Effect[] {
    const [from, waiting] = [routeOf(stream), unrouted.get(stream) ?? []];
    if (type === 'presence.available') unrouted.delete(stream);
    else unrouted.set(stream, waiting);
    const to = routeOf(stream);
    const transition = { machine: 'route', of: jid, event: { type }, from, to, effects: [], ignored: false };
    if (from !== to) for (const observer of observers) observer.onTransition?.(transition);
    return to === 'open' ? waiting : [];
  }

  function isRouted(effect: Effect): boolean {
    if ((effect.type === 'send' || effect.type === 'close') && closed.has(effect.stream)) return false;
    const waiting = effect.type === 'send' ? unrouted.get(effect.stream) : undefined;
    if (effect.type !== 'send' || waiting === undefined) return true;
    const { name, attrs } = parse(effect.xml);
    // A room of the same server answers before the route is destroyed.
    if (attrs.from?.includes('@rooms.')) return attrs.from.includes(`@rooms.${domain}`);
    if (name === 'message') waiting.push(effect);
    return name !== 'message';
  }

  /** A stream without a route waits for no other server. Local rooms have answered once the store has. */
  function closeDraining(): readonly Effect[] {
    const draining = core
      .standing()
      .filter(({ stream, states }) => states['route'] === 'draining' && !closed.has(stream));
    if (draining.length === 0 || core.census().requests > 0) return [];
    for (const { stream } of draining) closed.add(stream);
    return draining.map(({ stream }) => ({ type: 'close', stream }));
  }
}

function presenceChangeOf(input: Input): string | undefined {
  if (input.type === 'stream.ended') return 'presence.ended';
  if (input.type !== 'stream.element' || input.element.name !== 'presence') return undefined;
  const { to, type = 'available' } = input.element.attrs;
  return to === undefined ? `presence.${type}` : undefined;
}

const withoutRoutes = (observer: Observer): Observer => ({
  ...observer,
  onTransition(transition) {
    if (transition.machine !== 'route') observer.onTransition?.(transition);
  },
});
