/** The argument of `waystate verify --replay`: the key of a theorem, a colon, and a history (../server/notation.ts).
 *  @module */
import type { History } from '../../random/arbitrary/history.ts';
import { isElsewhere } from '../server/elsewhere.ts';
import { readHistory, writeHistory } from '../server/notation.ts';
import { theoremsOf } from '../server/profile.ts';
import type { Choices, ProfileName } from '../server/profile.ts';
import { roomTheorem } from './room.ts';

export interface Replay {
  readonly key: string;
  readonly history: History;
}

export const writeReplay = ({ key, history }: Replay): string => `${key}: ${writeHistory(history)}`;

/** @param elsewhere whether the command plays another server
 *  @returns a complaint if the text is no case for these options */
export function readReplay(text: string, profile: ProfileName, elsewhere: boolean, room?: string): Replay | string {
  const [, key, steps = ''] = /^\s*([\w-]+):(.*)$/s.exec(text) ?? [];
  if (key === undefined) return 'it needs a case from a report, such as "echo: juliet/a connect, juliet/a available 0"';
  let history: History;
  try {
    history = readHistory(steps, room);
  } catch (error) {
    return (error as SyntaxError).message;
  }
  if (isElsewhere(history) && !elsewhere) return 'this case needs --as-server';
  const ofRoom = room === undefined ? [] : [roomTheorem(room, profile === 'strict')];
  const theorems = [...theoremsOf(profile, {} as Choices, elsewhere, room), ...ofRoom];
  const theorem = theorems.find((each) => each.key === key);
  if (theorem === undefined)
    return `"${key}" is none of the checks of --profile ${profile}: ${theorems.map((each) => each.key).join(', ')}`;
  return theorem.speaksOf?.(history) === false ? `"${key}" does not judge such steps` : { key, history };
}
