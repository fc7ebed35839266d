/** Whether the room of one address is in memory. A persistent room is loaded when it is needed, and leaves memory
 *  after it has been empty and unused for a while. Spec: XEP-0045 §4.2, §10.1.1, RFC 6120 §10.1. Not here: what the
 *  room is to its occupants (room.ts). @module */
import { setup } from 'xstate';
import { stepOf } from '../engine/step.ts';
import type { Cite } from '../engine/step.ts';

/** What happens at the address of a room. */
export type ResidenceEvent =
  /** The store has to say whether it has the room, or how many rooms there are before one is created. */
  | { readonly type: 'store.needed' }
  /** The store has answered. `found`: it has the room. */
  | { readonly type: 'store.answered'; readonly found: boolean }
  | { readonly type: 'store.failed' }
  /** The room has been created, or has processed a stanza. `occupied`: somebody is in it now. */
  | { readonly type: 'room.used'; readonly occupied: boolean }
  | { readonly type: 'room.destroyed' }
  /** The room has been unused for long enough, or too many are. `hold` is what keeps it in memory: work under way, a
   *  change that the store has refused, or what the store doesn't keep, such as history without an archive. */
  | { readonly type: 'room.expired'; readonly hold: 'none' | 'work' | 'unsaved' | 'unstored' };

/** The events with data, as the checks send them: one for each answer that a guard can give. */
export const residenceExamples: readonly ResidenceEvent[] = [
  { type: 'store.answered', found: true },
  { type: 'store.answered', found: false },
  { type: 'room.used', occupied: true },
  { type: 'room.used', occupied: false },
  { type: 'room.expired', hold: 'none' },
  { type: 'room.expired', hold: 'work' },
  { type: 'room.expired', hold: 'unsaved' },
  { type: 'room.expired', hold: 'unstored' },
];

const persistence = { spec: 'XEP-0045 §4.2' } as const;
const order = { spec: 'RFC 6120 §10.1' } as const;
const history = { spec: 'XEP-0045 §7.2.13' } as const;
const end = { spec: 'XEP-0045 §10.9' } as const;

/** What the server asks of a state. */
type ResidenceTag = 'absent' | 'occupied' | 'retained';

/** The statechart; {@link stepResidence} advances it.
 *  @example
 *  import { createActor } from 'xstate';
 *  const garden = createActor(residenceMachine).start();
 *  garden.send({ type: 'store.needed' });
 *  garden.send({ type: 'store.answered', found: true });
 *  garden.getSnapshot().value; // 'idle' */
export const residenceMachine = setup({
  types: { events: {} as ResidenceEvent, tags: '' as ResidenceTag, meta: {} as Cite },
  actions: {
    /** Goes on with the stanzas that have waited, in their order. */
    resumeWaiting: () => {},
    /** Answers the stanzas that have waited with an error. */
    refuseWaiting: () => {},
    /** Lets the time for which the room may be unused begin anew. */
    scheduleExpiry: () => {},
    /** Writes the room to the store again. */
    saveRoom: () => {},
    /** Drops the room from memory. */
    unloadRoom: () => {},
  },
  guards: {
    isFound: ({ event }) => event.type === 'store.answered' && event.found,
    isOccupied: ({ event }) => event.type === 'room.used' && event.occupied,
    isAtWork: ({ event }) => event.type === 'room.expired' && event.hold === 'work',
    isUnsaved: ({ event }) => event.type === 'room.expired' && event.hold === 'unsaved',
    isUnstored: ({ event }) => event.type === 'room.expired' && event.hold === 'unstored',
  },
}).createMachine({
  id: 'residence',
  initial: 'absent',
  states: {
    absent: {
      tags: 'absent',
      description: 'No room of this address is in memory. The store may have one.',
      meta: persistence,
      on: {
        'store.needed': { target: 'asking', meta: order },
        'room.used': [
          { target: 'occupied', guard: 'isOccupied', meta: { spec: 'XEP-0045 §10.1.1' } },
          { target: 'idle', meta: persistence, actions: 'scheduleExpiry' },
        ],
      },
    },
    asking: {
      description: 'The store is asked for the room, or for the number of rooms. Stanzas for the address wait.',
      meta: order,
      on: {
        'store.answered': [
          { target: 'idle', guard: 'isFound', meta: persistence, actions: ['scheduleExpiry', 'resumeWaiting'] },
          { target: 'absent', meta: order, actions: 'resumeWaiting' },
        ],
        'store.failed': { target: 'absent', meta: order, actions: 'refuseWaiting' },
      },
    },
    occupied: {
      tags: 'occupied',
      description: 'Somebody is in the room, so it stays in memory.',
      meta: persistence,
      on: {
        'room.used': [
          { guard: 'isOccupied', meta: persistence },
          { target: 'idle', meta: persistence, actions: 'scheduleExpiry' },
        ],
        'room.destroyed': { target: 'absent', meta: end, actions: 'unloadRoom' },
      },
    },
    idle: {
      description: 'The room is empty. It stays for a while, so that it is not loaded again for each stanza.',
      meta: persistence,
      on: {
        'room.used': [
          { target: 'occupied', guard: 'isOccupied', meta: persistence },
          { meta: persistence, actions: 'scheduleExpiry' },
        ],
        'room.expired': [
          { guard: 'isAtWork', meta: order, actions: 'scheduleExpiry' },
          { guard: 'isUnsaved', meta: persistence, actions: ['saveRoom', 'scheduleExpiry'] },
          { target: 'retained', guard: 'isUnstored', meta: history },
          { target: 'absent', meta: persistence, actions: 'unloadRoom' },
        ],
        'room.destroyed': { target: 'absent', meta: end, actions: 'unloadRoom' },
      },
    },
    retained: {
      tags: 'retained',
      description: 'The room is empty and saved, but has more than the store keeps. It stays until too many do.',
      meta: history,
      on: {
        'room.used': [
          { target: 'occupied', guard: 'isOccupied', meta: persistence },
          { target: 'idle', meta: persistence, actions: 'scheduleExpiry' },
        ],
        'room.expired': [
          { target: 'idle', guard: 'isAtWork', meta: order, actions: 'scheduleExpiry' },
          { target: 'absent', meta: history, actions: 'unloadRoom' },
        ],
        'room.destroyed': { target: 'absent', meta: end, actions: 'unloadRoom' },
      },
    },
  },
});

/** Advances one address by one event; performs nothing.
 *  @example
 *  const { state } = stepResidence(stepResidence.initial, { type: 'room.used', occupied: false });
 *  stepResidence(state, { type: 'room.expired', hold: 'none' }).effects; // [{ type: 'unloadRoom' }] */
export const stepResidence = stepOf(residenceMachine);
