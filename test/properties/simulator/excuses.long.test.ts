/** The excuses of the simulation: each is a row of the failure model, each is needed, and none covers more than the
 *  obligation that its failure has touched. @module */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { check, statements } from '../../../properties/simulator/check.ts';
import type { CheckOptions } from '../../../properties/simulator/check.ts';
import { excuses } from '../../../properties/simulator/excuses.ts';
import { Failures } from '../../../properties/simulator/failures.ts';
import type { Act } from '../../../properties/simulator/generator/acts.ts';
import type { History } from '../../../properties/simulator/generator/history.ts';
import { DEVICES, plainProfile, plainSettings } from '../../../properties/simulator/generator/settings.ts';
import type { Profile, Settings } from '../../../properties/simulator/generator/settings.ts';
import { Obligations } from '../../../properties/simulator/obligations.ts';
import { backwards, forgetfulAtFirst, without, wrongStore } from './wrong-servers.ts';

const [JULIET, DESK, ROMEO, NURSE] = [0, 1, 2, 4];
const then = 'rest';
const chat = { do: 'message', by: ROMEO, to: JULIET, isFull: false, type: 'chat', content: 'text', then } as const;
const burst = { do: 'burst', by: ROMEO, to: JULIET, isFull: false, count: 20, then } as const;
const crash = { do: 'restart', server: 0, signal: 'SIGKILL', then } as const;
const login = (by: number): Act => ({ do: 'login', by, then });
const join = (by: number, room: 0 | 1): Act => ({ do: 'join', by, room, nick: 'own', then });
const cut = (by: number, how: 'reset' | 'silence' = 'reset'): Act => ({ do: 'cut', by, how, then });
const close = (by: number): Act => ({ do: 'close', by, how: 'tag', then });
const resumable = { management: 'resumption', presence: 0 } as const;
const available = { presence: 0 } as const;

/** Two servers, and the same profile for each device. */
function historyOf(acts: Act[], profile: Partial<Profile> = {}, changes: Partial<Settings> = {}): History {
  const profiles = Array.from({ length: DEVICES }, () => ({ ...plainProfile, ...profile }));
  return { settings: { ...plainSettings, seed: 1, servers: 2, storeLatencyMs: 2, profiles, ...changes }, acts };
}

describe('each excuse', () => {
  const needing: Record<keyof typeof excuses, History> = {
    'dead-socket': historyOf(
      [login(JULIET), cut(JULIET, 'silence'), { ...chat, content: 'no-permanent-store' }],
      available,
    ),
    'slow-reader': historyOf(
      [
        login(ROMEO),
        { do: 'read', by: JULIET, speed: 'crawling', then },
        { ...burst, count: 48, then: 'moment' },
        { do: 'restart', server: 0, signal: 'SIGTERM', step: 60, then },
      ],
      available,
      { config: { 'limits.lingerMs': 5_000 }, storeLatencyMs: 0 },
    ),
    'in-memory': historyOf([login(JULIET), cut(JULIET), { ...chat, content: 'no-permanent-store' }, crash], resumable),
    'store-refused': historyOf(
      [login(ROMEO), login(JULIET), { do: 'disk', server: 0, how: 'fail', forMs: 3_000, then: 'none' }, chat],
      available,
    ),
    'link-down': historyOf([login(NURSE), login(ROMEO)], available, {
      contacts: 'both',
      config: { 's2s.enabled': false },
    }),
    'error-not-kept': historyOf(
      [
        login(ROMEO),
        { do: 'link', how: 'unanswered', forMs: 120_000, then: 'none' },
        { ...chat, to: NURSE, content: 'no-permanent-store' },
        close(ROMEO),
      ],
      {},
      { seed: 3, latencyMs: 30 },
    ),
    expired: historyOf([
      { do: 'unavailable', by: JULIET, then },
      chat,
      { do: 'clock', server: 0, aheadMs: 40 * 86_400_000, then: 700 },
    ]),
    repeated: historyOf(
      [
        login(NURSE),
        login(ROMEO),
        { ...chat, to: NURSE },
        { do: 'link', how: 'partition', forMs: 120_000, server: 0, step: 4, then: 'none' },
        { ...chat, to: NURSE, then: 130 },
      ],
      available,
    ),
    late: historyOf(
      [
        login(JULIET),
        login(DESK),
        cut(JULIET),
        { ...chat, isFull: true },
        { ...chat, to: DESK, isFull: true, then: 700 },
      ],
      resumable,
    ),
  };

  test.each(Object.entries(needing))('%s is needed in a history that holds', async (name, history) => {
    const cited = new Set<string>();
    const found = await check(history, { onOutcome: (_, outcome) => void cited.add(outcome) });
    expect(found?.fault).toBeUndefined();
    expect([...cited]).toContain(name);
  });

  test('is stated by a theorem', () => {
    const stated = new Set(statements.flatMap((each) => each.excuses));
    expect([...stated].sort()).toEqual(Object.keys(excuses).sort());
  });
});

test('every excuse is a row of "What can still be lost", and the reverse', () => {
  const page = readFileSync(new URL('../../../docs/explanation/failure-model.md', import.meta.url), 'utf8');
  const [, section = ''] = /\n## What can still be lost\n([^]*?)\n## /.exec(page) ?? [];
  const rows = section
    .split('\n')
    .filter((line) => line.startsWith('| '))
    .slice(1);
  expect(rows.map((row) => /^\| `([\w-]+)` \|/.exec(row)?.[1])).toEqual(Object.keys(excuses));
});

