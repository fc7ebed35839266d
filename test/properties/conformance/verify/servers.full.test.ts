/** `waystate verify` at length: a hundred histories on Waystate, every wrong server, and Prosody and ejabberd where
 *  they are installed, each with another server that the command plays. All of them are on loopback, and end with the
 *  test. One run of a server is judged for all that is claimed of it. @module */
import { EventEmitter } from 'node:events';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { checkTheorems, verifyServer } from '../../../../src/cli/commands/verify.ts';
import type { CheckOptions, VerifyOptions } from '../../../../src/cli/commands/verify.ts';
import { runs, sampleOf } from '../../../support/effort.ts';
import { createAuthority } from '../../../system/peers/authority.ts';
import { startEjabberd } from '../../../system/peers/ejabberd.ts';
import { installedPeers } from '../../../system/peers/installed.ts';
import { hosts, loopback } from '../../../system/peers/loopback.ts';
import { startProsody } from '../../../system/peers/prosody.ts';
import { startWaystate } from '../../../system/peers/waystate.ts';
import type { Waystate } from '../../../system/peers/waystate.ts';
import { startNaiveServer } from './naive-server.ts';
import { startWrongProxy } from './wrong-proxy.ts';
import { wrongServers } from './wrong-servers.ts';

/** Where `s2.test` is for a server, and what the command is told of it. */
const beside = async (own: string, other: string) => ({
  options: {
    hosts: { ...hosts, 's2.test': other },
    address: own,
    auth: 'dialback' as const,
    authority: await createAuthority(),
  },
  elsewhere: { asServer: 's2.test', listen: `${other}:5269`, s2s: `${own}:5269` },
});

/** Eight histories in which everything occurs that the claims are about: each fault is found early. */
const few = { runs: 8, seed: 808 };

async function check(address: string, options: Partial<VerifyOptions>, putting: Partial<CheckOptions> = {}) {
  const printed: string[] = [];
  const outcome = await verifyServer(
    address,
    { register: true, profile: 'rfc6121', ...few, ...options },
    {
      print: (text) => void printed.push(text),
      signals: new EventEmitter(),
      check: (access, wanted, given, context) => checkTheorems(access, wanted, { ...given, ...putting }, context),
    },
  );
  return { ...outcome, printed: printed.join('\n') };
}

const installed = installedPeers();
const peers = [
  {
    name: 'ejabberd',
    lacks: installed.ejabberd,
    start: startEjabberd,
    own: loopback.ejabberd,
    other: loopback.link,
    modules: ['mod_offline'],
    alsoFails: ['a client that becomes unavailable hears its own goodbye'],
  },
  {
    name: 'Prosody',
    lacks: installed.prosody,
    start: startProsody,
    own: loopback.prosody,
    other: loopback.spare,
    modules: [],
    alsoFails: [],
  },
];
test.runIf(process.env['WAYSTATE_REQUIRE_ALL'])('every other server is installed (WAYSTATE_REQUIRE_ALL)', () => {
  expect(installed.missing).toEqual([]);
});

describe('what the command finds', async () => {
  const { options, elsewhere } = await beside(loopback.waystate, loopback.third);
  let server: Waystate;
  beforeAll(async () => {
    server = await startWaystate('waystate.test', options, { drainTimeoutMs: 500 });
  });
  afterAll(() => server.stop());

  test(
    'Waystate keeps to both profiles, alone and with another server, under TLS, without a false alarm',
    { timeout: 600_000 },
    async () => {
      const { exitCode, printed } = await check(
        `${server.c2s.host}:${server.c2s.port}`,
        { domain: 'waystate.test', ...elsewhere, runs: runs(100), seed: 6121 },
        { profiles: ['rfc6121', 'strict'] },
      );
      expect(printed).not.toMatch(/^(fails|not seen)/m);
      expect(exitCode).toBe(0);
    },
  );

  // Most of their time they wait for servers: they wait together.
  test.concurrent.each(peers.filter(({ lacks }) => lacks === undefined))(
    '$name stores messages although the account is connected, and closes a stream before a room elsewhere has the last word (RFC 6121 §8.5.2.1, XEP-0045 §7.14)',
    { timeout: 600_000 },
    async ({ start, own, other, modules, alsoFails }) => {
      const { options: theirs, elsewhere: s2 } = await beside(own, other);
      const peer = await start({ ...theirs, modules });
      const { exitCode, printed } = await check(
        `${peer.c2s.host}:${peer.c2s.port}`,
        { domain: peer.domain, wait: 300, ...s2 },
        { profiles: ['rfc6121', 'strict'], search: 5 },
      ).finally(() => peer.stop());
      expect(printed).toContain('is stored although connected');
      expect(printed).toContain("closes its stream, and does not hear the room's last word");
      for (const name of alsoFails) expect(printed).toContain(`fails     ${name} (`);
      expect(printed).toMatch(/^holds {5}the server serves its clients/m);
      expect(exitCode).toBe(1);
    },
  );

  test.runIf(installed.prosody === undefined)(
    'Prosody may take presence to the own bare JID as initial presence, and a report has only what bears on a fault',
    async () => {
      const peer = await startProsody((await beside(loopback.prosody, loopback.spare)).options);
      onTestFinished(() => peer.stop());
      const replay = (steps: string) =>
        check(`${peer.c2s.host}:${peer.c2s.port}`, { domain: peer.domain, wait: 300, replay: steps });
      const own = 'romeo/a connect, romeo/a available romeo, juliet/a connect';
      const { printed } = await replay(`choice: ${own}, juliet/a chat romeo, juliet/a chat nurse`);
      expect(printed).toContain("takes presence to the sender's own bare JID as a broadcast");
      expect(printed).toMatch(/^holds {5}a message has the fate that the server has chosen/m);
      const lost = await replay(`bare-jid: ${own}, romeo/a headline romeo`);
      const xml = lost.printed.slice(lost.printed.indexOf('## XML sent and received'));
      expect(xml).toMatch(/ sends -->\n<message [^>]*type="headline"/);
      expect(xml).not.toMatch(/ receives -->\n<presence/);
    },
  );

  test.concurrent(
    "a naive server, where presence makes the route, loses messages to who is connected (the article's first case)",
    { timeout: 300_000 },
    async () => {
      const naive = await startNaiveServer();
      const { printed } = await check(
        naive.address,
        { register: false, accounts: 'a:x,b:x,c:x', wait: 100 },
        { search: 5 },
      ).finally(() => naive.stop());
      expect(printed).toContain('fails     a message to a connected resource is delivered at once (');
    },
  );

  test.concurrent.each(sampleOf(wrongServers))(
    'a server that $about',
    { timeout: 300_000 },
    async ({ make, refutes, isElsewhere }) => {
      const proxy = await startWrongProxy(server.c2s, make);
      const { exitCode, printed } = await check(
        proxy.address,
        { domain: 'waystate.test', wait: 100, ...(isElsewhere === true && { ...elsewhere, runs: 1 }) },
        { search: 5 },
      ).finally(() => proxy.stop());
      expect(printed).toContain(`fails     ${refutes} (`);
      expect(exitCode).toBe(1);
    },
  );
});
