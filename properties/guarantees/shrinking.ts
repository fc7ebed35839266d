/** Shrinks a failing history to the fewest steps, the plainest clients and the simplest deployment. fast-check's own
 *  shrinking would play hundreds of variants of each scene. A path has its form all the same: for each try that has
 *  failed too, the number of those before it that have not. @module */
import { bareOf } from '../../src/judges/presence.ts';
import { shrink, shrinkAsync } from '../support/shrink.ts';
import type { Shape } from '../support/shrink.ts';
import { isIncident } from './deployments/incidents.ts';
import { possibleIn } from './generator/possible.ts';
import { CLIENTS, PHONE, ROOMS, USERS } from './history.ts';
import type { History, Step } from './history.ts';

/** After so many tries a failure is told as it is. Few need a third of them. */
const MOST_TRIES = 400;

/** A step, with the number of its round. */
type Placed = readonly [round: number, step: Step];

const stepsOf = ({ rounds }: History): Placed[] =>
  rounds.flatMap((steps, round) => steps.map((step): Placed => [round, step]));

const withSteps = (history: History, steps: readonly Placed[]): History => ({
  ...history,
  rounds: [...Map.groupBy(steps, ([round]) => round).values()].map((round) => round.map(([, step]) => step)),
});

/** The variants of a step that have a plainer value in one place. */
function plainerThan(step: Step): Step[] {
  if (isIncident(step) || step.does === 'whisper' || step.does === 'contact') return [];
  const plain: Record<string, unknown> = { type: 'chat', priority: 0, room: ROOMS[0], to: USERS[0] };
  return Object.entries(step).flatMap(([name, value]): object[] => {
    const without = Object.fromEntries(Object.entries(step).filter(([key]) => key !== name));
    if (name === 'shows' || name === 'how' || (name === 'content' && step.does === 'speak')) return [without];
    if (name === 'content' && 'payload' in step) return [];
    if (name === 'payload') return [{ ...without, content: 'text' }];
    if (name === 'does' && value === 'replace') return [{ ...step, does: 'close' }];
    if (name === 'does' && value === 'invisible') return [{ by: step.by, does: 'available', priority: 0 }];
    const simplest = name === 'content' ? 'text' : name === 'by' && step.does === 'message' ? PHONE : plain[name];
    const nearer = name === 'to' ? bareOf(String(value)) : name === 'priority' ? Math.sign(Number(value)) : value;
    const values = new Set([simplest ?? value, nearer]);
    return [...values].filter((each) => each !== value).map((each) => ({ ...step, [name]: each }));
  }) as Step[];
}

/** The history in which the first client takes the part of another, if it has none of its own. */
function recast(history: History): History[] {
  const steps = stepsOf(history);
  if (steps.some(([, step]) => step.by === PHONE || 'of' in step || 'what' in step)) return [];
  return CLIENTS.filter((client) => steps.some(([, { by }]) => by === client)).map((client) => ({
    ...withSteps(
      history,
      steps.map(([round, step]) => [round, step.by === client ? { ...step, by: PHONE } : step]),
    ),
    traits: { ...history.traits, [PHONE]: history.traits[client] ?? [] },
  }));
}

/** The variants in which a step no longer races with those before it. */
const calmer = (steps: readonly Placed[]): Placed[][] =>
  steps.flatMap(([round], index) =>
    steps[index - 1]?.[0] === round
      ? [steps.map(([each, step], at): Placed => [each + Number(at >= index), step])]
      : [],
  );

/** First a list without any of its items, then without each. */
const shorter = <Item>(items: readonly Item[] = []): Item[][] => [
  ...(items.length > 1 ? [[]] : []),
  ...items.map((_, index) => items.toSpliced(index, 1)),
];

const sparser = <Value>(record: Readonly<Record<string, Value>> = {}): Record<string, Value>[] =>
  shorter(Object.entries(record)).map((fewer) => Object.fromEntries(fewer));

function simplerThan(history: History): History[] {
  const { deployment, contacts, traits, rooms } = history;
  const steps = stepsOf(history);
  return [
    ...shorter(deployment).map((fewer) => ({ ...history, deployment: fewer })),
    ...shorter(contacts).map((fewer) => ({ ...history, contacts: fewer })),
    ...sparser(rooms?.options).map((options) => ({ ...history, rooms: { ...rooms, options } })),
    ...sparser(rooms?.affiliations).map((affiliations) => ({ ...history, rooms: { ...rooms, affiliations } })),
    ...CLIENTS.flatMap((jid) =>
      shorter(traits[jid]).map((fewer) => ({ ...history, traits: { ...traits, [jid]: fewer } })),
    ),
    ...recast(history),
    ...steps.flatMap(([round, step], index) =>
      plainerThan(step).map((plainer) => withSteps(history, steps.with(index, [round, plainer]))),
    ),
    ...calmer(steps).map((apart) => withSteps(history, apart)),
  ];
}

/** The cases are histories before {@link possibleIn}, so that taking out one step takes out no other. */
const shape: Shape<History, Placed> = { stepsOf, withSteps, simplerThan };

/** @returns the smallest history that fails, and the way to it */
export async function shrinkHistory(found: History, fails: (smaller: History) => Promise<boolean>) {
  const path: number[] = [];
  let [tries, held] = [0, 0];
  const smallest = await shrinkAsync(found, shape, async (smaller) => {
    const hasFailed = (tries += 1) <= MOST_TRIES && (await fails(possibleIn(smaller)));
    if (hasFailed) path.push(held);
    held = hasFailed ? 0 : held + 1;
    return hasFailed;
  });
  return { history: path.length === 0 ? found : possibleIn(smallest), path };
}

/** The history to which {@link shrinkHistory} has come by a path. Nothing is played. */
export function followPath(found: History, path: readonly number[]): History {
  let [place, held] = [0, 0];
  const smallest = shrink(found, shape, () => {
    const isTaken = held === path[place];
    [place, held] = isTaken ? [place + 1, 0] : [place, held + 1];
    return isTaken;
  });
  return path.length === 0 ? found : possibleIn(smallest);
}
