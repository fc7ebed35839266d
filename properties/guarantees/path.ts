/** The path of a failure, which commands check before they load the simulation. A command's path begins with the
 *  guarantee that has failed, as in `first:3:0:2`. @module */

export const ORDINALS = ['first', 'second'] as const;

/** The guarantee that a command's path names, if any, and the rest of the path. */
export function splitPath(whole: string | undefined): { only: string | undefined; path: string | undefined } {
  const only = ORDINALS.find((ordinal) => whole?.startsWith(`${ordinal}:`));
  return { only, path: only === undefined ? whole : whole?.slice(only.length + 1) };
}

/** What is wrong with the option `path`; undefined if nothing is. */
export function pathFault(path: unknown, seed: number | undefined): string | undefined {
  if (path === undefined) return undefined;
  if (typeof path !== 'string' || !/^\d{1,5}(:\d{1,5})*$/.test(path)) return 'path must be as a failure has printed it';
  return seed === undefined ? 'path needs the seed that was printed with it' : undefined;
}
