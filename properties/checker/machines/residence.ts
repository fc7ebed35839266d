/** The residence of a room, alone: it leaves memory only when nobody is in it and nothing holds it, and whoever waits
 *  for the store is told once. Spec: XEP-0045 §4.2, RFC 6120 §10.1. Not here: what holds a room
 *  (src/core/modules/rooms). @module */
import type { ResidenceEvent } from '../../../machines/rooms/residence.ts';
import { checkAlone, due } from './alone.ts';
import type { Memory, Occurrence } from './alone.ts';

type Field = 'isAsking' | 'isLoaded' | 'isOccupied' | 'isRetained';

const statements = {
  'waiting ends': 'The stanzas that wait for the store go on when it answers, and are refused when it fails.',
  'an empty room expires': 'Each use of an empty room lets its time begin anew; an occupied room has none.',
  'nothing is lost':
    'An expired room leaves memory, unless it is at work or unsaved. If it has more than the store keeps, it leaves '
    + 'when it expires again (XEP-0045 §4.2).',
  'a destroyed room leaves': 'A destroyed room leaves memory at once (XEP-0045 §10.9).',
  'what the core reads': 'The state tells whether the room is occupied, and whether it is retained.',
} as const;

const occurrence = (
  label: string,
  event: ResidenceEvent,
  may: (memory: Memory<Field>) => boolean,
): Occurrence<Field> => ({ label, event, may });

const isAsking = (memory: Memory<Field>): boolean => memory.isAsking === 1;
const isUsable = (memory: Memory<Field>): boolean => !isAsking(memory);
const isEmpty = ({ isLoaded, isOccupied }: Memory<Field>): boolean => isLoaded > isOccupied;

/** The residence of a room, alone. */
export const residenceCheck = checkAlone<Field, keyof typeof statements>({
  machine: 'residence',
  about: 'One address, the answers of the store, the uses of its room, and the times at which that expires.',
  statements,
  bounds: 'one address, whose room may be loaded, created and destroyed any number of times',
  memory: { isAsking: 0, isLoaded: 0, isOccupied: 0, isRetained: 0 },
  occurrences: [
    occurrence('the store is asked', { type: 'store.needed' }, (memory) => memory.isAsking + memory.isLoaded === 0),
    occurrence('the store has the room', { type: 'store.answered', found: true }, isAsking),
    occurrence('the store has no room', { type: 'store.answered', found: false }, isAsking),
    occurrence('the store fails', { type: 'store.failed' }, isAsking),
    occurrence('the room is used, and occupied', { type: 'room.used', occupied: true }, isUsable),
    occurrence('the room is used, and empty', { type: 'room.used', occupied: false }, isUsable),
    occurrence('the room is destroyed', { type: 'room.destroyed' }, ({ isLoaded }) => isLoaded === 1),
    ...(['none', 'work', 'unstored'] as const).map((hold) =>
      occurrence(`the room expires, held by: ${hold}`, { type: 'room.expired', hold }, isEmpty),
    ),
    occurrence(
      'the room expires unsaved',
      { type: 'room.expired', hold: 'unsaved' },
      (memory) => isEmpty(memory) && memory.isRetained === 0,
    ),
  ],
  remember(memory, seen, orders) {
    const event = seen.event as ResidenceEvent;
    const isThere = event.type === 'room.used' || (event.type === 'store.answered' && event.found);
    memory.isAsking = Number(event.type === 'store.needed');
    memory.isLoaded = orders.includes('unloadRoom') ? 0 : Math.max(memory.isLoaded, Number(isThere));
    memory.isOccupied = Number(event.type === 'room.used' && event.occupied);
    memory.isRetained = event.type === 'room.expired' && event.hold === 'unstored' ? memory.isLoaded : 0;
  },
  due(seen, { isRetained }) {
    const event = seen.event as ResidenceEvent;
    switch (event.type) {
      case 'store.needed':
        return due('waiting ends');
      case 'store.answered':
        return due('waiting ends', ...(event.found ? ['scheduleExpiry'] : []), 'resumeWaiting');
      case 'store.failed':
        return due('waiting ends', 'refuseWaiting');
      case 'room.used':
        return due('an empty room expires', ...(event.occupied ? [] : ['scheduleExpiry']));
      case 'room.destroyed':
        return due('a destroyed room leaves', 'unloadRoom');
      case 'room.expired':
        if (event.hold === 'work') return due('nothing is lost', 'scheduleExpiry');
        if (event.hold === 'unsaved') return due('nothing is lost', 'saveRoom', 'scheduleExpiry');
        return due('nothing is lost', ...(event.hold === 'none' || isRetained === 1 ? ['unloadRoom'] : []));
    }
  },
  tags: {
    'what the core reads': {
      absent: ({ isLoaded, isAsking }) => isLoaded + isAsking === 0,
      occupied: ({ isOccupied }) => isOccupied === 1,
      retained: ({ isRetained }) => isRetained === 1,
    },
  },
});
