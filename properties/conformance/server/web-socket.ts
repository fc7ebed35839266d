/** A server behind a WebSocket, as it is checked: an adapter that is ready for every server of RFC 7395. Not here: what
 *  is checked (check.ts). @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import type { WebSocket } from 'ws';
import { NAMES } from '../../random/arbitrary/history.ts';
import { settleMs } from './play.ts';
import type { ServerOffers, TestedClient, TestedServer } from './tested-server.ts';

/** How to reach the accounts.
 *  @public */
export interface WebSocketServerOptions {
  /** The password of `juliet`, `romeo` and `nurse`. It is sent by PLAIN, so the server must offer that. */
  readonly password: string;
  /** Milliseconds without a word from the server after which nothing more is awaited; 50 unless given. */
  readonly quietMs?: number;
  /** What else can be checked. Its times pass in real time, so configure short ones in the server. */
  readonly offers?: ServerOffers;
}

const ns = {
  framing: 'urn:ietf:params:xml:ns:xmpp-framing',
  sasl: 'urn:ietf:params:xml:ns:xmpp-sasl',
  bind: 'urn:ietf:params:xml:ns:xmpp-bind',
};
/** What the server may take to answer. */
const patienceMs = 10_000;
const quietParts = 5;
const open = `<open xmlns="${ns.framing}" to="localhost" version="1.0"/>`;
const close = `<close xmlns="${ns.framing}"/>`;
const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

/** Makes an adapter for {@link checkServer}: for each history it logs in anew, after it has emptied the rosters of the
 *  three accounts and has taken what was stored for them.
 *  @param url where the server takes streams over WebSocket (RFC 7395); it serves `localhost`, and has the accounts
 *  `juliet`, `romeo` and `nurse`
 *  @returns throws (rejects) when the server can't be reached, refuses a log-in, or does not answer in ten seconds
 *  @public
 *  @example
 *  const accounts = { juliet: 'secret', romeo: 'secret', nurse: 'secret' };
 *  const server = await startTestServer({ accounts });
 *  const { failure } = await checkServer(
 *    serverTheorems[0]!,
 *    webSocketServer(server.webSocketUrl, { password: 'secret' }),
 *    { runs: 1, seed: 1, acts: 5 },
 *  );
 *  failure; // undefined
 *  await server.stop(); */
export function webSocketServer(
  url: string,
  { password, quietMs = 50, offers }: WebSocketServerOptions,
): () => Promise<TestedServer> {
  return async () => {
    const lines: Line[] = [];
    const connectUnbound = async (account: string, hear: (xml: string) => void): Promise<Line> => {
      const line = await Line.open(url);
      lines.push(line);
      await line.authenticate(account.replace(/@.*/, ''), password, hear);
      return line;
    };
    const connect = async (jid: string, hear: (xml: string) => void): Promise<Line> => {
      const [account = '', resource = ''] = jid.split(/\/(.*)/);
      const line = await connectUnbound(account, () => {});
      await line.bind(resource, hear);
      return line;
    };
    const quiet = async (): Promise<void> => {
      for (let heard = -1, now = 0; heard !== now; now = lines.reduce((sum, each) => sum + each.heard, 0)) {
        heard = now;
        // In parts, between which sockets are read: a process that was held up would take that for silence.
        for (let part = 0; part < quietParts; part += 1) await sleep(quietMs / quietParts);
      }
    };
    const stop = (): void => lines.forEach((line) => line.cut());
    try {
      for (const name of NAMES) await empty(await connect(`${name}@localhost/cleaner`, () => {}), quiet);
    } catch (error) {
      stop();
      throw error;
    }
    const advance = async (ms: number): Promise<void> => {
      // The pause after an act ends with the silence. A longer time stands for a timer of the server.
      if (offers !== undefined && ms > settleMs) await sleep(ms);
      await quiet();
    };
    return { connect, connectUnbound, advance, stop, ...(offers && { offers }) };
  };
}

