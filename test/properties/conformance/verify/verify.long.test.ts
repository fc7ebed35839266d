/** `waystate verify`: what it says of servers that are right, and of servers that are wrong. All of them are on
 *  loopback, and end with the test. @module */
import { EventEmitter, once } from 'node:events';
import { mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { escapeXML, parse } from 'ltx';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { WebSocket, WebSocketServer } from 'ws';
import { startServer } from '../../../../src/server/start.ts';
import { checkTheorems, verifyServer } from '../../../../src/cli/commands/verify.ts';
import type { VerifyContext, VerifyOptions } from '../../../../src/cli/commands/verify.ts';
import { storyText } from '../../../../properties/random/story/text.ts';
import { contactsOf } from '../../../../properties/conformance/verify/accounts.ts';
import { logIn } from '../../../../properties/conformance/verify/remote-server.ts';
import { quoted } from '../../../../properties/conformance/verify/stream.ts';
import { readOtherTarget, readVerifyTarget, refusalOf } from '../../../../properties/conformance/verify/target.ts';
import { decodeTrace } from '../../../../src/core/traces/trace.ts';
import { startTestServer } from '../../../../src/testing/server.ts';
import type { TestServer } from '../../../../src/testing/server.ts';
import { createAuthority } from '../../../system/peers/authority.ts';
import { hasLoopbackRange } from '../../../support/loopback.ts';
import { hosts, loopback } from '../../../system/peers/loopback.ts';
import { startWaystate } from '../../../system/peers/waystate.ts';
import { readScenario, runScenario } from '../../../scenarios/scenario.ts';
import { InProcess } from '../../../support/world/in-process.ts';
import { quiet, settingsOf } from '../../../support/world/sockets.ts';
import { TwoServers } from '../../../support/world/two-servers.ts';
import { startWrongProxy } from './wrong-proxy.ts';
import { deafToRooms, dropping } from './wrong-servers.ts';

const accounts = 'a:secret,b:secret,c:secret';
let server: TestServer;
let address = '';
let directory = '';

beforeAll(async () => {
  server = await startTestServer({ accounts: { a: 'secret', b: 'secret', c: 'secret' } });
  address = new URL(server.url).host;
  directory = mkdtempSync(join(tmpdir(), 'waystate-verify-'));
});
afterAll(async () => {
  await server.stop();
  rmSync(directory, { recursive: true });
});

async function check(
  of: string,
  { accounts: given = accounts, ...options }: Partial<VerifyOptions> = {},
  context: Partial<VerifyContext> = {},
) {
  const printed: string[] = [];
  const outcome = await verifyServer(
    of,
    { accounts: given, profile: 'rfc6121', runs: 8, seed: 4, ...options },
    { print: (text) => void printed.push(text), signals: new EventEmitter(), ...context },
  );
  return { ...outcome, printed: printed.join('\n') };
}

describe('a server that is right', () => {
  test('holds, and its accounts are as they were (RFC 6121)', async () => {
    // The localpart of an address is in lower case, however it is typed (RFC 7622 §3.3).
    const { exitCode, printed } = await check(address, { accounts: 'A:secret,b:secret,c:secret' });
    expect(printed).not.toMatch(/^fails/m);
    expect(printed).toContain('stores a message to an account without a connected client');
    expect(exitCode).toBe(0);
    for (const name of ['a', 'b', 'c'])
      expect([await server.roster(name), await server.offline(name)]).toEqual([[], []]);
  });

  test.each([
    ['rfc6121', 'garden@rooms.localhost', /^holds {5}a client that stays connected .*seen 4 times\n.*none by closing/m],
    ['strict', 'Garden@rooms.localhost', /^holds {5}a client hears a room's goodbye .*seen 6 times/m],
  ] as const)('holds with a room of its own, by the profile %s', async (profile, room, verdict) => {
    const { exitCode, printed } = await check(address, { profile, room, runs: 1 });
    expect([exitCode, printed]).toEqual([0, expect.stringMatching(verdict)]);
  });

  test('an account that has contacts is refused: its contacts would be told', async () => {
    await using own = await startTestServer({ accounts: { a: 'secret', b: 'secret', c: 'secret', friend: 'secret' } });
    const target = readVerifyTarget(new URL(own.url).host);
    if (target === undefined) throw new Error('this is no target');
    const access = { target, domain: 'localhost', isDirect: false };
    const stream = await logIn(access, { username: 'a', password: 'secret' });
    await stream.bind('x');
    await stream.request('set', '<query xmlns="jabber:iq:roster"><item jid="friend@localhost"/></query>');
    stream.cut();
    const { exitCode, complaint } = await check(new URL(own.url).host);
    expect([exitCode, complaint]).toEqual([1, expect.stringContaining('a has the contact friend@localhost')]);
    expect(await contactsOf(access, { username: 'a', password: 'secret' })).toEqual(['friend@localhost']);
  });
});

describe('over WebSocket (RFC 7395)', () => {
  const replay = 'echo: juliet/a connect, juliet/a available 0, juliet/a unavailable';

  test('a right server holds as over TCP, with a room and resumptions, and its accounts are as they were', async () => {
    const options = { profile: 'strict', room: 'garden@rooms.localhost' } as const;
    const verdictsOf = ({ printed }: { printed: string }) => printed.match(/^(holds|fails|not seen) +\S+ \S+/gm);
    const [framed, plain] = [await check(server.webSocketUrl, options), await check(address, options)];
    expect([framed.exitCode, verdictsOf(framed)]).toEqual([0, verdictsOf(plain)]);
    expect([await server.roster('a'), await server.offline('a')]).toEqual([[], []]);
  });

  test('a server that swallows goodbyes fails, and the command that replays it has the URL', async () => {
    const proxy = new WebSocketServer({ host: '127.0.0.1', port: 0 }).on('connection', (near) => {
      const far = new WebSocket(server.webSocketUrl, 'xmpp');
      const opened = once(far, 'open');
      near.on('message', (data) => void opened.then(() => far.send(String(data))));
      far.on('message', (data) => /type=.unavailable/.test(String(data)) || near.send(String(data)));
      near.on('close', () => void opened.then(() => far.terminate()));
      far.on('close', () => near.close());
    });
    onTestFinished(() => proxy.close());
    await once(proxy, 'listening');
    const url = `ws://127.0.0.1:${(proxy.address() as AddressInfo).port}/xmpp`;
    const { exitCode, printed } = await check(url, { replay });
    expect([exitCode, printed]).toEqual([1, expect.stringContaining(`waystate verify ${url} `)]);
  });

  test('with wss://, --ca must vouch for the host of the URL', async () => {
    const authority = await createAuthority();
    const { key, cert } = await authority.issue(['localhost']);
    const [keyFile, certFile, ca] = [key, cert, authority.cert].map((text, index) => {
      writeFileSync(join(directory, `wss-${index}.pem`), text);
      return join(directory, `wss-${index}.pem`);
    });
    const settings = settingsOf(['https'], { memory: true, openRegistration: true, tls: { keyFile, certFile } });
    const own = await startServer(settings, { log: quiet });
    onTestFinished(() => own.stop());
    const at = (host: string) => `wss://${host}:${own.addresses.https?.split(':').at(-1)}/xmpp-websocket`;
    const options = { register: true, replay };
    expect(await check(at('localhost'), { ...options, ca: ca! })).toMatchObject({ exitCode: 0 });
    expect(await check(at('127.0.0.1'), options)).toMatchObject({ exitCode: 0 });
    expect((await check(at('127.0.0.1'), { ...options, ca: ca! })).complaint).toContain('no TLS with');
  });

  test('a wrong path, and a port that speaks no HTTP, are named', async () => {
    for (const url of [new URL('/nowhere', server.webSocketUrl).href, `ws://${address}`])
      expect((await check(url)).complaint).toContain('takes no WebSocket for XMPP');
  });

  test.each([
    ['wss://example.test/ws', {}, 'add --i-run-this-server'],
    ['ws://example.test/ws', { iRunThisServer: true }, 'another machine needs. Use wss://'],
    ['ws://localhost:5280', { tls: true }, '--tls needs. Use wss://'],
    ['ws://a:secret@localhost:5280', {}, '"ws://…@localhost:5280" is not the address'],
    ['ws://', {}, 'is not the address'],
    ['http://localhost:5280', {}, 'is not the address'],
  ])('%s is refused before any connection', async (url, options, complaint) => {
    const outcome = await check(url, options, { check: () => expect.unreachable() });
    expect([outcome.exitCode, outcome.complaint]).toEqual([2, expect.stringContaining(complaint)]);
  });
});

test('with --ca, the certificate must be one that these vouch for, on loopback too (RFC 6120 §13.7.1)', async () => {
  const [authority, stranger] = [await createAuthority(), await createAuthority()];
  const { key, cert } = await authority.issue(['localhost']);
  const file = (name: string, text: string): string => {
    writeFileSync(join(directory, name), text);
    return join(directory, name);
  };
  const own = await startServer(
    settingsOf(['c2sTls'], {
      memory: true,
      openRegistration: true,
      tls: { keyFile: file('key.pem', key), certFile: file('cert.pem', cert) },
    }),
    { log: quiet },
  );
  const options = { register: true, tls: true, runs: 1 };
  const trusted = await check(own.addresses.c2sTls ?? '', { ...options, ca: file('ca.pem', authority.cert) });
  const untrusted = await check(own.addresses.c2sTls ?? '', { ...options, ca: file('other.pem', stranger.cert) });
  await own.stop();
  expect([trusted.exitCode, trusted.complaint]).toEqual([0, undefined]);
  expect([untrusted.exitCode, untrusted.complaint]).toEqual([1, expect.stringContaining('no TLS with 127.0.0.1')]);
});

test.each<[title: string, options: Partial<VerifyOptions>, expected: string]>([
  ['nobody may register', { register: true }, 'name three accounts with --accounts'],
  ['a password is wrong', { accounts: 'a:wrong,b:secret,c:secret' }, "a can't log in"],
])('%s: the complaint says what to do, and has no password', async (_title, options, expected) => {
  const closed = await startServer(settingsOf(['c2s'], { memory: true, registration: false }), { log: quiet });
  const { exitCode, complaint } = await check(
    options.register === true ? (closed.addresses.c2s ?? '') : address,
    options,
  ).finally(() => closed.stop());
  expect([exitCode, complaint]).toEqual([1, expect.stringContaining(expected)]);
  expect(complaint).not.toContain('wrong');
});

test('a server of another domain is named, and no message leaves it', async () => {
  const { exitCode, complaint } = await check(address, { domain: 'other.test' });
  expect([exitCode, complaint]).toEqual([1, expect.stringMatching(/can't be checked/)]);
});

test('a server that is wrong: the dialogue, a trace for the inspector, and a scenario that comes true on Waystate', async () => {
  const proxy = await startWrongProxy(Number(address.split(':')[1]), dropping);
  const [traces, junit] = [join(directory, 'traces'), join(directory, 'junit.xml')];
  const { exitCode, printed, complaint } = await check(proxy.address, { traces, junit, wait: 100 });
  await proxy.stop();
  expect(printed).toMatch(/^Found a fault in "every message has one fate"[^]*^Where RFC 6121/m);
  expect(printed).toMatch(/^fails {5}every message has one fate \(/m);
  expect(printed).toMatch(/^ +1 {2}\w+\/[ab] connects\n +2 {2}\w+\/[ab]: chat message to /m);
  expect([exitCode, complaint]).toEqual([1, expect.stringMatching(/theorems fail on 127\.0\.0\.1:/)]);
  expect(readFileSync(junit, 'utf8')).toMatch(/<testcase [^>]*><failure /);
  const files = readdirSync(traces);
  expect(files).toContain('every-message-has-one-fate.txt');
  for (const file of files) {
    const text = readFileSync(join(traces, file), 'utf8');
    if (file.endsWith('.jsonl')) expect(decodeTrace(text).steps.at(-1)?.broken).toHaveLength(1);
    else await runScenario(readScenario(text).lines, new InProcess());
  }
});

describe('a mailbox of ten', () => {
  test('that returns the other messages holds', async () => {
    const settings = settingsOf(['c2s'], { memory: true, openRegistration: true, offline: { limit: 10 } });
    const own = await startServer(settings, { log: quiet });
    const options = { register: true, runs: 1 };
    const { exitCode, printed } = await check(own.addresses.c2s ?? '', options).finally(() => own.stop());
    expect([exitCode, printed]).toEqual([0, expect.stringMatching(/^holds +every message has one fate.*seen 2\d\d /m)]);
  });

  test('that drops them fails with a burst of eleven, which can be replayed', async () => {
    const proxy = await startWrongProxy(Number(address.split(':')[1]), () => {
      let stored = 0;
      return (stanza) => (stanza.getChild('delay') && stanza.is('message') && ++stored > 10 ? [] : [String(stanza)]);
    });
    onTestFinished(() => proxy.stop());
    const [traces, replay] = [join(directory, 'mailbox'), 'once: juliet/a connect, juliet/a burst romeo 11'];
    const { exitCode, printed } = await check(proxy.address, { runs: 1, wait: 100, traces });
    expect([exitCode, printed.match(/^fails +[^(]*/gm)]).toEqual([1, ['fails     every message has one fate ']]);
    expect(printed).toContain(replay);
    const scenario = readFileSync(join(traces, 'every-message-has-one-fate.txt'), 'utf8');
    expect(scenario.match(/<message /g)).toHaveLength(11);
    await runScenario(readScenario(scenario).lines, new InProcess());
    const again = await check(proxy.address, { replay, wait: 100 });
    expect([again.exitCode, again.printed]).toEqual([1, expect.stringMatching(/^# A chat message .* is lost /m)]);
  });
});

test('with --stories, the report and the JUnit file tell the story that the trace has', async () => {
  const proxy = await startWrongProxy(Number(address.split(':')[1]), dropping);
  const [traces, junit] = [join(directory, 'stories'), join(directory, 'stories.xml')];
  const unshrunk: VerifyContext['check'] = (access, wanted, options, context) =>
    checkTheorems(access, wanted, { ...options, search: 0 }, context);
  const { printed } = await check(
    proxy.address,
    { traces, junit, stories: true, runs: 1, wait: 100 },
    { check: unshrunk },
  );
  await proxy.stop();
  const { story } = decodeTrace(readFileSync(join(traces, 'every-message-has-one-fate.jsonl'), 'utf8')).header;
  const text = storyText(story!, true);
  expect(text).toMatch(/ writes a \w+ message to [^]* reads “[^]*✗ {2}message \d/);
  expect(printed).toContain(text);
  expect(readFileSync(junit, 'utf8')).toContain(escapeXML(text));
});

describe.runIf(hasLoopbackRange)('with another server', () => {
  const elsewhere = {
    domain: 'waystate.test',
    register: true,
    asServer: 's2.test',
    listen: `${loopback.spare}:5269`,
    s2s: `${loopback.waystate}:5269`,
  };
  const start = async (
    auth: 'external' | 'dialback',
    s2: Readonly<Record<string, string>> = { 's2.test': loopback.spare },
    waitMs = 30_000,
  ) => {
    const authority = await createAuthority();
    const own = await startWaystate(
      'waystate.test',
      { address: loopback.waystate, hosts: { ...hosts, ...s2 }, auth, authority },
      { drainTimeoutMs: 300, s2s: { waitMs } },
    );
    return { own, authority, at: `${own.c2s.host}:${own.c2s.port}` };
  };

  test.each(['external', 'dialback'] as const)(
    'a server that is right holds, trusted by %s (XEP-0045 §7.14, XEP-0220, RFC 6120 §13.7)',
    async (auth) => {
      const { own, authority, at } = await start(auth);
      const { key, cert } = await authority.issue(['s2.test']);
      const files = {
        key: join(directory, 's2.key'),
        cert: join(directory, 's2.pem'),
        ca: join(directory, 's2-ca.pem'),
      };
      writeFileSync(files.key, key);
      writeFileSync(files.cert, cert);
      writeFileSync(files.ca, authority.cert);
      const { exitCode, printed, complaint } = await check(at, {
        ...elsewhere,
        ...(auth === 'external' && files),
        runs: 1,
        profile: 'strict',
      }).finally(() => own.stop());
      expect([exitCode, complaint]).toEqual([0, undefined]);
      for (const name of [
        'a room on another server has the last word',
        'a room that is silent or dead holds no stream',
        'a room on another server is told that its user has gone',
      ])
        expect(printed).toContain(`holds     ${name} (`);
    },
  );

  test('a server that is wrong: the dialogue, and a scenario of two servers that comes true on Waystate', async () => {
    const { own } = await start('dialback');
    const proxy = await startWrongProxy(own.c2s, deafToRooms);
    const traces = join(directory, 'elsewhere');
    const { exitCode, printed } = await check(proxy.address, { ...elsewhere, runs: 1, traces, reports: traces });
    await proxy.stop();
    await own.stop();
    expect(printed).toMatch(
      /^ +1 {2}juliet\/a connects\n +2 {2}juliet\/a: enters the room answers@other.test\n +3 {2}juliet\/a: unavailable$/m,
    );
    expect(exitCode).toBe(1);
    const report = readFileSync(join(traces, 'remote-room.md'), 'utf8');
    expect(report).toMatch(/^# An occupant of a remote room that becomes unavailable [^]*breaks a MUST/);
    expect(report).toMatch(/<!-- answers@s2.test sends -->\n<presence [^>]*"unavailable"[^]*--as-server s2.test/);
    const world = new TwoServers();
    await runScenario(
      readScenario(
        readFileSync(join(traces, 'a-client-that-stays-connected-hears-a-remote-room-s-goodbye.txt'), 'utf8'),
      ).lines,
      world,
    );
    await world.dispose();
  });

  test.each([
    [
      'takes no streams of servers where it should',
      { s2s: `${loopback.third}:5269` },
      {},
      /nothing takes streams of other servers on 127[\d.]+:5269\. Name the address with --s2s/,
    ],
    [
      'does not find the other one',
      {},
      { 's2.test': loopback.third },
      /does not connect to s2\.test on 127[\d.]+:5269\. Tell your server/,
    ],
  ])('a server that %s is told so', async (_title, options, s2, expected) => {
    const { own, at } = await start('dialback', s2, 1_000);
    const { exitCode, complaint } = await check(
      at,
      { ...elsewhere, ...options },
      {
        check: (access, wanted, { other, ...putting }, context) =>
          checkTheorems(
            access,
            wanted,
            { ...putting, ...(other && { other: { ...other, patienceMs: 1_500 } }) },
            context,
          ),
      },
    ).finally(() => own.stop());
    expect([exitCode, complaint]).toEqual([1, expect.stringMatching(expected)]);
  });

  test.each<[title: string, text: Parameters<typeof readOtherTarget>[0], isOwned: boolean, expected: unknown]>([
    ['none', {}, false, undefined],
    [
      'the usual places',
      { asServer: 'S2.test' },
      false,
      {
        domain: 's2.test',
        listen: { host: '127.0.0.2', port: 5269, isHere: true },
        tested: { host: 'localhost', port: 5269, isHere: true },
      },
    ],
    ['a port without a domain', { listen: '127.0.0.2:1' }, false, '--listen needs --as-server DOMAIN'],
    [
      'the domain that is checked',
      { asServer: 'here.test' },
      false,
      expect.stringContaining('is the domain of the server that is checked'),
    ],
    ['no domain', { asServer: 'a b' }, false, expect.stringContaining('is not a domain')],
    [
      'a port for everybody',
      { asServer: 's2.test', listen: '0.0.0.0:5269' },
      false,
      expect.stringContaining('--i-run-this-server'),
    ],
    [
      'a port for everybody, of an owner',
      { asServer: 's2.test', listen: '0.0.0.0:5269' },
      true,
      expect.objectContaining({ domain: 's2.test' }),
    ],
    [
      'a server elsewhere',
      { asServer: 's2.test', s2s: 'server.test:5269' },
      false,
      expect.stringContaining('--i-run-this-server'),
    ],
  ])('%s: decided by the text alone', (_title, text, isOwned, expected) => {
    expect(
      readOtherTarget(text, { host: 'localhost', port: 5222, isHere: true, domain: 'here.test' }, isOwned),
    ).toEqual(expected);
  });
});

test('a server that answers a log-in with nonsense is reported, and nothing is thrown (RFC 5802 §5)', async () => {
  const features = (inside: string): string =>
    '<stream:stream xmlns="jabber:client" xmlns:stream="http://etherx.jabber.org/streams" version="1.0">'
    + `<stream:features>${inside}</stream:features>`;
  const odd = createServer((socket) => {
    const mechanisms =
      '<mechanisms xmlns="urn:ietf:params:xml:ns:xmpp-sasl"><mechanism>SCRAM-SHA-1</mechanism></mechanisms>';
    const challenge = `<challenge xmlns="urn:ietf:params:xml:ns:xmpp-sasl">${btoa('r=x,s=,i=0')}</challenge>`;
    socket.on('error', () => {});
    // Only a header gets a header: a client that waits for the features also sends white space.
    socket.on('data', (bytes) => {
      if (String(bytes).includes('<stream:stream')) socket.write(features(mechanisms));
      if (String(bytes).includes('<auth')) socket.write(challenge);
      if (String(bytes).includes('</stream:stream>')) socket.end('</stream:stream>');
    });
  });
  await once(odd.listen(0, '127.0.0.1'), 'listening');
  const { exitCode, complaint } = await check(`127.0.0.1:${(odd.address() as AddressInfo).port}`);
  odd.close();
  expect([exitCode, complaint]).toEqual([1, expect.stringContaining('no log-in by SCRAM-SHA-1')]);
});

test('what a server has answered is quoted without passwords, and not at length (RFC 6120 §8.3.1)', () => {
  const text = quoted(
    parse(`<iq type="error"><query><password>secret</password></query><error>${'x'.repeat(5_000)}\u009b</error></iq>`),
  );
  expect(text).not.toContain('secret');
  expect(text.length).toBeLessThan(700);
});

describe('what is decided before any socket is opened', () => {
  test.each([
    ['localhost:5222', { host: 'localhost', port: 5222, isHere: true }],
    ['127.8.0.1:1', { host: '127.8.0.1', port: 1, isHere: true }],
    ['[::1]:5222', { host: '::1', port: 5222, isHere: true }],
    ['server.test:5222', { host: 'server.test', port: 5222, isHere: false }],
    ['127.0.0.1.server.test:5222', { host: '127.0.0.1.server.test', port: 5222, isHere: false }],
    ['localhost', undefined],
    ['localhost:0', undefined],
    ['localhost:99999', undefined],
    ['a b:5222', undefined],
    ['', undefined],
  ])('"%s" is read as it is written', (text, target) => {
    expect(readVerifyTarget(text)).toEqual(target);
  });

  test('another machine needs the word of who runs the server', () => {
    const there = { host: 'server.test', port: 5222, isHere: false };
    expect(refusalOf(there, false)).toContain('--i-run-this-server');
    expect([refusalOf(there, true), refusalOf({ ...there, isHere: true }, false)]).toEqual([undefined, undefined]);
  });

  test('the command asks for that word before it checks anything', async () => {
    // Our own server, at an address that is not taken for loopback by its text.
    const own = `[0:0:0:0:0:0:0:1]:${address.split(':')[1]}`;
    const checked: unknown[] = [];
    const { exitCode, complaint } = await check(
      own,
      {},
      {
        check: async (access) => {
          checked.push(access);
          throw new Error('nothing may be checked');
        },
      },
    );
    expect([exitCode, complaint, checked]).toEqual([2, expect.stringContaining('--i-run-this-server'), []]);
  });

  test.each<[title: string, options: Partial<VerifyOptions>, complaint: string]>([
    ['no account', {}, 'name three accounts'],
    ['two accounts', { accounts: 'a:b,c:d' }, 'has 2 accounts'],
    ['one account three times', { accounts: 'a:b,a:b,a:b' }, 'three different accounts'],
    ['a password for one only', { accounts: 'a:b,c,d' }, 'or none'],
    ['addresses', { accounts: 'a@x:b,c@x:b,d@x:b' }, 'names without a domain'],
    ['no certificates', { accounts, ca: '/no/such.pem' }, 'cannot be read'],
    [
      'a key without a certificate',
      { accounts, asServer: 's2.test', key: 'x.pem' },
      '--cert and --key belong together',
    ],
    [
      'no certificate where it should be',
      { accounts, asServer: 's2.test', key: '/no/such.pem', cert: '/no/such.pem' },
      '/no/such.pem',
    ],
    ['an occupant for a room', { accounts, room: 'a@rooms.localhost/me' }, 'the bare JID of a room'],
    ['a room of another domain', { accounts, room: 'a@rooms.test' }, '--i-run-this-server'],
    ['a port for a server that is not there', { accounts, s2s: 'localhost:5269' }, '--s2s needs --as-server'],
  ])('%s: wrong usage', async (_title, options, complaint) => {
    const checked: unknown[] = [];
    const outcome = await verifyServer(
      address,
      { profile: 'rfc6121', runs: 1, ...options },
      {
        print: () => {},
        signals: new EventEmitter(),
        check: async (access) => {
          checked.push(access);
          throw new Error('nothing may be checked');
        },
      },
    );
    expect([outcome.exitCode, outcome.complaint, checked]).toEqual([2, expect.stringContaining(complaint), []]);
  });
});
