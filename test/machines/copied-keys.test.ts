/** What an account remembers of the messages that have had carbons. @module */
import { expect, test } from 'vitest';
import { CopiedKeys } from '../../machines/stanzas/copied-keys.ts';

const keys = Array.from({ length: 1_000 }, (_, index) => `sent romeo@mantua.test m${index}`);

test('the newest 400 keys are remembered, also after a copy through JSON', () => {
  const copied = new CopiedKeys();
  for (const key of keys) copied.add(key);
  const restored = new CopiedKeys(JSON.parse(JSON.stringify(copied.hashes)) as number[]);
  for (const each of [copied, restored]) expect(keys.filter((key) => each.has(key))).toEqual(keys.slice(600));
});
