/** Tokens in the place of a password: who gets one, for what it is good, and when it ends. Spec: XEP-0484,
 *  draft-schmaus-kitten-sasl-ht-09. Not here: how client and server speak of them
 *  (test/src/runtime/sasl2.long.test.ts). @module */
import { beforeEach, describe, expect, test } from 'vitest';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import type { UserAgent } from '../../../../src/core/effect.ts';
import type { LoginToken } from '../../../../src/core/input.ts';
import type { Credentials, Store } from '../../../../src/core/store/store.ts';
import type { Authenticator, SaslChannel, SaslOutcome } from '../../../../src/runtime/authenticator.ts';
import { saslAuthenticator } from '../../../../src/runtime/sasl/authenticator.ts';
import type { SaslOptions } from '../../../../src/runtime/sasl/authenticator.ts';
import { deriveCredentials } from '../../../../src/runtime/sasl/credentials.ts';
import { memoryStore } from '../../../../src/stores/memory/memory.ts';
import { boundChannel, encode, unboundChannel } from './client.ts';
import { isAnswered, shown } from './hashed-token-client.ts';

const juliet = 'juliet@im.example.com' as BareJid;
const phone = { digest: 'her phone' };
const day = 86_400_000;
const [exporter, endPoint, none] = ['HT-SHA-256-EXPR', 'HT-SHA-256-ENDP', 'HT-SHA-256-NONE'];
const expired: SaslOutcome = { type: 'failure', condition: 'credentials-expired' };
const bindingFor = new Map([
  [exporter, 'tls-exporter'],
  [endPoint, 'tls-server-end-point'],
]);

let store: Store;
let now: number;
let authenticator: Authenticator;
let passwords: Readonly<Record<'old' | 'new', Credentials>>;

const authenticatorWith = (more: Partial<SaslOptions> = {}): Authenticator =>
  saslAuthenticator({ store, secret: 'a secret of the tests, and of nobody else', clock: () => now, ...more });

beforeEach(async () => {
  now = Date.UTC(2026, 0, 1);
  passwords ??= { old: await deriveCredentials('old', 4096), new: await deriveCredentials('new', 4096) };
  store = memoryStore();
  await store.perform({ op: 'account.create', account: juliet, credentials: passwords.old });
  authenticator = authenticatorWith();
});

async function logIn(
  agent: UserAgent | undefined,
  password = 'old',
  channel = boundChannel,
): Promise<SaslOutcome | undefined> {
  return authenticator.begin(channel, 'PLAIN', undefined, agent)?.respond(encode(`\0juliet\0${password}`));
}

const tokenIn = (outcome: SaslOutcome | undefined): LoginToken =>
  (outcome?.type === 'success' && outcome.token) || expect.fail(`no token: ${JSON.stringify(outcome)}`);

/** The token that a client gets for its password. */
const issued = async (mechanism = none, agent: UserAgent = phone): Promise<string> =>
  tokenIn(await logIn({ ...agent, tokenFor: mechanism })).token;

async function show(
  token: string,
  {
    mechanism = none,
    made = mechanism,
    agent = phone,
    invalidate = false,
    channel = boundChannel,
    name = 'juliet',
  }: {
    mechanism?: string;
    made?: string;
    agent?: UserAgent;
    invalidate?: boolean;
    channel?: SaslChannel;
    name?: string;
  } = {},
): Promise<SaslOutcome | undefined> {
  const binding = channel.bindings.get(bindingFor.get(made) ?? '');
  return authenticator
    .begin(channel, mechanism, undefined, { ...agent, fast: { invalidate } })
    ?.respond(shown(name, token, binding));
}

const typeOf = async (outcome: Promise<SaslOutcome | undefined>): Promise<string | undefined> => {
  const known = await outcome;
  return known?.type === 'failure' ? known.condition : known?.type;
};

