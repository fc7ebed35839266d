/** An embedded account with short commands for its clients, senders and timers. @module */
import { initialAccount, stepAccount } from '../../machines/index.ts';
import type { AccountEvent } from '../../machines/index.ts';
import { EmbeddedAccount } from './embedded-account.ts';

export function juliet(settings: Parameters<typeof initialAccount>[0] = {}) {
  const account = new EmbeddedAccount({ initialAccount, stepAccount }, settings);
  const send = (...events: readonly AccountEvent<string>[]): void => {
    for (const event of events) account.take(event);
    account.settle();
  };
  const client = (session: string, resource = session) => {
    send({ type: 'resource.bound', session, resource });
    const self = {
      tell: (type: string, more = {}) => (send({ type, session, ...more } as AccountEvent<string>), self),
      show: (priority = 0) => self.tell('presence.available', { priority }),
      ack: () => self.tell('messages.received', { upTo: account.written(session).length }),
      read: () => account.written(session).join(''),
    };
    return self;
  };
  const write = (texts: string, more = {}): void =>
    send(
      ...[...texts].map(
        (message) => ({ type: 'message.accepted', message, from: 'romeo', messageType: 'chat', ...more }) as const,
      ),
    );
  const wait = (kind: string): void =>
    send(
      ...account.state.timers.flatMap(({ timer }) =>
        timer.startsWith(kind) ? ({ type: 'timer.expired', timer } as const) : [],
      ),
    );
  return { account, send, client, write, wait };
}
