/** Reduced histories of the core alone that once broke a theorem. @module */
import { expect, test } from 'vitest';
import { inOrderArchived } from '../../properties/message.property.ts';
import { judge } from '../../properties/theorem.ts';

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
