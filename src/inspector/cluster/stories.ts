/** Gathers a list from all nodes. A search finds a room's message at some homes, and its other copies are at others, so
 *  all homes are asked once more for the messages that are shown. Not here: merging the lists (views.ts). @module */
import type { AskAll } from '../../cluster/node/admin-queries.ts';
import type { MessageRow } from '../views/message.ts';
import { recipientsOf } from '../views/recipients.ts';
import type { Recipients, RecipientsQuery } from '../views/recipients.ts';
import { isStoryRow, joinedStory } from '../views/story.ts';
import type { List } from '../views/view.ts';
import type { Questions } from './questions.ts';

/** Replaces each row of a room's message by the sum of what all homes have of it.
 *  @param silent the nodes that have just failed to answer */
export async function withWholeStories(
  ask: AskAll<Questions>,
  list: List,
  words: readonly string[],
  silent: readonly string[],
): Promise<List> {
  const keys = [...list.messages, list.message].flatMap((row) => row?.story?.key ?? []);
  if (keys.length === 0) return list;
  const { answers } = await ask('inspector.stories', { keys, words }, silent);
  const parts = Map.groupBy([...answers.values()].flat().filter(isStoryRow), ({ story }) => story.key);
  const whole = (row: MessageRow): MessageRow => (row.story && parts.get(row.story.key)?.reduce(joinedStory)) ?? row;
  return { ...list, messages: list.messages.map(whole), ...(list.message && { message: whole(list.message) }) };
}

export async function recipientsAcross(ask: AskAll<Questions>, query: RecipientsQuery): Promise<Recipients> {
  const { answers, silent } = await ask('inspector.recipients', query);
  return { ...recipientsOf([...answers.values()].flat(), query), silent };
}
