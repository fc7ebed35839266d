/** The recorded sizes of the programmes, for the manual and to tell the long ones. `npm run counts` writes counts.json.
 *  Not here: what must occur in a programme (../witnesses.ts). @module */
import recorded from './counts.json' with { type: 'json' };

/** The size of the search for one programme. */
export interface Counts {
  readonly schedules: number;
  /** Steps of the core in all schedules together. */
  readonly steps: number;
}

const byName: Readonly<Record<string, Counts>> = recorded;

/** The recorded counts of a programme; zero for one that has not been counted yet. */
export const countsOf = ({ name }: { readonly name: string }): Counts => byName[name] ?? { schedules: 0, steps: 0 };

/** The text of counts.json. Each programme has one line, so that a diff shows which ones have changed. */
export function formatCounts(counts: ReadonlyMap<string, Counts>): string {
  const lines = [...counts].map(
    ([name, { schedules, steps }]) => `  ${JSON.stringify(name)}: { "schedules": ${schedules}, "steps": ${steps} }`,
  );
  return `{\n${lines.join(',\n')}\n}\n`;
}
