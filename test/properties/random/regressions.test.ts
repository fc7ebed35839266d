/** Reduced histories of the core alone that once broke a theorem. @module */
import { describe, expect, test } from 'vitest';
import { everyDevice } from '../../../properties/archive.property.ts';
import { blocksCommute } from '../../../properties/blocking.property.ts';
import { inOrder, inOrderArchived, oneFateArchived } from '../../../properties/message.property.ts';
import { noGhosts } from '../../../properties/presence.property.ts';
import { nothingHidden } from '../../../properties/publishing.property.ts';
import { judge } from '../../../properties/random/theorem.ts';
import { homesApart } from '../../../properties/random/world/homes-apart.ts';

const clientOf = (name: string, resource: string) => ({ name, resource });

test('the copy of a chat state does not overtake that of a message which waits for the archive', () => {
  const [phone, desk, romeo] = [clientOf('juliet', 'a'), clientOf('juliet', 'b'), clientOf('romeo', 'b')];
  const history = [
    { by: phone, deed: { do: 'unavailable' } },
    { by: romeo, deed: { do: 'cut' } },
    { by: desk, deed: { do: 'carbons' } },
    { by: phone, deed: { do: 'hold' } },
    { by: desk, deed: { do: 'carbons' } },
    { by: romeo, deed: { do: 'cut' } },
    { by: phone, deed: { do: 'message', to: 'romeo@localhost/a', type: 'chat' } },
    { by: phone, deed: { do: 'message', to: 'romeo@localhost', type: 'chat', isTyping: true } },
  ];
  expect(judge(inOrderArchived, history as Parameters<typeof judge>[1], undefined).fault).toBeUndefined();
});

describe('a message for the store does not overtake one that is about to be set aside', () => {
  const [first, second, juliet] = [clientOf('nurse', 'a'), clientOf('nurse', 'b'), clientOf('juliet', 'b')];
  test.each(['nurse@localhost', 'nurse@localhost/a'])('to %s', (to) => {
    const history = [
      { by: first, deed: { do: 'roster' } },
      { by: juliet, deed: { do: 'roster' } },
      { by: juliet, deed: { do: 'hold' } },
      { by: juliet, deed: { do: 'message', to: 'nurse@localhost', type: 'chat' } },
      { by: first, deed: { do: 'close' } },
      { by: juliet, deed: { do: 'message', to, type: 'chat' } },
      // A client's first deed only connects it.
      { by: second, deed: { do: 'roster' } },
      { by: second, deed: { do: 'available', priority: 0 } },
    ];
    expect(judge(inOrder, history as Parameters<typeof judge>[1], undefined).fault).toBeUndefined();
  });
});

test("directed presence that waits for a client's first presence is void once the user's other client has gone", () => {
  const [phone, desk] = [clientOf('romeo', 'a'), clientOf('romeo', 'b')];
  const history = [
    { by: desk, deed: { do: 'roster' } },
    { by: phone, deed: { do: 'roster' } },
    { by: desk, deed: { do: 'hold' } },
    { by: desk, deed: { do: 'available', priority: 0 } },
    { by: phone, deed: { do: 'available', priority: 0 } },
    { by: desk, deed: { do: 'directed', to: 'romeo@localhost', isAvailable: true } },
    { by: desk, deed: { do: 'unavailable' } },
  ];
  expect(judge(noGhosts, history as Parameters<typeof judge>[1], undefined).fault).toBeUndefined();
});

test('a notification that waits behind a lost connection may be of an item that is replaced meanwhile', () => {
  const [juliet, phone, desk] = [clientOf('juliet', 'a'), clientOf('romeo', 'a'), clientOf('romeo', 'b')];
  const [publish, interested] = [
    { do: 'publish', node: 'tune' },
    { do: 'interested', nodes: ['tune'], priority: 0 },
  ];
  const history = [
    ...[juliet, phone, desk].map((by) => ({ by, deed: { do: 'roster' } })),
    { by: juliet, deed: { do: 'subscription', to: 'romeo@localhost', type: 'subscribed' } },
    { by: phone, deed: { do: 'subscription', to: 'juliet@localhost', type: 'subscribe' } },
    { by: desk, deed: interested },
    { by: juliet, deed: { do: 'hold' } },
    ...[juliet, desk, juliet].map((by) => ({ by, deed: publish })),
    { by: phone, deed: interested },
    { by: desk, deed: { do: 'vcard', to: 'juliet@localhost' } },
    { by: desk, deed: { do: 'cut' } },
    { by: juliet, deed: publish },
  ];
  expect(judge(nothingHidden, history as Parameters<typeof judge>[1], undefined).fault).toBeUndefined();
});

