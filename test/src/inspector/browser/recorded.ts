/** Compares the diagrams of a failure's story with the steps of its trace. @module */
import type { Page } from 'playwright-core';
import { expect } from 'vitest';
import { pathOf } from '../../../../machines/engine/states.ts';
import type { Trace } from '../../../../src/core/traces/trace.ts';

/** The state that each diagram marks as the current one, by machine. */
export async function statesOn(page: Page): Promise<Record<string, string>> {
  await page.locator('.resource figure').first().waitFor();
  await page.locator('.resource-picture:empty').first().waitFor({ state: 'detached' });
  const pairs = await page.evaluate(`[...document.querySelectorAll('.resource [data-state].is-current')]
    .map((state) => [state.closest('figure').dataset.machine, state.dataset.state])`);
  return Object.fromEntries(pairs as [string, string][]);
}

/** The states of a client's machines after a step, read from the transitions and not from the story. */
function recordedStates({ steps }: Trace, jid: string, until: number, machines: readonly string[]) {
  const states = steps
    .slice(0, until)
    .flatMap(({ transitions, begun = [] }) => [...transitions.map((each) => ({ ...each, state: each.to })), ...begun])
    .filter(({ of, machine }) => of === jid && machines.includes(machine));
  return Object.fromEntries(states.map(({ machine, state }) => [machine, pathOf(state as never)]));
}

/** Expects that the story is open at its step at fault, and that each step shows each client's machines as recorded. */
export async function expectAsRecorded(page: Page, trace: Trace): Promise<void> {
  const { clients, steps } = trace.header.story!;
  const broken = trace.steps.findLast((step) => step.broken?.includes(trace.header.theorem!.name))!.step;
  const current = page.locator('.guarantees-steps [aria-current="step"]');
  expect(await current.innerText()).toMatch(RegExp(`^${steps.findIndex(({ until }) => until >= broken)}[^]*fault`));
  const figures = await page.locator('.resource figure').all();
  const machines = (await Promise.all(figures.map((figure) => figure.getAttribute('data-machine')))) as string[];
  const owners = clients.filter(({ jid }) => Object.keys(recordedStates(trace, jid, Infinity, machines)).length > 0);
  expect(owners).not.toEqual([]);
  await page.keyboard.press('End');
  for (const { until } of steps.toReversed()) {
    for (const { name, jid } of owners) {
      await page.locator(`[aria-label="Whose machines"] [value="${name}"]`).dispatchEvent('click');
      expect(await statesOn(page), `${name} after step ${until}`).toEqual(recordedStates(trace, jid, until, machines));
    }
    await page.keyboard.press('ArrowLeft');
  }
}
