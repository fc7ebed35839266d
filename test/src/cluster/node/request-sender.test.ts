/** What a home sends to other homes waits for its notes. @module */
import { expect, test } from 'vitest';
import { Dispatcher } from '../../../../src/cluster/node/dispatcher.ts';
import { RequestSender } from '../../../../src/cluster/node/request-sender.ts';

test('an answer waits for every earlier note and no later one, in whatever order the store answers', () => {
  const context = new Dispatcher();
  const home = { node: context.name, shard: 0, epoch: 1 };
  const sender = new RequestSender(context, home);
  for (const note of [1, 2, 3]) {
    sender.noteAsked(note);
    sender.answer(home, note, null);
  }
  const sent = [2, 1, 3].map((note) => {
    sender.noteWritten(note);
    return context.own.length;
  });
  expect(sent).toEqual([0, 2, 3]);
});
