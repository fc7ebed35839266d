/** The steps of the operations that send and change messages. Not here: the other steps (operations.ts). @module */
import type { Random } from '../../world/random.ts';
import { JULIET, ROMEO, ROOM } from '../cast.ts';
import type { State } from './state.ts';

const edits = ['messages.correct', 'messages.retract', 'messages.erase'];

/** Romeo sends a message, which is changed a few times, and last by the step's operation. After each change every
 *  archive shows, of that message, exactly the versions and the retraction that it should. */
export async function sendAndEdit(state: State, name: string, random: Random): Promise<void> {
  const to = state.room !== undefined && random.chance(0.5) ? ROOM : JULIET;
  const parties = { from: ROMEO, to };
  const isMissing = to === JULIET && state.account === undefined;
  const sent = await state.operate('messages.send', { ...parties, body: 'v0' }, isMissing && 'item-not-found');
  if (sent === undefined) return;
  const archives = to === ROOM ? [{ with: ROOM }] : [JULIET, ROMEO].map((account) => ({ account }));
  const names = name === 'messages.send' ? [] : [...edits.filter(() => random.chance(0.3)), name];
  let [versions, isRetracted] = [['v0'], false];
  const ids = [sent['id']];
  async function judge(): Promise<void> {
    for (const archive of archives) {
      const page = await state.operate('messages.history', { ...archive, limit: 10 });
      const items = page?.['items'] as unknown as readonly Readonly<Record<string, string>>[];
      const own = items.filter((each) => ids.includes(each['id']) || ids.includes(each['retracts']));
      const shown = own.map((each) => (each['retracts'] === undefined ? each['body'] : 'retracted')).toReversed();
      state.run.expect<unknown>('the history', shown, [...versions, ...(isRetracted ? ['retracted'] : [])]);
    }
  }
  await judge();
  for (const each of names) {
    const input = { ...parties, id: random.pick([sent['id'], sent['archiveId']]) };
    const body = each === 'messages.correct' ? { body: `v${ids.length}` } : undefined;
    await state.operate(each, { ...input, ...body, from: JULIET }, 'item-not-found');
    const answer = await state.operate(each, { ...input, ...body }, body !== undefined && isRetracted && 'conflict');
    if (body === undefined) {
      if (each === 'messages.erase') state.run.expect<unknown>('erased', answer?.['erased'], versions.length);
      if (each === 'messages.erase' || to === ROOM) versions = [];
      if (to === ROOM) ids.push(sent['archiveId']);
      isRetracted = true;
    } else if (answer !== undefined) {
      versions.push(body.body);
      ids.push(answer['id']);
    }
    await judge();
  }
}
