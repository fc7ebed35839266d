/** The reference has the keys and operations that are declared. Not here: the help of the commands, which needs a
 *  process for each (test/src/cli/help.long.test.ts). @module */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { pathOf, regenerated } from '../../../docs/tools/declared.ts';

test.each([
  ['config.md', '| `limits.maxStanzaBytes` | `262144` |'],
  ['config.md', '<!-- reloadable: generated from src/server/reload.ts -->\n\n`admins`, `groups`'],
  ['modules.md', '`sessions/binding.ts` | `modules/features/push/module.ts`'],
  ['operations.md', '| `accounts.add` |'],
  ['backend.md', '| `messages:edit` | `messages.correct`, `messages.retract` |'],
])('%s is up to date, and has %j', async (page, sample) => {
  const fresh = await regenerated(page);
  expect(fresh).toContain(sample);
  expect(readFileSync(pathOf(page), 'utf8'), 'Run: npm run reference').toBe(fresh);
});
