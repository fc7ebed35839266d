/** Tells the counterexample of a property on {@link startServers} as a story, and saves it as a trace. @module */
import { join } from 'node:path';
import * as fc from 'fast-check';
import { saveTrace } from '../simulator/recording.ts';
import type { Ending, Telling } from '../random/story/narrator.ts';
import { storyText } from '../random/story/text.ts';
import { recordLast } from './servers.ts';

type Counts = Readonly<Record<'numRuns' | 'seed' | 'numShrinks', number>>;

export const titleOf = ({ numRuns, seed, numShrinks }: Counts): string =>
  `History ${numRuns} of seed ${seed} fails. Shrunk ${numShrinks} times:`;

export type Replayable<Values> = Pick<fc.Property<Values>, 'run'>;

interface TellOptions {
  /** Of the property, and of its trace file without the ending. */
  readonly name: string;
  readonly file: string;
  readonly endingOf: (error: unknown) => Ending;
  readonly hasPart?: (client: string, ending: Ending) => boolean;
  /** What else is so at the start, such as `Romeo sees the presence of Juliet`. */
  readonly premises?: readonly string[];
}

/** Plays a counterexample again, and saves its trace in `WAYSTATE_TRACES`, or else in `traces`.
 *  @returns the story and the command that opens it; undefined if the property starts no servers, or holds this time */
export async function tell<Values>(
  property: Replayable<Values>,
  counterexample: Values,
  { name, file, endingOf, hasPart = () => true, premises = [] }: TellOptions,
): Promise<string | undefined> {
  const values = (counterexample as unknown[]).map(fc.cloneIfNeeded) as Values;
  const { result, recording } = await recordLast(async () => property.run(values, {}));
  if (recording === undefined || result === null || !('error' in result)) return undefined;
  const ending = endingOf(result.error);
  const situation: Telling['situation'] = (names, count) =>
    [`${names} ${count === 1 ? 'is' : 'are'} logged in, without presence`, ...premises].join('; ');
  const story = recording.narrator.finish({ situation, ending, hasPart: (client) => hasPart(client, ending) });
  const theorem = { name, statement: name };
  const trace = recording.finish?.((counterexample as unknown[]).map(fc.stringify), {
    theorem,
    fault: messageOf(result.error),
    story,
  });
  const logged = recording.logged.slice(0, 1).map((error) => `  logged: ${error.split('\n', 2).join('\n')}`);
  const saved = trace ? [saveTrace(join(process.env['WAYSTATE_TRACES'] || 'traces', `${file}.jsonl`), trace)] : [];
  return [storyText(story), ...logged, ...saved].join('\n');
}

const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));

/** An assertion that compares two lists says what is missing or too much; any other error has its own words. */
export function endingOfAssertion(error: unknown): Ending {
  const { actual, expected, operator } = Object(error) as Record<string, unknown>;
  const isComparison = operator === 'deepStrictEqual' && Array.isArray(actual) && Array.isArray(expected);
  const sentence = (isComparison ? differenceOf(expected, actual) : undefined) ?? messageOf(error);
  return { sentence: () => sentence };
}

/** @returns undefined if the lists print alike */
function differenceOf(expected: readonly unknown[], actual: readonly unknown[]): string | undefined {
  const [owed = [], came = []] = [expected, actual].map((items) =>
    items.map((item) => (typeof item === 'string' ? `“${item}”` : fc.stringify(item))),
  );
  const count = (items: readonly string[], item: string): number => items.filter((each) => each === item).length;
  const times = (number: number): string => ['never', 'once', 'twice'][number] ?? `${number} times`;
  const odd = [...owed, ...came].find((item) => count(owed, item) !== count(came, item));
  if (odd === undefined) {
    const place = owed.findIndex((item, index) => item !== came[index]);
    return place < 0 ? undefined : `${owed[place]} was owed before ${came[place]}, and came behind it.`;
  }
  if (!came.includes(odd)) return `${odd} was owed, and never came.`;
  const due = owed.includes(odd) ? `owed ${times(count(owed, odd))}` : 'not owed';
  return `${odd} was ${due}, and came ${times(count(came, odd))}.`;
}
