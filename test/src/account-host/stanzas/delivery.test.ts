/** What a stanza host keeps of its messages through a dead line, a crash and an opt-out, and what a receipt costs.
 *  @module */
import { parse } from 'ltx';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { Needs } from '../../../../machines/inbox/needs.ts';
import { SM } from '../../../../src/account-host/stanzas/xml.ts';
import { chat, start } from './clients.ts';

const JULIET = 'juliet@localhost';
const resumable = `<enable xmlns="${SM}" resume="true"/>`;
const optOut = '<presence><priority>-1</priority></presence>';
const ping = '<iq type="get" id="p" to="localhost"><ping xmlns="urn:xmpp:ping"/></iq>';

type Scene = Awaited<ReturnType<typeof start>>;
type Client = Awaited<ReturnType<Scene['connect']>>;

const numbers = (count: number): string[] => Array.from({ length: count }, (_, index) => String(index));
const idsOf = ({ texts }: Client): string[] =>
  texts.filter((xml) => xml.startsWith('<message')).map((xml) => parse(xml).attrs.id as string);

/** How many stanzas a client has been written since it has enabled acknowledgements, or resumed. */
const countOf = ({ texts }: Client): number =>
  texts
    .slice(texts.findIndex((xml) => /^<(enabled|resumed)/.test(xml)))
    .filter((xml) => /^<(message|presence|iq)/.test(xml)).length;

async function resume({ attach }: Scene, former: Client): Promise<Client> {
  const [client, id] = [attach('juliet'), /<enabled [^>]* id="([^"]*)"/.exec(former.texts.join())?.[1]];
  await client.send(`<resume xmlns="${SM}" h="${countOf(former)}" previd="${id}"/>`);
  return client;
}

/** Acknowledges until no more comes.
 *  @param before the client's count at its resumption */
async function readAll(client: Client, before = 0): Promise<void> {
  for (let count = -1; count < countOf(client);) {
    count = countOf(client);
    await client.send(`<a xmlns="${SM}" h="${before + count}"/>`);
  }
}

describe('a client without acknowledgements', () => {
  async function begin(...elements: string[]) {
    const scene = await start();
    const laptop = await scene.connect('juliet/laptop', ...elements);
    await scene.world.pass(5_000);
    const romeo = await scene.connect('romeo');
    const next = async (address = 'juliet/phone'): Promise<string[]> => {
      const client = await scene.connect(address);
      await scene.world.pass(10_000);
      return idsOf(client);
    };
    return { ...scene, laptop, romeo, next };
  }

  test.for([
    ['presence', '<presence/>', 'juliet/phone'],
    ['no presence', ping, 'juliet/phone'],
    ['no presence, at its own next login', ping, 'juliet/laptop'],
  ] as const)('that is given up loses nothing since its last sign of life, with %s', async ([, first, address]) => {
    const { world, laptop, romeo, next } = await begin(first);
    await romeo.send(chat(`${JULIET}/laptop`, 'read'));
    await world.pass(6_000);
    await romeo.send(chat(JULIET, 'crossed'));
    await laptop.send(ping);
    await romeo.send(chat(JULIET, 'bare'), chat(`${JULIET}/laptop`, 'full'));
    await world.pass(90_000);
    expect([laptop.read().at(-1), await next(address)]).toEqual(['destroyed', ['crossed', 'bare', 'full']]);
  });

  test.for(['end', 'lost'] as const)('has received its messages if its line is heard to %s', async (ending) => {
    const { laptop, romeo, next } = await begin('<presence/>');
    await romeo.send(chat(JULIET, 1));
    laptop[ending]();
    expect([idsOf(laptop), await next()]).toEqual([['1'], []]);
  });

  test('that is given up repeats nothing for another client that has had the message', async () => {
    const { world, connect, romeo } = await begin('<presence/>');
    const desk = await connect('juliet/desk', '<presence/>');
    await romeo.send(chat(JULIET, 1));
    for (let turn = 0; turn < 10; turn += 1) await world.pass(10_000).then(() => desk.send(ping));
    expect([world.host.sessionsOf(JULIET).length, idsOf(desk)]).toEqual([1, ['1']]);
  });
});

