/** Announcements and reports of spam. Not here: how reports are stored (../control/reports.ts). @module */
import { Element } from 'ltx';
import { NS } from '../../core/xml/namespaces.ts';
import { serialize } from '../../core/xml/writer.ts';
import { mostReports, readReports } from '../control/reports.ts';
import { BackendError } from './backend-error.ts';
import { within } from './nodes.ts';
import { operation } from './operation.ts';
import { cutPage, pageOf, paging } from './page.ts';
import { object, oneOf, text, time } from './schema.ts';

const timeoutMs = 10_000;
const late = "A node does not answer. Its users get the announcement when it does, so don't send it again.";

export const noticeOperations = {
  announce: operation({
    title: 'Send an announcement',
    description: "Sends a headline to every session. Users who are offline don't get it.",
    input: object({ text: text('The announcement.', { minLength: 1 }) }),
    output: object({}),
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
      if (all === undefined) throw new BackendError('feature-not-implemented', 'The store keeps no reports.');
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
};
