/** The failure of each wrong server, and of one mutant of each machine, in a real browser. @module */
import { beforeAll, describe, expect, test } from 'vitest';
import { catalogue } from '../../../../machines/catalogue.ts';
import { negativeControls } from '../../../../properties/checker/variants.ts';
import { mutantNamesOf } from '../../../../properties/mutants/operators.ts';
import { decodeTrace } from '../../../../src/core/traces/trace.ts';
import { counterexamples } from '../../../../src/counterexamples/sources.ts';
import { startInspector } from '../../../../src/inspector/server.ts';
import { browsing, isInstalled } from './browsing.ts';
import { expectAsRecorded } from './recorded.ts';

const wrong = [
  ...negativeControls.map(({ name }) => ['control', name] as const),
  ...catalogue.map(
    (entry) => ['mutant', mutantNamesOf(entry).find((name) => /drop the transition$/.test(name))!] as const,
  ),
];

describe.runIf(isInstalled)('the failures of the wrong machines', () => {
  const { open, complaints } = browsing();
  const sources = counterexamples({ timeoutMs: 60_000, waiting: 1 });
  let [address, given] = ['', ''];
  beforeAll(async () => {
    const inspector = await startInspector({ traces: { given: async () => given } });
    address = inspector.address;
    return () => inspector.stop();
  });

  test.for(wrong)('%s %s: each step of its story has the diagrams of its record', async ([kind, name]) => {
    given = (await sources[kind](name))!;
    const page = await open(`${address}#/traces/given`);
    await expectAsRecorded(page, decodeTrace(given));
    expect(await page.locator('main').innerText()).not.toMatch(/\b(a1|somebody|FILE|undefined)\b/);
    expect(complaints).toEqual([]);
  });
});