describe('beside a script that only sends', () => {
  test('a sleeping phone gets more messages than may be stored', async () => {
    const scene = await start();
    const phone = await scene.connect('juliet/phone', resumable, '<presence/>');
    await scene.connect('juliet/script', ping);
    phone.lost();
    const romeo = await scene.connect('romeo', ...numbers(1_100).map((id) => chat(JULIET, id)));
    const awake = await resume(scene, phone);
    await readAll(awake, countOf(phone));
    expect([idsOf(awake), romeo.read()]).toEqual([numbers(1_100), []]);
  });

  test('a phone that logs in later gets the newest `asideLimit`, and the script has had all', async () => {
    const { connect } = await start();
    const script = await connect('juliet/script', ping);
    await connect('romeo', ...numbers(1_100).map((id) => chat(JULIET, id)));
    const phone = await connect('juliet/phone', '<presence/>');
    expect([idsOf(script), idsOf(phone)]).toEqual([numbers(1_100), numbers(1_100).slice(100)]);
  });
});

describe('a crash', () => {
  async function readAfter({ world }: Scene): Promise<string[]> {
    const { connect } = await start({ database: world.database });
    return idsOf(await connect('juliet/tablet', '<presence/>'));
  }

  test.for([
    ['that has not acknowledged it', [resumable, '<presence/>']],
    ['without presence', [ping]],
  ] as const)('loses no acknowledged text that no archive has, beside a client %s', async ([, elements]) => {
    const scene = await start();
    await scene.connect('juliet', ...elements);
    const xml = chat(JULIET, 1).replace('<body>', '<no-permanent-store xmlns="urn:xmpp:hints"/>$&');
    await scene.world.setStore('hangs');
    const romeo = await scene.connect('romeo', resumable, xml, `<r xmlns="${SM}"/>`);
    expect(romeo.read()).not.toContain('a 1');
    await scene.world.setStore('answers');
    expect([romeo.read(), await readAfter(scene)]).toEqual([['a 1'], ['1']]);
  });

  test("keeps a sender's order among the messages that a session held and those that were stored", async () => {
    const scene = await start();
    (await scene.connect('juliet/desk', optOut, resumable)).lost();
    await scene.connect('romeo', ...[1, 2, 3].map((id) => chat(`${JULIET}/desk`, id)), chat(JULIET, 4));
    expect(await readAfter(scene)).toEqual(['1', '2', '3', '4']);
  });
});

test('a phone that opts out between two pages reads all in order', async () => {
  const scene = await start({ settings: { pageSize: 1, window: 1 } });
  const romeo = await scene.connect('romeo', chat(JULIET, 1), chat(JULIET, 2));
  const phone = await scene.connect('juliet/phone', resumable, '<presence/>');
  await phone.send(optOut);
  const desk = await scene.connect('juliet/desk');
  phone.lost();
  await romeo.send(chat(`${JULIET}/phone`, 3));
  desk.end();
  await romeo.send(chat(JULIET, 4));
  const awake = scene.attach('juliet');
  const id = /<enabled [^>]* id="([^"]*)"/.exec(phone.texts.join())?.[1];
  // With the presence in the same read, the window opens only for a phone that has opted in.
  await awake.send(`<resume xmlns="${SM}" h="0" previd="${id}"/>`, '<presence/>');
  await readAll(awake);
  expect([idsOf(phone), idsOf(awake), idsOf(desk)]).toEqual([['1'], ['1', '2', '3', '4'], []]);
});

test('a message and its receipt take as many looks at the ledger, whatever another session owes', async () => {
  const looks = vi.spyOn(Needs.prototype, 'isOpen');
  onTestFinished(() => looks.mockRestore());
  async function looksBeside(owed: number): Promise<number> {
    const { connect } = await start();
    await connect('juliet/desk', optOut, resumable);
    const bot = await connect('juliet/bot', resumable);
    const romeo = await connect(
      'romeo',
      ...numbers(owed).map((id) => chat(`${JULIET}/desk`, id)),
      chat(JULIET, 'first'),
    );
    await readAll(bot);
    looks.mockClear();
    for (const id of numbers(20)) await romeo.send(chat(JULIET, id)).then(() => readAll(bot));
    expect(idsOf(bot)).toHaveLength(21);
    return looks.mock.calls.length;
  }
  expect(await looksBeside(500)).toBe(await looksBeside(1));
});
