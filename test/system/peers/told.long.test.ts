/** Nobody is left believing, and no acknowledged message is lost, beside real servers that acknowledge nothing: when
 *  they crash, when Waystate restarts or crashes, and when the line between them is dead (THEOREMS T15, T17).
 *  @module */
import { cp, mkdtemp, rm } from 'node:fs/promises';
import type { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Element } from 'ltx';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, onTestFailed, test } from 'vitest';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { startRelay } from '../../support/relay.ts';
import type { Relay } from '../../support/relay.ts';
import { Connection } from '../../support/world/connection.ts';
import { createAuthority } from './authority.ts';
import type { Authority } from './authority.ts';
import { startEjabberd } from './ejabberd.ts';
import { installedPeers } from './installed.ts';
import { both, hosts, loopback } from './loopback.ts';
import { serverPort } from './peer.ts';
import type { Peer } from './peer.ts';
import { messageOf, password, presenceOf, settle } from './person.ts';
import type { Person } from './person.ts';
import { startProsody } from './prosody.ts';
import { startWaystate } from './waystate.ts';
import type { Waystate } from './waystate.ts';

const installed = installedPeers();
const others = [
  { name: 'Prosody', start: startProsody, address: loopback.prosody, lacks: installed.prosody },
  { name: 'ejabberd', start: startEjabberd, address: loopback.ejabberd, lacks: installed.ejabberd },
];
const JULIET = 'juliet@waystate.test';

/** After a failed connection ejabberd refuses all stanzas for that domain for a second (`s2s_max_retry_delay`). */
const PEER_BACKOFF_MS = 1_500;

const enter = (occupant: string) => `<presence to="${occupant}"><x xmlns="${NS.muc}"/></presence>`;
const isOwn = (occupant: string, type?: string) => (stanza: Element) =>
  presenceOf(occupant, type)(stanza) && /code="110"/.test(stanza.toString());

/** Waits for all of some stanzas, in any order. */
async function seeAll(person: Person, ...wanted: ((stanza: Element) => boolean)[]) {
  for (let left = wanted; left.length > 0;) {
    const stanza = await person.see((each) => left.some((is) => is(each)));
    left = left.filter((is) => !is(stanza));
  }
}

