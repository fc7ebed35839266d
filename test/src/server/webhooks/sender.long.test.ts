/** The sender on a clock of the test's own, against endpoints that are slow, down, or refuse some events. @module */
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { parseConfig } from '../../../../src/config/config.ts';
import type { WebhookSettings } from '../../../../src/config/settings.ts';
import type { Store } from '../../../../src/core/store/store.ts';
import { disabledMarkOf } from '../../../../src/server/webhooks/disabled.ts';
import type { Failure } from '../../../../src/server/webhooks/endpoint.ts';
import { Poller } from '../../../../src/server/webhooks/start.ts';
import { webhookProblem } from '../../../../src/server/webhooks/status.ts';
import { memoryStore } from '../../../../src/stores/memory/memory.ts';
import { KeptLog } from '../../runtime/running.ts';
import { juliet } from '../../stores/fixtures.ts';
import { eventsIn, secretOf } from './receiver.ts';

const given = { webhooks: { url: 'http://127.0.0.1/', secret: secretOf('a') } };
const defaults = parseConfig(JSON.stringify(given), 'config.json').webhooks as WebhookSettings;
const down: Failure = { kind: 'unreachable', reason: 'ECONNREFUSED' };
const refused: Failure = { kind: 'refused', reason: 'HTTP 500' };
const gone: Failure = { kind: 'gone', reason: 'HTTP 410' };

beforeEach(() => {
  vi.useFakeTimers();
  vi.spyOn(Math, 'random').mockReturnValue(0);
});
afterEach(() => void vi.useRealTimers().restoreAllMocks());

const pass = (seconds: number) => vi.advanceTimersByTimeAsync(seconds * 1000);
const range = (from: number, to: number): number[] => Array.from({ length: to - from }, (_, n) => from + n);

/** A sender, its store and its endpoint. Events are named by their numbers, from 0. */
class Scene {
  readonly store = { ...memoryStore() };
  readonly mark = disabledMarkOf(this.store as unknown as Store, 'localhost', defaults.url);
  readonly log = new KeptLog();
  readonly requests: { id: string; at: number; events: number[] }[] = [];
  readonly accepted: number[] = [];
  /** The events whose text was in a request. */
  readonly shown = new Set<number>();
  readonly poller: Poller;
  answer: (events: number[]) => Failure | undefined | Promise<Failure | undefined> = () => undefined;
  isLeader = true;
  believedUntil = Infinity;
  #count = 0;