describe('tokens: the mechanisms', () => {
  test.each<readonly [string, SaslChannel, readonly string[]]>([
    ['under TLS, bound as well as can be first', boundChannel, [exporter, endPoint, none]],
    ['behind a proxy that ends TLS, the one without binding', unboundChannel, [none]],
    ['without TLS, none', { ...unboundChannel, secure: false, insecurePlain: true }, []],
  ])('%s (XEP-0484 §3.1, §6)', (_where, channel, mechanisms) => {
    expect(authenticator.tokenMechanisms?.(channel)).toEqual(mechanisms);
    expect(authenticatorWith({ secret: undefined } as never).tokenMechanisms?.(channel)).toEqual([]);
  });

  test.each([exporter, endPoint, none])(
    '%s: client and server prove to each other that they know the token (draft §3)',
    async (mechanism) => {
      const token = await issued(mechanism);
      const outcome = await show(token, { mechanism });
      expect(outcome).toMatchObject({ type: 'success', account: juliet });
      expect(
        isAnswered(
          outcome?.type === 'success' ? outcome.data : undefined,
          token,
          boundChannel.bindings.get(bindingFor.get(mechanism) ?? ''),
        ),
      ).toBe(true);
    },
  );

  test.each(
    [exporter, endPoint, none].flatMap((made) =>
      [exporter, endPoint, none].filter((other) => other !== made).map((shownBy) => [made, shownBy] as const),
    ),
  )('a token for %s is none for %s (XEP-0484 §3.4)', async (made, mechanism) => {
    const token = await issued(made);
    expect(await show(token, { mechanism })).toEqual(expired);
    expect(await show(token, { mechanism, made })).toEqual(expired);
    expect(await typeOf(show(token, { mechanism: made }))).toBe('success');
  });

  test('what was overheard on one connection opens nothing on another, where it is bound to the connection (XEP-0484 §6)', async () => {
    const token = await issued(exporter);
    const overheard = shown('juliet', token, boundChannel.bindings.get('tls-exporter'));
    const elsewhere = { ...boundChannel, bindings: new Map([['tls-exporter', new Uint8Array(32)]]) };
    expect(
      await authenticator
        .begin(elsewhere, exporter, undefined, { ...phone, fast: { invalidate: false } })
        ?.respond(overheard),
    ).toEqual(expired);
  });

  test.each<readonly [string, string | undefined, string]>([
    ['nothing', undefined, 'not-authorized'],
    ['no base64', '!', 'incorrect-encoding'],
    ['no name', encode(`\0${'x'.repeat(32)}`), 'not-authorized'],
    ['a name alone', encode('juliet'), 'not-authorized'],
    [
      'a name that is no UTF-8',
      Buffer.concat([Buffer.of(0xff, 0), Buffer.alloc(32)]).toString('base64'),
      'not-authorized',
    ],
    ['a hash of another length', encode('juliet\0short'), 'not-authorized'],
    ['the name of nobody', shown('tybalt', 'x'), 'credentials-expired'],
    ["a name that can be nobody's", shown('a b@c', 'x'), 'credentials-expired'],
  ])('%s fails (RFC 6120 §6.5)', async (_what, data, condition) => {
    expect(
      await authenticator
        .begin(boundChannel, none, undefined, { ...phone, fast: { invalidate: false } })
        ?.respond(data),
    ).toEqual({ type: 'failure', condition });
  });

  test('they are for tokens only: without the word of the client that it shows one there is no such mechanism (XEP-0484 §3.4)', () => {
    for (const agent of [undefined, phone])
      expect(authenticator.begin(boundChannel, none, undefined, agent)).toBeUndefined();
  });
});

describe('tokens: who gets one', () => {
  test('a client that has proved its password, and asks (XEP-0484 §3.3)', async () => {
    expect(tokenIn(await logIn({ ...phone, tokenFor: none }))).toEqual({
      token: expect.stringMatching(/^[\w-]{43}$/),
      expiry: now + 21 * day,
    });
  });

  test.each<readonly [string, UserAgent | undefined, string]>([
    ['does not ask', phone, 'old'],
    ['does not name itself', undefined, 'old'],
    ['asks for a mechanism that is not offered', { ...phone, tokenFor: 'HT-SHA-512-NONE' }, 'old'],
    ['has another password', { ...phone, tokenFor: none }, 'new'],
  ])('not one that %s', async (_what, agent, password) => {
    expect(await logIn(agent, password)).not.toHaveProperty('token');
  });

  test('nor an anonymous one', async () => {
    authenticator = authenticatorWith({ anonymous: true });
    expect(
      await authenticator.begin(boundChannel, 'ANONYMOUS', undefined, { ...phone, tokenFor: none })?.respond(undefined),
    ).not.toHaveProperty('token');
  });

  test('what the store has is no token, and opens nothing without the secret of the server', async () => {
    const token = await issued();
    const kept = await store.perform({ op: 'document.read', account: juliet, space: 'urn:xmpp:fast:0', key: '' });
    expect(kept).not.toContain(token);
    authenticator = authenticatorWith({ secret: 'the secret of somebody else' });
    expect(await show(token)).toEqual(expired);
  });
});

