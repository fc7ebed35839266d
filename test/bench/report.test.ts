/** The tables of the benchmark. @module */
import { describe, expect, test } from 'vitest';
import type { Scenario } from './plan.ts';
import { comparison, median } from './report.ts';
import type { Result } from './report.ts';

const results = (server: string, ...values: number[]): Result[] =>
  values.map((value, i) => ({ server, run: i + 1, measure: 'chat', figures: { value } }));
const withGoal = (ratio: number, to: 'Prosody' | 'best'): Scenario[] => [
  {
    name: 'chat',
    about: '',
    accounts: () => ({}),
    rows: [{ measure: 'chat', unit: 'µs per message', goal: { ratio, to } }],
  },
];
const chat = withGoal(0.12, 'Prosody');
const line = (all: readonly Result[], servers: readonly string[]): string[] =>
  (comparison(chat, servers, all).split('\n')[2] ?? '').split('|').map((cell) => cell.trim()).slice(1, -1);

describe('bench: report', () => {
  test.each([
    ['an odd number of runs', [3, 1, 2], 2],
    ['an even number of runs', [4, 1, 2, 3], 2.5],
    ['no run at all', [], undefined],
  ])('bench: the median of %s', (_, values, expected) => {
    expect(median(results('Waystate', ...values), 'Waystate', 'chat', 'value')).toBe(expected);
  });

  test.each([
    ['met', 12, '0.12', 'yes'],
    ['missed', 13, '0.13', 'NO'],
  ])('bench: a goal that was %s is told beside the ratio to the peer', (_, ours, ratio, met) => {
    const all = [...results('Waystate', ours), ...results('Prosody', 100)];
    expect(line(all, ['Waystate', 'Prosody']).slice(2)).toEqual([`${ours}`, '100', ratio, '≤ 0.12 of Prosody', met]);
  });

  test.each([
    ['the better one counts', { Waystate: 20, Prosody: 100, ejabberd: 50 }, 'NO'],
    ['both are beaten', { Waystate: 10, Prosody: 100, ejabberd: 50 }, 'yes'],
    ['one is missing', { Waystate: 10, Prosody: 100 }, ''],
  ])('bench: a goal against the best peer, where %s', (_, values, met) => {
    const all = Object.entries(values).flatMap(([server, value]) => results(server, value));
    const table = comparison(withGoal(0.25, 'best'), Object.keys(values), all);
    expect(table.split('\n')[2]?.split('|').at(-2)?.trim()).toBe(met);
  });

  test.each([
    [120, 'yes'],
    [121, 'NO'],
  ])('bench: a goal of the stanza host, which takes %i beside 100', (value, met) => {
    const goal = { ratio: 1.2, of: 'Stanza host', to: 'Waystate' } as const;
    const chosen = [{ ...chat[0]!, rows: [{ measure: 'chat', unit: 'µs', goal }] }];
    const all = [...results('Waystate', 100), ...results('Stanza host', value)];
    expect(comparison(chosen, ['Waystate', 'Stanza host'], all)).toMatch(
      new RegExp(`Stanza host ≤ 1.2 of Waystate \\| ${met}`),
    );
  });

  test.each([
    [300, 'yes'],
    [299, 'NO'],
  ])('bench: where more is better, %i beside 100 meets a goal of three times: %s', (ours, met) => {
    const goal = { ratio: 3, to: 'ejabberd', isLowest: true } as const;
    const chosen = chat.map((scenario) => ({ ...scenario, rows: [{ measure: 'chat', unit: '', goal }] }));
    const all = [...results('Waystate', ours), ...results('ejabberd', 100)];
    expect(comparison(chosen, ['Waystate', 'ejabberd'], all)).toMatch(new RegExp(`≥ 3 of ejabberd \\| +${met}`));
  });

  test('bench: a scenario that failed leaves its cells empty', () => {
    const cells = line(results('Prosody', 40), ['Waystate', 'Prosody']);
    expect(cells).toEqual(['chat', 'µs per message', '', '40', '', '≤ 0.12 of Prosody', '']);
  });
});
