/** The accounts of e-mail addresses, and that no two subjects share one. @module */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { parseConfig } from '../../../../../src/config/config.ts';
import { prepareLocalpart } from '../../../../../src/core/stanzas/jid.ts';
import { nameOf, type NameRules } from '../../../../../src/runtime/jwt/names.ts';
import { bySecret, jwt } from './application.ts';
import { served } from './served.ts';

/** Pieces that case folding, normalisation, width mapping or an escape could turn into each other. */
const pieces = [
  ...['a', 'A', 'k', 'K', '\u212a', 'ｋ', 'é', 'É', 'e\u0301', 'ß', 'ss', 'ς', 'σ', 'Σ', 'İ', 'i\u0307', '\u00ad'],
  ...['@', '＠', '%40', '％40', '%2540', '\\40', '%', '40', '%41', '%c3%a9', ' ', '.', '\ud800', '\ufffd', '🌹'],
];
const subjects = fc.string({ unit: fc.oneof(fc.constantFrom(...pieces), fc.constantFrom('@', 'a')), maxLength: 5 });
const rulesOf = (ignoreCase: boolean, emailNames: boolean): NameRules => ({ nameClaim: 'sub', ignoreCase, emailNames });

function nameOrNone(subject: string, rules: NameRules): string | undefined {
  const name = nameOf(subject, rules);
  return typeof name === 'string' ? name : undefined;
}

/** The subjects that are most likely to get the account of this one. */
function lookalikesOf(subject: string, name: string): readonly string[] {
  const forms = ['NFC', 'NFD', 'NFKC'].map((form) => subject.normalize(form));
  const recased = [subject, name].flatMap((each) => [each.toLowerCase(), each.toUpperCase()]);
  return [...forms, ...recased, subject.toWellFormed(), subject.trim(), name, name.replace('%40', '@')];
}

test.each([false, true])('two subjects share no account, unless ignoreCase (%s) folds them', async (ignoreCase) => {
  const rules = rulesOf(ignoreCase, true);
  const owners = new Map<string, string>();
  const property = fc.property(subjects, (subject) => {
    const own = nameOrNone(subject, rules);
    if (subject.includes('@') && subject.isWellFormed()) expect(own).toBeDefined();
    for (const each of [subject, ...lookalikesOf(subject, own ?? '')]) {
      const name = nameOrNone(each, rules);
      if (name === undefined) continue;
      const person = ignoreCase ? each.toLowerCase() : each;
      expect([prepareLocalpart(name), owners.get(name) ?? person]).toEqual([name, person]);
      owners.set(name, person);
      if (!ignoreCase && each.includes('@')) expect(decodeURIComponent(name)).toBe(each);
    }
  });
  await fc.assert(property, { seed: 82, numRuns: 1_000 });
  expect(owners.size).toBeGreaterThan(500);
});

test('a subject has the account that it had in 0.4.0, but for one with %40 under emailNames', async () => {
  function releasedNameOf(subject: string, ignoreCase: boolean): string | undefined {
    const name = ignoreCase && subject === subject.normalize('NFKC') ? subject.toLowerCase() : subject;
    return prepareLocalpart(name) === name ? name : undefined;
  }
  let kept = 0;
  const property = fc.property(subjects, fc.boolean(), (subject, ignoreCase) => {
    const released = releasedNameOf(subject, ignoreCase);
    expect(nameOrNone(subject, rulesOf(ignoreCase, false))).toBe(released);
    if (released === undefined) return;
    kept += 1;
    expect(nameOrNone(subject, rulesOf(ignoreCase, true))).toBe(released.includes('%40') ? undefined : released);
  });
  await fc.assert(property, { seed: 82, numRuns: 3_000 });
  expect(kept).toBeGreaterThan(100);
});

test('an e-mail address logs in to the account that a backend finds, and may be a member before that', async () => {
  const { server, attempt } = await served({ jwt: { ...bySecret, emailNames: true }, admins: ['prince@localhost'] });
  const { accounts, conversations } = server.admin;
  const [subject, name] = ["Zoë.o'hara+shop@example.org", '%5ao%c3%ab.o%27hara+shop%40example.org'];
  const account = `${name}@localhost`;
  expect(await accounts.find({ subject })).toEqual({ account, exists: false });
  await expect(conversations.create({ id: '1', members: [subject] })).rejects.toThrow(/"members".*accounts.find/);
  await expect(conversations.create({ id: '1', members: [name, 'prince'] })).rejects.toThrow('no account prince@');
  expect(await server.accounts.list()).toEqual([]);
  await Promise.all([1, 2].map(() => conversations.create({ id: '1', members: [account] })));
  expect(await accounts.find({ subject })).toEqual({ account, exists: true });
  expect(await attempt(jwt({ sub: subject }), name)).toBe('success');
  expect(await attempt(jwt({ sub: 'romeo@example.org' }), 'romeo%40example.org')).toBe('success');
  expect(await attempt(jwt())).toBe('success');
  expect(await attempt(jwt({ sub: name }), name)).toContain('contains %40');
  expect(await attempt(jwt({ sub: subject.toLowerCase() }), name)).toContain('accounts.find');
  expect(await server.accounts.list()).toEqual([account, 'juliet@localhost', 'romeo%40example.org@localhost']);
  for (const wrong of [name, 'Juliet', `${'X'.repeat(400)}@example.org`])
    await expect(accounts.find({ subject: wrong })).rejects.toThrow(/^"subject" /);
});

test('the claim jid has no e-mail address', async () => {
  const text = JSON.stringify({ jwt: { ...bySecret, nameClaim: 'jid', emailNames: true } });
  expect(() => parseConfig(text, 'config.json')).toThrow('contradicts jwt.nameClaim');
  const { accounts } = (await served({ jwt: { ...bySecret, nameClaim: 'jid' } })).server.admin;
  expect(await accounts.find({ subject: 'kate@localhost' })).toEqual({ account: 'kate@localhost', exists: false });
  for (const subject of ['kate', 'kate@other.test'])
    await expect(accounts.find({ subject })).rejects.toThrow(/^"subject"/);
});
