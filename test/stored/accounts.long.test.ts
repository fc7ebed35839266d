/** An `AccountState` that a program has stored with 0.5.0 or later, in the middle of its work, goes on as it did
 *  then. @module */
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import { stepAccount } from '../../machines/index.ts';
import { fatesOf, type Sample } from './data-bb8e8f81/endings.ts';

describe.each(['data-bb8e8f81', 'data-fe710d23', 'data-57bea4d0', 'data-1eae53bf', 'data-38a344e1'])('%s', (folder) => {
  const text = gunzipSync(readFileSync(new URL(`${folder}/accounts.jsonl.gz`, import.meta.url))).toString();
  const samples = text.split('\n').map((line) => JSON.parse(line) as Sample);

  test('the samples have each request under way, and held, unacknowledged and kept messages', () => {
    const requests = samples.flatMap(({ world }) => world.requests.map(({ type }) => type));
    expect(new Set(requests)).toEqual(new Set(['store', 'load', 'delete', 'setAside']));
    const parts = ['"held":[{', '"queue":[{', '"removal":', '"had":["', '"detached"', '"draining"', '"timers":[{'];
    expect(parts.filter((part) => !text.includes(part))).toEqual([]);
  });

  test('from each stored state of format 1, every session gets the messages that it got, in their order', () => {
    for (const { world, fates } of samples) {
      expect(world.account.version).toBe(1);
      expect(fatesOf(stepAccount, world), JSON.stringify(world)).toEqual(fates);
    }
  });
});
