/** The steps of the operations on an application's conversations. Not here: the other steps (operations.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Submitted } from '../../../src/core/application/call.ts';
import type { Random } from '../../random/world/random.ts';
import { JULIET, ROMEO } from '../cast.ts';
import { ask } from './contract.ts';
import { CONVERSATION, type State } from './state.ts';

/** Two requests overlap, and only the first of all creates the room. */
export async function createConversation(state: State, name: string, random: Random): Promise<void> {
  const members = random.chance(0.6) ? [JULIET, ROMEO] : [ROMEO];
  const refusal = members.includes(JULIET) && state.account === undefined && 'item-not-found';
  const subscribe = members.includes(JULIET);
  const answers = await state.operateAtOnce(2, name, { id: 'order', members, subscribe }, refusal);
  if (refusal) return;
  state.run.expect(
    'the rooms',
    answers.map((each) => each?.['room']),
    [CONVERSATION, CONVERSATION],
  );
  const created = answers.filter((each) => each?.['isNew']).length;
  state.run.expect('the requests that have created it', created, Number(state.conversation === undefined));
  state.conversation = new Set([...(state.conversation ?? []), ...members]);
}

/** Romeo is subscribed, and is in both lists until the first of two requests has ended that. */
export async function unsubscribe(state: State, name: string): Promise<void> {
  const [room, account] = [CONVERSATION, ROMEO];
  await state.operate('conversations.create', { id: 'order', members: [account], subscribe: true });
  (state.conversation ??= new Set()).add(account);
  for (const is of [true, false]) {
    const subscribers = await state.finish(state.list('rooms.subscribers', { room }));
    const page: unknown = await state.finish(ask(state.site.server.operated, 'rooms.subscriptions', { account }));
    const { items: rooms } = page as { items: readonly { room: string }[] };
    const answer = await state.operate(name, { room, account });
    const said = [
      subscribers.some((each) => each['account'] === account),
      rooms.some((each) => each.room === room),
      answer?.['wasSubscribed'],
    ];
    state.run.expect('whether he is subscribed', said, [is, is, is]);
  }
}

/** Romeo writes three messages. Juliet's position is the furthest that was marked, in whatever order. */
export async function markRead(state: State, name: string, random: Random): Promise<void> {
  const chat = { account: JULIET, with: ROMEO };
  if (state.account === undefined) return void (await state.operate(name, chat, 'item-not-found'));
  const from = ROMEO as BareJid;
  const sent: Submitted[] = [];
  while (sent.length < 3) {
    const xml = `<message from="${from}" to="${JULIET}" type="chat" id="m${random.next()}"><body>x</body></message>`;
    const call = { type: 'message.submit', address: from, from, xml } as const;
    sent.push(await state.finish(state.site.server.operated.calls.make<Submitted>(call)));
  }
  const marked = [random.pick([0, 1, 2, 3]), random.pick([0, 1, 2])];
  for (const index of marked) await state.operate(name, { ...chat, archiveId: sent[index]?.archiveId });
  const listed = await state.finish(state.list('conversations.list', { account: JULIET }));
  const unread = listed.find((each) => each['with'] === ROMEO)?.['unread'];
  state.run.expect<unknown>('the unread messages', unread, Math.max(0, 2 - Math.max(...marked)));
}
