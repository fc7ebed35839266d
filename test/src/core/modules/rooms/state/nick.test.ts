/** Nicks: the profile Nickname (RFC 8266) and what an occupant JID asks for. @module */
import { describe, expect, test } from 'vitest';
import { defaultRoomLimits as limits } from '../../../../../../src/core/config/config.ts';
import { comparableNickname, enforceNickname } from '../../../../../../src/core/stanzas/precis.ts';
import { nickOf } from '../../../../../../src/core/modules/rooms/state/nick.ts';

describe('nicknames (RFC 8266)', () => {
  /** Table 1 of §3: as it came, as it is used, as it is compared. */
  test.each([
    ['Foo', 'Foo', 'foo'], ['foo', 'foo', 'foo'], ['Foo Bar', 'Foo Bar', 'foo bar'], ['  foo  ', 'foo', 'foo'], ['Σ', 'Σ', 'σ'], ['σ', 'σ', 'σ'],
    ['ς', 'ς', 'ς'], ['♚', '♚', '♚'], ['Richard Ⅳ', 'Richard IV', 'richard iv'], ['foo\u00a0\u2003bar', 'foo bar', 'foo bar'], ['ＦＯＯ', 'FOO', 'foo'],
  ])('%j is %j, and equal to %j', (text, enforced, compared) => {
    expect(enforceNickname(text)).toBe(enforced);
    expect(comparableNickname(text)).toBe(compared);
  });

  test.each([['nothing', ''], ['spaces', ' \u00a0 '], ['a control', 'a\u0007'], ['what can\'t be seen', '\u200b\ufe0f']])('%s is no nickname (§2.3)', (_about, text) => {
    expect([enforceNickname(text), comparableNickname(text)]).toEqual([undefined, undefined]);
  });

  test.each([
    ['\u2764\ufe0f', '\u2764'], ['1\ufe0f\u20e3', '1\u20e3'], ['\ud83d\udc69\u200d\ud83d\udcbb', '\ud83d\udc69\ud83d\udcbb'], ['Ad\u200da', 'Ada'], ['\u202egnp', 'gnp'],
    ['\u0645\u06cc\u200c\u062e\u0648\u0627\u0647\u0645', '\u0645\u06cc\u200c\u062e\u0648\u0627\u0647\u0645'],
  ])('what shows nothing by itself is taken out of %j, but for a joiner that the script needs', (text, nick) => {
    expect(enforceNickname(text)).toBe(nick);
  });

  test('nobody has a second nick that looks the same by what shows nothing', () => {
    for (const [one, other] of [['Ada', 'A\u200bda'], ['\u2764\ufe0f', '\u2764'], ['\u0645\u06cc\u200c\u062e', '\u0645\u06cc\u062e']] as const) expect(comparableNickname(one)).toBe(comparableNickname(other));
  });

  test('letters of other scripts stay what they are, however they look', () => {
    expect(comparableNickname('раураl')).not.toBe(comparableNickname('paypal'));
  });
});

describe('nicks of rooms (XEP-0045 §17.1)', () => {
  test('none, or none that can be one, is malformed; one that is too long is not acceptable', () => {
    expect(nickOf(undefined, limits)).toMatchObject({ condition: 'jid-malformed' });
    expect(nickOf('\u00a0', limits)).toMatchObject({ condition: 'jid-malformed' });
    expect(nickOf('x'.repeat(limits.nickCharacters + 1), limits)).toMatchObject({ condition: 'not-acceptable' });
    expect(nickOf('Juliet  Capulet', limits)).toEqual({ nick: 'Juliet Capulet', key: 'juliet capulet' });
  });
});