  constructor(settings: Partial<WebhookSettings> = {}) {
    this.poller = new Poller({
      settings: { ...defaults, ...settings },
      store: this.store,
      endpoint: { post: (id, body) => this.#post(id, body), close() {} },
      disabledMark: this.mark,
      secret: 'secret',
      log: this.log,
      isLeader: () => this.isLeader,
      expiryTime: () => Math.min(Date.now(), this.believedUntil),
    });
  }

  add(count: number, body = ''): void {
    for (const id of range(this.#count, (this.#count += count))) {
      const json = JSON.stringify({
        id,
        type: 'message.sent',
        timestamp: new Date(),
        data: { body, archiveId: `${id}` },
      });
      void this.store.perform({ op: 'event.append', owner: juliet, at: Date.now(), json });
    }
  }

  erase(event: number, at = Date.now()): Promise<boolean> {
    return this.poller.erase([{ archiveId: `${event}`, at }]);
  }

  async #post(id: string, body: string): Promise<Failure | undefined> {
    const events = eventsIn(JSON.parse(body)).map((event) => Number(event.id));
    for (const each of eventsIn(JSON.parse(body))) if ('body' in each.data) this.shown.add(Number(each.id));
    this.requests.push({ id, at: Date.now(), events });
    const failure = await this.answer(events);
    if (failure === undefined) this.accepted.push(...events);
    this.accepted.sort((a, b) => a - b);
    return failure;
  }
}

test('events share requests of bounded size, and leave the store once they are accepted', async () => {
  const scene = new Scene();
  scene.add(2_100);
  scene.add(4, '€'.repeat(12_000));
  await pass(1);
  expect(scene.requests.map(({ events }) => events.length)).toEqual([...Array(8).fill(250), 102, 2]);
  expect([scene.accepted, await scene.store.perform({ op: 'batch.list' })]).toEqual([range(0, 2_104), []]);
});

test('retries back off under one id, and the health says why', async () => {
  const scene = new Scene();
  scene.answer = () => down;
  scene.add(2);
  await pass(65);
  const { id, at } = scene.requests[0]!;
  expect(scene.requests).toMatchObject([0, 1, 3, 7, 15, 31, 63].map((seconds) => ({ id, at: at + seconds * 1000 })));
  expect(webhookProblem(scene.poller.status)).toBe('Webhooks are 1 minute behind, with 2 events: ECONNREFUSED.');
  expect(scene.log.lines).toHaveLength(2);
  scene.answer = () => undefined;
  await pass(65);
  expect([scene.accepted, webhookProblem(scene.poller.status)]).toEqual([[0, 1], undefined]);
});

test('an endpoint that fails for all gets few requests, and everything once it is back', async () => {
  const scene = new Scene({ batchSize: 4 });
  scene.answer = () => refused;
  scene.add(1_000);
  await pass(120);
  scene.requests.length = 0;
  await pass(60);
  expect(scene.requests).toHaveLength(3 * 4);
  scene.answer = () => undefined;
  await pass(15);
  expect(scene.accepted.length).toBeGreaterThan(950);
  await pass(300);
  expect(scene.accepted).toEqual(range(0, 1_000));
});

test('Retry-After holds back the retry and new events', async () => {
  const scene = new Scene();
  scene.answer = () => ({ kind: 'unavailable', reason: 'HTTP 429', retryAfterMs: 20_000 });
  scene.add(1);
  await pass(1);
  scene.answer = () => undefined;
  scene.add(1);
  await pass(18);
  expect(scene.accepted).toEqual([]);
  await pass(2);
  expect(scene.accepted).toEqual([0, 1]);
});

test.each([
  ['refused', 10],
  ['unavailable', 40],
] as const)('an event that is always %s holds up no other, and is dropped in the end', async (kind, seconds) => {
  const scene = new Scene();
  scene.answer = (events) => (events.includes(37) ? { ...refused, kind } : undefined);
  scene.add(100);
  await pass(1);
  scene.add(1);
  await pass(0.2);
  expect(scene.accepted).toEqual([100]);
  await pass(seconds);
  expect(scene.accepted).toEqual([...range(0, 37), ...range(38, 101)]);
  vi.setSystemTime(Date.now() + 3 * 86_400_000);
  await pass(60);
  expect(scene.poller.status).toMatchObject({ backlog: 1, dropped: 0, lastFailure: 'HTTP 500' });
  await pass(500);
  expect(scene.poller.status).toMatchObject({ backlog: 0, dropped: 1, delivered: 100 });
});

test('a clock that is wrong for a while drops no batch', async () => {
  const scene = new Scene();
  scene.answer = () => down;
  scene.add(1);
  scene.believedUntil = Date.now() + 3_600_000;
  vi.setSystemTime(Date.now() + 365 * 86_400_000);
  await pass(3_000);
  expect(scene.requests.length).toBeGreaterThan(10);
  expect(scene.poller.status).toMatchObject({ backlog: 1, dropped: 0 });
});

test('an endpoint that refuses one kind of event still gets the others', async () => {
  const scene = new Scene();
  scene.answer = (events) => (events.some((id) => id % 5 === 0) ? refused : undefined);
  for (let second = 0; second < 60; second += 1) {
    scene.add(5);
    await pass(1);
  }
  await pass(5);
  expect(scene.accepted).toEqual(range(0, 300).filter((id) => id % 5 !== 0));
});

test('a slow endpoint gets larger batches', async () => {
  const scene = new Scene({ concurrency: 1 });
  scene.answer = () => new Promise((resolve) => setTimeout(() => resolve(undefined), 10_000));
  for (let second = 0; second < 9; second += 1) {
    scene.add(1);
    await pass(1);
  }
  expect(scene.poller.status).toMatchObject({ backlog: 9, oldestSeconds: 9 });
  await pass(2);
  expect(scene.requests.map(({ events }) => events)).toEqual([[0], range(1, 9)]);
});

test.each([{ backlogLimit: 30 }, { backlogBytes: 35_000 }])('beyond %o the oldest are dropped', async (limit) => {
  const scene = new Scene({ batchSize: 10, ...limit });
  scene.answer = () => down;
  for (let second = 0; second < 5; second += 1) {
    scene.add(10, 'x'.repeat(1_000));
    await pass(1);
  }
  expect(scene.poller.status).toMatchObject({ backlog: 30, dropped: 20 });
  expect(scene.log.lines.map(({ sentence }) => sentence).join()).toContain('backlog of webhooks is full');
  scene.answer = () => undefined;
  await pass(20);
  expect([scene.accepted, await scene.store.perform({ op: 'batch.list' })]).toEqual([range(20, 50), []]);
});

test.each([2, 3, 5])('a store that fails one request in %i loses and repeats nothing', async (period) => {
  const scene = new Scene({ batchSize: 8 });
  scene.answer = (events) => (events.includes(0) ? refused : undefined);
  scene.add(50);
  const { perform } = scene.store;
  let count = 0;
  scene.store.perform = (request) => ((count += 1) % period ? perform(request) : Promise.reject(new Error('full')));
  await pass(20);
  scene.store.perform = perform;
  await pass(60);
  expect(scene.accepted).toEqual(range(1, 50));
});

test('only the leader sends, and a new one repeats an unanswered request under its id', async () => {
  const scene = new Scene();
  scene.answer = () => new Promise(() => {});
  scene.add(2);
  await pass(1);
  scene.isLeader = false;
  scene.add(1);
  await pass(1);
  expect([scene.requests.length, scene.poller.status]).toEqual([1, null]);
  scene.answer = () => undefined;
  scene.isLeader = true;
  await pass(1);
  expect([scene.accepted, scene.requests[1]?.id]).toEqual([[0, 1, 2], scene.requests[0]?.id]);
});

test('after 410 no sender asks again, and the events wait beyond retryDays until the endpoint is enabled', async () => {
  const scene = new Scene();
  scene.answer = () => gone;
  vi.spyOn(scene.mark, 'write').mockRejectedValueOnce(new Error('the disk is full'));
  scene.add(2);
  await pass(1);
  scene.answer = () => undefined;
  scene.add(300);
  vi.setSystemTime(Date.now() + 4 * 86_400_000);
  for (const isLeader of [true, false, true]) {
    scene.isLeader = isLeader;
    await pass(30);
  }
  expect(scene.requests).toHaveLength(1);
  expect(webhookProblem(scene.poller.status)).toMatch(/disabled, with 302 events waiting.*enable-webhooks/);
  expect(scene.log.lines.filter(({ sentence }) => sentence.includes('410'))).toHaveLength(2);
  expect(await disabledMarkOf(scene.store as unknown as Store, 'localhost', `${defaults.url}other`).read()).toBeNull();
  expect([await scene.poller.enable(), await scene.poller.enable()]).toEqual([true, false]);
  await pass(1);
  expect([scene.accepted, await scene.mark.read()]).toEqual([range(0, 302), null]);
});

test('what the limits take from a disabled endpoint is counted and logged', async () => {
  const scene = new Scene({ batchSize: 2, backlogLimit: 4 });
  scene.answer = () => gone;
  scene.add(2);
  await pass(1);
  scene.add(4);
  await pass(1);
  expect(scene.poller.status).toMatchObject({ backlog: 4, dropped: 2 });
  const batches = (await scene.store.perform({ op: 'batch.list' })).map(({ id }) => id);
  await scene.store.perform({ op: 'batch.replace', events: [], batches, by: [] });
  await pass(61);
  expect(scene.poller.status).toMatchObject({ backlog: 2, dropped: 4 });
  expect(JSON.stringify(scene.log.lines)).toMatch(/backlog of webhooks is full.*archive.days/);
});

test.each([1, 2, 3, 4])('no request after an erasure has the text, if request %i was under way', async (held) => {
  const scene = new Scene({ batchSize: 2, concurrency: 1 });
  const answer = Promise.withResolvers<Failure>();
  scene.answer = () => (scene.requests.length < held ? refused : answer.promise);
  scene.add(2, 'text');
  await pass(10);
  // One batch is under way, another waits in memory, and the last event is in no batch.
  scene.add(5, 'text');
  await pass(1);
  for (const event of [0, 4, 6]) expect(await scene.erase(event)).toBe(true);
  scene.shown.clear();
  scene.answer = () => undefined;
  answer.resolve(refused);
  await pass(20);
  expect([scene.accepted, [...scene.shown].sort()]).toEqual([range(0, 7), [1, 2, 3, 5]]);
});

test('only the first erasure reads the whole backlog, and only the sending process erases', async () => {
  const scene = new Scene({ batchSize: 1 });
  scene.answer = () => gone;
  const at = Date.now();
  for (const n of range(0, 20)) {
    vi.setSystemTime(at + n * 600_000);
    scene.add(1, 'text');
  }
  await pass(1);
  await scene.erase(19);
  const perform = vi.spyOn(scene.store, 'perform');
  await scene.erase(0, at);
  expect(perform.mock.calls.map(([{ op }]) => op)).toEqual(['event.read', 'batch.list', 'batch.read', 'batch.replace']);
  scene.isLeader = false;
  expect(await scene.erase(1)).toBe(false);
});
