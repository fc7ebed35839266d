/** A message that is set aside stays behind an earlier one in an ended session's socket, and nothing loses
 *  either. Spec: RFC 6120 §10.1, DESIGN D10, D28. @module */
import { expect, test } from 'vitest';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import { memoryStore } from '../../../../src/stores/memory/memory.ts';
import { heard } from '../../../support/world/heard.ts';
import { InProcess } from '../../../support/world/in-process.ts';

const NOT_ARCHIVED = '<no-permanent-store xmlns="urn:xmpp:hints"/>';

/** Message 1 is in the dead socket of Juliet's bot, whose session has ended. Her script has read 1 and 2. */
async function afterDeadLine(hint = '') {
  const store = memoryStore();
  let world: InProcess;
  const order = async (type: 'server.starting' | 'server.stopping' | 'server.stopped') => {
    world.feed({ type });
    await world.settle();
  };
  const start = async (epoch: number) => {
    world = new InProcess({ store, config: { archive: {}, recovery: { epoch, acrossRestarts: true } } });
    world.now += epoch * 60_000;
    await order('server.starting');
  };
  await start(1);
  const first = world!;
  for (const name of ['juliet', 'romeo']) await first.account(name);
  const romeo = await first.connect('romeo', 'orchard');
  const say = async (id: string, more = '') => {
    romeo.send(`<message id="${id}" to="juliet@localhost" type="chat"><body>${id}</body>${more}</message>`);
    await first.settle();
  };
  const bot = await first.connect('juliet', 'bot');
  const stream = first.core.standing().findLast(({ jid }) => jid === bot.jid)?.stream ?? '';
  const script = await first.connect('juliet', 'script');
  first.endLogins();
  first.stuckStreams.add(stream);
  await say('1');
  first.feed({ type: 'stream.congested', stream });
  bot.send('</stream:stream>');
  await say('2', hint);
  expect(await heard(script)).toEqual(['1', '2']);
  await first.pass(500);
  return {
    start,
    order,
    async closeSocket() {
      const stanzas = first.effects.flatMap((each) =>
        each.type === 'send' && each.stream === stream && each.xml.startsWith('<message') ? [each.xml] : [],
      );
      first.feed({ type: 'stream.unsent', stream, stanzas });
      bot.drop();
      await first.settle();
    },
    async rows() {
      const account = 'juliet@localhost' as BareJid;
      return (await store.perform({ op: 'offline.read', account, after: 0, maxBytes: 1e6 })).messages.length;
    },
    async readAtDesk() {
      const desk = await world.connect('juliet', 'desk');
      desk.send('<presence/>');
      return heard(desk);
    },
  };
}

test('it follows the earlier one into the store', async () => {
  const { rows, closeSocket, readAtDesk } = await afterDeadLine();
  await closeSocket();
  expect([await rows(), await readAtDesk()]).toEqual([2, ['1', '2']]);
});

test('the next core finds it after a crash', async () => {
  const { start, readAtDesk } = await afterDeadLine();
  await start(2);
  expect(await readAtDesk()).toEqual(['1', '2']);
});

test('a crash does not lose it if the archive lacks it', async () => {
  const { start, readAtDesk } = await afterDeadLine(NOT_ARCHIVED);
  await start(2);
  expect(await readAtDesk()).toEqual(['1', '2']);
});

test('it is set aside when its core begins to hand its sessions over', async () => {
  const { order, rows, start, readAtDesk } = await afterDeadLine();
  await order('server.stopping');
  expect(await rows()).toBeGreaterThan(0);
  await order('server.stopped');
  await start(2);
  expect(await readAtDesk()).toContain('2');
});
