/** What becomes of messages for a client that does not take what was written to it. Spec: RFC 6121 §8.5,
 *  RFC 6120 §10.1. @module */
import { afterEach, beforeEach, expect, test } from 'vitest';
import { heard } from '../../../support/world/heard.ts';
import { InProcess } from '../../../support/world/in-process.ts';
import type { Client } from '../../../support/world/world.ts';

let world: InProcess;
let juliet: Client;
let romeo: Client;
let stream: string;
beforeEach(async () => {
  world = new InProcess();
  for (const name of ['juliet', 'romeo']) await world.account(name);
  romeo = await world.connect('romeo', 'orchard');
  juliet = await world.connect('juliet', 'balcony');
  stream = world.core.standing().find(({ jid }) => jid === 'juliet@localhost/balcony')?.stream ?? '';
});
afterEach(() => world.dispose());

const say = (...ids: string[]): void =>
  ids.forEach((id) =>
    romeo.send(`<message id="${id}" to="juliet@localhost/balcony" type="chat"><body>${id}</body></message>`),
  );

test('they wait, and come in their order once it has taken what was written', async () => {
  say('1');
  world.feed({ type: 'stream.congested', stream });
  say('2', '3');
  await world.settle();
  world.feed({ type: 'stream.relieved', stream });
  say('4');
  expect(await heard(juliet)).toEqual(['1', '2', '3', '4']);
});

test('when it is lost they are stored, and come at the next log-in, once', async () => {
  say('1');
  world.feed({ type: 'stream.congested', stream });
  say('2', '3');
  await world.settle();
  world.feed({ type: 'stream.lost', stream });
  await world.settle();
  const next = await world.connect('juliet', 'chamber');
  next.send('<presence/>');
  expect(await heard(next)).toEqual(['2', '3']);
});

test('when it shows itself meanwhile it has what was stored, and then what has waited (RFC 6121 §8.5.2.1.1)', async () => {
  world.feed({ type: 'stream.lost', stream });
  await world.settle();
  romeo.send('<message id="stored" to="juliet@localhost" type="chat"><body>stored</body></message>');
  await world.settle();
  juliet = await world.connect('juliet', 'balcony');
  stream = world.core.standing().find(({ jid }) => jid === 'juliet@localhost/balcony')?.stream ?? '';
  world.feed({ type: 'stream.congested', stream });
  juliet.send('<presence/>');
  say('waits');
  await world.settle();
  world.feed({ type: 'stream.relieved', stream });
  expect(await heard(juliet)).toEqual(['stored', 'waits']);
});

const back = async (): Promise<string[]> => {
  const next = await world.connect('juliet', 'chamber');
  next.send('<presence/>');
  return heard(next);
};
const message = (id: string, to = 'juliet@localhost/balcony'): string =>
  `<message from="romeo@localhost/orchard" id="${id}" to="${to}" type="chat"><body>${id}</body></message>`;

test('what was written and has not left the process comes at the next log-in, once and before what has come after it (RFC 6120 §10.1)', async () => {
  world.stuckStreams.add(stream);
  say('1', '2');
  world.feed({ type: 'stream.congested', stream });
  say('3');
  await world.settle();
  world.feed({ type: 'stream.unsent', stream, stanzas: ['<presence from="romeo@localhost/orchard"/>', message('2')] });
  world.feed({ type: 'stream.lost', stream });
  await world.settle();
  expect(await back()).toEqual(['2', '3']);
});

test('what another client of the user has had is not decided about once more', async () => {
  const other = await world.connect('juliet', 'garden');
  for (const client of [juliet, other]) client.send('<presence/>');
  romeo.send(message('1', 'juliet@localhost'));
  await world.settle();
  world.feed({ type: 'stream.unsent', stream, stanzas: [message('1', 'juliet@localhost')] });
  world.feed({ type: 'stream.lost', stream });
  expect(await heard(other)).toEqual(['1']);
});

test('a dead socket that gives back no message is not written to either', async () => {
  juliet.send('<enable xmlns="urn:xmpp:sm:3"/>');
  romeo.send(message('1', 'juliet@localhost'));
  await world.settle();
  await world.connect('juliet', 'garden');
  const dead = world.core.standing().find(({ jid }) => jid === 'juliet@localhost/garden')?.stream ?? '';
  world.feed({ type: 'stream.unsent', stream: dead, stanzas: ['<iq type="result" id="bind"/>'] });
  await world.settle();
  const written = world.effects.filter((effect) => effect.type === 'send' && effect.xml.startsWith('<message'));
  expect(written.map((effect) => 'stream' in effect && effect.stream)).toEqual([stream]);
});

test('stored messages that have not left the process are still stored, and come once (XEP-0160 §2)', async () => {
  world.feed({ type: 'stream.lost', stream });
  await world.settle();
  romeo.send(message('1', 'juliet@localhost'));
  await world.settle();
  juliet = await world.connect('juliet', 'balcony');
  stream = world.core.standing().find(({ jid }) => jid === 'juliet@localhost/balcony')?.stream ?? '';
  world.isOutputStuck = true;
  juliet.send('<presence/>');
  await world.settle();
  const written = world.effects.flatMap((effect) =>
    effect.type === 'send' && effect.stream === stream && effect.xml.startsWith('<message') ? [effect.xml] : [],
  );
  expect(written).toHaveLength(1);
  world.feed({ type: 'stream.unsent', stream, stanzas: written });
  world.feed({ type: 'stream.lost', stream });
  world.isOutputStuck = false;
  await world.settle();
  expect(await back()).toEqual(['1']);
});

test('when much waits for slow clients, those who write to them are read from later, and others are not (RFC 6120 §13.12)', async () => {
  const names = Array.from({ length: 18 }, (_, n) => `slow${n}`);
  const bystander = await world.connect('romeo', 'street');
  const streamOf = (jid: string): string => world.core.standing().find((each) => each.jid === jid)?.stream ?? '';
  const told = (type: 'pause' | 'resume'): string[] =>
    world.effects.flatMap((effect) => (effect.type === type ? [effect.stream] : []));
  for (const name of names) {
    await world.account(name);
    await world.connect(name, 'phone');
    world.feed({ type: 'stream.congested', stream: streamOf(`${name}@localhost/phone`) });
    for (let n = 0; n < 16; n += 1)
      romeo.send(`<message to="${name}@localhost/phone" type="chat"><body>${'x'.repeat(250_000)}</body></message>`);
  }
  bystander.send(`<message to="juliet@localhost/balcony" type="chat"><body>hello</body></message>`);
  await world.settle();
  expect(told('pause')).toEqual([streamOf('romeo@localhost/orchard')]);
  expect(told('resume')).toEqual([]);
  for (const name of names) world.feed({ type: 'stream.relieved', stream: streamOf(`${name}@localhost/phone`) });
  await world.settle();
  expect(told('resume')).toEqual([streamOf('romeo@localhost/orchard')]);
});
