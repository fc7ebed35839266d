/** The operation that counts the messages that wait in the store for an account. Not here: what they are
 *  (messages.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { OfflineMessage, Store } from '../../core/store/store.ts';
import { boolean, integer, object, time } from '../calls/schema.ts';
import { accountName, existingAccountIn } from './addresses.ts';
import { timeText } from './nodes.ts';
import { operation } from './operation.ts';

/** No store counts without reading, so the reading is bounded: other requests get their turn between two pages. */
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
      hasMore: boolean('Whether the count has stopped after about 20 million characters.'),
    },
    { oldest: time('When the oldest message came that no client has received.') },
  ),
  async run(context, input) {
    const { messages, hasMore } = await readAll(context.store, await existingAccountIn(context, input.account));
    const times = messages.filter(({ isAside }) => !isAside).map(({ at }) => at);
    const oldest = times.reduce((least, at) => Math.min(least, at), Infinity);
    const counts = { count: times.length, setAside: messages.length - times.length, hasMore };
    return { ...counts, ...(times.length > 0 && { oldest: timeText(oldest) }) };
  },
});

async function readAll(store: Store, account: BareJid) {
  const messages: (Pick<OfflineMessage, 'sequence' | 'at'> & { readonly isAside: boolean })[] = [];
  let hasMore = true;
  for (let pages = 0; hasMore && pages < maxPages; pages += 1) {
    const after = messages.at(-1)?.sequence ?? 0;
    const page = await store.perform({ op: 'offline.read', account, maxBytes: pageCharacters, after });
    for (const { sequence, at, aside } of page.messages) messages.push({ sequence, at, isAside: aside !== undefined });
    hasMore = page.more;
  }
  return { messages, hasMore };
}
