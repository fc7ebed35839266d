/** A client asks a room's archive for all after the last id that it has seen, whatever had that id. Spec: XEP-0313
 *  §4.3.2, XEP-0359 §3. @module */
import type { Element } from 'ltx';
import { expect, test } from 'vitest';
import { NS } from '../../../../../src/core/xml/namespaces.ts';
import { configure, enter, form, groupchat, iq, outcomeOf, stanzaIdIn, Venue } from './venue.ts';

const DAY = 86_400_000;
const paged = (side: string, id: string): string => `<set xmlns="${NS.resultSets}"><${side}>${id}</${side}></set>`;
const textsIn = (heard: readonly Element[]): string[] =>
  heard.flatMap(
    (each) => each.getChild('result')?.getChild('forwarded')?.getChild('message')?.getChildText('body') ?? [],
  );

async function open() {
  const venue = await Venue.open({ persistentroom: 1 }, { archive: { time: 365 * DAY } });
  async function say(content: string, pauseMs = 1): Promise<string> {
    const id = stanzaIdIn(await venue.send('juliet', groupchat(content)));
    venue.world.now += pauseMs;
    return id;
  }
  async function read(query: string): Promise<string[] | string> {
    const heard = await venue.send('juliet', iq('set', `<query xmlns="${NS.archive}">${query}</query>`));
    return outcomeOf(heard) === 'ok' ? textsIn(heard) : outcomeOf(heard);
  }
  await say('<body>before</body>');
  return { venue, say, read };
}

test('a typing notice in an archived room has no id', async () => {
  const { venue } = await open();
  const heard = await venue.send('juliet', groupchat(`<paused xmlns="${NS.chatStates}"/>`));
  expect([heard[0]?.getChild('paused')?.name, stanzaIdIn(heard)]).toEqual(['paused', '']);
});

test.for(['no-store', 'no-permanent-store'])('the id of a text with <%s/> has its place', async (hint) => {
  const { say, read } = await open();
  const id = await say(`<body>unarchived</body><${hint} xmlns="${NS.hints}"/>`);
  await say('<body>after</body>');
  expect([await read(paged('after', id)), await read(paged('before', id))]).toEqual([['after'], ['before']]);
  expect(await read(form(NS.archive, [['after-id', id]]))).toEqual(['after']);
  expect(await read(form(NS.archive, [['ids', id]]))).toBe('item-not-found');
});

test('so has one from while the archive was off, after a restart and after months', async () => {
  const { venue, say, read } = await open();
  await venue.send('juliet', configure({ enablearchiving: 0 }));
  const id = await say('<body>unarchived</body>');
  await venue.send('juliet', configure({ enablearchiving: 1 }));
  await say('<body>soon</body>', 120 * DAY);
  venue.restart();
  await venue.send('juliet', enter('juliet'));
  await say('<body>late</body>');
  expect(await read(paged('after', id))).toEqual(['soon', 'late']);
});

test('an id that the room has not given is refused', async () => {
  const { say, read } = await open();
  const id = await say(`<body>unarchived</body><no-store xmlns="${NS.hints}"/>`);
  expect(await read(paged('after', `${id.slice(0, 16)}${'0'.repeat(16)}`))).toBe('item-not-found');
});
