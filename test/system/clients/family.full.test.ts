/** What a family does with today's clients: Juliet has Gajim, Romeo has Gajim and Dino. Where a client is not installed
 *  the tests are skipped, with the reason in their title; where WAYSTATE_REQUIRE_ALL is set, as in CI, that is a
 *  failure. Not here: what they show of history (archive.full.test.ts). @module */
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { reasonOf } from './claims.ts';
import { lackingFor } from './desktop.ts';
import type { Desktop } from './desktop.ts';
import {
  dinoFiles,
  dinoHistory,
  dinoKnowsAnotherDevice,
  dinoPicturesOf,
  dinoRooms,
  dinoWrites,
  openDino,
  placeForDino,
} from './dino.ts';
import { gajimEncryptedHistory, gajimHistory, openObedientGajim, order } from './gajim.ts';
import { devicesWithKeys, stranger } from './keys.ts';
import { password, startServer } from './server.ts';
import type { TestServer } from './server.ts';

const picture = '/usr/share/gajim/plugins/omemo/omemo.png';
const plugin = existsSync(picture) ? undefined : 'gajim-omemo';
const missing = [lackingFor({ gajim: 'gajim', 'dino-im': 'dino-im' }), plugin].filter((name) => name !== undefined);
const lacks = missing.length === 0 ? undefined : missing.join(', ');
if (lacks !== undefined) console.warn(`Not tested, because it is not installed: ${lacks} (apt-get install)`);

test.runIf(process.env['WAYSTATE_REQUIRE_ALL'])('the clients are installed (WAYSTATE_REQUIRE_ALL)', () => {
  expect(lacks).toBeUndefined();
});

const [romeo, juliet] = ['romeo', 'juliet'].map((name) => `${name}@${placeForDino.domain}`) as [string, string];
const patience = { timeout: 45_000, interval: 100 };

describe.skipIf(lacks)(`Gajim and Dino${reasonOf(lacks)}`, () => {
  let server: TestServer;
  let gajim: Desktop;
  let dino: Desktop;

  beforeAll(async () => {
    server = await startServer(['romeo', 'juliet', stranger], placeForDino);
    const entrance = {
      port: placeForDino.port,
      password,
      certificate: await readFile(server.trust['SSL_CERT_FILE'] ?? '', 'utf8'),
    };
    const published = (account: string, devices: number): Promise<boolean> =>
      vi.waitUntil(async () => (await devicesWithKeys(server, account)) === devices, { ...patience, interval: 300 });
    // One after the other: each writes the whole list of Romeo's devices, and Dino is in it before its keys are there.
    dino = await openDino(entrance);
    await published(romeo, 1);
    gajim = await openObedientGajim(entrance, placeForDino, ['romeo', 'juliet']);
    await Promise.all([published(romeo, 2), published(juliet, 1)]);
    // Dino encrypts for those of Romeo's other devices that it knows by then.
    await vi.waitUntil(() => dinoKnowsAnotherDevice(dino), patience);
  }, 180_000);
  afterAll(async () => {
    await Promise.all([gajim?.close(), dino?.close()]);
    expect(await server.stop()).toEqual({ code: 0, complaints: [] });
  });

  test("people who have never met read each other's encrypted messages, on each of their devices (XEP-0384)", async () => {
    await dinoWrites(dino, juliet, 'If I profane');
    await expect
      .poll(() => gajimHistory(gajim), patience)
      .toEqual(expect.arrayContaining(['< If I profane', '> If I profane']));
    await expect.poll(() => order(gajim, 'encrypt', 'juliet', romeo), patience).toBe(2);
    await order(gajim, 'say', 'juliet', romeo, 'Good pilgrim');
    await expect.poll(() => dinoHistory(dino), patience).toEqual(['> If I profane', '< Good pilgrim']);
    await expect
      .poll(() => gajimHistory(gajim).toSorted(), patience)
      .toEqual(['< Good pilgrim', '< If I profane', '> Good pilgrim', '> If I profane']);
  });

  test('contacts see the picture that somebody chooses (XEP-0084)', async () => {
    await order(gajim, 'befriend', 'juliet', romeo);
    await order(gajim, 'befriend', 'romeo', juliet);
    await order(gajim, 'set_picture', 'juliet', picture, 48);
    const hash = createHash('sha1')
      .update(await readFile(picture))
      .digest('hex');
    await expect.poll(() => dinoPicturesOf(dino, juliet), patience).toContain(hash);
    await expect.poll(() => order(gajim, 'picture_of', 'romeo', juliet), patience).toBe(hash);
  });

  test('a room that one client bookmarks is in the other (XEP-0402)', async () => {
    const room = `house@rooms.${placeForDino.domain}`;
    await order(gajim, 'create_room', 'romeo', room);
    await expect.poll(() => dinoRooms(dino), patience).toEqual([room]);
  });

  test('a file arrives, encrypted (XEP-0363, XEP-0454)', async () => {
    await writeFile(join(gajim.home, 'letter.txt'), 'It is the east');
    await order(gajim, 'send_file', 'juliet', romeo, join(gajim.home, 'letter.txt'));
    await expect.poll(() => dinoFiles(dino), patience).toEqual(['It is the east']);
  });

  test('the owner of a private group reads what a member encrypted while she was away (XEP-0384)', async () => {
    const room = `family@rooms.${placeForDino.domain}`;
    const isIn = (name: string) => expect.poll(() => order(gajim, 'is_in_room', name, room), patience).toBe(true);
    await order(gajim, 'create_room', 'juliet', room);
    await isIn('juliet');
    await order(gajim, 'add_member', 'juliet', room, romeo);
    await order(gajim, 'leave_room', 'juliet', room);
    // Gajim's log shows when the room has said goodbye to her; only then is she absent, and Romeo a member.
    await expect.poll(() => gajim.said(), patience).toMatch(/<presence(?=[^>]* from="family@)[^>]* type="unavailable"/);
    await order(gajim, 'join_room', 'romeo', room);
    await isIn('romeo');
    await expect.poll(() => order(gajim, 'encrypt_in_room', 'romeo', room), patience).toEqual([juliet]);
    await order(gajim, 'say_in_room', 'romeo', room, 'By yonder blessed moon');
    await expect.poll(() => gajimEncryptedHistory(gajim, romeo), patience).toContain('By yonder blessed moon');
    await order(gajim, 'join_room', 'juliet', room);
    await expect.poll(() => gajimEncryptedHistory(gajim, juliet), patience).toContain('By yonder blessed moon');
  });
});
