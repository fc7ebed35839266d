/** Loads docs/examples/xmpp-server.ts, or a wrong variant of it, with the timers and sockets of a test. @module */
import { readFileSync } from 'node:fs';
import { stripTypeScriptTypes } from 'node:module';
import { Element, parse } from 'ltx';
import * as machines from '../../../machines/index.ts';

export const source = readFileSync(new URL('../../../docs/examples/xmpp-server.ts', import.meta.url), 'utf8');

/** @throws Error if the example does not have the text */
export function variant(right: string, wrong: string, text = source): string {
  if (!text.includes(right)) throw new Error(`The example does not have: ${right}`);
  return text.replace(right, wrong);
}

const performs = 'perform(user, effect, stanza);';

/** The example, without the effects for which a condition holds. */
export const skipping = (condition: string): string => variant(performs, `if (!(${condition})) ${performs}`);

/** The example, which carries out one type of effect twice. */
export const repeating = (type: string): string =>
  variant(performs, `{ ${performs} if (effect.type === '${type}') ${performs} }`);

/** What the example takes from its platform. */
export interface Platform<Timeout> {
  setTimeout(run: () => void, delayMs: number): Timeout;
  clearTimeout(timeout: Timeout): void;
  queueMicrotask(run: () => void): void;
  /** In milliseconds since the epoch. */
  now(): number;
}

/** What the example uses of a WebSocket. */
export interface Socket {
  send(xml: string): void;
  close(): void;
  terminate?(): void;
  on(event: string, listener: (data?: unknown) => void): unknown;
}

/** @returns a function that starts a new server, and returns how that accepts a socket */
export function compile(text: string): <Timeout>(platform: Platform<Timeout>) => (socket: Socket) => void {
  const code = stripTypeScriptTypes(text.slice(0, text.indexOf('export function serve')).replace(/^import .*/gm, ''));
  const imports = { ...machines, Element, parse };
  const names = [...Object.keys(imports), 'setTimeout', 'clearTimeout', 'queueMicrotask', 'Date'];
  const start = new Function(...names, `${code}; return accept;`);
  return ({ setTimeout, clearTimeout, queueMicrotask, now }) =>
    start(
      ...Object.values(imports),
      (run: (value: unknown) => void, delayMs: number, value: unknown) => setTimeout(() => run(value), delayMs),
      clearTimeout,
      queueMicrotask,
      Object.assign(class extends Date {}, { now }),
    );
}
