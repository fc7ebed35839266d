/** The programs that have written the saved data with a release, and that read it with today's code. @module */
import { parse, type Element } from 'ltx';
import { SimulatedClock } from 'xstate';
import type * as machines from '../../../machines/index.ts';
import type { AccountsEffect, AccountsEvent, AccountsStore, StoredStanza } from '../../../machines/index.ts';

type Machines = typeof machines;

export const [ROOM, SUBSCRIBER] = ['garden@rooms.verona.test', 'tybalt@verona.test'];
export const ACCEPTED_AT = Date.parse('2027-01-04T12:00:00Z');

/** Each of the rooms in which Juliet has read is named for the way in which it comes into her list. */
export const readRooms = ['entered', 'bookmarked', 'granted'];

export const bound = (session: string) => ({ type: 'resource.bound', session, resource: session }) as const;
export const available = (session: string) => ({ type: 'presence.available', session, priority: 0 }) as const;

export async function startAccounts({ createAccounts }: Machines, store: AccountsStore<string>) {
  const [effects, errors]: [(AccountsEffect<string> & { user: string })[], unknown[]] = [[], []];
  const accounts = createAccounts<string>({
    store,
    clock: new SimulatedClock(),
    perform: (user, effect) => effects.push({ ...effect, user }),
    onError: (error) => errors.push(error),
  });
  await accounts.start();
  const send = (user: string, ...events: AccountsEvent<string>[]) =>
    events.forEach((each) => accounts.send(user, each));
  const writtenTo = (user: string) =>
    effects.flatMap((each) => (each.user === user && each.type === 'write' ? each.message : []));
  return { send, stop: () => accounts.stop(), writtenTo, effects, errors };
}

export async function startStanzaHost({ createStanzaHost }: Machines, store: AccountsStore<StoredStanza>, now: number) {
  const [routed, errors]: [Element[], unknown[]] = [[], []];
  const clock = new SimulatedClock();
  clock.set(now);
  const host = createStanzaHost({
    domain: 'localhost',
    store,
    parse,
    clock,
    hasUser: () => true,
    rosterOf: (user) => (user === 'juliet@localhost' ? [{ jid: SUBSCRIBER, subscription: 'from' }] : []),
    route: (stanza) => routed.push(stanza),
    onError: (error) => errors.push(error),
  });
  await host.start();

  /** @returns the messages that the client reads */
  function logIn(name: string, resource: string, ...elements: string[]): Element[] {
    const messages: Element[] = [];
    const client = host.attach(`${name}@localhost`, {
      send: (xml) => xml.startsWith('<message') && messages.push(parse(xml)),
      close: () => client.lost(),
      destroy: () => client.lost(),
    });
    const bind = `<bind xmlns="urn:ietf:params:xml:ns:xmpp-bind"><resource>${resource}</resource></bind>`;
    for (const xml of [`<iq type="set" id="bind">${bind}</iq>`, ...elements]) client.receive(parse(xml));
    return messages;
  }
  return { logIn, stop: () => host.stop(), routed, errors };
}
