/** A desktop client as people have it, Gajim, comes back to its session over a line that breaks. Where it is not
 *  installed its tests are skipped, with the reason in their title; where WAYSTATE_REQUIRE_ALL is set, as in CI, that
 *  is a failure. Not here: clients in a terminal (debian.long.test.ts). @module */
import { setTimeout } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { RunningServer } from '../../../src/server/running-server.ts';
import { startServer } from '../../../src/server/start.ts';
import type { Fate, Transition } from '../../../src/core/kernel/observer.ts';
import { Line } from '../network/line.ts';
import { Connection } from '../../support/world/connection.ts';
import { quiet, settingsOf } from '../../support/world/sockets.ts';
import { reasonOf } from './claims.ts';
import { certificateOf, lackingFor } from './desktop.ts';
import type { Desktop } from './desktop.ts';
import { gajimHistory, openGajim } from './gajim.ts';

const lacks = lackingFor({ gajim: 'gajim' });
if (lacks !== undefined) console.warn(`Not tested, because it is not installed: ${lacks} (apt-get install)`);

test.runIf(process.env['WAYSTATE_REQUIRE_ALL'])('the client is installed (WAYSTATE_REQUIRE_ALL)', () => {
  expect(lacks).toBeUndefined();
});

/** The line breaks amid a message. */
const breaks = [
  { seed: 1, as: 'as the server hears' },
  { seed: 5, as: 'as nobody tells the server' },
];

describe.skipIf(lacks)(`Gajim over TCP with STARTTLS${reasonOf(lacks)}`, () => {
  const seen: (Transition | Fate)[] = [];
  const faults: unknown[] = [];
  let server: RunningServer;
  let line: Line;
  let hers: Connection;
  let his: Desktop;

  /** Waits until the server has seen so many things of a kind. */
  async function sees<T extends Transition | Fate>(
    what: (each: Transition | Fate) => each is T,
    count = 1,
  ): Promise<readonly T[]> {
    for (const deadline = performance.now() + 45_000; ;) {
      const found = seen.filter(what);
      if (found.length >= count) return found;
      if (performance.now() > deadline)
        throw new Error(`The server has not seen it. Gajim says: ${his.said().slice(-5_000)}`);
      await setTimeout(20);
    }
  }
  const inSession =
    (type: string) =>
    (each: Transition | Fate): each is Transition =>
      'machine' in each && each.machine === 'session' && each.event.type === type;
  const isShown = (each: Transition | Fate): each is Transition =>
    'machine' in each && each.machine === 'presence' && each.event.type === 'presence.available';
  const isDelivered = (each: Transition | Fate): each is Fate => 'fate' in each && each.fate === 'delivered';

  beforeAll(async () => {
    const observer = {
      onTransition: (transition: Transition) => void seen.push(transition),
      onFate: (fate: Fate) => void seen.push(fate),
    };
    const log = { ...quiet, error: (facts: object, sentence: string) => void faults.push({ sentence, ...facts }) };
    server = await startServer(settingsOf(['c2s', 'c2sTls'], { memory: true, openRegistration: true }), {
      log,
      observer,
    });
    for (const name of ['romeo', 'juliet']) {
      const connection = await Connection.open(server.addresses.c2sTls, 'tls');
      await connection.register(name, 'secret');
      connection.drop();
    }
    hers = await Connection.open(server.addresses.c2sTls, 'tls');
    await hers.logIn('juliet', 'secret', 'balcony');
    line = await Line.open(() => Number(server.addresses.c2s?.split(':').at(-1)));
    his = await openGajim({ port: line.port, password: 'secret', certificate: certificateOf(hers) });
  });

  afterAll(async () => {
    await his.close();
    hers.drop();
    await line.close();
    await server.stop();
    expect(faults).toEqual([]);
  });

  test('it comes back to its session each time, and has what was written to it meanwhile, once and in order (XEP-0198 §5)', async () => {
    const said: string[] = [];
    const say = (body: string): void =>
      void hers.send(
        `<message to="romeo@localhost" type="chat" id="${said.push(body)}"><body>${body}</body></message>`,
      );
    const [enabled] = await sees(inSession('resumption.enabled'));
    // Until it has found the archive, Gajim heeds no id, and shows once more what it reads there.
    await sees(isShown);
    say('before');
    // Once it has acknowledged that, it knows the name of its session.
    await sees(isDelivered);
    for (const [index, { seed, as }] of breaks.entries()) {
      line.wear({ seed, times: 1, after: [10, 100] });
      for (const which of ['first', 'second']) say(`the ${which}, ${as}`);
      const resumed = await sees(inSession('session.resumed'), index + 1);
      expect(resumed.at(-1)?.of).toBe(enabled?.of);
      await sees(isDelivered, said.length);
    }
    await expect.poll(() => gajimHistory(his)).toEqual(said.map((body) => `< ${body}`));
  });
});
