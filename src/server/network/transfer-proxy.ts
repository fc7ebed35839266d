/** Starts the proxy for file transfers, and connects it to the core's service. Not here: the sockets
 *  (src/runtime/transfer-proxy). @module */
import type { Config } from '../../config/config.ts';
import type { TransferProxyConfig } from '../../core/config/config.ts';
import type { Observer } from '../../core/kernel/observer.ts';
import { bounceOf } from '../../core/stanzas/error.ts';
import { resultOf } from '../../core/stanzas/stanza.ts';
import type { Driver } from '../../runtime/driver/driver.ts';
import type { Log } from '../../runtime/log.ts';
import { TransferProxy } from '../../runtime/transfer-proxy/proxy.ts';
import { hostAndPort } from './start-runtime.ts';

export interface StartedProxy {
  readonly core: TransferProxyConfig;
  /** Where it listens, as `host:port`. */
  readonly address: string;
  /** Answers the requests to begin a transfer. */
  observer(feed: Driver['feed']): Observer;
  stop(): Promise<void>;
}

/** @param listens false for all workers but the first, which has the service
 *  @returns undefined where the proxy is off
 *  @throws (rejects) when the port can't be opened */
export async function startTransferProxy(
  config: Config,
  log: Log,
  listens: boolean,
): Promise<StartedProxy | undefined> {
  const settings = config.transferProxy;
  if (typeof settings.port !== 'number') return undefined;
  const { domain = `proxy.${config.domain}`, address: host = config.domain.replace(/^\[(.*)\]$/, '$1') } = settings;
  const proxy = new TransferProxy(settings, log);
  const port = await proxy.listen(listens ? config.host : [], settings.port).catch(async (error: unknown) => {
    await proxy.stop();
    throw error;
  });
  return {
    core: { domain, host, port },
    address: hostAndPort(config.host[0] ?? host, port),
    observer: (feed) => ({
      onActivation({ request, account, hash }) {
        // An observer is called during a step of the core.
        queueMicrotask(() => {
          const refusal = proxy.activate(hash, account);
          const element = refusal === undefined ? resultOf(request, null) : bounceOf(request, refusal);
          if (element !== undefined) feed({ type: 'stanza.submitted', element });
        });
      },
    }),
    stop: () => proxy.stop(),
  };
}
