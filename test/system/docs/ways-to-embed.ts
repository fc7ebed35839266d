/** Each way to embed as a chat between Romeo and a bot. It is made with the options that a page prints; the test only
 *  chooses the ports, the log, and where effects go. @module */
import * as net from 'node:net';
import { setImmediate as turn } from 'node:timers/promises';
import { parse } from 'ltx';
import type { Element } from 'ltx';
import { expect, onTestFinished } from 'vitest';
import { stepStore } from '../../../properties/checker/account/store.ts';
import type { Store, StoreRequest } from '../../../properties/checker/account/store.ts';
import { createHubClient } from '../../../src/hub/client.ts';
import { createHub } from '../../../src/hub/index.ts';
import * as waystate from '../../../src/index.ts';
import type { AccountEffect, AccountEvent, AccountState, AccountsEvent, AccountsOptions } from '../../../src/index.ts';
import type { BareJid, ServerOptions, StanzaHostOptions } from '../../../src/index.ts';
import { chat, drain, ports } from '../../src/embedded/embedded.ts';
import { KeptLog } from '../../src/runtime/running.ts';
import { Connection } from '../../support/world/connection.ts';
import { optionsIn, runPrinted } from './printed.ts';

export interface Chat {
  /** Sends messages to the bot's account at once, and waits until the server has taken them. */
  send(bodies: readonly string[]): Promise<void>;
  /** Logs the bot in under a new name, without presence, and with acknowledgements where they are offered.
   *  @returns reads up to a message, acknowledges, logs out, and gives all that the bot has read */
  logIn(): Promise<(last: string) => Promise<string[]>>;
}

const SM = 'xmlns="urn:xmpp:sm:3"';
const users = ['juliet', 'romeo'];

async function overSockets(address: string | undefined): Promise<Chat> {
  async function connect(name: string): Promise<Connection> {
    const client = await Connection.open(address, 'plain');
    onTestFinished(() => client.drop());
    await client.logIn(name, 'secret');
    return client;
  }
  const romeo = await connect('romeo');
  return {
    async send(bodies) {
      romeo.send(bodies.map((body) => chat('juliet', body)).join(''));
      expect(await drain(romeo)).toBe('');
    },
    async logIn() {
      const bot = await connect('juliet');
      const counts = (await bot.ask(`<enable ${SM}/>`)).name === 'enabled';
      return async (last) => {
        const read: string[] = [];
        let handled = 0;
        for (let next = await bot.next(); next !== 'closed'; next = await bot.next()) {
          const isLast = next.attrs.id === last;
          if (next.is('message') || next.is('iq')) handled += 1;
          if (next.is('message') || next.is('error')) read.push(next.getChildText('body') ?? String(next));
          if (counts && (isLast || (next.name === 'r' && !read.includes(last)))) bot.send(`<a ${SM} h="${handled}"/>`);
          if (isLast) bot.send('</stream:stream>');
        }
        return read;
      };
    },
  };
}

type Tell = (event: AccountsEvent<string>) => Promise<void>;
type Perform = (effect: AccountEffect<string>) => void;

async function hosted(printed: AccountsOptions<string>, perform: Perform): Promise<Tell> {
  const accounts = waystate.createAccounts<string>({ ...printed, perform: (_, effect) => perform(effect) });
  await accounts.start();
  onTestFinished(() => accounts.close());
  return (event) => new Promise((onSafe) => void accounts.send('juliet', event, { onSafe }));
}

/** The least host of `stepAccount`, since `createAccounts` has defaults of its own. No timer runs out. */
function stepped(state: AccountState<string>, perform: Perform): Tell {
  let store: Store<string> = { rows: [], lastSequence: 0 };
  function answer(effect: StoreRequest<string>): AccountEvent<string> {
    const [next, event] = stepStore(store, effect);
    store = next;
    return event;
  }
  let answered = Promise.resolve();
  function step(event: AccountEvent<string>): void {
    const next = waystate.stepAccount(state, event);
    state = next.state;
    for (const effect of next.effects)
      if ('request' in effect) answered = answered.then(() => answer(effect)).then(step);
      else perform(effect);
  }
  return async (event) => {
    step(event);
    await turn();
  };
}

async function overAccount(start: (perform: Perform) => Tell | Promise<Tell>): Promise<Chat> {
  let [read, session, logins] = [[] as string[], '', 0];
  const tell = await start((effect) => {
    if (effect.type === 'write') read.push(effect.message);
    else if (['reportOverflow', 'return', 'drop'].includes(effect.type)) read.push(effect.type);
  });
  return {
    async send(bodies) {
      await Promise.all(bodies.map((message) => tell({ type: 'message.accepted', message, from: 'romeo' })));
    },
    async logIn() {
      [read, session] = [[], `login ${++logins}`];
      await tell({ type: 'resource.bound', session, resource: session });
      await tell({ type: 'acks.enabled', session });
      return async (last) => {
        for (let upTo = -1; upTo < read.length || !(read.includes(last) || read.includes('reportOverflow'));) {
          await tell({ type: 'messages.received', session, upTo: (upTo = read.length) });
          await turn();
        }
        await tell({ type: 'stream.ended', session });
        return read;
      };
    },
  };
}

