/** Two nodes and a real server of another make, while the first shard, which has the links, moves back and forth.
 *  @module */
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFailed, onTestFinished, test } from 'vitest';
import { FIRST_SHARD } from '../../../src/core/store/shards.ts';
import { nameAt, pair } from '../operators/pair.ts';
import { Connection } from '../../support/world/connection.ts';
import { createAuthority } from './authority.ts';
import { installedPeers } from './installed.ts';
import { startLink } from './link.ts';
import { hosts, loopback } from './loopback.ts';
import { serverPort } from './peer.ts';
import type { Endpoint } from './peer.ts';
import { settle } from './person.ts';
import type { Person } from './person.ts';
import { startProsody } from './prosody.ts';

const domain = 'waystate.test';
const endpointOf = (address = ''): Endpoint => ({ host: '127.0.0.1', port: Number(address.split(':')[1]) });

/** Writes messages, and expects each once and in order. */
async function chat(from: Person, to: Person, ids: readonly string[]): Promise<void> {
  for (const id of ids) {
    from.send(`<message to="${to.bareJid}" type="chat" id="${id}"><body>${id}</body></message>`);
    await sleep(3);
  }
  for (const id of ids)
    expect((await to.see(({ name }) => name === 'message')).attrs).toMatchObject({ id, type: 'chat', from: from.jid });
}

test.skipIf(installedPeers().prosody !== undefined).each([{ modules: [] }, { modules: ['s2s_bidi'] }])(
  'chat with Prosody $modules goes on in both directions while the links move to another node (RFC 6120 §4.4, §10.1)',
  { timeout: 120_000 },
  async ({ modules }) => {
    const peer = await startProsody({
      address: loopback.prosody,
      hosts,
      modules,
      auth: 'dialback',
      authority: await createAuthority(),
    });
    onTestFinished(() => peer.stop());
    onTestFailed(() => console.log(peer.log()));
    const { east, west } = await pair({
      domain,
      limits: { stanzasPerSecond: 10_000 },
      drainTimeoutMs: 2_000,
      ports: { c2s: 0, c2sTls: false, http: false, https: false, s2s: 0, s2sTls: false },
      s2s: { enabled: true, targets: { [peer.domain]: `${loopback.prosody}:${serverPort}` } },
    });
    const { c2s, s2s } = west.server.addresses;
    const balancer = await startLink(loopback.waystate, endpointOf(s2s));
    onTestFinished(() => balancer.stop());
    const addAccount = async (name: string, password: string): Promise<void> => {
      const stranger = await Connection.open(c2s, 'plain', domain);
      await stranger.register(name, password);
      stranger.drop();
    };
    const [juliet, romeo] = await Promise.all([
      settle({ domain, c2s: endpointOf(c2s), addAccount }, nameAt(1, 'juliet', domain)),
      settle(peer, 'romeo'),
    ]);
    onTestFinished(() => [juliet, romeo].forEach((person) => person.leave()));
    const talk = (ids: readonly string[]): Promise<unknown> =>
      Promise.all([chat(juliet, romeo, ids), chat(romeo, juliet, ids)]);

    await talk(['before']);
    for (const [epoch, from, to] of [
      [8, east, west],
      [9, west, east],
    ] as const) {
      const ids = Array.from({ length: 60 }, (_, n) => `${epoch}-${n}`);
      const incoming = chat(romeo, juliet, ids);
      await sleep(30);
      await from.member.drain(FIRST_SHARD, true);
      await from.member.close(FIRST_SHARD);
      // Any earlier, a slow machine may bounce them: a move does not wait for a link that is being opened.
      const outgoing = chat(juliet, romeo, ids);
      await sleep(30);
      to.member.take(FIRST_SHARD, epoch);
      await Promise.all([incoming, outgoing]);
      await talk([`after ${epoch}`]);
    }
  },
);
