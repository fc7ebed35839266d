/** Shows a session's steps to the option `inspect`. Its actor knows rooms by their bare JIDs, and no other addresses.
 *  @module */
import type { ResourceEvent, ResourceObserver } from '../../../machines/resource/api.ts';
import { isOwedGoodbye } from '../../../machines/resource/addresses.ts';
import { ResourceRecord, owingRooms } from '../../../machines/resource/record.ts';
import { embedderTable } from '../../../machines/resource/rules.ts';
import type { LifecycleEvent } from '../../../machines/resource/rules.ts';
import { saveResource } from '../../../machines/resource/saved.ts';
import { stepResource } from '../../../machines/resource/step.ts';
import { bareOf } from './address.ts';

export function showStep(observer: ResourceObserver, record: ResourceRecord, event: LifecycleEvent): void {
  const { session, presence, route, visits } = record;
  const told = [...(record.directed ?? [])].filter(([address]) => isOwedGoodbye(record, address));
  const directed = new Map(told.map(([address, state]) => [bareOf(address), state]));
  const { isJoin = false, ...shown } = event as ResourceEvent & { isJoin?: boolean };
  if ('room' in shown) {
    const room = bareOf(shown.room);
    const begins = shown.type === 'room.entered' ? directed.has(room) : isJoin && shown.room !== room;
    if (!begins && !owingRooms(record).includes(room)) return;
    Object.assign(shown, { room });
  }
  const view = Object.assign(new ResourceRecord(), { session, presence, route, visits, directed });
  if (shown.type in embedderTable.entries) stepResource(saveResource(view, embedderTable), shown, observer);
}