describe.each(others)('Waystate and $name, by dialback', ({ start, address, lacks }) => {
  describe.skipIf(lacks !== undefined)(lacks === undefined ? 'T17' : `not tested, for want of ${lacks}`, () => {
    let authority: Authority, peer: Peer, wire: Relay, waystate: Waystate, folder: string;
    let juliet: Person, romeo: Person;
    /** The line from Waystate to the peer swallows all. */
    let isDead = false;
    let number = 0;

    const startOn = (data: string, acrossRestarts: boolean) =>
      startWaystate(
        'waystate.test',
        { address: loopback.waystate, hosts: both(peer.domain, loopback.link), auth: 'dialback', authority },
        { memory: false, data: join(folder, data), resumption: { acrossRestarts } },
      );

    function carry(near: Socket, far: Socket): void {
      for (const [from, to] of [
        [near, far],
        [far, near],
      ] as const)
        from.on('data', (bytes) => isDead || to.write(bytes)).on('close', () => to.destroy());
    }

    /** Pings until the peer gets through. While it backs off from the Waystate of the last test, it refuses pings, and
     *  ejabberd can drop one without an answer. */
    async function reachWaystate() {
      const ping = `<iq type="get" id="reach" to="${waystate.domain}"><ping xmlns="${NS.ping}"/></iq>`;
      const pinging = setInterval(() => romeo.send(ping), PEER_BACKOFF_MS / 5);
      try {
        await romeo.see(({ attrs }) => attrs['id'] === 'reach' && attrs['type'] === 'result');
      } finally {
        clearInterval(pinging);
      }
    }

    async function befriend(from: Person, to: Person) {
      from.send(`<presence to="${to.bareJid}" type="subscribe"/>`);
      await to.see(presenceOf(from.bareJid, 'subscribe'));
      to.send(`<presence to="${from.bareJid}" type="subscribed"/>`);
      await from.see(presenceOf(to.jid));
    }

    async function begin(acrossRestarts: boolean) {
      waystate = await startOn('data', acrossRestarts);
      [juliet, romeo] = await Promise.all([settle(waystate, 'juliet'), settle(peer, `romeo${(number += 1)}`)]);
      await reachWaystate();
      await befriend(juliet, romeo);
      await befriend(romeo, juliet);
    }

    beforeAll(async () => {
      authority = await createAuthority();
      peer = await start({ address, hosts, auth: 'dialback', authority });
      wire = await startRelay(peer.s2s, { listen: { host: loopback.link, port: serverPort }, carry, resets: true });
    });
    beforeEach(async () => {
      onTestFailed(() => console.log(peer.log().slice(-20_000)));
      folder = await mkdtemp(join(tmpdir(), 'waystate-told-'));
    });
    afterEach(async () => {
      for (const person of [juliet, romeo]) person?.leave();
      await waystate?.stop();
      await rm(folder, { recursive: true });
    });
    afterAll(async () => {
      await wire?.stop();
      await peer?.stop();
    });

    test('12 messages on a dead line all arrive after a restart', async () => {
      await begin(false);
      isDead = true;
      const bodies = Array.from({ length: 12 }, (_, n) => `line ${n}`);
      for (const body of bodies)
        juliet.send(`<message to="${romeo.bareJid}" type="chat" id="${body}"><body>${body}</body></message>`);
      juliet.send(`<iq type="get" id="taken"><ping xmlns="${NS.ping}"/></iq>`);
      await juliet.see(({ attrs }) => attrs['id'] === 'taken');
      juliet.leave();
      const stopped = waystate.stop();
      // No new connection is made either, until the next start.
      const refusing = setTimeout(() => wire.block(), 3_000);
      await stopped;
      clearTimeout(refusing);
      wire.cut();
      wire.unblock();
      isDead = false;
      waystate = await startOn('data', false);
      for (const body of bodies) await romeo.see(messageOf(body));
      await romeo.see(presenceOf(juliet.jid, 'unavailable'));
    });

    test('a session that outlasts a restart learns whom and which room it has lost meanwhile', async () => {
      await begin(true);
      const room = `club@${peer.rooms}`;
      romeo.send(enter(`${room}/romeo`));
      await romeo.see(isOwn(`${room}/romeo`));
      juliet.send(`<enable xmlns="${NS.streamManagement}" resume="true"/>${enter(`${room}/juliet`)}`);
      const { id } = (await juliet.see(({ name }) => name === 'enabled')).attrs;
      await juliet.see(isOwn(`${room}/juliet`));
      await waystate.stop();
      romeo.send(`<iq type="set" id="out" to="${room}"><query xmlns="${NS.mucAdmin}">`);
      romeo.send('<item nick="juliet" role="none"/></query></iq>');
      await romeo.see(({ attrs }) => attrs['id'] === 'out');
      romeo.send(`<presence type="unavailable"/><message to="${JULIET}" id="lost"><body>x</body></message>`);
      await romeo.see(({ attrs }) => attrs['id'] === 'lost');
      await sleep(PEER_BACKOFF_MS);
      waystate = await startOn('data', true);
      const connection = await Connection.open(`${waystate.c2s.host}:${waystate.c2s.port}`, 'plain', waystate.domain);
      await connection.authenticate('juliet', password);
      connection.send(`<resume xmlns="${NS.streamManagement}" previd="${id}" h="0"/>`);
      const see: Person['see'] = async (isWanted) => {
        for (let stanza = await connection.element(); ; stanza = await connection.element())
          if (isWanted(stanza)) return stanza;
      };
      juliet = { ...juliet, see, leave: () => connection.drop() };
      await juliet.see(({ name }) => name === 'resumed');
      await seeAll(juliet, isOwn(`${room}/juliet`, 'unavailable'), presenceOf(romeo.jid, 'unavailable'));
    });

    test('after a crash with the defaults, a contact and a guest there are told', async () => {
      await begin(false);
      const room = `garden@${waystate.rooms}`;
      romeo.send(enter(`${room}/romeo`));
      await romeo.see(isOwn(`${room}/romeo`));
      // The store answers in order, so the notes are written by then. A copy of the files is what a crash leaves.
      juliet.send(`<iq type="get" id="stored"><vCard xmlns="${NS.vcardTemp}"/></iq>`);
      await juliet.see(({ attrs }) => attrs['id'] === 'stored');
      await cp(join(folder, 'data'), join(folder, 'crashed'), {
        recursive: true,
        filter: (at) => !/control$/.test(at),
      });
      wire.block();
      await waystate.stop();
      wire.unblock();
      waystate = await startOn('crashed', false);
      await seeAll(romeo, isOwn(`${room}/romeo`, 'unavailable'), presenceOf(juliet.jid, 'unavailable'));
    });

    test('it crashes and forgets: the client learns that it is out of the room, and its contact gone', async () => {
      await begin(false);
      const occupant = `inn@${peer.rooms}/juliet`;
      juliet.send(enter(occupant));
      await juliet.see(isOwn(occupant));
      await peer.restart('SIGKILL');
      const isPutOut = (stanza: Element) =>
        isOwn(occupant, 'unavailable')(stanza) && /code="333"/.test(stanza.toString());
      await seeAll(juliet, isPutOut, presenceOf(romeo.jid, 'unavailable'));
      juliet.send(enter(occupant));
      expect((await juliet.see(isOwn(occupant))).attrs['to']).toBe(juliet.jid);
    });
  });
});
