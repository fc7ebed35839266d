/** What the examples and tests here use of @xmpp/client, which ships no types of its own. */
declare module '@xmpp/client' {
  import type { EventEmitter } from 'node:events';
  import type { Element } from 'ltx';

  export function xml(name: string, attrs?: Record<string, string | undefined>, ...children: (Element | string)[]): Element;

  export interface Jid { toString(): string }

  export interface XmppClient extends EventEmitter {
    readonly jid: Jid | null;
    /** `online`, `offline` and others. */
    readonly status: string;
    /** The transport; underneath it the socket of Node or the WebSocket. */
    readonly socket: { readonly socket?: { destroy?(): void; close?(): void } | null } | null;
    /** The session that it comes back to (XEP-0198), and how many stanzas it says that it has handled; emits `resumed` when it goes on. */
    readonly streamManagement: EventEmitter & { inbound: number };
    readonly reconnect: { delay: number; stop(): void };
    readonly iqCaller: { request(iq: Element, timeoutMs?: number): Promise<Element> };
    readonly iqCallee: { set(xmlns: string, name: string, answer: (context: { readonly element: Element }) => boolean): void };
    start(): Promise<Jid>;
    stop(): Promise<unknown>;
    send(element: Element): Promise<void>;
  }

  /** Logs in with a mechanism of the caller's choice. */
  export type Authenticate = (credentials: { readonly username: string; readonly password: string }, mechanism: string) => Promise<void>;

  export function client(options: {
    readonly service: string; readonly domain: string; readonly resource?: string;
    readonly username: string; readonly password: string;
    /** What each answer may take, in milliseconds: 2,000 unless given. */
    readonly timeout?: number;
    /** Which installation of the program this is (XEP-0388 §2.3); a new one each time unless given. */
    readonly userAgent?: Element;
    /** In place of the name and the password. */
    readonly credentials?: (authenticate: Authenticate) => Promise<void>;
  }): XmppClient;
}

/** What the examples use of @xmpp/component. */
declare module '@xmpp/component' {
  import type { Element } from 'ltx';

  export { xml } from '@xmpp/client';

  export interface XmppComponent {
    on(event: 'online', told: () => void): this;
    on(event: 'stanza', told: (stanza: Element) => void): this;
    on(event: 'error', told: (error: Error) => void): this;
    start(): Promise<unknown>;
    stop(): Promise<unknown>;
    send(element: Element): Promise<void>;
  }

  export function component(options: { readonly service: string; readonly domain: string; readonly password: string }): XmppComponent;
}
