/** The ending of a story whose judge gives only a sentence, as `Theorem.fault` does. @module */
import type { Ending } from './narrator.ts';

/** The words before whoever was owed something, the surest first: the subject of the sentence, a session that it
 *  names, the addressee of its message. The sender of a message is named first, and was owed nothing. */
const places = ['^', '(?:again by|passes by|is for|stream of) ', ' from \\S+ to '].map(
  (before) => new RegExp(`${before}([^\\s@]+@[^\\s,)]+)`),
);

/** @param clients the client of each session, where judges call it by another name */
export function endingOfFault(fault: string, clients?: ReadonlyMap<string, string>): Ending {
  const [owed] = places.flatMap((place) => place.exec(fault)?.[1] ?? []);
  const messages = fault.match(/\bm\d+(\.\d+)*\b|(?<=\bmessage )\d+\b/g) ?? [];
  return { sentence: () => fault, about: owed && (clients?.get(owed) ?? owed), messages };
}
