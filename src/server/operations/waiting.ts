/** The operation that counts the messages that wait in the store for an account. Not here: what they are
 *  (messages.ts). @module */
import { RangeSet } from '../../../machines/inbox/range-set.ts';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { retentionMs } from '../../core/config/retention.ts';
import type { Store } from '../../core/store/store.ts';
import { boolean, integer, object, time } from '../calls/schema.ts';
import { accountName, existingAccountIn } from './addresses.ts';
import { timeText } from './nodes.ts';
import { operation } from './operation.ts';

/** The age of a set-aside message comes with its text, so the reading is bounded: other requests get their turn between
 *  two pages. */
const pageCharacters = 250_000;
const maxPages = 80;

export const waiting = operation({
  title: 'Count the waiting messages of an account',
  description: 'Shows how many messages wait in the store for an account, and since when.',
  input: object({ account: accountName }),
  output: object(
    {
      count: integer('How many messages no client has received.'),
      setAside: integer('How many more only clients without presence have received. They wait for one with presence.'),
      hasMore: boolean('Whether the count of setAside has stopped after about 20 million characters.'),
    },
    { oldest: time('When the oldest message came that no client has received.') },
  ),
  async run(context, input) {
    const [{ store }, account] = [context, await existingAccountIn(context, input.account)];
    const { open = [], aside = [] } = (await store.perform({ op: 'inbox.load', account })) ?? {};
    const [oldest] = (await store.perform({ op: 'inbox.read', account, positions: open, maxBytes: 0 })).messages;
    const since = context.now() - retentionMs(context.config().offline.asideDays);
    const counts = {
      count: new RangeSet(open).size,
      ...(await countAside(store, account, new RangeSet(aside), since)),
    };
    return { ...counts, ...(oldest && { oldest: timeText(oldest.at) }) };
  },
});

/** A ledger lists a set-aside message for as long as the archive has it, but no client gets one from before `since`. */
async function countAside(store: Store, account: BareJid, unread: RangeSet, since: number) {
  let setAside = 0;
  for (let pages = 0; unread.size > 0 && pages < maxPages; pages += 1) {
    const page = await store.perform({ op: 'inbox.read', account, positions: unread.ranges, maxBytes: pageCharacters });
    setAside += page.messages.filter(({ at, asideAt = at }) => asideAt >= since).length;
    unread.deleteUpTo(page.upTo);
  }
  return { setAside, hasMore: unread.size > 0 };
}
