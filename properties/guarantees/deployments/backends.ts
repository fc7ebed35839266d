/** The ways in for a message that no client has sent. Each has a sender of its own, since two ways keep no order
 *  between them. Spec: XEP-0114, XEP-0356 §5. @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Call } from '../../../src/core/application/call.ts';
import type { Input } from '../../../src/core/input.ts';
import type { Source } from '../../../src/core/kernel/authority.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import type { Narrator } from '../../random/story/narrator.ts';
import type { Site } from '../../simulator/environment/site.ts';
import type { World } from '../../simulator/world.ts';
import { connectGateway } from './component.ts';

export const BACKEND = 'verona.test';
const GATEWAY = `gateway.${BACKEND}`;

/** The address of each way's sender. */
export const senders = {
  'stanza.submitted': BACKEND,
  'message.send': `herald@${BACKEND}`,
  'message.submit': `chorus@${BACKEND}`,
  component: `bot@${GATEWAY}`,
  privilege: `page@${BACKEND}`,
};

type Way = keyof typeof senders;
type Entry = Source | Extract<Input, { element: Element }>['type'] | Extract<Call, { xml: string }>['type'];

/** What draws each source, input and call that can carry a stanza. A new one doesn't compile until it is here. */
export const entries: Readonly<Record<Entry, readonly Way[] | 'a client' | 'an incident' | 'carries no message'>> = {
  session: 'a client',
  server: 'a client',
  'stream.element': 'a client',
  component: ['component', 'privilege'],
  program: ['stanza.submitted', 'message.send', 'message.submit'],
  'stanza.submitted': ['stanza.submitted'],
  'message.send': ['message.send'],
  'message.submit': ['message.submit'],
  'announcement.send': 'an incident',
  'room.request': 'an incident',
  'roster.set': 'carries no message',
  'archive.read': 'carries no message',
};

const words: Readonly<Record<Way, string>> = {
  'stanza.submitted': 'A backend',
  'message.send': 'A backend that awaits the fate',
  'message.submit': 'The operation messages.send',
  component: 'A component',
  privilege: 'A component, by its privilege,',
};

/** The messages of backends and the incidents keep their order, and race with the acts of clients. */
export class Backends {
  readonly #world: World;
  readonly #narrator: Narrator | undefined;
  readonly #queue: (() => void)[] = [];
  #gateway: ((xml: string) => void) | undefined;
  /** Calls of `message.submit` keep their order only if each waits for the one before it. */
  #submitted: Promise<unknown> = Promise.resolve();

  constructor(world: World, narrator: Narrator | undefined) {
    this.#world = world;
    this.#narrator = narrator;
  }

  get isIdle(): boolean {
    return this.#queue.length === 0;
  }

  get #site(): Site {
    return this.#world.siteOf(BACKEND) as Site;
  }

  /** Makes the accounts of some senders, and connects their component. */
  async prepare(addresses: readonly string[]): Promise<void> {
    for (const account of addresses.filter((each) => each.endsWith(`@${BACKEND}`)))
      await this.#site.addAccount(account);
    if (addresses.includes(senders.component) || addresses.includes(senders.privilege))
      this.#gateway = connectGateway(this.#world, BACKEND);
  }

  enqueue(task: () => void): void {
    this.#queue.push(task);
    this.#world.loop.io(1, () => this.#queue.shift()?.());
  }

  /** @param does what a story calls this action; empty if it belongs to the one before */
  send(from: string, xml: string, does: string): void {
    const way = (Object.keys(senders) as Way[]).find((each) => senders[each] === from) as Way;
    const message = parse(xml);
    message.attrs.from = from;
    this.enqueue(() => {
      if (does !== '') this.#narrator?.begin(`${words[way]} ${does}`);
      this.#submit(way, message);
    });
  }

  #submit(way: Way, message: Element): void {
    const { driver, operated } = this.#site.server;
    // The judges go by what clients read, so the answer to a call doesn't matter.
    const make = (call: Call): Promise<unknown> => operated.calls.make(call).catch(() => {});
    const [xml, from] = [message.toString(), senders[way] as BareJid];
    switch (way) {
      case 'stanza.submitted':
        return driver.feed({ type: way, element: message });
      case 'message.send':
        return void make({ type: way, address: String(message.attrs.to), xml, timeoutMs: 1_000 });
      case 'message.submit':
        this.#submitted = this.#submitted.then(() => make({ type: way, address: from, from, xml }));
        return;
      case 'component':
        return this.#gateway?.(xml);
      case 'privilege': {
        message.attrs.xmlns = NS.client;
        const forwarded = `<forwarded xmlns="${NS.forward}">${message.toString()}</forwarded>`;
        const privilege = `<privilege xmlns="${NS.privilege}">${forwarded}</privilege>`;
        return this.#gateway?.(`<message from="${GATEWAY}" to="${BACKEND}">${privilege}</message>`);
      }
    }
  }
}
