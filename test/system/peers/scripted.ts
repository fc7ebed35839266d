/** Waystate with Juliet, and mantua.test as a script, on real sockets. Time passes only when a test says so.
 *  @module */
import { once } from 'node:events';
import { createServer } from 'node:net';
import type { AddressInfo, Socket } from 'node:net';
import type { Element } from 'ltx';
import { onTestFinished, vi } from 'vitest';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { StreamReader } from '../../../src/core/xml/reader.ts';
import { lookedAt, person } from '../../src/inspector/looking.ts';

const header = `<stream:stream xmlns='${NS.server}' xmlns:stream='${NS.streams}' id='s' version='1.0'>`;
const DAY_MS = 86_400_000;
const realSetTimeout = setTimeout;

/** The answer to a stanza: an error with this condition, or a result. */
export function answerTo({ name, attrs: { id = '', from, to } }: Element, condition?: string): string {
  const error = condition === undefined ? '' : `<error type='cancel'><${condition} xmlns='${NS.stanzas}'/></error>`;
  return `<${name} id='${id}' from='${to}' to='${from}' type='${error ? 'error' : 'result'}'>${error}</${name}>`;
}

class Mantua {
  /** The stanzas that it has read, without pings to its domain. */
  readonly read: Element[] = [];
  readonly sockets = new Set<Socket>();
  /** What it says to a stanza. */
  answer: (stanza: Element) => string | void = () => {};
  /** While this is set, it reads no stanza and acknowledges none. */
  isStalled = false;
  hasManagement = false;
  /** Its features beside dialback and stream management. */
  offers = `<bidi xmlns='${NS.bidiFeature}'/>`;
  /** The bytes that it reads in a second, as Prosody's `mod_limits` does. */
  rate = Infinity;
  /** When it has read each `<a/>`. */
  readonly acknowledgedAt: number[] = [];
  /** The stream of the link from Juliet's domain. */
  main: Socket | undefined;

  accept(socket: Socket): void {
    const reader = new StreamReader({ maxStanzaBytes: 1 << 20, maxDepth: 64, maxAttributes: 64 });
    const offers =
      `<dialback xmlns='${NS.dialbackFeature}'/>${this.offers}`
      + (this.hasManagement ? `<sm xmlns='${NS.streamManagement}'/>` : '');
    let handled = 0;
    const hear = (element: Element): string | void => {
      const { name, attrs } = element;
      if (name === 'result') {
        if (attrs.from === 'localhost') this.main = socket;
        return `<result xmlns='${NS.dialback}' from='${attrs.to}' to='${attrs.from}' type='valid'/>`;
      }
      if (name === 'enable') return `<enabled xmlns='${NS.streamManagement}'/>`;
      if (this.isStalled || !socket.writable) return;
      if (name === 'r') return `<a xmlns='${NS.streamManagement}' h='${handled}'/>`;
      if (name === 'a') this.acknowledgedAt.push(Date.now());
      if (attrs.xmlns !== undefined) return;
      handled += 1;
      if (attrs.to === 'mantua.test') return offers.includes('<bidi ') ? answerTo(element) : undefined;
      this.read.push(element);
      return this.answer(element);
    };
    this.sockets.add(socket.setNoDelay().on('error', () => {}));
    const read = (bytes: Buffer): void => {
      for (const event of reader.push(bytes)) {
        if (event.type === 'header') socket.write(`${header}<stream:features>${offers}</stream:features>`);
        else if (event.type === 'element') socket.write(hear(event.element) ?? '');
        else socket.end('</stream:stream>');
      }
    };
    // The socket takes all at once, like a kernel with large buffers.
    let unread = Buffer.alloc(0);
    const readSome = (): void => {
      read(unread.subarray(0, this.rate));
      unread = unread.subarray(this.rate);
      if (unread.length > 0) setTimeout(readSome, 1_000);
    };
    socket.on('data', (bytes: Buffer) => {
      if (this.rate === Infinity) return read(bytes);
      if (unread.length === 0) setTimeout(readSome, 1_000);
      unread = Buffer.concat([unread, bytes]);
    });
  }

  say(xml: string): void {
    this.main?.write(xml);
  }

  cut(): void {
    for (const socket of this.sockets) socket.destroy();
  }
}

interface Setting {
  readonly hasManagement?: boolean;
  readonly offers?: string;
  readonly idleMs?: number;
  readonly silenceMs?: number;
  readonly unacknowledgedLimit?: number;
}

export async function withMantua(setting: Setting = {}) {
  const { idleMs = DAY_MS, silenceMs = DAY_MS, unacknowledgedLimit, ...script } = setting;
  const mantua = Object.assign(new Mantua(), script);
  const listener = createServer((socket) => mantua.accept(socket)).listen(0, '127.0.0.1');
  await once(listener, 'listening');
  const targets = { 'mantua.test': `127.0.0.1:${(listener.address() as AddressInfo).port}` };
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'Date', 'performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const { server, log } = await lookedAt({
    ports: { c2s: 0, c2sTls: false, http: false, https: false, s2s: 0, s2sTls: false },
    s2s: { enabled: true, requireTls: false, idleMs, allow: ['mantua.test'], targets, unacknowledgedLimit },
    limits: { silenceMs },
    drainTimeoutMs: 5_000,
  });
  const juliet = await person(server, 'juliet', 'balcony');
  /** Both ends are in this process, so each turn of the event loop carries what is under way one step further. */
  async function settle(): Promise<void> {
    for (let turn = 0; turn < 30; turn += 1) await new Promise((resolve) => setImmediate(resolve));
    await new Promise((resolve) => realSetTimeout(resolve, 0));
  }
  async function pass(ms: number): Promise<void> {
    let isOver = false;
    setTimeout(() => (isOver = true), ms);
    for (await settle(); !isOver; await settle()) vi.advanceTimersToNextTimer();
  }
  onTestFinished(async () => {
    juliet.socket.destroy();
    mantua.cut();
    listener.close();
    await Promise.all([server.stop(), pass(30_000)]);
  });
  /** Brings up the link, over which the other server can speak too. */
  async function connect(): Promise<void> {
    juliet.send(`<iq type='get' id='up' to='mantua.test'><ping xmlns='${NS.ping}'/></iq>`);
    await pass(1_000);
  }
  juliet.socket.setNoDelay();
  juliet.send('<presence/>');
  await connect();
  return { server, log, juliet, mantua, pass, connect };
}
