/** Every event of a resource, and a way to take several. @module */
import * as fc from 'fast-check';
import { initialResource, stepResource } from '../../../machines/index.ts';
import type { ResourceEvent, ResourceState } from '../../../machines/index.ts';

type Rest<Type> = Omit<Extract<ResourceEvent, { type: Type }>, 'type'>;

export const rooms = ['garden', '__proto__'];
const inRooms = rooms.map((room) => ({ room }));

/** A new event doesn't compile until it is here. */
const byType: { readonly [Type in ResourceEvent['type']]: readonly Rest<Type>[] } = {
  'presence.available': [{ priority: 0 }, { priority: -1 }],
  'presence.unavailable': [{}],
  'presence.invisible': [{ probe: true }],
  'presence.visible': [{}],
  'directed.available': inRooms,
  'directed.unavailable': inRooms,
  'room.entered': inRooms,
  'room.refused': inRooms.flatMap((each) => [each, { ...each, isByRoom: true }, { ...each, isInDoubt: true }]),
  'room.left': inRooms,
  'stream.ended': [{}],
  'stream.lost': [{}],
  'resource.replaced': [{}],
  'acks.enabled': [{}],
  'resumption.enabled': [{}],
  'session.resumed': [{}],
  'timer.expired': [{ timer: 'drainTimeout' }, { timer: 'resumptionTimeout' }],
};

export const alphabet = Object.entries(byType).flatMap(([type, rests]) =>
  rests.map((rest) => ({ type, ...rest }) as ResourceEvent),
);

export const anyEvent = fc.constantFrom(...alphabet);

export const throughJson = <T>(value: T): T => JSON.parse(JSON.stringify(value));

export const after = (events: readonly ResourceEvent[], from = initialResource()): ResourceState =>
  events.reduce((state, event) => stepResource(state, event).state, from);
