/** The application behind the webhooks of one site, and the real sender that serves it. The sender has the store
 *  without its delays, and nobody waits for its timers, so an endpoint that is down keeps no world from resting.
 *  Not here: HTTP and signatures (test/src/server/webhooks). @module */
import type { WebhookSettings } from '../../../src/config/settings.ts';
import type { ChatEvent, MissedEvent } from '../../../src/core/application/chat-event.ts';
import type { Store } from '../../../src/core/store/store.ts';
import { disabledMarkOf } from '../../../src/server/webhooks/disabled.ts';
import type { Failure } from '../../../src/server/webhooks/endpoint.ts';
import { Sender, type SenderParts } from '../../../src/server/webhooks/sender.ts';
import type { Random } from '../../random/world/random.ts';
import type { Perform } from './disk.ts';
import type { EventLoop } from './event-loop.ts';
import { EPOCH, secretOf } from './server.ts';
import type { Server } from './server.ts';
import type { Site } from './site.ts';

/** What an endpoint can get. */
export type WebhookEvent = ChatEvent | MissedEvent;

/** What an endpoint does while it is in trouble. `slow`: it takes a request at once, and may answer too late. `busy`:
 *  it refuses most with 429. `down`: it can't be reached. `limited`: it refuses more than two events with 413. */
export type Trouble = 'slow' | 'busy' | 'down' | 'limited';

/** Each period begins with trouble. The rest of it is longer than the pause that such a time of failures causes. */
const [PERIOD_MS, TROUBLE_MS] = [100_000, 30_000];
const POLL_MS = 200;

const nothing = (): void => {};

export class Application {
  /** Each event that the endpoint has taken, as often as it has. */
  readonly events: WebhookEvent[] = [];
  readonly #loop: EventLoop;
  readonly #random: Random;
  readonly #site: Site;
  readonly #settings: WebhookSettings;
  readonly #trouble: Trouble;
  #process: { readonly server: Server; readonly sender: Sender } | undefined;
  #isPolling = false;
  #hasNews = false;

  constructor(loop: EventLoop, random: Random, site: Site, settings: WebhookSettings, trouble: Trouble) {
    this.#loop = loop;
    this.#random = random;
    this.#site = site;
    this.#settings = settings;
    this.#trouble = trouble;
  }

  /** The store may have a new event. A real server asks all the time, which would make a history of days take long. */
  wake(): void {
    this.#hasNews = true;
    if (!this.#isPolling) this.#loop.after(POLL_MS, () => void this.#poll());
    this.#isPolling = true;
  }

  async #poll(): Promise<void> {
    const { server } = this.#site;
    if (this.#process?.server !== server) this.#process = { server, sender: this.#senderOf(server) };
    const { sender } = this.#process;
    this.#hasNews = false;
    const hasMore = server.state === 'ended' || (await sender.step());
    this.#isPolling = false;
    if (hasMore || this.#hasNews || sender.status.backlog > 0) this.wake();
  }

  /** A process that has ended writes nothing more, not even that a batch was accepted. */
  #senderOf(server: Server): Sender {
    const { disk, domain } = this.#site;
    const isLeader = (): boolean => server.state !== 'ended';
    const perform: Perform = (request) =>
      isLeader() ? (disk.direct.perform as Perform)(request) : Promise.reject(new Error('the process has ended'));
    const store = { ...disk.direct, perform } as Store & SenderParts['store'];
    const now = (): number => EPOCH + this.#loop.now + this.#site.clockSkewMs;
    return new Sender({
      settings: this.#settings,
      store,
      endpoint: { post: (_id, body) => this.#post(body), close: nothing },
      disabledMark: disabledMarkOf(store, domain, this.#settings.url),
      secret: secretOf(domain),
      log: { debug: nothing, info: nothing, warn: nothing, error: nothing },
      isLeader,
      expiryTime: now,
      time: {
        elapsed: () => this.#loop.now,
        now,
        random: () => this.#random.below(1_000) / 1_000,
      },
    });
  }

  #post(body: string): Promise<Failure | undefined> {
    const { timeoutMs } = this.#settings;
    const trouble = this.#loop.now % PERIOD_MS < TROUBLE_MS ? this.#trouble : undefined;
    const answer = (ms: number, failure?: Failure): Promise<Failure | undefined> =>
      new Promise((resolve) => this.#loop.after(ms, () => resolve(failure)));
    if (trouble === 'down') return answer(1, { kind: 'unreachable', reason: 'ECONNREFUSED' });
    if (trouble === 'busy' && this.#random.chance(0.7))
      return answer(1, { kind: 'unavailable', reason: 'HTTP 429', retryAfterMs: this.#random.below(5_000) });
    const { events } = (JSON.parse(body) as { data: { events: WebhookEvent[] } }).data;
    if (trouble === 'limited' && events.length > 2) return answer(1, { kind: 'refused', reason: 'HTTP 413' });
    this.events.push(...events);
    const ms = trouble === 'slow' ? this.#random.below(2 * timeoutMs) : 1;
    return ms < timeoutMs ? answer(ms) : answer(timeoutMs, { kind: 'refused', reason: 'no answer' });
  }
}
