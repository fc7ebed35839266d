/** The operation that says why a message did not arrive. It asks the inspector's recorder, which keeps the addresses,
 *  the id and the fate of a message, and never its text, and adds what waits in the store. Not here: the answers
 *  (src/inspector/views/why.ts). @module */
import { withRuleTitles } from '../../inspector/page/shared/names.js';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { MessageRow } from '../../inspector/views/message.ts';
import { BackendError } from '../calls/backend-error.ts';
import { unlessOutage } from '../monitoring/store-outage.ts';
import type { Search } from '../monitoring/stored-messages.ts';
import { silentNodes, timeText } from './nodes.ts';
import { operation, type Context } from './operation.ts';
import { cutPage, paging } from '../calls/page.ts';
import { boolean, integer, listOf, object, text, time, type ValueOf } from '../calls/schema.ts';

/** All pages together have the newest so many matches: each node sends its own in one answer. */
const mostMessages = 200;
const undelivered = ['bounced', 'dropped', 'waiting', 'stored'].map((fate) => `fate:${fate}`);

const step = object(
  {
    step: text('What the step is about, in a word.'),
    text: text('What the server has found or done.'),
  },
  {
    spec: text('The sections of the specifications that ask for it.'),
    time: time('A time that belongs to the step.'),
    timeLabel: text('What that time is, such as "expires at".'),
  },
);

const message = object(
  {
    at: time('When the message had its fate, or began to wait.'),
    from: text('The sender; empty for the server itself.'),
    to: text('The recipient.'),
    fate: text(
      'delivered, routed (to a room or another server), stored, removed (from the store), waiting, bounced or dropped.',
    ),
    summary: text('The reason in a few words; empty where all went well.'),
    type: text('The type of the message, such as chat. That of a refused request begins with "iq".'),
    why: listOf('The steps that led to the fate, in their order.', step),
  },
  {
    id: text('The id that the sender gave the message.'),
    condition: text('The condition of the error that the sender got.'),
    place: text('With workers or nodes, where the message had its fate.'),
  },
);

const partOf = (whose: string) => text(`The address of the ${whose}, or a part of it.`);

const explain = operation({
  title: 'Explain why a message did not arrive',
  description:
    'Lists the latest messages that have failed, are stored or still wait, the newest first, each with the reasons. '
    + 'With "from" or "to" it also lists deliveries, which are recorded only for 10 seconds after each call. '
    + 'It has no message text.',
  input: object({}, { from: partOf('sender'), to: partOf('recipient'), ...paging }),
  output: object(
    {
      items: listOf('The messages of this page.', message),
      total: integer(`How many messages all pages have together: at most ${mostMessages}.`),
      hasMore: boolean('Whether more messages may match than the pages have.'),
      failuresSince: time('Since when all failures are known.'),
      storedSince: time('Since when it is known why messages were stored.'),
      deliveriesSince: time('Since when deliveries are known.'),
      silent: silentNodes,
    },
    {
      next: text('The value of "after" for the next page. The last page has none.'),
      warning: text('Why stored messages are missing.'),
    },
  ),
  worksWithoutStore: true,
  async run(context, { from = '', to = '', ...wanted }) {
    const { find } = context.engine;
    if (find === undefined)
      throw new BackendError(
        'service-unavailable',
        'Messages are explained only with the console or the inspector on.',
      );
    const search = { from: normalized(from), to: normalized(to) };
    const words = Object.entries(search).flatMap(([field, part]) => (part === '' ? [] : `${field}:${part}`));
    const states = words.length === 0 ? undelivered : [];
    const window = { sort: 'recent', offset: 0, limit: mostMessages, open: undefined, since: 0 } as const;
    const { list, silent } = await find({ kind: 'message', words, states, ...window });
    const stored = await fromStore(context, search, list.messages, list.knownSince.stored);
    const all = cutPage(stored.rows, newestFirst, { limit: mostMessages });
    const page = cutPage(all.items, newestFirst, wanted);
    return {
      ...page,
      items: ('warning' in stored ? page.items : await withLeavers(context, page.items)).map(messageOf),
      hasMore: list.matched > list.messages.length || list.hasMoreWaiting || stored.hasMore || all.next !== undefined,
      ...('warning' in stored && { warning: stored.warning }),
      failuresSince: timeText(list.knownSince.failures),
      storedSince: timeText(list.knownSince.stored),
      deliveriesSince: timeText(list.knownSince.others),
      silent,
    };
  },
});

export const messageOperations = { explain };

const normalized = (part: string): string => part.trim().normalize().toLowerCase();

/** A key that sorts later messages before earlier ones. */
const newestFirst = ({ at, n, to }: MessageRow): string =>
  [...[at, n].map((number) => Number.MAX_SAFE_INTEGER - Math.round(number)), to].join('-');

/** A store that fails is a likely cause of the question, and must not prevent the answer. */
async function fromStore({ store, config }: Context, search: Search, known: readonly MessageRow[], since: number) {
  // Loaded only here: a server that nobody asks needs none of the inspector's code.
  const { withStoredMessages } = await import('../monitoring/stored-messages.ts');
  try {
    return await unlessOutage(store, withStoredMessages(store, config(), search, known, since));
  } catch (error) {
    const cause = error instanceof BackendError ? error.message : "The store can't be read.";
    return { rows: known, hasMore: true, warning: `${cause} Messages that wait there are missing.` };
  }
}

const leaverStep = {
  step: 'reason',
  text: 'The LDAP directory has no enabled entry for the account, so nobody can log in and fetch the message.',
  spec: '',
};

/** Adds where the directory lets nobody fetch a stored message. The recorder knows nothing of the directory. */
async function withLeavers({ ldap }: Context, rows: readonly MessageRow[]): Promise<readonly MessageRow[]> {
  const waitsFor = ({ reason, to }: MessageRow) =>
    reason === 'offline' ? (to.split('/', 1)[0] as BareJid) : undefined;
  const accounts = [...new Set(rows.flatMap((row) => waitsFor(row) ?? []))];
  const admitted = await ldap?.admits(accounts);
  return rows.map((row) =>
    admitted?.[accounts.findIndex((account) => account === waitsFor(row))] === false
      ? { ...row, summary: 'not in the directory', why: [...row.why, leaverStep] }
      : row,
  );
}

function messageOf({ at, from, to, fate, summary, type, why, id, condition, place }: MessageRow) {
  const steps = why.map((reason): ValueOf<typeof step> => ({
    step: reason.step,
    text: reason.text,
    ...(reason.spec !== '' && { spec: withRuleTitles(reason.spec) }),
    ...(reason.time && { time: timeText(reason.time.at), timeLabel: reason.time.label }),
  }));
  const known = { ...(id !== '' && { id }), ...(condition && { condition }), ...(place && { place }) };
  return { at: timeText(at), from, to, fate, summary, type, why: steps, ...known };
}
