/** A story as a terminal shows it. The inspector's page shows the same data. @module */
import type { Story, StoryMachines, StoryStep } from '../../../src/core/traces/story.ts';

export const MAX_COLUMNS = 120;
/** With the theorem before it and the commands behind it, a story fits on a screen of 50 lines. */
export const MAX_LINES = 32;

const OUTSIDE = '(checked from outside: session, presence and route are not known)';

/** Lines of a higher rank stay when there are too many. */
const ranks = { other: 0, ofClient: 1, ofMessage: 2, action: 3 };

interface Line {
  readonly text: string;
  readonly rank: number;
}

/** A path as one word of a shell. */
export const quoted = (path: string): string => (/^[\w./-]+$/.test(path) ? path : `'${path.replaceAll("'", "'\\''")}'`);

/** Breaks a text into indented lines of at most 120 columns. */
export const wrapped = (text: string): string => `  ${text.replaceAll(/(?=.{119})(.{1,118}) /g, '$1\n  ')}`;

/** A server under test may have sent characters that command a terminal. */
const harmless = (text: string): string => text.replace(/[\p{Cc}\p{Bidi_Control}\p{Zl}\p{Zp}]/gu, '?');

/** The steps of a story, each with the changes of state and what was read, and its ending.
 *  @param isFull no line is left out or cut off */
export function storyText(story: Story, isFull = false): string {
  const lines = linesOf(story);
  const surplus = isFull || lines.length <= MAX_LINES ? 0 : lines.length - MAX_LINES + 1;
  const dropped = new Set(lines.toSorted((a, b) => a.rank - b.rank).slice(0, surplus));
  const kept = lines.filter((line) => !dropped.has(line)).map(({ text }) => harmless(text));
  // Step 0 lists all that the failure needs, so it is never cut off.
  const [situation = '', ...others] = kept;
  const fitted = [
    situation.replaceAll(/(?=.{116})(.{1,115}) /g, '$1\n     '),
    ...others.map((text) => text.slice(0, MAX_COLUMNS)),
  ];
  return [
    ...(isFull ? kept : fitted),
    ...(surplus > 0 ? [`  (${surplus} lines are left out; the inspector shows them)`] : []),
    ...story.ending.split('\n').map((line, index) => wrapped(`${index === 0 ? '✗' : ' '}  ${harmless(line)}`)),
  ].join('\n');
}

function linesOf({ clients, steps, ending, about }: Story): Line[] {
  const ids = new Set(ending.match(/\b[a-z]*\d[\d.]*\b/g));
  const before = new Map<string, StoryMachines['states']>();
  const detail = (name: string, text: string): Line => {
    const isNamed = text.split(/[ ()]/).some((word) => ids.has(word));
    return {
      text: `       ${name}${text}`,
      rank: ranks[isNamed ? 'ofMessage' : name === about ? 'ofClient' : 'other'],
    };
  };
  const cast = clients.flatMap(({ name, jid, traits }) =>
    name === jid ? [] : detail(name, ` is ${jid}${traits.length > 0 ? ` (${traits.join(', ')})` : ''}`),
  );
  return steps.flatMap(({ label, isRacing, machines, read }, index) => [
    { text: `${String(index).padStart(3)}  ${label}${isRacing ? ' (at once)' : ''}`, rank: ranks.action },
    ...(index > 0 ? [] : steps.some((step) => step.machines.length > 0) ? cast : [detail('', OUTSIDE)]),
    ...machines.flatMap((own) => {
      const changes = changesOf(own, before.get(own.of));
      before.set(own.of, own.states);
      return changes === '' ? [] : detail(own.of, `: ${changes}`);
    }),
    ...runsOf(read).map(({ by, text, count }) => detail(by, ` reads “${text}”${count > 1 ? `, ${count} times` : ''}`)),
  ]);
}

/** What clients show, with each run of repetitions counted. */
function runsOf(read: StoryStep['read']): { by: string; text: string; count: number }[] {
  const runs: ReturnType<typeof runsOf> = [];
  for (const { by, text } of read.filter((each) => each.text !== '')) {
    const last = runs.at(-1);
    if (last?.by === by && last.text === text) last.count += 1;
    else runs.push({ by, text, count: 1 });
  }
  return runs;
}

/** Each machine that has changed, with the states that it has gone through. */
function changesOf({ states, moves }: StoryMachines, before: StoryMachines['states'] = {}): string {
  return Object.entries(states)
    .flatMap(([machine, state]) => {
      const way = [before[machine], ...moves.filter((move) => move.machine === machine).map(({ to }) => to), state];
      const changed = way.filter((each, index) => each !== undefined && each !== way[index - 1]);
      return before[machine] !== undefined && changed.length === 1 ? [] : `${machine} ${changed.join(' → ')}`;
    })
    .join(', ');
}