describe('tokens: how long they are good', () => {
  test('until they expire, and from the first start of the server to the last', async () => {
    const token = await issued();
    now += 21 * day - 1;
    authenticator = authenticatorWith();
    expect(await typeOf(show(token))).toBe('success');
    now += 1;
    expect(await show(token)).toEqual(expired);
  });

  test('a client gets another each day, and may go on with the one that it has until it has used the next (XEP-0484 §3.5)', async () => {
    const first = await issued();
    expect(await show(first)).not.toHaveProperty('token');
    now += day;
    const second = tokenIn(await show(first));
    // The answer was lost: it is told the same again.
    expect(tokenIn(await show(first))).toEqual(second);
    expect(await typeOf(show(second.token))).toBe('success');
    expect(await show(first)).toEqual(expired);
    expect(await show(second.token)).not.toHaveProperty('token');
  });

  test.each<readonly [string, () => Promise<unknown>]>([
    [
      'the password is another',
      () => store.perform({ op: 'credentials.write', account: juliet, credentials: passwords.new }),
    ],
    [
      "the account is no more, though the name is somebody else's",
      async () => {
        await store.perform({ op: 'account.remove', account: juliet });
        await store.perform({ op: 'account.create', account: juliet, credentials: passwords.old });
      },
    ],
    ['the client says so (XEP-0484 §3.6)', () => show(tokens[0] ?? '', { invalidate: true })],
  ])('not when %s', async (_when, change) => {
    tokens = [await issued()];
    now += day;
    tokens.push(tokenIn(await show(tokens[0] ?? '')).token);
    await change();
    for (const token of tokens) expect(await show(token)).toEqual(expired);
  });
  let tokens: string[] = [];

  test('a password that is changed while somebody logs in with the old one leaves no token behind', async () => {
    const slow: Store = {
      ...store,
      async perform(request) {
        const reply = await store.perform(request);
        if (request.op === 'credentials.read')
          await store.perform({ op: 'credentials.write', account: juliet, credentials: passwords.new });
        return reply;
      },
    };
    authenticator = authenticatorWith({ store: slow });
    const token = await issued();
    authenticator = authenticatorWith();
    expect(await show(token)).toEqual(expired);
  });

  test.each([
    [true, false],
    [false, true],
  ])(
    'who gives its token up leaves none behind, though it comes over two connections at once',
    async (...invalidate) => {
      const token = await issued();
      now += day;
      const outcomes = await Promise.all(invalidate.map((isLast) => show(token, { invalidate: isLast })));
      for (const outcome of outcomes)
        if (outcome?.type === 'success' && outcome.token) expect(await show(outcome.token.token)).toEqual(expired);
      expect(await show(token)).toEqual(expired);
    },
  );

  test('a last log-in gives no new one unless the client asks (XEP-0484 §3.6)', async () => {
    const [first, second] = [await issued(), await issued(none, { digest: 'her desk' })];
    now += day;
    expect(await show(first, { invalidate: true })).not.toHaveProperty('token');
    const next = tokenIn(
      await show(second, { invalidate: true, agent: { digest: 'her desk', tokenFor: exporter } }),
    ).token;
    expect(await typeOf(show(next, { mechanism: exporter, agent: { digest: 'her desk' } }))).toBe('success');
  });
});

describe('tokens: several clients', () => {
  test("one has no use of another's", async () => {
    expect(await show(await issued(), { agent: { digest: 'her desk' } })).toEqual(expired);
  });

  test('all that come at once keep theirs, and so does one that comes over two connections', async () => {
    const agents = Array.from({ length: 10 }, (_, index) => ({ digest: `client ${index}` }));
    const tokens = await Promise.all(agents.map((agent) => issued(none, agent)));
    now += day;
    const next = await Promise.all(
      [...agents, ...agents].map(
        async (agent, index) => tokenIn(await show(tokens[index % 10] ?? '', { agent })).token,
      ),
    );
    expect(next.slice(10)).toEqual(next.slice(0, 10));
    for (const [index, agent] of agents.entries())
      expect(await typeOf(show(next[index] ?? '', { agent }))).toBe('success');
  });

  test('an account has only so many, and the oldest gives its place', async () => {
    authenticator = authenticatorWith({ tokenLimit: 2 });
    const clients = ['phone', 'desk', 'attic'].map((digest) => ({ digest }));
    const tokens: string[] = [];
    for (const agent of clients) {
      tokens.push(await issued(none, agent));
      now += 1;
    }
    expect(await Promise.all(clients.map((agent, index) => typeOf(show(tokens[index] ?? '', { agent }))))).toEqual([
      'credentials-expired',
      'success',
      'success',
    ]);
  });
});
