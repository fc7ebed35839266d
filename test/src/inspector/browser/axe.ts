/** The accessibility of a page, as axe-core judges it with all its default rules. @module */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import type { Page } from 'playwright-core';

/** An element that is changing its colour has no contrast to judge, so transitions are finished first. */
const judge = `(async () => {
  for (const each of document.getAnimations()) if (each.effect.getComputedTiming().endTime < Infinity) each.finish();
  const { violations } = await axe.run({ resultTypes: ['violations'] });
  return violations.flatMap(({ id, nodes }) => nodes.map((node) => [id, node.target, node.failureSummary].join(': ')));
})()`;

/** Each rule that an element breaks, with the element and what would mend it. */
export async function findingsOf(page: Page): Promise<readonly string[]> {
  if (await page.evaluate("typeof axe === 'undefined'"))
    await page.evaluate(`${readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8')};0`);
  return page.evaluate(judge);
}
