/** The example of docs/guides/write-a-property.md. @module */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { startServers } from '../../properties/guarantees/servers.ts';
import { assertProperty } from '../../properties/guarantees/story.ts';

const [JULIET, ROMEO] = ['juliet@verona.test/phone', 'romeo@mantua.test/desk'];

const inOrder = (options = {}) =>
  fc.asyncProperty(fc.array(fc.lorem()), fc.scheduler(), async (texts, scheduler) => {
    await using servers = await startServers([JULIET, ROMEO], { scheduler, ...options });
    for (const text of texts) servers.client(ROMEO).send(`<message to="${JULIET}"><body>${text}</body></message>`);
    servers.client(JULIET).send('<presence/>');
    await servers.settle();
    const messages = servers.client(JULIET).read.filter(({ name }) => name === 'message');
    expect(messages.map((message) => message.getChildText('body'))).toEqual(texts);
  });

test('each message arrives once, and in order', () => assertProperty(inOrder(), { seed: 1, numRuns: 10 }));

test('a server that sends each message twice is refuted', async () => {
  const tamper = (xml: string) => (xml.startsWith('<message') ? [xml, xml] : [xml]);
  await expect(assertProperty(inOrder({ tamper }), { seed: 1 })).rejects.toThrow('was owed once, and came');
});
