/** Announcements, reports of spam and audit records. Not here: how they are stored (../monitoring/reports.ts,
 *  ../changes/audit.ts). @module */
import { Element } from 'ltx';
import { NS } from '../../core/xml/namespaces.ts';
import { serialize } from '../../core/xml/writer.ts';
import { within } from '../calls/deadline.ts';
import { mostRecords, type StoredRecord } from '../changes/audit.ts';
import { mostReports, readReports } from '../monitoring/reports.ts';
import { timeText } from './nodes.ts';
import { operation } from './operation.ts';
import { cutPage, defaultPageLength, pageOf, paging } from '../calls/page.ts';
import { listOf, object, oneOf, text, time } from '../calls/schema.ts';

const timeoutMs = 10_000;
const late = "A node does not answer. Its users get the announcement when it does, so don't send it again.";

export const noticeOperations = {
  announce: operation({
    title: 'Send an announcement',
    description: "Sends a headline to every session. Users who are offline don't get it.",
    input: object({ text: text('The announcement.', { minLength: 1 }) }),
    output: object({}),
    worksWithoutStore: true,
    audit: { action: 'announce', targets: () => [] },
    node: `${NS.admin}#announce`,
    async run({ calls, config }, input) {
      const xml = serialize(new Element('body').t(input.text));
      await within(timeoutMs, calls.make({ type: 'announcement.send', address: config().domain, xml }), late);
      return {};
    },
  }),
  reports: operation({
    title: 'List reports of spam',
    description: `Lists the last ${mostReports} reports of spam and abuse that users have made, newest first.`,
    input: object({}, paging),
    output: pageOf(
      object({
        at: time('When the report was made.'),
        reporter: text('The account that has made it.'),
        reported: text('The address that it is about.'),
        reason: oneOf('What the address is reported for.', ['spam', 'abuse']),
      }),
    ),
    async run({ store, config }, page) {
      const all = await readReports(store, config().domain);
      const { items, ...rest } = cutPage(all, ({ at, id }) => `${Number.MAX_SAFE_INTEGER - at}-${id}`, page);
      return {
        items: items.map(({ at, reporter, reported, reason }) => ({
          at: new Date(at).toISOString(),
          reporter,
          reported,
          reason,
        })),
        ...rest,
      };
    },
  }),
  audit: operation({
    title: 'List audit records',
    description: `Lists the last ${mostRecords} actions each of people, programs and gateways, newest first.`,
    input: object({}, { search: text('Lists only the records that contain this text.'), ...paging }),
    output: pageOf(
      object(
        {
          at: time('When it was done.'),
          by: text('Who has done it.'),
          action: text('What was done, such as disable-user.'),
          targets: listOf('What it was done to.', text('An address, a name or an ID.')),
          details: listOf('The new values.', object({ name: text('Such as affiliation.'), value: text('Its value.') })),
        },
        { ip: text('The IP address that the request came from.') },
      ),
    ),
    async run({ audit }, { search = '', after, limit = defaultPageLength }) {
      const all = await audit.read();
      const wanted = search.trim().toLowerCase();
      // The store's order holds, since clocks may differ. A record that has been dropped has no older ones.
      const found = all.filter((record) => searchedTextOf(record).includes(wanted)).reverse();
      const start = after === undefined ? 0 : found.findIndex(({ id }) => id === after) + 1 || found.length;
      const page = found.slice(start, start + limit);
      return {
        items: page.map(itemOf),
        total: found.length,
        ...(start + limit < found.length && { next: page.at(-1)?.id }),
      };
    },
  }),
};

const searchedTextOf = ({ by, address, action, targets, details = {} }: StoredRecord): string =>
  [by, address, action, ...targets, ...Object.entries(details).flat()].join(' ').toLowerCase();

const itemOf = ({ at, by, address, action, targets, details = {} }: StoredRecord) => ({
  at: timeText(at),
  by,
  action,
  targets,
  details: Object.entries(details).map(([name, value]) => ({ name, value: String(value) })),
  ...(address && { ip: address }),
});
