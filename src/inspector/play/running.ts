/** Keeps track of the timers and invoked actors of played machines, because their events can come only while they run.
 *  @module */
import type { EventObject } from 'xstate';

/** The event on which XState takes no transition but the `always` ones. */
export const recheck = 'xstate.init';

/** The timer or invoked actor that an event comes from; undefined for an event that can come at any time. */
export function senderOf(machine: string, { type }: EventObject): string | undefined {
  if (type.startsWith('xstate.after.')) return `${machine} ${type}`;
  const actor = /^xstate\.(?:done\.actor|error\.actor|snapshot)\.(.*)$/s.exec(type)?.[1];
  return actor === undefined ? undefined : `${machine} actor ${actor}`;
}

/** What runs after a machine's effects. */
export function timersAfter(
  timers: ReadonlySet<string>,
  machine: string,
  effects: readonly { readonly type: string; readonly params?: unknown }[],
): ReadonlySet<string> {
  const running = new Set(timers);
  for (const { type, params } of effects) {
    const { timer, id } = (params ?? {}) as { readonly timer?: string; readonly id?: string };
    if (type === 'startTimer') running.add(`${machine} ${timer}`);
    if (type === 'cancelTimer') running.delete(`${machine} ${timer}`);
    if (type === 'startActor') running.add(`${machine} actor ${id}`);
    if (type === 'stopActor') running.delete(`${machine} actor ${id}`);
  }
  return running;
}
