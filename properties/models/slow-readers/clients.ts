/** What the models of slow readers do with their clients, and how they name what these read. @module */
import { Element } from 'ltx';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { Device } from '../../simulator/client/device.ts';
import type { Session } from '../../simulator/client/session.ts';
import { ping } from '../../simulator/client/stanzas.ts';
import type { Server } from '../../simulator/environment/server.ts';
import { plainProfile } from '../../simulator/generator/settings.ts';
import type { Profile } from '../../simulator/generator/settings.ts';
import { serverOf } from '../../simulator/perform/cast.ts';
import { DOMAINS } from '../../simulator/world.ts';
import type { World } from '../../simulator/world.ts';
import { messageIn } from '../../world/copies.ts';
import { Mismatch } from '../run.ts';
import type { ModelRun } from '../run.ts';

export const [DOMAIN] = DOMAINS;
export const [JULIET, ROMEO, NURSE] = [`juliet@${DOMAIN}`, `romeo@${DOMAIN}`, `nurse@${DOMAIN}`];

/** A client may stop reading for a whole history, and is not given up for its silence. */
export const patient = { 'limits.silenceMs': 3_600_000 };

/** More than the 64 KiB that may wait in the process for a client that doesn't acknowledge. */
export const FULL_SOCKET = 70_000;

export class Clients {
  readonly #run: ModelRun;
  readonly #world: World;

  constructor(run: ModelRun, world: World) {
    this.#run = run;
    this.#world = world;
  }

  get server(): Server {
    return serverOf(this.#world, 0).server;
  }

  /** How many stanzas the server holds back. */
  get held(): number | undefined {
    return this.server.core.census().held;
  }

  /** Logs clients in, each given by its full JID and by what is not plain about it. */
  async logIn<const T extends readonly (readonly [string, Partial<Profile>?])[]>(
    ...clients: T
  ): Promise<{ [K in keyof T]: Session }> {
    const devices = clients.map(([jid, profile]) => {
      const [account = '', name = ''] = jid.split('/');
      this.#run.say(`${jid} logs in ${JSON.stringify(profile ?? {})}`);
      return new Device(this.#world, account, name, { ...plainProfile, ...profile });
    });
    for (const device of devices) device.logIn(false);
    await this.#run.rest();
    return devices.map(({ session, jid }) => {
      if (session === undefined) throw new Mismatch(`${jid} can't log in`);
      return session;
    }) as { [K in keyof T]: Session };
  }

  /** A client stops reading, with an answer of so many characters on its way. That fills its socket and has no fate. */
  stall(session: Session, length: number): void {
    this.#run.say(`${session.name} stops reading, with ${length} characters unread`);
    session.stream.readAt(0);
    session.send(`<iq type="get" id="${'x'.repeat(length)}">${ping}</iq>`);
  }

  readOn(session: Session): void {
    this.#run.say(`${session.name} reads again`);
    session.stream.readAt(Infinity);
  }

  /** The embedding program sends a stanza. It waits in no stream, and no limit of a stanza applies. */
  submit(name: string, attrs: Readonly<Record<string, string>>, ...children: readonly Element[]): void {
    const element = new Element(name, { ...attrs });
    for (const child of children) element.cnode(child);
    this.server.driver.feed({ type: 'stanza.submitted', element });
  }

  /** Pings the server.
   *  @returns whether the answer has come */
  ping(session: Session): () => boolean {
    let isAnswered = false;
    session.request(['get', ping], () => (isAnswered = true));
    return () => isAnswered;
  }

  /** The stanzas that a session has read since this was last asked. */
  stanzas(session: Session, ...names: readonly string[]): Element[] {
    return this.#run
      .take(session)
      .flatMap((each) => (typeof each !== 'string' && names.includes(each.name) ? each : []));
  }

  /** The same of its messages, by {@link labelOf}. */
  messages(session: Session): string[] {
    return this.stanzas(session, 'message').map((message) => labelOf(message, session));
  }
}

/** An element with text, such as a body; of so many characters. */
export const text = (name: string, length = 1): Element => new Element(name).t('x'.repeat(length));

export const noStore = (): Element => new Element('no-store', { xmlns: NS.hints });

/** Presence by its sender and `id`, or `gone`; other stanzas by their `id`, and by how they have come. */
export function labelOf(stanza: Element, { account }: Session): string {
  const { from, type, id } = stanza.attrs;
  if (stanza.name === 'presence') return `${from} ${type === 'unavailable' ? 'gone' : id}`;
  const { how = 'live', message = stanza } = messageIn(stanza, account) ?? {};
  const isDelayed = message.getChild('delay', NS.delay) !== undefined;
  const notes = [how !== 'live' && 'copy', isDelayed && 'delayed', type === 'error' && 'error'];
  return [message.attrs.id, ...notes].filter(Boolean).join(' ');
}
