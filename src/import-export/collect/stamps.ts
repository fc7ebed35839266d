/** Reads the times that other servers have written into `<delay/>`, not all of which follow XEP-0082. Spec: XEP-0203
 *  §2, XEP-0091 §2. @module */
import { timeOf } from '../../core/stanzas/time.ts';
import type { Tally } from '../tally.ts';

/** Java's names of time zones that have one meaning, by their offset. CST, IST and BST have several. */
const zones = new Map(
  Object.entries({
    '-10:00': 'HST',
    '-09:00': 'AKST',
    '-08:00': 'PST AKDT',
    '-07:00': 'MST PDT',
    '-06:00': 'MDT',
    '-05:00': 'EST CDT',
    '-04:00': 'EDT',
    '-03:00': 'BRT ART',
    '+00:00': 'UTC GMT WET',
    '+01:00': 'CET MET WEST WAT',
    '+02:00': 'CEST MEST EET SAST CAT',
    '+03:00': 'EEST MSK EAT TRT',
    '+07:00': 'WIB ICT',
    '+08:00': 'HKT SGT AWST',
    '+09:00': 'JST KST',
    '+10:00': 'AEST',
    '+11:00': 'AEDT',
    '+12:00': 'NZST',
    '+13:00': 'NZDT',
  }).flatMap(([offset, names]) => names.split(' ').map((name) => [name, offset])),
);

const months = 'Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec'.split(' ');

/** Java's `Date.toString()`, such as `Tue Mar 03 11:45:00 CET 2026`. */
const javaDate = /^[A-Z][a-z]{2} ([A-Z][a-z]{2}) (\d\d) (\d\d:\d\d:\d\d) (\S{1,12}) (\d{4})$/;

/** ISO 8601 with less punctuation than XEP-0082 has. Without a zone it is UTC, as in XEP-0091. */
const looseDate = /^(\d{4})-?(\d\d)-?(\d\d)T(\d\d:\d\d:\d\d(?:\.\d+)?)(?:Z|([+-]\d\d):?(\d\d))?$/;

/** @returns milliseconds since the epoch; undefined for a text that is no time */
export function exportedTimeOf(tally: Tally, stamp = ''): number | undefined {
  const loose = looseDate.exec(stamp);
  if (loose !== null) {
    const [, year, month, day, time, hours = '+00', minutes = '00'] = loose;
    return timeOf(`${year}-${month}-${day}T${time}${hours}:${minutes}`);
  }
  const [, name = '', day, time, zone, year] = javaDate.exec(stamp) ?? [];
  if (zone === undefined) return undefined;
  const offset = zones.get(zone) ?? /^GMT([+-]\d\d:\d\d)$/.exec(zone)?.[1];
  if (offset === undefined)
    tally.warn('These time zones are unknown or ambiguous. They are read as UTC, so some times are hours off:', zone);
  return timeOf(`${year}-${String(months.indexOf(name) + 1).padStart(2, '0')}-${day}T${time}${offset ?? 'Z'}`);
}
