/** What must hold for every client that comes back to its session: whatever becomes of the line, what is written to it
 *  and by it arrives, once and in order. The other side is always the same: Juliet, whose line holds. Not here: a
 *  client that tests more, since it is ours (test/system/network). @module */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { Line } from '../network/line.ts';
import type { Breaks } from '../network/line.ts';
import { accountsOf, reasonOf, referenceProgram } from './claims.ts';
import type { Row } from './claims.ts';
import { startClient } from './client.ts';
import type { Client } from './client.ts';
import { password } from './server.ts';
import type { TestServer } from './server.ts';

const [count, times] = [1_000, 100];
/** Most breaks come before a log-in is complete, so one message may wait for nearly all of them. */
const patienceMs = times * 2_500;

/** A client that comes back. */
export interface Returning extends Omit<Row, 'mechanism'> {
  /** How many bytes its line lasts. A log-in takes up to 7,000 of them, and some clients can't bear to be cut off
   *  there. */
  readonly after: Breaks['after'];
  readonly env?: Readonly<Record<string, string>>;
}

/** Declares the claims about a client.
 *  @param server gives the server once the tests run */
export function bursts(row: Returning, server: () => TestServer): void {
  const { client, command, over, lacks, after, env } = row;
  const accounts = accountsOf(row);

  describe.skipIf(lacks)(`${client} over ${over}${reasonOf(lacks)}`, () => {
    let his: Client;
    let hers: Client;
    let line: Line;

    beforeAll(async () => {
      const { trust, services } = server();
      const service = new URL(services[over]);
      const { port } = service;
      line = await Line.open(() => Number(port));
      service.port = String(line.port);
      his = startClient(command, { ...trust, ...env }, patienceMs);
      hers = startClient(referenceProgram, trust, patienceMs);
      await hers.connect({ service: services.starttls, username: accounts.juliet, password, resource: 'balcony' });
      await his.connect({
        service: service.href,
        username: accounts.romeo,
        password,
        resource: 'orchard',
        resumes: true,
      });
      // By the time it is answered, it knows how to come back.
      await his.roster();
    });

    afterAll(async () => {
      await Promise.all([his.end(), hers.end()]);
      await line.close();
    });

    test(`of ${count} messages each way all arrive, once and in order, though the line breaks up to ${times} times (XEP-0198 §5)`, async () => {
      line.wear({ seed: 1, times, after });
      const said = Array.from({ length: count }, (_, n) => String(n));
      for (const n of said)
        await Promise.all([
          his.message(`${accounts.juliet}@localhost`, n),
          hers.message(`${accounts.romeo}@localhost`, n),
        ]);
      const heardBy = async (whose: Client): Promise<readonly (string | undefined)[]> => {
        const heard = [];
        while (heard.length < count) heard.push((await whose.see({ kind: 'message' })).body);
        return heard;
      };
      expect(await heardBy(hers)).toEqual(said);
      expect(await heardBy(his)).toEqual(said);
      // How much is said until the end, and so how often it breaks, depends on who acknowledges when.
      expect(line.left).toBeLessThan(times / 2);
    }, 300_000);
  });
}
