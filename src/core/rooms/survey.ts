/** The rooms that the other homes of a cluster have: the list of rooms and the limits on their number are of the whole
 *  service. Spec: XEP-0045 §6.3, §10.1. Not here: what waits for the answer (service.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Survey } from '../kernel/shard-request.ts';
import type { Home } from '../kernel/home.ts';
import type { Task } from '../store/task.ts';

export const noRooms: Survey = { rooms: 0, created: 0, listings: [] };

/** @param creator who is about to make a room; without one the public rooms are listed
 *  @param isWhole all rooms are listed */
export function* surveyOthers(home: Home, creator: BareJid | undefined, isWhole = false): Task<Survey> {
  const surveys = yield* home.askOthers({ type: 'rooms.survey', creator, ...(isWhole && { isWhole }) });
  return surveys.reduce(addSurveys, noRooms);
}

export const addSurveys = (one: Survey, other: Survey): Survey => ({
  rooms: one.rooms + other.rooms,
  created: one.created + other.created,
  remote: (one.remote ?? 0) + (other.remote ?? 0),
  listings: [...one.listings, ...other.listings],
});
