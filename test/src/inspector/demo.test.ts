/** The simulated people whom a page can watch where nobody is yet. @module */
import { expect, test, vi } from 'vitest';
import { Demo } from '../../../src/inspector/demo.ts';
import type { Line } from '../../../src/inspector/http/line.ts';
import { queryOf } from '../../../src/inspector/views/view.ts';
import type { List } from '../../../src/inspector/views/view.ts';

/** Lets promises settle, but never the event loop turn: there a timer that another test file has left in this process
 *  could fire, and start again as one of the fake timers. */
async function advance(ms: number): Promise<void> {
  for (let passed = 0; passed < ms; passed += 50) {
    vi.advanceTimersByTime(50);
    for (let turn = 0; turn < 200; turn += 1) await Promise.resolve();
  }
}

test('a scene is played again and again while somebody looks: people come, lose the network, return and leave', async () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval', 'setTimeout', 'clearTimeout', 'Date'] });
  try {
    const demo = new Demo(Date.now);
    const heard: { readonly list: List }[] = [];
    const line: Line = {
      isBehind: false,
      tell: (text) => void heard.push(JSON.parse(text) as { list: List }),
      breathe: () => {},
      end: () => {},
      whenLeft: () => {},
    };
    demo.feed.join(line, queryOf(new URLSearchParams({ kind: 'session' })));
    demo.go();
    await advance(60_000);
    const states = heard.flatMap(({ list }) =>
      list.rows.map((row) => `${row.name.split('/')[0]} ${row.states['route']}`),
    );
    expect(states).toEqual(
      expect.arrayContaining([
        'juliet@localhost open',
        'juliet@localhost detached',
        'romeo@localhost closed',
        'nurse@localhost open',
      ]),
    );
    expect(heard.at(-1)?.list.dropped.faults).toBe(0);
    demo.stop();
    expect(vi.getTimerCount()).toBe(0);
  } finally {
    vi.useRealTimers();
  }
});
