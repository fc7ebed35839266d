/** Desktop clients as people have them show what was said while they were away, by the archive. The history that each
 *  keeps is read, not its window. Where one is not installed its tests are skipped, with the reason in their title;
 *  where WAYSTATE_REQUIRE_ALL is set, as in CI, that is a failure. Not here: libraries (devices.long.test.ts).
 *  @module */
import { readFile } from 'node:fs/promises';
import { setTimeout } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { reasonOf, referenceProgram } from './claims.ts';
import { startClient } from './client.ts';
import type { Client } from './client.ts';
import { lackingFor } from './desktop.ts';
import type { Desktop } from './desktop.ts';
import { dinoHasAcknowledged, dinoHistory, openDino, placeForDino } from './dino.ts';
import { gajimHasAcknowledged, gajimHistory, openGajim } from './gajim.ts';
import { password, startServer } from './server.ts';
import type { TestServer } from './server.ts';

/** Each client with the unit of its times: what was said within one has no order there. */
const rows = [
  {
    program: 'Gajim',
    lacks: lackingFor({ gajim: 'gajim' }),
    place: undefined,
    tickMs: 0,
    open: openGajim,
    historyOf: gajimHistory,
    hasAcknowledged: gajimHasAcknowledged,
  },
  {
    program: 'Dino',
    lacks: lackingFor({ 'dino-im': 'dino-im' }),
    place: placeForDino,
    tickMs: 1_000,
    open: openDino,
    historyOf: dinoHistory,
    hasAcknowledged: dinoHasAcknowledged,
  },
].map((row) => ({ ...row, title: `${row.program}${reasonOf(row.lacks)}` }));
const missing = rows.flatMap(({ lacks }) => lacks ?? []);
if (missing.length > 0)
  console.warn(`Not tested, because it is not installed: ${missing.join(', ')} (apt-get install)`);

test.runIf(process.env['WAYSTATE_REQUIRE_ALL'])('every client is installed (WAYSTATE_REQUIRE_ALL)', () => {
  expect(missing).toEqual([]);
});

describe.each(rows.map((row) => [row.title, row] as const))(
  '%s',
  (_title, { lacks, place, tickMs, open, historyOf, hasAcknowledged }) => {
    describe.skipIf(lacks)('on a desktop', () => {
      const domain = place?.domain ?? 'localhost';
      /** The conversation as Romeo's clients have it. */
      const said: string[] = [];
      let server: TestServer;
      let hers: Client;
      let phone: Client;
      let desktop: Desktop;

      const login = async (client: Client, username: string): Promise<Client> => {
        await client.connect({ service: server.services.starttls, domain, username, password, resource: 'elsewhere' });
        return client;
      };
      const hear = async (body: string): Promise<void> => {
        await setTimeout(tickMs);
        said.push(`< ${body}`);
        await hers.message(`romeo@${domain}`, body);
      };
      /** They talk by two other clients; then that of Romeo leaves too, and Juliet goes on. */
      const talk = async (about: string): Promise<void> => {
        await login(phone, 'romeo');
        for (const n of [1, 2]) {
          await hear(`${about}, ${n}`);
          await phone.see({ kind: 'message' });
          await setTimeout(tickMs);
          said.push(`> ${about}, ${n}`);
          await phone.message(`juliet@${domain}`, `${about}, ${n}`);
          await hers.see({ kind: 'message' });
        }
        await phone.disconnect();
        for (const body of [`${about}, to nobody`, `${about}, to nobody again`]) await hear(body);
        // By the time this is answered, the server has them.
        await hers.roster();
      };
      /** What is said once all is there comes last, and nothing comes twice. */
      const showsAll = async (last: string): Promise<void> => {
        await expect.poll(() => historyOf(desktop).length, { timeout: 45_000 }).toBeGreaterThanOrEqual(said.length);
        await hear(last);
        await expect.poll(() => historyOf(desktop).at(-1)).toBe(`< ${last}`);
        expect(historyOf(desktop)).toEqual(said);
        await expect.poll(() => hasAcknowledged(desktop, last)).toBe(true);
      };

      beforeAll(async () => {
        server = await startServer(['romeo', 'juliet'], place);
        [hers, phone] = [startClient(referenceProgram, server.trust), startClient(referenceProgram, server.trust)];
        await login(hers, 'juliet');
      });
      afterAll(async () => {
        await desktop?.close();
        await Promise.all([hers.end(), phone.end()]);
        expect(await server.stop()).toEqual({ code: 0, complaints: [] });
      });

      test('when it starts for the first time it has all that was said, once and in order (XEP-0313 §4)', async () => {
        await talk('before');
        desktop = await open({
          port: Number(new URL(server.services.starttls).port),
          password,
          certificate: await readFile(server.trust['SSL_CERT_FILE'] ?? '', 'utf8'),
        });
        await showsAll('after that');
      });

      test('when it comes back it has what was said meanwhile, once and in order (XEP-0313 §4.3.2)', async () => {
        await desktop.away(() => talk('meanwhile'));
        await showsAll('at last');
      });
    });
  },
);
