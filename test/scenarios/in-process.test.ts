/** Every scenario against the core in this process. @module */
import { readFileSync, readdirSync } from 'node:fs';
import { describe, expect, onTestFinished, test } from 'vitest';
import { InProcess } from '../support/world/in-process.ts';
import { readScenario, runScenario } from './scenario.ts';

describe('scenarios, in process', () => {
  for (const file of readdirSync(import.meta.dirname).filter((name) => name.endsWith('.txt'))) {
    const { title, lines } = readScenario(readFileSync(`${import.meta.dirname}/${file}`, 'utf8'));
    test(`${file}: ${title}`, async () => {
      const world = new InProcess();
      await runScenario(lines, world);
      await world.dispose();
    });
  }
});

// The proofs know each priority, but begin behind the code that reads it from a stanza.
test('of the 256 priorities, only the negative ones opt out of messages (RFC 6121 §4.7.2.3)', async () => {
  const world = new InProcess();
  onTestFinished(() => world.dispose());
  for (const name of ['juliet', 'romeo']) await world.account(name);
  const [juliet, romeo] = [await world.connect('juliet', 'phone'), await world.connect('romeo', 'orchard')];
  const wrong: number[] = [];
  for (let priority = 127; priority >= -128; priority -= 1) {
    juliet.send(`<presence><priority>${priority}</priority></presence>`);
    await juliet.next();
    romeo.send('<message to="juliet@localhost" type="headline"><body>News</body></message>');
    const isRead = await juliet.next().then(Boolean, () => false);
    if (isRead !== priority >= 0) wrong.push(priority);
  }
  expect(wrong, `${wrong.length} priorities are served wrongly, the first is ${wrong[0]}`).toHaveLength(0);
});