describe('a wrong server is refuted', () => {
  const withoutOpen = wrongStore('inbox.load', async (request, perform) => ({
    ...((await perform(request)) as object),
    open: [],
  }));
  const ofOthers = without(/^<presence(?=[^>]* from="\w+@rooms\.)(?=[^>]* type="unavailable")(?!.*code="110")/);
  const ofContacts = without(/^<presence(?=[^>]* to="juliet@)(?=[^>]* type="unavailable")[^>]* from="nurse@/);
  const later = { ...crash, then: 130 } as const;

  const cases: [about: string, History, CheckOptions, RegExp][] = [
    [
      'that loses a message in a crash, though both disks fail 700 s later',
      historyOf(
        [
          login(JULIET),
          cut(JULIET),
          chat,
          { ...crash, then: 700 },
          { do: 'disk', server: 1, how: 'fail', forMs: 100, then: 'none' },
          { do: 'disk', server: 0, how: 'fail', forMs: 100, then: 'none' },
          { ...chat, by: NURSE },
        ],
        resumable,
      ),
      withoutOpen,
      /^message m3 .* waits/,
    ],
    [
      'that leaves a ghost in a remote room after a restart',
      historyOf([later, join(NURSE, 1), join(JULIET, 1), { do: 'leave', by: NURSE, room: 1, then }]),
      ofOthers,
      /juliet\S+ sees the ghost nurse-phone/,
    ],
    [
      'that leaves a ghost among remote contacts after a restart',
      historyOf([later, login(JULIET), login(NURSE), close(NURSE)], available, { contacts: 'both' }),
      ofContacts,
      /juliet\S+ believes in nurse\S+ which has gone/,
    ],
    [
      'that reorders what has waited for a failed link',
      historyOf(
        [
          login(NURSE),
          login(ROMEO),
          { do: 'link', how: 'unanswered', forMs: 500, then: 'none' },
          { ...burst, to: NURSE, count: 8 },
        ],
        available,
        { latencyMs: 30 },
      ),
      backwards(/^<message[^>]* id="m4\./),
      /reads message m4\.\d after/,
    ],
    [
      'that loses a message after a privacy list was active and is no longer',
      historyOf(
        [{ do: 'block', by: JULIET, to: ROMEO, is: true, how: 'list', then }, close(JULIET), login(ROMEO), chat],
        {},
        { config: { 'archive.accounts': false } },
      ),
      wrongStore('offline.append', () => 'stored'),
      /^message m4 .* waits/,
    ],
    [
      'that drops what it has read, acknowledges nothing, and closes in order',
      historyOf([login(ROMEO), { ...chat, then: 'none' }, close(ROMEO)], { management: 'acks' }),
      {
        wrapCore: (core) => ({
          ...core,
          step: (input, at) =>
            input.type === 'stream.element' && /^(message|r)$/.test(input.element.name) ? [] : core.step(input, at),
        }),
      },
      /^message m2 .* waits/,
    ],
    [
      'that keeps a stored message from an available client until the next login',
      historyOf([chat, login(JULIET)], available),
      forgetfulAtFirst,
      /waits, though a client is there/,
    ],
  ];

  test.each(cases)('%s', async (_, history, wrong, fault) => {
    expect((await check(history))?.fault).toBeUndefined();
    const only = statements.filter(({ name }) => !/monitors|explanation/.test(name));
    expect((await check(history, { ...wrong, only }))?.fault).toMatch(fault);
  });
});

describe('the ledger', () => {
  const failure = { kind: 'crash', at: 'verona.test', from: 10, until: 20 } as const;
  const theorem = { number: '', name: 'x', statement: '', spec: [], excuses: ['in-memory', 'expired'] } as const;

  function ledgerOf(failures = new Failures()) {
    const told: string[] = [];
    const ledger = new Obligations(theorem, failures, {
      settled: (each) => told.push(each),
      violated: (each) => told.push(each),
    });
    return { ledger, told };
  }

  test('counts an excused obligation apart from one that is met', () => {
    const { ledger, told } = ledgerOf();
    for (const fault of [false, 'lost'] as const) ledger.check(fault, () => ({ name: 'in-memory', failure }));
    ledger.check('lost');
    expect(told).toEqual(['judged', 'in-memory', 'lost']);
  });

  test.each(['repeated', 'expired'] as const)('refuses %s, which its theorem or its failure does not fit', (name) => {
    expect(() => ledgerOf().ledger.check('lost', () => ({ name, failure }))).toThrow(`has no excuse ${name}`);
  });

  test('waits for the recovery of the obligation’s own servers only', () => {
    const failures = new Failures();
    failures.add({ ...failure });
    const { ledger, told } = ledgerOf(failures);
    ledger.owe({ parties: ['a@mantua.test', 'b@mantua.test'], fault: () => 'elsewhere' });
    ledger.owe({ parties: ['a@mantua.test', 'b@verona.test'], fault: () => 'across' });
    ledger.rested('acts', 45_000);
    expect(told).toEqual(['elsewhere']);
    ledger.rested('acts', 45_020);
    expect(told).toEqual(['elsewhere', 'across']);
  });
});
