/** Starts the webhooks of a process. Every core writes its events to the store; the process that has the first shard
 *  sends them all, so those of a node that never returns are sent too. Not here: the sending (sender.ts). @module */
import { signingKeysOf } from '../../config/config-webhooks.ts';
import type { WebhookSettings } from '../../config/settings.ts';
import { invariant } from '../../core/support/invariant.ts';
import type { Store } from '../../core/store/store.ts';
import { within } from '../calls/deadline.ts';
import type { Engine, EngineParts, ErasedMessage } from '../engine/engine.ts';
import { disabledMarkOf } from './disabled.ts';
import { httpEndpoint } from './endpoint.ts';
import { Sender, type SenderParts } from './sender.ts';
import type { WebhookStatus } from '../engine/webhook-status.ts';
import { webhookMetrics } from './status.ts';

/** How often the store is asked for events. Those of one interval share a request and a commit. */
const pollMs = 200;
/** How long a stop waits for the endpoint. */
const stopMs = 2_000;
/** How long the status waits for a node. */
const queryMs = 3_000;

interface Queries {
  'webhooks.status'(given: null): WebhookStatus | null;
  'webhooks.enable'(given: null): Promise<boolean | null>;
  'webhooks.erase'(messages: readonly ErasedMessage[]): Promise<boolean>;
}

/** @returns the engine, with the status and the metrics of webhooks
 *  @throws (rejects) when the secret can't be read */
export async function startWebhooks(
  settings: WebhookSettings,
  engine: Engine,
  store: Store,
  { coreConfig: { secret, domain }, log, expiryTime, atStop }: EngineParts,
): Promise<Engine> {
  invariant(secret !== undefined, 'webhooks have a secret');
  const endpoint = httpEndpoint(settings.url, await signingKeysOf(settings), settings.timeoutMs);
  const disabledMark = disabledMarkOf(store, domain, settings.url);
  const isLeader = (): boolean => engine.isFirst?.() !== false;
  const poller = new Poller({ settings, store, endpoint, disabledMark, secret, log, isLeader, expiryTime });
  atStop(() => poller.stop());
  const ask = engine.openQueries?.<Queries>(
    {
      'webhooks.status': () => poller.status,
      'webhooks.enable': () => poller.enable(),
      'webhooks.erase': (messages) => poller.erase(messages),
    },
    queryMs,
  );
  const webhooks = async (): Promise<WebhookStatus | null> =>
    poller.status ?? [...((await ask?.('webhooks.status', null))?.answers.values() ?? [])].find(Boolean) ?? null;
  return {
    ...engine,
    webhooks,
    async enableWebhooks() {
      const own = await poller.enable();
      if (own !== null || ask === undefined) return own;
      return [...(await ask('webhooks.enable', null)).answers.values()].find((answer) => answer !== null) ?? null;
    },
    async eraseEvents(messages) {
      if (await poller.erase(messages)) return true;
      return [...((await ask?.('webhooks.erase', messages))?.answers.values() ?? [])].includes(true);
    },
    async metrics() {
      const [others, status] = await Promise.all([engine.metrics(), webhooks()]);
      return status === null ? others : [...others, ...webhookMetrics(status)];
    },
  };
}

/** Steps a sender while this process is the one that sends. */
export class Poller {
  readonly #parts: SenderParts;
  #sender: Sender | undefined;
  #polling: Promise<void>;
  #timer: NodeJS.Timeout | undefined;
  #isStopped = false;

  constructor(parts: SenderParts) {
    this.#parts = parts;
    this.#polling = this.#poll();
  }

  /** Null while another process sends. */
  get status(): WebhookStatus | null {
    return this.#currentSender()?.status ?? null;
  }

  /** @returns whether the endpoint was disabled; null while another process sends
   *  @throws (rejects) when the store fails */
  async enable(): Promise<boolean | null> {
    return (await this.#currentSender()?.enable()) ?? null;
  }

  /** @returns false while another process sends
   *  @throws (rejects) when the store fails */
  async erase(messages: readonly ErasedMessage[]): Promise<boolean> {
    return (await this.#currentSender()?.erase(messages)) ?? false;
  }

  /** Sends the last events, such as the logouts of the stop, if the endpoint is quick. The rest stays in the store. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    clearTimeout(this.#timer);
    await within(stopMs, this.#flush(), '').catch(() => {});
    // The store carries out what it was asked before it closes.
    void this.#sender?.close();
    this.#parts.endpoint.close();
  }

  async #flush(): Promise<void> {
    await this.#polling;
    await this.#sender?.idle();
    while (await this.#sender?.step());
    await this.#sender?.idle();
  }

  async #poll(): Promise<void> {
    const hasMore = await this.#currentSender()?.step();
    if (!this.#isStopped) this.#timer = setTimeout(() => void (this.#polling = this.#poll()), hasMore ? 0 : pollMs);
  }

  /** What a sender knows of the store is out of date once another process has sent, so each term has a new one. */
  #currentSender(): Sender | undefined {
    if (this.#parts.isLeader()) return (this.#sender ??= new Sender(this.#parts));
    void this.#sender?.close();
    return (this.#sender = undefined);
  }
}
