/** What a page costs its browser: elements, layouts, frames, the time of its main thread, and its memory, as Chromium tells them. @module */
import { setTimeout as sleep } from 'node:timers/promises';
import type { CDPSession, Page } from 'playwright-core';

/** One second of a page. */
export interface Second {
  readonly frames: number;
  /** Milliseconds of the main thread in script, style and layout. */
  readonly workMs: number;
  /** Of all its tasks, painting included. */
  readonly taskMs: number;
}

/** What is counted of a page; a slow machine counts no more. */
export interface Work {
  /** In the document at the end. */
  readonly elements: number;
  /** Elements that were put into the document, for each update. */
  readonly added: number;
  /** For each update. */
  readonly layouts: number;
}

const counting = `
  globalThis.counted = { frames: 0, updates: 0, added: 0 };
  (function count() { counted.frames += 1; requestAnimationFrame(count); })();
  globalThis.WebSocket = class extends WebSocket {
    constructor(address) { super(address); this.addEventListener('message', () => { counted.updates += 1; }); }
  };
  new MutationObserver((changes) => {
    for (const { addedNodes } of changes) for (const node of addedNodes) if (node instanceof Element) counted.added += 1 + node.querySelectorAll('*').length;
  }).observe(document, { childList: true, subtree: true });`;

export class PageWatch {
  readonly #page: Page;
  readonly #session: CDPSession;

  private constructor(page: Page, session: CDPSession) {
    this.#page = page;
    this.#session = session;
  }

  /** @param page before it is loaded */
  static async on(page: Page): Promise<PageWatch> {
    const session = await page.context().newCDPSession(page);
    await session.send('Performance.enable', { timeDomain: 'threadTicks' });
    await page.addInitScript(counting);
    return new PageWatch(page, session);
  }

  /** Looks on for so many seconds. */
  async seconds(count: number): Promise<readonly Second[]> {
    const seconds: Second[] = [];
    let before = await this.#read();
    for (let n = 0; n < count; n += 1) {
      await sleep(1000);
      const now = await this.#read();
      const share = 1000 / (now.at - before.at);
      seconds.push({ frames: (now.frames - before.frames) * share, workMs: (now.workMs - before.workMs) * share, taskMs: (now.taskMs - before.taskMs) * share });
      before = now;
    }
    return seconds;
  }

  /** Looks on until the server has sent so many updates. */
  async updates(count: number): Promise<Work> {
    const before = await this.#read();
    let now = before;
    while (now.updates < before.updates + count) now = await sleep(250).then(() => this.#read());
    const updates = now.updates - before.updates;
    const elements = await this.#page.evaluate<number>("document.querySelectorAll('*').length");
    return { elements, added: (now.added - before.added) / updates, layouts: (now.layouts - before.layouts) / updates };
  }

  /** Bytes of the page's objects that are in use. */
  async heapBytes(): Promise<number> {
    await this.#session.send('HeapProfiler.collectGarbage');
    const { usedSize } = await this.#session.send('Runtime.getHeapUsage');
    return usedSize;
  }

  async #read(): Promise<Second & Record<'at' | 'updates' | 'added' | 'layouts', number>> {
    const { metrics } = await this.#session.send('Performance.getMetrics');
    const of = (name: string): number => metrics.find((metric) => metric.name === name)?.value ?? NaN;
    const counted = await this.#page.evaluate<Record<'frames' | 'updates' | 'added', number>>('counted');
    return { at: performance.now(), ...counted, layouts: of('LayoutCount'), workMs: 1000 * (of('ScriptDuration') + of('LayoutDuration') + of('RecalcStyleDuration')), taskMs: 1000 * of('TaskDuration') };
  }
}

/** The value in the middle. */
export const median = (values: readonly number[]): number => values.toSorted((a, b) => a - b)[values.length >> 1] ?? NaN;
