/** Reads what a machine's events mean from its source, so that the page needs no words of its own for them. @module */

/** A doc comment, and the member of a union of events below it. */
const documented = /\/\*\*((?:(?!\*\/)[^])*)\*\/\s*\|\s*\{\s*(?:readonly )?type: ['"](.+?)['"]/g;

/** The first sentence of each event's doc comment, by the event's type. */
export function eventMeanings(source: string): Record<string, string> {
  const meanings = [...source.matchAll(documented)].map(([, comment = '', type = '']) => {
    const text = comment.replaceAll(/\s+(\*\s+)?/g, ' ').replaceAll('`', '');
    return [type, text.replace(/\. .*/, '.').trim()] as const;
  });
  return Object.fromEntries(meanings);
}
