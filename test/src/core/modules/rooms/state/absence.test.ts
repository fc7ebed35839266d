/** Who misses what a group says. @module */
import { expect, test } from 'vitest';
import type { BareJid } from '../../../../../../machines/vocabulary.ts';
import { kernelOf } from '../../../../../../src/core/modules/features/kernel-of.ts';
import type { Feature } from '../../../../../../src/core/kernel/feature.ts';
import { roomsOf } from '../../../../../../src/core/modules/rooms/service.ts';
import { absentMembers } from '../../../../../../src/core/modules/rooms/state/absence.ts';
import { admin, affiliate, configure, enter, leave, privateGroup, room, Venue } from '../venue.ts';

test('absent are the local members without a session in the group, unless they have given it up', async () => {
  let absent = (): string[] => [];
  const probe: Feature = {
    name: 'probe',
    service(host) {
      absent = () => absentMembers(roomsOf(kernelOf(host))!.loaded.get(room as BareJid)!, () => true);
      return { domain: 'probe.localhost', receive() {} };
    },
  };
  const venue = new Venue({}, [probe]);
  const members = ['present', 'unavailable', 'new', 'left', 'kicked'].map((name) => affiliate(name, 'member'));
  const others = ['far@example.org', 'localhost'].map((jid) => admin('set', `affiliation="member" jid="${jid}"`));
  await venue.send('juliet', enter('juliet'), configure(privateGroup), ...members, ...others);
  await venue.send('present', enter('present'));
  await venue.send('unavailable', enter('unavailable'), '<presence type="unavailable"/>');
  await venue.send('left', enter('left'), leave);
  await venue.send('kicked', enter('kicked'));
  await venue.send('juliet', admin('set', 'nick="kicked" role="none"'), affiliate('banned', 'outcast'));
  expect(absent()).toEqual(['unavailable@localhost', 'new@localhost']);
  await venue.send('juliet', configure({ membersonly: 0 }));
  expect(absent()).toEqual([]);
});
