/** From the one room of the proofs to many: compositions that are right for one room only are refuted. @module */
import { expect, test } from 'vitest';
import type { ResourceState } from '../../../machines/index.ts';
import type { Host } from '../../../machines/resource/composition.ts';
import { composition, dependenceOfRooms } from '../../../properties/prove/rooms.ts';
import type { Composition } from '../../../properties/prove/rooms.ts';

const { dispatch, initialResource, stepResource } = composition;

/** A `dispatch` that sees another host. */
const seeing = (change: (host: Required<Host<unknown>>) => Partial<Host<unknown>>): Partial<Composition> => ({
  dispatch: (host, ...rest) => dispatch({ ...host, ...change(host as Required<Host<unknown>>) }, ...rest),
});
const withFirstRoom = (state: ResourceState): ResourceState => ({ ...state, visits: state.visits.slice(0, 1) });

test.each<[string, Partial<Composition>, string]>([
  ['tells only the first room', seeing((host) => ({ rooms: () => [...host.rooms()].slice(0, 1) })), 'room 2 of 2'],
  ['tells only the last room', seeing((host) => ({ rooms: () => [...host.rooms()].slice(-1) })), 'room 1 of 2'],
  ['tells only ten rooms', seeing((host) => ({ rooms: () => [...host.rooms()].slice(0, 10) })), 'room 11 of 24'],
  [
    'knows only the room of the proofs',
    seeing((host) => ({ rooms: () => [...host.rooms()].filter((room) => room === 0) })),
    'room 2 of 2',
  ],
  [
    'speaks only for the first room',
    seeing((host) => ({ visits: () => [...host.rooms()].slice(0, 1) })),
    'room 2 of 2',
  ],
  [
    "gives each room's events to the first",
    seeing((host) => ({ send: (wire, effect) => host.send('room' in wire ? { ...wire, room: 0 } : wire, effect) })),
    'of 2, when dispatch gets',
  ],
  ['keeps only one room', { stepResource: (state, event) => stepResource(withFirstRoom(state), event) }, 'of 2, on '],
  [
    "takes any goodbye for the first room's",
    {
      stepResource: (state, event) =>
        stepResource(state, event.type === 'room.left' ? { ...event, room: state.visits[0]?.room ?? '' } : event),
    },
    'on room.left',
  ],
  [
    'hands only one room on to the next session',
    { initialResource: (former) => initialResource(former && withFirstRoom(former)) },
    'on a new binding',
  ],
])('a composition that %s is refuted', (_fault, wrong, where) => {
  expect(dependenceOfRooms({ ...composition, ...wrong })).toContain(where);
});