/** By the name of the constructor. Each takes the code that calls it. */
export const ways = {
  async createStanzaHost(code) {
    const printed: StanzaHostOptions<Element> = await optionsIn(code, 'createStanzaHost');
    const host = waystate.createStanzaHost(printed);
    await host.start();
    onTestFinished(() => host.stop());
    const deliver = (body: string) => new Promise<void>((onSafe) => host.deliver(parse(chat('juliet', body)), onSafe));
    return {
      send: async (bodies) => void (await Promise.all(bodies.map(deliver))),
      async logIn() {
        const read: string[] = [];
        const bot = host.attach('juliet@localhost', {
          send: (xml) => /^<(message|stream:error)/.test(xml) && read.push(parse(xml).getChildText('body') ?? xml),
          close: () => bot.lost(),
          destroy: () => bot.lost(),
        });
        bot.receive(parse('<iq type="set" id="b"><bind xmlns="urn:ietf:params:xml:ns:xmpp-bind"/></iq>'));
        bot.receive(parse(`<enable ${SM}/>`));
        return async (last) => {
          for (let h = -1; h < read.length || !read.includes(last); await turn())
            bot.receive(parse(`<a ${SM} h="${(h = read.length)}"/>`));
          bot.end();
          return read;
        };
      },
    };
  },

  createAccounts: (code) => overAccount(async (perform) => hosted(await optionsIn(code, 'createAccounts'), perform)),

  async initialAccount(code) {
    const state = waystate.initialAccount<string>(await optionsIn(code, 'initialAccount'));
    return overAccount((perform) => stepped(state, perform));
  },

  async createHub(code) {
    const hub = createHub<string>(await optionsIn(code, 'createHub'));
    onTestFinished(async () => void (await hub.stop()));
    return {
      // The program sends, since a client limits its own open requests.
      send: async (bodies) => void (await Promise.all(bodies.map((body) => hub.send({ user: 'juliet' }, body)))),
      async logIn() {
        const read: string[] = [];
        const bot = createHubClient<string>({
          connect(link) {
            const { receive, closed } = hub.accept('juliet', { send: link.receive, close: link.closed });
            link.opened();
            return { send: receive, close: closed };
          },
          onEvent: (event) => event.type === 'message' && read.push(event.message),
        });
        onTestFinished(() => bot.close());
        await bot.send({ user: 'romeo' }, 'here');
        return async (last) => {
          await expect.poll(() => read.at(-1)).toBe(last);
          await bot.close();
          return read;
        };
      },
    };
  },

  async createServer(code) {
    const printed: object = await optionsIn(code, 'createServer');
    const local = { ports, host: '127.0.0.1', insecurePlain: true, log: new KeptLog() };
    const server = await waystate.createServer({ ...printed, ...local });
    onTestFinished(() => server.stop());
    for (const name of users) await server.accounts.create(name, 'secret');
    return overSockets(server.addresses.c2s);
  },

  async startServer(code) {
    const printed: ServerOptions = await optionsIn(code, 'startServer');
    const listeners = [{ kind: 'c2s', host: '127.0.0.1', port: 0 }] as const;
    const credentials = await waystate.deriveCredentials('secret');
    for (const account of users.map((name) => `${name}@localhost` as BareJid))
      for (const op of ['account.create', 'credentials.write'] as const)
        await printed.store.perform({ op, account, credentials });
    const server = await waystate.startServer({ ...printed, listeners, insecurePlain: true });
    onTestFinished(() => server.stop());
    return overSockets(`127.0.0.1:${server.addresses[0]?.port}`);
  },

  async startTestServer(code) {
    const printed: object = await optionsIn(code, 'startTestServer');
    const server = await waystate.startTestServer({ ...printed, accounts: { juliet: 'secret', romeo: 'secret' } });
    onTestFinished(() => server.stop());
    return overSockets(new URL(server.url).host);
  },

  /** The code is a whole program, with its own loop and sockets. */
  async createCore(code) {
    const server = net.createServer();
    onTestFinished(() => void server.close());
    await runPrinted(code, {
      'node:net': { createServer: (accept: () => void) => server.on('connection', accept) },
      process: { argv: ['node', 'own-loop.ts', '0'] },
      setTimeout: (fire: () => void, ms: number) => setTimeout(fire, ms).unref(),
    });
    await expect.poll(() => server.listening).toBe(true);
    return overSockets(`127.0.0.1:${(server.address() as net.AddressInfo).port}`);
  },
} satisfies Record<string, (code: string) => Promise<Chat>>;