/** Leaves an account with nobody in its roster and nothing in store. */
async function empty(line: Line, quiet: () => Promise<void>): Promise<void> {
  const roster = await line.ask(
    '<iq xmlns="jabber:client" type="get" id="roster"><query xmlns="jabber:iq:roster"/></iq>',
    ({ attrs }) => attrs.id === 'roster',
  );
  const contacts = roster.getChild('query')?.getChildren('item') ?? [];
  for (const {
    attrs: { jid },
  } of contacts)
    line.send(
      '<iq type="set" id="remove"><query xmlns="jabber:iq:roster">'
        + `<item jid="${jid}" subscription="remove"/></query></iq>`,
    );
  line.hear = (xml) => {
    const {
      name,
      attrs: { type, from },
    } = parse(xml.startsWith('</') ? '<closed/>' : xml);
    if (name === 'presence' && type === 'subscribe') line.send(`<presence to="${from}" type="unsubscribed"/>`);
  };
  line.send('<presence/>');
  await quiet();
  line.send('</stream:stream>');
  await quiet();
}

/** One client. */
class Line implements TestedClient {
  /** Whole stanzas so far. */
  heard = 0;
  hear: (xml: string) => void = () => {};
  readonly #socket: WebSocket;

  private constructor(socket: WebSocket) {
    this.#socket = socket;
    socket.onmessage = ({ data }) => {
      this.heard += 1;
      this.hear(String(data).startsWith('<close') ? '</stream:stream>' : String(data));
    };
  }

  static async open(url: string): Promise<Line> {
    // The platform's WebSocket can't be ended unless the peer agrees, and would keep the process alive.
    const { WebSocket } = await import('ws');
    return new Promise((resolve, reject) => {
      const socket = new WebSocket(url, 'xmpp', { perMessageDeflate: false });
      const timer = setTimeout(() => socket.terminate(), patienceMs);
      socket.onopen = () => {
        clearTimeout(timer);
        resolve(new Line(socket));
      };
      socket.onerror = () => {
        clearTimeout(timer);
        reject(new Error(`${url} does not take a WebSocket for XMPP`));
      };
    });
  }

  /** Says something, and waits for an answer.
   *  @param hearNext gets all but the answer, also what is read before the promise is resolved */
  ask(xml: string, isAnswer: (element: Element) => boolean, hearNext?: Line['hear']): Promise<Element> {
    // What is inside may be a password.
    const [question = ''] = /^<[\w:]+/.exec(xml) ?? [];
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => reject(new Error(`the server does not answer ${question}>`)), patienceMs);
      this.hear = (answer) => {
        const element = parse(answer.startsWith('</') ? '<closed/>' : answer);
        if (!isAnswer(element) && !['closed', 'failure', 'stream:error'].includes(element.name))
          return hearNext?.(answer);
        clearTimeout(timer);
        if (hearNext !== undefined) this.hear = hearNext;
        if (isAnswer(element)) resolve(element);
        else reject(new Error(`the server answers ${question}> with ${answer}`));
      };
      this.#socket.send(xml);
    });
  }

  async authenticate(name: string, password: string, hear: Line['hear']): Promise<void> {
    const hasFeatures = (element: Element): boolean => element.getName() === 'features';
    await this.ask(open, hasFeatures);
    await this.ask(
      `<auth xmlns="${ns.sasl}" mechanism="PLAIN">${btoa(`\0${name}\0${password}`)}</auth>`,
      ({ name: answer }) => answer === 'success',
    );
    await this.ask(open, hasFeatures);
    this.hear = hear;
  }

  async bind(resource: string, hear: Line['hear']): Promise<void> {
    await this.ask(
      '<iq xmlns="jabber:client" type="set" id="bind">'
        + `<bind xmlns="${ns.bind}"><resource>${resource}</resource></bind></iq>`,
      ({ attrs }) => attrs.id === 'bind',
      hear,
    );
  }

  send(xml: string): void {
    this.#socket.send(
      xml.startsWith('</') ? close : xml.replace(/^<(\w+)(?![^>]* xmlns=)/, '<$1 xmlns="jabber:client"'),
    );
  }

  cut(): void {
    this.#socket.terminate();
  }
}
