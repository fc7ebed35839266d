/** The check of a failure's path, which commands make before they load the simulation. @module */

/** What is wrong with the option `path`; undefined if nothing is. */
export function pathFault(path: unknown, seed: number | undefined): string | undefined {
  if (path === undefined) return undefined;
  if (typeof path !== 'string' || !/^\d{1,5}(:\d{1,5})*$/.test(path))
    return 'path must be as a failure has printed it, such as 3:0:2';
  return seed === undefined ? 'path needs the seed that was printed with it' : undefined;
}
