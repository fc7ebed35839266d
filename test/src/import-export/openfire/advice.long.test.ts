/** What an import from Openfire would otherwise drop in silence, or advise wrongly. @module */
import { expect, test } from 'vitest';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import { StoredGroups } from '../../../../src/server/shared-groups/stored.ts';
import { exported, imported } from '../fixtures.ts';
import { importedRows } from './databases.ts';

test.each([
  ['<PHOTO><TYPE>image/png</TYPE><BINVAL>AAAA</BINVAL></PHOTO>', /<BINVAL>AAAA.*<FN>Jane Doe</],
  ['<FN> </FN>', /<FN>Jane Doe<\/FN><\/vCard>/],
  ['<FN>JD</FN>', /<FN>JD<\/FN><\/vCard>/],
])("a user's name is kept beside a vCard with %s", async (content, expected) => {
  const { store } = await importedRows({
    ofUser: [{ username: 'j.doe', name: 'Jane Doe' }],
    ofVCard: [{ username: 'j.doe', vcard: `<vCard xmlns="vcard-temp">${content}</vCard>` }],
  });
  expect(await exported(store, 'j.doe@localhost' as BareJid)).toMatch(expected);
  expect([...(await new StoredGroups(store, 'localhost').searchNames())]).toEqual([['j.doe@localhost', 'Jane Doe']]);
});

test.each([
  [49, undefined],
  [50, 100],
  [60, 120],
])('an owner of %i large rooms gets the limits to go on', async (length, limit) => {
  const ids = Array.from({ length }, (_, roomID) => roomID);
  const { advice } = await importedRows({
    ofMucService: [{ serviceID: 1, subdomain: 'rooms' }],
    ofMucRoom: ids.map((roomID) => ({ serviceID: 1, roomID, name: `room${roomID}`, maxUsers: 800 })),
    ofMucAffiliation: ids.map((roomID) => ({ roomID, jid: 'juliet@localhost', affiliation: 10 })),
  });
  expect([advice['rooms.limits.roomsOfCreator'], advice['rooms.limits.occupants']]).toEqual([limit, 1_600]);
});

test.each([
  ['false', undefined],
  ['no', undefined],
  ['TRUE', true],
])('BOSH follows httpbind.enabled=%s', async (value, advised) => {
  expect((await importedRows({}, { 'httpbind.enabled': value })).advice['bosh.enabled']).toBe(advised);
});

const tarOf = (name: string): string => `${name.padEnd(257, '\0')}ustar\0`.padEnd(512, '\0');

test.each([
  ['pg_dump -Ft', { dump: `${tarOf('toc.dat')}PGDMP` }, 'pg_restore'],
  ['pg_dump -Fd', { 'toc.dat': 'PGDMP', '3401.dat.gz': '' }, 'pg_restore'],
  ['tar', { dump: tarOf('embedded-db/') }, 'tar -xf'],
  ['zip', { dump: 'PK\x03\x04' }, 'unzip'],
  ['zstd', { dump: Buffer.from('28b52ffd', 'hex') }, 'unzstd'],
])('the output of %s gets a hint', async (_, files, hint) => {
  await expect(imported(files)).rejects.toThrow(hint);
});
