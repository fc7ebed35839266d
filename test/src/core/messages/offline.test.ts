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
    await world.settle();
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

  test.each([
    { what: 'is lost before their turn comes', acts: ['drop', 'read'], expected: ['stored', 'before', 'live'] },
    { what: 'has had them', acts: ['read', 'read', 'wait', 'drop'], expected: ['stored', 'before'] },
  ])('and that wait behind what is stored for another one, which $what, are for the next session under its name if it had none', async ({ acts, expected }) => {
    const inner = memoryStore();
    const reads: (() => void)[] = [];
    let isHeld = false;
    const store: Store = { close: () => inner.close(), perform: async (request) => {
      if (request.op === 'offline.read' && isHeld) await new Promise<void>((resolve) => void reads.push(resolve));
      return inner.perform(request);
    } };
    const turn = (): Promise<void> => new Promise((resolve) => void setImmediate(resolve));
    const script = await begin({}, store);
    say('before');
    expect(await heard(script)).toEqual(['stored', 'before']);
    const other = await world.connect('juliet', 'other');
    isHeld = true;
    say('live');
    for (const act of acts) {
      await turn();
      if (act === 'read') reads.shift()?.();
      else if (act === 'drop') other.drop();
    }
    isHeld = false;
    const again = await world.connect('juliet', 'other');
    again.send('<presence/>');
    expect(await heard(again)).toEqual(expected);
  });

  test('are delivered also when the store fails to keep them', async () => {
    const inner = memoryStore();
    const script = await begin({}, { perform: (request) => ('aside' in request ? Promise.reject(new Error('the disk is full')) : inner.perform(request)), close: () => inner.close() });
    say('live', 'on');
    expect(await heard(script)).toEqual(['stored', 'live', 'on']);
    expect(await heard(romeo)).toEqual([]);
    expect(await inTheMorning()).toEqual(['stored']);
  });
});

describe('a store that can be read and not written, as on a full disk', () => {
  /** Removals that were asked for. */
  let removals: number;
  let isFull: boolean;
  const body = 'x'.repeat(100_000);

  beforeEach(async () => {
    removals = 0;
    isFull = false;
    const store = memoryStore();
    world = new InProcess({
      store: {
        perform: (request) => {
          if (request.op === 'offline.remove') removals += 1;
          return isFull && request.op === 'offline.remove' ? Promise.reject(new Error('the disk is full')) : store.perform(request);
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
    const atFirst = removals;
    for (let n = 0; n < 50; n += 1) {
      romeo.send(`<message id="live ${n}" to="juliet@localhost" type="chat"><body>${n}</body></message>`);
      await world.settle();
    }
    expect(await heard(juliet)).toEqual([...Array.from({ length: 10 }, (_, n) => `stored ${n}`), ...Array.from({ length: 50 }, (_, n) => `live ${n}`)]);
    expect(removals).toBe(atFirst);
    isFull = false;
    world.now += 10_000;
    romeo.send('<message id="last" to="juliet@localhost" type="chat"><body>last</body></message>');
    await world.settle();
    expect(removals).toBeGreaterThan(atFirst);
    const other = await world.connect('juliet', 'chamber');
    other.send('<presence/>');
    expect(await heard(other)).toEqual([]);
  });
});
