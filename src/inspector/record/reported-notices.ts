/** The limits on what other programs report, and the sentences with which the page says that one was reached.
 *  @module */
import { tooManyMachines } from '../own/registry.ts';

/** The limits. A row is an actor with the actors that it has started. */
export const reportLimits = { programs: 32, actors: 20_000, endedRows: 500, bytes: 64 * 1024 * 1024, largeBytes: 1e6 };

/** How many messages `@statelyai/inspect` keeps by default while it is not connected. */
export const statelyBuffer = 200;

const useReporter = 'waystate/reporter has no such limit.';
const written = (count: number): string => count.toLocaleString('en');

/** By the kind of notice; each gets the number that was counted for it. */
const sentences = {
  nobody: () =>
    'No program is connected. @statelyai/inspect does not reconnect after the inspector has restarted: '
    + 'restart your program, or use waystate/reporter, which does.',
  programs: () => `${reportLimits.programs} programs are connected, which is the limit. Further ones are refused.`,
  actors: (count: number) =>
    `${written(count)} actors are not shown: the limit is ${written(reportLimits.actors)} running actors.`,
  endedRows: (count: number) =>
    `${written(count)} actors that have ended are no longer shown: the last ${reportLimits.endedRows} are kept.`,
  machines: () => tooManyMachines,
  tooLarge: () =>
    `A program sent a message of more than ${reportLimits.bytes / 1024 / 1024} MB and was disconnected. `
    + 'Its actors may still run. waystate/reporter shortens large contexts before it sends them.',
  large: () =>
    'A program sent a message of more than 1 MB. The page shortens long texts and lists, and marks each with …',
  invalid: (count: number) => `Ignored messages that are no valid reports: ${written(count)}.`,
  unannounced: () =>
    `Actors may be missing: @statelyai/inspect keeps only its last ${statelyBuffer} messages until it is connected `
    + `(option maxDeferredEvents). ${useReporter}`,
  emptied: () =>
    `@statelyai/inspect sends each Error, Map and Set as {}, and a context or event has a {}. ${useReporter}`,
  cut: () =>
    `@statelyai/inspect has replaced deeply nested data by "[Object]" (option serializationDepthLimit). ${useReporter}`,
  builtIns: () =>
    "@statelyai/inspect doesn't report what is inside and(), or(), not(), stateIn() and raise(), "
    + `so Play can't follow them. ${useReporter}`,
  dropped: (count: number) =>
    `A program made steps faster than it could report them, and skipped ${written(count)}. Its states are current.`,
};

/** What can be noticed. */
export type NoticeKind = keyof typeof sentences;

/** Counts what was noticed. */
export class Notices {
  readonly #counts = new Map<NoticeKind, number>();

  add(kind: NoticeKind, count = 1): void {
    this.#counts.set(kind, (this.#counts.get(kind) ?? 0) + count);
  }

  clear(): void {
    this.#counts.clear();
  }

  /** @param present what holds at this moment, and is not counted */
  sentences(present: readonly NoticeKind[]): readonly string[] {
    const all = new Map([...present.map((kind) => [kind, 1] as const), ...this.#counts]);
    return [...all].map(([kind, count]) => sentences[kind](count));
  }
}