test("an item may be replaced while its notification waits at the reader's home", () => {
  const [phone, desk, romeo] = [clientOf('juliet', 'a'), clientOf('juliet', 'b'), clientOf('romeo', 'a')];
  const history = [
    ...[phone, romeo, desk].map((by) => ({ by, deed: { do: 'roster' } })),
    { by: phone, deed: { do: 'subscription', to: 'romeo@localhost', type: 'subscribed' } },
    { by: romeo, deed: { do: 'subscription', to: 'juliet@localhost', type: 'subscribe' } },
    { by: romeo, deed: { do: 'available', priority: 0 } },
    { by: phone, deed: { do: 'publish', node: 'tune' } },
    { by: phone, deed: { do: 'hold' } },
    { by: romeo, deed: { do: 'interested', nodes: ['tune', 'diary', 'urn:xmpp:avatar:metadata'], priority: 0 } },
    { by: phone, deed: { do: 'publish', node: 'tune' } },
    { by: desk, deed: { do: 'follow', to: 'romeo@localhost', node: 'tune' } },
  ];
  expect(judge(nothingHidden, history as Parameters<typeof judge>[1], homesApart).fault).toBeUndefined();
});

test("a block may change which of a user's sessions is written to first", () => {
  const [juliet, phone, desk] = [clientOf('juliet', 'a'), clientOf('nurse', 'a'), clientOf('nurse', 'b')];
  const connects = (by: object) => ({ by, deed: { do: 'roster' } });
  const writes = (to: string) => ({ by: juliet, deed: { do: 'message', to, type: 'chat' } });
  const history = [
    ...[juliet, clientOf('romeo', 'a'), phone].map(connects),
    { by: phone, deed: { do: 'close' } },
    writes('nurse@localhost/a'),
    ...[desk, phone].map(connects),
    ...['nurse@localhost/b', 'nurse@localhost'].map(writes),
    { by: phone, deed: { do: 'block', jid: 'nurse@localhost' } },
    writes('nurse@localhost'),
  ];
  expect(judge(blocksCommute, history as Parameters<typeof judge>[1], homesApart).fault).toBeUndefined();
});

test.each([
  { what: 'a text', isTyping: false, last: 'stored' },
  { what: 'a chat state', isTyping: true, last: 'delivered' },
])('$what that was written to a failed login has one fate: $last', ({ isTyping, last }) => {
  const [juliet, romeo] = [clientOf('juliet', 'a'), clientOf('romeo', 'a')];
  const history = [
    ...[juliet, romeo].map((by) => ({ by, deed: { do: 'roster' } })),
    { by: juliet, deed: { do: 'hold' } },
    { by: juliet, deed: { do: 'available', priority: 0 } },
    { by: romeo, deed: { do: 'message', to: 'juliet@localhost/a', type: 'chat' } },
    { by: juliet, deed: { do: 'message', to: 'romeo@localhost/a', type: 'chat', isTyping } },
    { by: juliet, deed: { do: 'answer', requests: 1 } },
    { by: romeo, deed: { do: 'enable' } },
    { by: romeo, deed: { do: 'cut' } },
  ];
  const { fault, run } = judge(oneFateArchived, history as Parameters<typeof judge>[1], undefined);
  expect(fault).toBeUndefined();
  expect(run?.fates.filter(({ id }) => id === '2').map(({ fate }) => fate)).toEqual([last]);
});

test('a chat state does not come again to a client because the login of another has failed', () => {
  const [desk, phone] = [clientOf('juliet', 'a'), clientOf('juliet', 'b')];
  const history = [
    { by: desk, deed: { do: 'enable' } },
    { by: phone, deed: { do: 'message', to: 'juliet@localhost', type: 'chat' } },
    { by: desk, deed: { do: 'hold' } },
    { by: phone, deed: { do: 'read' } },
    { by: desk, deed: { do: 'message', to: 'juliet@localhost', type: 'chat', isTyping: true } },
    { by: phone, deed: { do: 'enable' } },
    { by: phone, deed: { do: 'cut' } },
  ];
  expect(judge(everyDevice, history as Parameters<typeof judge>[1], undefined).fault).toBeUndefined();
});
