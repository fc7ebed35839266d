/** Failed logins are logged and slow down further attempts, but don't lock the user out. @module */
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import { writeDisabled } from '../../../../src/core/accounts/disabled.ts';
import type { SaslExchange } from '../../../../src/runtime/authenticator.ts';
import { systemClock } from '../../../../src/runtime/clock.ts';
import { claimedAccount } from '../../../../src/runtime/logins/claimed-account.ts';
import { LoginGuard } from '../../../../src/runtime/logins/guard.ts';
import { deriveCredentials } from '../../../../src/runtime/sasl/credentials.ts';
import { memoryStore } from '../../../../src/stores/memory/memory.ts';
import { KeptLog } from '../running.ts';

const juliet = 'juliet@localhost' as BareJid;
const credentials = await deriveCredentials('secret', 4_096);
const [home, cafe, stranger] = ['192.0.2.1', '192.0.2.2', '198.51.100.1'];

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

async function guarded(maxDelayMs = 10_000) {
  const store = memoryStore();
  await store.perform({ op: 'account.create', account: juliet, credentials });
  const log = new KeptLog();
  const clock = { ...systemClock, now: () => Date.now() };
  const start = () => new LoginGuard({ freeFailures: 5, maxDelayMs, secret: 'key' }, { store, log }, clock);
  let guard = start();
  const checked: string[] = [];

  /** Resolves with the outcome and the seconds that it took. */
  async function attempt(address: string, password: string, { name = 'juliet', usesToken = false } = {}) {
    const exchange: SaslExchange = {
      async respond() {
        checked.push(password);
        if (password === 'secret') return { type: 'success', account: `${name}@localhost` as BareJid };
        return { type: 'failure', condition: 'not-authorized' };
      },
    };
    const since = Date.now();
    const outcome = await guard
      .guard(exchange, { address, domain: 'localhost', mechanism: 'PLAIN', usesToken })
      .respond(Buffer.from(`\0${name}\0${password}`).toString('base64'));
    return `${outcome.type === 'failure' ? outcome.condition : outcome.type} ${(Date.now() - since) / 1_000}`;
  }

  async function finished<T>(work: Promise<T>): Promise<T> {
    // Not all timers: a server that another test file has left may have one that repeats for ever.
    let isSettled = false;
    const settle = (): void => void (isSettled = true);
    work.then(settle, settle);
    await vi.advanceTimersByTimeAsync(0);
    while (!isSettled) await vi.advanceTimersToNextTimerAsync();
    return work;
  }

  const logIn = (...given: Parameters<typeof attempt>) => finished(attempt(...given));
  return { store, log, checked, attempt, finished, logIn, restart: () => void (guard = start()) };
}

const times = <T>(count: number, make: (index: number) => T): T[] => Array.from({ length: count }, (_, n) => make(n));

