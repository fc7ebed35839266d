/** Calls of the hub's `handlers`, with the types of their inputs and replies. @module */
import type { HubInput, HubJson, HubReply } from '../protocol.ts';
import type { HubClient, HubSendOptions } from './api.ts';

/** Makes one of the calls that the hub's `handlers` answer. It rejects as `send` does. */
export type HubCaller<Calls> = <Name extends keyof Calls & string>(
  name: Name,
  ...rest: undefined extends HubInput<Calls[Name]>
    ? [input?: HubInput<Calls[Name]>, options?: Omit<HubSendOptions, 'volatile'>]
    : [input: HubInput<Calls[Name]>, options?: Omit<HubSendOptions, 'volatile'>]
) => Promise<HubJson<HubReply<Calls[Name]>>>;

/** Gives a client calls whose replies are typed by their request. They keep their order with its other requests.
 *  @example
 *  interface Calls { length(text: string): number }
 *  const hub = createHub<string, string, Calls>({
 *    handlers: { length: (text) => String(text).length },
 *  });
 *  const romeo = createHubClient<string>({
 *    connect(link) {
 *      const { receive, closed } = hub.accept('romeo', { send: link.receive, close: link.closed });
 *      link.opened();
 *      return { send: receive, close: closed };
 *    },
 *  });
 *  await createHubCaller<Calls>(romeo)('length', 'Juliet'); // 6
 *  await romeo.close(); */
export function createHubCaller<Calls>(client: Pick<HubClient<never, unknown, unknown>, 'send'>): HubCaller<Calls> {
  return (call, ...[input, options]) => client.send('server', { call, input } as never, options) as Promise<never>;
}
