/** Times as stanzas have them. Spec: XEP-0082 §3.2, XEP-0203. @module */

const dateTime = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d)$/;

/** Reads a DateTime, in milliseconds since the epoch; undefined when it is none. */
export function timeOf(text: string | undefined): number | undefined {
  const time = text !== undefined && dateTime.test(text) ? Date.parse(text) : NaN;
  return Number.isNaN(time) ? undefined : time;
}

/** Writes a DateTime, with milliseconds. */
export function stampOf(at: number): string {
  return new Date(at).toISOString();
}

/** Whether a pause that ends at `until` still lasts. It is over, too, when the clock was set back to before its start.
 *  All three are milliseconds. */
export const isWaiting = (now: number, until: number, pause: number): boolean => now < until && until - now <= pause;
