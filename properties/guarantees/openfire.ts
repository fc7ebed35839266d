/** A model of two behaviours that Openfire has had, around the real core: a client has no route before its initial
 *  presence, and none after unavailable presence. Without a route, messages for it wait, and what a room says to it is
 *  dropped. @module */
import { parse } from 'ltx';
import type { Effect } from '../../src/core/effect.ts';
import type { Input, StreamId } from '../../src/core/input.ts';
import { isOfRoom } from '../simulator/client/view.ts';
import type { CoreWrapper } from '../simulator/environment/server.ts';

export const withOpenfireRoutes: CoreWrapper = (core, { domain }) => {
  /** The clients without a route, and the messages that wait for each. */
  const unrouted = new Map<StreamId, Effect[]>();
  const isRouted = (effect: Effect): boolean => {
    const waiting = effect.type === 'send' ? unrouted.get(effect.stream) : undefined;
    if (effect.type !== 'send' || waiting === undefined) return true;
    const { name, attrs } = parse(effect.xml);
    // A room of the same server answers before the route is destroyed.
    if (isOfRoom(attrs.from ?? '')) return attrs.from?.includes(`@rooms.${domain}`) === true;
    if (name === 'message') waiting.push(effect);
    return name !== 'message';
  };
  const step = (input: Input, at: number): readonly Effect[] => {
    let released: readonly Effect[] = [];
    if (input.type === 'stream.opened' && input.peer === undefined) unrouted.set(input.stream, []);
    if (input.type === 'stream.element' && input.element.name === 'presence' && input.element.attrs.to === undefined) {
      const waiting = unrouted.get(input.stream) ?? [];
      if (input.element.attrs.type === 'unavailable') unrouted.set(input.stream, waiting);
      else if (unrouted.delete(input.stream)) released = waiting;
    }
    return [...released, ...core.step(input, at).filter(isRouted)];
  };
  return { ...core, step };
};
