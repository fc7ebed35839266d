/** What people embed is what the explorer checks. Both run `dispatch`, but only the explorer has a stream machine, and
 *  each keeps states in its own way. So this test steps both through all states of a resource. @module */
import { expect, test } from 'vitest';
import { initialResource, stepResource } from '../../../machines/index.ts';
import type { ResourceEffect, ResourceEvent, ResourceState } from '../../../machines/index.ts';
import { openfireWires } from '../../../machines/openfire-wires.ts';
import { stepVisit } from '../../../machines/resource/visit.ts';
import { Generations, events } from '../../../properties/checker/generation.ts';
import type { Generation, Variant } from '../../../properties/checker/generation.ts';
import { hasTag } from '../../../machines/engine/states.ts';
import { isOwing, visitMachine } from '../../../machines/resource/visit.ts';
import { alphabet } from './events.ts';

const room = 'garden';

/** Whether the explorer has the event. Its room refuses and removes nobody; here it owes two visits at most. */
function canHappen({ session, visits: all }: ResourceState, event: ResourceEvent): boolean {
  const only = all.map(({ visit }) => visit).find(isOwing);
  const { visits = 0, former = 0, requests = 0 } = only?.context ?? {};
  const isLeaving = only !== undefined && (hasTag(visitMachine, only, 'leaving') || visits === 0);
  if (('room' in event && event.room !== room) || event.type === 'room.refused') return false;
  if (event.type === 'room.entered') return only !== undefined;
  if (event.type === 'room.left') return isLeaving || visits + former > 1;
  if (event.type === 'directed.available' && (visits + former > 1 || requests > 0)) return false;
  return session.value !== 'detached' || !/^(presence|directed)\./.test(event.type);
}

function take(explorer: Generations, { session }: ResourceState, event: ResourceEvent): unknown {
  switch (event.type) {
    case 'directed.available':
    case 'directed.unavailable':
      return explorer.processes(false) && explorer.directed(0, event.type === events.told.type ? events.told : event);
    case 'room.entered':
    case 'room.refused':
    case 'room.left':
      return explorer.hear(0, event.type === 'room.left' ? 'goodbye' : 'welcome');
    case 'stream.ended':
      return session.value === 'detached' ? explorer.session({ type: 'session.abandoned' }) : explorer.stream(event);
    case 'stream.lost':
      return explorer.stream(event);
    case 'resource.replaced':
      return explorer.route(events.replaced);
    case 'acks.enabled':
    case 'resumption.enabled':
      return [events.acknowledging, event].forEach((each) => explorer.session(each));
    case 'session.resumed':
      explorer.session(events.claimed);
      return explorer.taken.length > 0 && explorer.resume();
    case 'timer.expired':
      if (event.timer !== 'drainTimeout') return explorer.session(events.timeout);
      return session.value === 'ended' ? explorer.expire() : explorer.visit(0, events.expired);
    default:
      return explorer.processes(true) && explorer.presence(event);
  }
}

/** The explorer, with its effects as `stepResource` names them. */
class Recording extends Generations {
  effects: ResourceEffect[] = [];

  override perform(...[effect, cause]: Parameters<Generations['perform']>): void {
    // Both have nobody to tell once the route has closed. The explorer leaves that to `put`.
    const isForNobody = !this.at.isRouted && (effect.type === 'deliverAnswer' || effect.type === 'speakForRoom');
    if (!isForNobody) this.effects.push('room' in effect ? { ...effect, room } : effect);
    super.perform(effect, cause);
  }
}

/** @returns the number of states */
function compare(variant: Variant): number {
  const explorer = new Recording({ remote: 1, local: 0 }, variant);
  const pairs = new Map<string, readonly [ResourceState, Generation]>();
  const reach = (...pair: [ResourceState, Generation]) => pairs.set(JSON.stringify(pair), pair);
  reach(initialResource(), explorer.bind());
  for (const [before, generation] of pairs.values()) {
    if (before.route.value === 'closed') reach(initialResource(before), explorer.bind(generation));
    for (const event of alphabet.filter((each) => canHappen(before, each))) {
      const { state, effects } = stepResource(before, event);
      explorer.begin(generation);
      explorer.effects = [];
      take(explorer, before, event);
      const machines = (['session', 'presence', 'route'] as const).map((name) => {
        const { value, context } = explorer.tables[name].state(explorer.at[name]);
        return { value, context };
      });
      const [visit, theirVisit] = [
        state.visits?.[0]?.visit ?? stepVisit.initial,
        explorer.tables.visit.state(explorer.at.visit[0]!),
      ];
      const ours = JSON.stringify([effects, state.session, state.presence, state.route, visit.value, visit.context]);
      const theirs = JSON.stringify([explorer.effects, ...machines, theirVisit.value, theirVisit.context]);
      if (ours !== theirs) throw new Error(`They differ on ${JSON.stringify([before, event])}:\n${ours}\n${theirs}`);
      reach(state, explorer.at);
    }
  }
  return pairs.size;
}

test('stepResource and the explorer have the same effects and states after every history', () => {
  expect(compare({})).toBe(1_440);
});

test.each<[string, Variant]>([
  ["has Openfire's wires", { wiring: openfireWires }],
  ['forgets a former session', { former: 'forgotten' }],
  ['closes no route', { closeRoute: 'forgotten' }],
])('a composition that %s is told apart', (_fault, variant) => expect(() => compare(variant)).toThrow('They differ'));
