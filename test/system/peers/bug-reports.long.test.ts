/** The bug reports of `waystate verify`, for two true faults of Prosody and ejabberd, and for wrong servers. Each
 *  report's command is run again. All servers are on loopback, and end with the test. @module */
import { execFile } from 'node:child_process';
import { EventEmitter } from 'node:events';
import { mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { verifyServer } from '../../../src/cli/commands/verify.ts';
import type { VerifyOptions } from '../../../src/cli/commands/verify.ts';
import { startTestServer } from '../../../src/testing/server.ts';
import type { TestServer } from '../../../src/testing/server.ts';
import { version } from '../../../src/support/version.ts';
import { createAuthority } from './authority.ts';
import { startEjabberd } from './ejabberd.ts';
import { installedPeers } from './installed.ts';
import { hosts, loopback } from './loopback.ts';
import { startProsody } from './prosody.ts';
import { startWrongProxy } from '../../properties/conformance/verify/wrong-proxy.ts';
import type { Tamper } from '../../properties/conformance/verify/wrong-proxy.ts';
import {
  deafAfterResumption,
  deafWithoutPresence,
  usingUp,
  withoutEchoes,
  wrongServers,
} from '../../properties/conformance/verify/wrong-servers.ts';

const password = 'open-sesame';
const ourTerms = /\b(fates?|collector|DESIGN|theorems?|histor(y|ies)|goodbyes?|hears?|marks?|undefined)\b/i;
const credentials = new RegExp(`${password}|<auth|<response|<password|<(enabled|resumed?) [^>]*id="[^…]`);

let server: TestServer;
beforeAll(async () => {
  server = await startTestServer({
    config: { streamManagement: true },
    accounts: { a: password, b: password, c: password },
  });
});
afterAll(() => server.stop());

/** Runs the command, and reads the reports that it writes. */
async function check(address: string, options: Partial<VerifyOptions>) {
  const folder = mkdtempSync(join(tmpdir(), 'waystate-reports-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const printed: string[] = [];
  const accounts = ['a', 'b', 'c'].map((name) => `${name}:${password}`).join();
  const outcome = await verifyServer(
    address,
    { accounts, profile: 'rfc6121', runs: 1, seed: 4, wait: 300, reports: folder, ...options },
    { print: (text) => void printed.push(text), signals: new EventEmitter() },
  );
  const reports = new Map(readdirSync(folder).map((name) => [name, readFileSync(join(folder, name), 'utf8')]));
  for (const report of reports.values())
    for (const banned of [ourTerms, credentials]) expect(report).not.toMatch(banned);
  return { ...outcome, printed: printed.join('\n'), reports };
}

async function behind(make: () => Tamper): Promise<string> {
  const proxy = await startWrongProxy(Number(new URL(server.url).port), make);
  onTestFinished(() => proxy.stop());
  return proxy.address;
}

const right = (): string => new URL(server.url).host;
const caseIn = (report: string): string => /--replay '(.*)'/.exec(report)?.[1] ?? '';

/** Gives a report's command to a shell, as its reader would. */
function runCommandOf(report: string): Promise<{ code: unknown; stdout: string }> {
  const script = `waystate() { "$0" src/cli/main.ts "$@"; }; ${/```sh\n(.*)\n```/.exec(report)?.[1]}`;
  return new Promise((resolve) =>
    execFile('sh', ['-c', script, process.execPath], (error, stdout) => resolve({ code: error?.code ?? 0, stdout })),
  );
}

const installed = installedPeers();
const peers = [
  {
    name: 'prosody',
    start: startProsody,
    modules: ['version'],
    file: 'bare-jid.md',
    section: '8.5.2.1.1',
    title: "A headline message to the sender's own bare JID is lost when the account has an available resource",
    missing:
      /<message from="(\S+)\/\S+" to="\1" type="headline" id="(\S+)">[^]*<message to="\1" type="headline" id="\2">/,
  },
  {
    name: 'ejabberd',
    start: startEjabberd,
    modules: ['mod_offline', 'mod_version'],
    file: 'echo.md',
    section: '4.5.2',
    title: 'A client that becomes unavailable does not receive its own unavailable presence',
    missing: /<presence from="(\S+)" type="unavailable"\/>[^]*<!-- \1 sends -->\n<presence type="unavailable"\/>/,
  },
] as const;

for (const { name, start, modules, file, section, title, missing } of peers)
  test.runIf(installed[name] === undefined || process.env['WAYSTATE_REQUIRE_ALL'])(
    `${name}: the report "${title}" replays there, and not on Waystate`,
    async () => {
      const peer = await start({
        hosts,
        address: loopback[name],
        auth: 'dialback',
        authority: await createAuthority(),
        modules,
      });
      onTestFinished(() => peer.stop());
      const options = { domain: peer.domain, register: true, room: `garden@rooms.${peer.domain}` };
      const { reports, printed } = await check(`${peer.c2s.host}:${peer.c2s.port}`, options);
      expect([...reports.keys()], printed).toEqual([file]);
      expect(printed).not.toContain('before its stream closes');
      const report = reports.get(file) ?? '';
      const { code, stdout } = await runCommandOf(report);
      expect(code).toBe(1);
      for (const text of [report, stdout]) {
        expect(text.split('\n')[0]).toBe(`# ${title}`);
        expect(text).toMatch(new RegExp(`Server:\\*\\* \`${name} \\d+\\.\\d+`, 'i'));
        expect(text).toContain(`breaks a MUST of [RFC 6121 §${section}]`);
        expect(text.split('## Missing stanza')[1]).toMatch(missing);
      }

      expect(await check(right(), { replay: caseIn(report) })).toMatchObject({ exitCode: 0 });
    },
  );

const room = 'garden@rooms.localhost';

test.for<[string, () => Tamper, string, RegExp]>([
  ['lets a script use up messages', usingUp(), 'kept.md', /^# A message that a client without[^]*breaks no standard/],
  ['loses directed presence', deafWithoutPresence, 'directed.md', /^# Directed presence[^]*MUST of .RFC 6121 §8.5.3.1/],
  ['echoes no presence at all', withoutEchoes, 'echo.md', /^# A client that becomes unavailable/],
  [
    'loses the own goodbye after a resumption',
    deafAfterResumption('@localhost/'),
    'resumed.md',
    /^# A client that becomes unavailable .* resumed[^]*breaks a MUST/,
  ],
  ['loses a room’s goodbye after a resumption', deafAfterResumption(room), 'resumed.md', /^# An occupant .* resumed/],
])('strict refutes a server that %s, and the report replays', async ([, make, file, expected]) => {
  const [address, options] = [await behind(make), { profile: 'strict', room } as const];
  const { exitCode, reports, printed } = await check(address, options);
  expect([exitCode, [...reports.keys()]], printed).toEqual([1, [file]]);
  const report = reports.get(file) ?? '';
  expect(report).toMatch(expected);
  expect(report).toContain(`\`Waystate ${version}\``);
  const again = { ...options, replay: caseIn(report) };
  expect(await check(address, again)).toMatchObject({ exitCode: 1, printed: expect.stringMatching(expected) });
  expect(await check(right(), again)).toMatchObject({ exitCode: 0 });
});

test.for([
  ['drops every chat', 'once: connect, chat romeo', /is lost when the recipient is offline[^]*from a SHOULD/],
  ['drops every chat', 'once: connect, chat romeo/a', /not connected is lost[^]*MUST of .RFC 6121 §8.5.3.2.1/],
  ['drops every chat', 'once: connect, chat juliet', /has sent no presence[^]*breaks no standard/],
  ['delivers messages twice', 'order: connect, chat juliet/a', /same message twice[^]*Unexpected stanza/],
  ['delivers messages late', 'full-jid: connect, chat juliet/a, available 0', /held back[^]*Late stanza/],
  ['delivers stored messages backwards', 'order: connect, chat romeo, chat romeo', /wrong order[^]*MUST[^]*Late/],
  ['answers nobody', 'service: connect, unavailable', /^# A ping to the server is not answered[^]*<ping /],
  ['forges senders', 'addresses: connect, chat juliet/a', /wrong 'from' attribute/],
  ['tells nobody', 'gone: connect, available 0', /^# Another client of the same user receives no unavailable/],
] as const)('the report on a server that %s names the case %s', async ([about, steps, expected]) => {
  const { make } = wrongServers.find((each) => each.about.startsWith(about))!;
  const { printed } = await check(await behind(make), { wait: 50, replay: steps.replaceAll(/[:,]/g, '$& juliet/a') });
  expect(printed).toMatch(expected);
});

test('a server without resumption is not said to keep the goodbyes after one', async () => {
  await using plain = await startTestServer({ accounts: { a: password, b: password, c: password } });
  const replay = 'resumed: connect, enable, available 0, cut, connect'.replaceAll(/[:,]/g, '$& juliet/a');
  const { printed } = await check(new URL(plain.url).host, { profile: 'strict', replay });
  expect(printed).toMatch(/^not seen {2}a resumed session .*\n +It needs this: The server resumes sessions/m);
});

test('a replay in which nothing is judged does not pass', async () => {
  const { exitCode, complaint } = await check(right(), { replay: 'echo: juliet/a connect' });
  expect([exitCode, complaint]).toEqual([1, expect.stringContaining('nothing was judged')]);
});
