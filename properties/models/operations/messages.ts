/** The steps of the operations that send and change messages. Not here: the other steps (operations.ts). @module */
import type { Random } from '../../random/world/random.ts';
import { JULIET, ROMEO, ROOM } from '../cast.ts';
import type { State } from './state.ts';

const edits = ['messages.correct', 'messages.retract', 'messages.erase'];
const file = { url: 'https://example.org/a.png', name: 'a.png', mediaType: 'image/png', size: 0, description: 'A' };
const contents = [
  { attachments: [file, { url: 'http://example.org/b' }] },
  { data: { order: [1, null] } },
  { data: {}, dataType: 'order' },
  { replyTo: 'earlier' },
];

/** A message with a key is sent once, whether its retry overlaps or follows. The archive has all of its content. */
async function send(state: State, to: string, random: Random): Promise<Readonly<Record<string, string>> | undefined> {
  const content = Object.assign({ body: 'v0' }, ...contents.filter(() => random.chance(0.4))) as object;
  const times = random.pick([1, 2]);
  const input = { from: ROMEO, to, ...content, ...(times > 1 && { idempotencyKey: `${random.next()}` }) };
  const refusal = to === JULIET && state.account === undefined && 'item-not-found';
  const [sent, ...retries] = await state.operateAtOnce(times, 'messages.send', input, refusal);
  if (sent === undefined) return undefined;
  state.run.expect<unknown>('the first is a duplicate', sent['isDuplicate'], false);
  if (times > 1) {
    for (const retry of [...retries, await state.operate('messages.send', input)])
      state.run.expect<unknown>('the answer to a retry', retry, { ...sent, isDuplicate: true });
    await state.operate('messages.send', { ...input, body: 'another' }, 'conflict');
  }
  const page = await state.operate('messages.history', { [to === ROOM ? 'with' : 'account']: to, limit: 1 });
  const items = page?.['items'] as unknown as Record<string, unknown>[];
  const [{ at, xml, nick } = {}, { id, archiveId }] = [items[0], sent];
  const expected = { from: ROMEO, to, id, archiveId, at, xml, ...(to === ROOM && { nick }), ...content };
  state.run.expect('the newest message', items, [expected]);
  return sent;
}

/** Romeo sends a message, which is changed a few times, and last by the step's operation. After each change every
 *  archive shows, of that message, exactly the versions and the retraction that it should. */
export async function sendAndEdit(state: State, name: string, random: Random): Promise<void> {
  const to = random.pick([ROOM, JULIET]);
  if (to === ROOM && state.room === undefined) {
    await state.operate('messages.send', { from: ROMEO, to, body: 'early' }, 'item-not-found');
    await state.operate('rooms.create', { room: ROOM, name: 'hall', membersOnly: false });
    state.room = { name: 'hall', membersOnly: false, affiliation: 'none' };
  }
  const parties = { from: ROMEO, to };
  const sent = await send(state, to, random);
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
