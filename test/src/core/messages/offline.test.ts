/** Messages for who is not there: where nothing is kept of them (XEP-0160 §1, RFC 6121 §8.5.2.2.1), and how long those are that only resources without
 *  available presence have had (DESIGN D10). Not here: who gets them (test/scenarios/offline-aside.txt). @module */
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { CoreConfig } from '../../../../src/core/config/config.ts';
import type { Store } from '../../../../src/core/store/store.ts';
import { memoryStore } from '../../../../src/stores/memory/memory.ts';
import { heard } from '../../../support/world/heard.ts';
import { InProcess } from '../../../support/world/in-process.ts';
import type { Client } from '../../../support/world/world.ts';

let world: InProcess;
afterEach(() => world.dispose());

test('a server that stores no messages answers with service-unavailable to those for who is not there (XEP-0160 §1)', async () => {
  world = new InProcess({ config: { offlineLimit: 0 } });
  for (const name of ['juliet', 'romeo']) await world.account(name);
  const romeo = await world.connect('romeo', 'orchard');
  romeo.send('<message id="m" to="juliet@localhost" type="chat"><body>Lady</body></message>');
  const answer = await romeo.next();
  expect(answer === 'closed' ? answer : [answer.attrs.id, answer.attrs.type, answer.getChild('error')?.getChildElements().map(({ name }) => name)]).toEqual(['m', 'error', ['service-unavailable']]);
  const juliet = await world.connect('juliet', 'balcony');
  juliet.send('<presence/>');
  expect(await juliet.next()).toMatchObject({ name: 'presence' });
  await expect(juliet.next()).rejects.toThrow();
});

const DAY = 86_400_000;

describe('messages that only a script has had', () => {
  let romeo: Client;
  const say = (...ids: string[]): void => ids.forEach((id) => romeo.send(`<message id="${id}" to="juliet@localhost" type="chat"><body>${id}</body></message>`));

  /** One message waits; a script is there for the others. */
  async function begin(config: Partial<CoreConfig> = {}, store?: Store): Promise<Client> {
    world = new InProcess({ config, ...(store && { store }) });
    for (const name of ['juliet', 'romeo']) await world.account(name);
    romeo = await world.connect('romeo', 'orchard');
    say('stored');
    await world.settle();
    return world.connect('juliet', 'script');
  }

  async function inTheMorning(): Promise<string[]> {
    const juliet = await world.connect('juliet', 'balcony');
    juliet.send('<presence/>');
    return heard(juliet);
  }

  test.each([
    ['are there for her within the time that they are kept', 29, ['stored', 'live']],
    ['are gone after it, but for those that were stored', 31, ['stored']],
  ])('%s, which begins when the script has them', async (_what, days, expected) => {
    await begin();
    world.now += 100 * DAY;
    say('live');
    await world.pass(31_000);
    world.now += days * DAY;
    expect(await inTheMorning()).toEqual(expected);
  });

  test('are at most as many as may wait, and take no place of those that do', async () => {
    const script = await begin({ offlineLimit: 3 });
    say('1', '2', '3', '4');
    await world.settle();
    script.close();
    await world.settle();
    say('5', '6', '7', '8');
    const errors = await heard(romeo);
    expect(errors).toEqual(['8']);
    expect(await inTheMorning()).toEqual(['2', '3', '4', '5', '6', '7']);
  });

  test('are not kept where the configuration says so', async () => {
    const script = await begin({ asideTime: 0 });
    say('live');
    expect(await heard(script)).toEqual(['stored', 'live']);
    expect(await inTheMorning()).toEqual([]);
  });

  test('are delivered also when the store fails to keep them', async () => {
    const inner = memoryStore();
    const script = await begin({}, { perform: (request) => ('aside' in request ? Promise.reject(new Error('the disk is full')) : inner.perform(request)), close: () => inner.close() });
    say('live', 'on');
    expect(await heard(script)).toEqual(['stored', 'live', 'on']);
    expect(await heard(romeo)).toEqual([]);
    expect(await inTheMorning()).toEqual(['stored', 'live', 'on']);
  });
});

describe('a store that can be read and not written, as on a full disk', () => {
  /** Saves that were asked for. */
  let saves: number;
  let isFull: boolean;
  const body = 'x'.repeat(100_000);

  beforeEach(async () => {
    saves = 0;
    isFull = false;
    const store = memoryStore();
    world = new InProcess({
      store: {
        perform: (request) => {
          if (request.op === 'inbox.save') saves += 1;
          return isFull && request.op === 'inbox.save' ? Promise.reject(new Error('the disk is full')) : store.perform(request);
        },
        close: () => store.close(),
      },
    });
    for (const name of ['juliet', 'romeo']) await world.account(name);
    const romeo = await world.connect('romeo', 'orchard');
    for (let n = 0; n < 10; n += 1) romeo.send(`<message id="stored ${n}" to="juliet@localhost" type="chat"><body>${body}</body></message>`);
    await world.settle();
    isFull = true;
  });

  test('she has all that is stored, and what comes live, and the store is not asked again and again', async () => {
    const romeo = await world.connect('romeo', 'street');
    const juliet = await world.connect('juliet', 'balcony');
    juliet.send('<presence/>');
    await world.settle();
    const atFirst = saves;
    for (let n = 0; n < 50; n += 1) {
      romeo.send(`<message id="live ${n}" to="juliet@localhost" type="chat"><body>${n}</body></message>`);
      await world.settle();
    }
    expect(await heard(juliet)).toEqual([...Array.from({ length: 10 }, (_, n) => `stored ${n}`), ...Array.from({ length: 50 }, (_, n) => `live ${n}`)]);
    expect(saves).toBe(atFirst);
    isFull = false;
    romeo.send('<message id="last" to="juliet@localhost" type="chat"><body>last</body></message>');
    await world.pass(1_000);
    expect(saves).toBeGreaterThan(atFirst);
    const other = await world.connect('juliet', 'chamber');
    other.send('<presence/>');
    expect(await heard(other)).toEqual([]);
  });
});