describe('delays', () => {
  test('begin after five failures and double up to the maximum; the right password waits as well', async () => {
    const { logIn } = await guarded();
    const outcomes = [];
    for (let count = 0; count < 11; count += 1) outcomes.push(await logIn(stranger, 'guess'));
    expect(outcomes).toEqual([0, 0, 0, 0, 0, 1, 2, 4, 8, 10, 10].map((seconds) => `not-authorized ${seconds}`));
    expect(await logIn(stranger, 'secret')).toBe('success 10');
  });

  test.each([
    ['one address tries many accounts', (n: number) => [stranger, `user${n}`]],
    ['one IPv6 network tries many accounts', (n: number) => [`2001:db8::${n}`, `user${n}`]],
    ['many addresses try one account', (n: number) => [`198.51.100.${n}`, 'juliet']],
    ['many addresses try an account that does not exist', (n: number) => [`198.51.100.${n}`, 'nobody']],
    ['one address tries names that are none', () => [stranger, 'a b']],
  ])('apply when %s', async (_, make) => {
    const { logIn } = await guarded();
    const outcomes = [];
    for (const [address = '', name = ''] of times(6, make)) outcomes.push(await logIn(address, 'guess', { name }));
    expect(outcomes.slice(-2)).toEqual(['not-authorized 0', 'not-authorized 1']);
    expect(await logIn(cafe, 'secret', { name: 'romeo' })).toBe('success 0');
  });

  test('parallel guesses gain nothing: beyond the queue, right and wrong ones get the same answer', async () => {
    const { attempt, finished } = await guarded();
    const outcomes = await finished(Promise.all(times(100, (n) => attempt(stranger, n === 50 ? 'secret' : 'guess'))));
    expect(outcomes.slice(0, 9)).toEqual([0, 0, 0, 0, 0, 1, 3, 7, 10].map((seconds) => `not-authorized ${seconds}`));
    expect(new Set(outcomes.slice(9))).toEqual(new Set(['temporary-auth-failure 10']));
  });

  test('during an attack, a token and a known address get in at once, also after a restart', async () => {
    const { attempt, logIn, checked, restart } = await guarded();
    await logIn(home, 'secret');
    restart();
    void Promise.all(times(50, (n) => attempt(n % 2 === 0 ? cafe : `198.51.100.${n}`, 'guess')));
    await vi.advanceTimersByTimeAsync(0);
    expect(await attempt(home, 'secret')).toBe('success 0');
    expect(await attempt('203.0.113.9', 'unchecked')).toBe('temporary-auth-failure 0');
    expect(checked).not.toContain('unchecked');
    expect(await attempt(cafe, 'secret', { usesToken: true })).toBe('success 0');
  });

  test('a known address is no licence to guess', async () => {
    const { logIn } = await guarded();
    await logIn(home, 'secret');
    for (let count = 0; count < 5; count += 1) await logIn(home, 'guess');
    expect(await logIn(home, 'guess')).toBe('not-authorized 1');
  });

  test.each([
    ['its user', 'juliet', true],
    ['its user at a new address', 'juliet', false],
    ['somebody else', 'romeo', false],
  ])('of a device that tries an old password for ever never refuse %s', async (_, name, isKnown) => {
    const { attempt, finished, logIn } = await guarded();
    if (isKnown) await logIn(home, 'secret');
    for (let count = 0; count < 12; count += 1) await logIn(home, 'old');
    for (let count = 0; count < 12; count += 1) {
      const tablet = attempt(home, 'old');
      await vi.advanceTimersByTimeAsync(100);
      const [, desk] = await finished(Promise.all([tablet, attempt(home, 'secret', { name })]));
      // After its first login the desk's address is known, and has a count of its own.
      expect(desk).toMatch(count === 0 ? 'success 10' : /^success /);
    }
  });

  test('leave an attacker with many connections six guesses a minute', async () => {
    const { attempt } = await guarded();
    const outcomes: Promise<string>[] = [];
    for (let second = 0; second < 620; second += 1) {
      outcomes.push(attempt(stranger, 'guess'));
      await vi.advanceTimersByTimeAsync(1_000);
    }
    await vi.advanceTimersByTimeAsync(10_000);
    const answered = (await Promise.all(outcomes.slice(20))).filter((each) => each.startsWith('not-authorized'));
    expect(answered).toHaveLength(60);
  });

  test('end after an hour without a failure', async () => {
    const { logIn } = await guarded();
    for (let count = 0; count < 9; count += 1) await logIn(stranger, 'guess');
    vi.advanceTimersByTime(3_700_000);
    expect([await logIn(stranger, 'guess'), await logIn(stranger, 'guess')]).toEqual(
      times(2, () => 'not-authorized 0'),
    );
  });

  test('are off with a maximum of 0', async () => {
    const { attempt } = await guarded(0);
    expect(new Set(await Promise.all(times(31, () => attempt(stranger, 'guess'))))).toEqual(
      new Set(['not-authorized 0']),
    );
  });
});

test('each login and failure is one line with the address; a malformed name is left out', async () => {
  const { logIn, log } = await guarded();
  await logIn(home, 'secret');
  await logIn(stranger, 'guess', { name: 'JULIET' });
  await logIn(stranger, 'guess', { name: 'x\n{"address":"192.0.2.1"}' });
  const failure = { address: stranger, mechanism: 'PLAIN', condition: 'not-authorized' };
  expect(log.lines).toEqual([
    { level: 'info', sentence: 'login succeeded', facts: { address: home, account: juliet, mechanism: 'PLAIN' } },
    { level: 'info', sentence: 'login failed', facts: { ...failure, account: juliet } },
    { level: 'info', sentence: 'login failed', facts: failure },
  ]);
});

test('the store has no address, and only the last twenty networks', async () => {
  const { logIn, store } = await guarded();
  for (let count = 0; count < 30; count += 1) await logIn(`192.0.2.${count}`, 'secret');
  const space = 'urn:waystate:known-networks';
  const xml = await store.perform({ op: 'document.read', account: juliet, space, key: '' });
  expect(xml).toMatch(/^<networks [^>]+>([\w-]{16} ){19}[\w-]{16}<\/networks>$/);
});

test('only who has the password or a token learns that an account is disabled (RFC 6120 §6.5.2)', async () => {
  const { logIn, store } = await guarded();
  await store.perform(writeDisabled(juliet, true));
  expect(await logIn(home, 'guess')).toBe('not-authorized 0');
  expect(await logIn(home, 'secret')).toBe('account-disabled 0');
  expect(await logIn(home, 'secret', { usesToken: true })).toBe('account-disabled 0');
  await store.perform(writeDisabled(juliet, false));
  expect(await logIn(home, 'secret')).toBe('success 0');
});

test.each([
  ['PLAIN', 'juliet@localhost\0Juliet\0secret', juliet],
  ['SCRAM-SHA-1', 'n,,n=juliet,r=nonce', juliet],
  ['SCRAM-SHA-256-PLUS', 'p=tls-exporter,,n=a=2Cb,r=nonce', 'a,b@localhost'],
  ['HT-SHA-256-NONE', 'juliet\0\xff\xfe', juliet],
  ['PLAIN', '\xff', undefined],
  ['ANONYMOUS', 'juliet', undefined],
])('the account in a message of %s', (mechanism, message, account) => {
  expect(claimedAccount(mechanism, btoa(message), { domain: 'localhost' })).toBe(account);
});
