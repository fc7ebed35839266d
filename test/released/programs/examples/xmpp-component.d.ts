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
