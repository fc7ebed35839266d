/** What the models of presence share: clients, a component that speaks for everybody elsewhere, and one way to write
 *  down what they read. Spec: XEP-0114. @module */
import type { Element } from 'ltx';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { presenceOf } from '../../../src/judges/presence.ts';
import type { Device } from '../../simulator/client/device.ts';
import { shakeHands } from '../../simulator/client/scripted-peers.ts';
import type { Session } from '../../simulator/client/session.ts';
import type { ClientStream, Heard } from '../../simulator/client/stream.ts';
import type { Site } from '../../simulator/environment/site.ts';
import { DOMAINS } from '../../simulator/world.ts';
import type { World } from '../../simulator/world.ts';
import type { ModelRun } from '../run.ts';

export const [DOMAIN] = DOMAINS;
export const GATEWAY = `gateway.${DOMAIN}`;
export const JULIET = `juliet@${DOMAIN}`;

/** Longer than the steps of a history take together, so that it runs out only where a model waits for that. */
export const DRAIN_MS = 120_000;
export const patience = { drainTimeoutMs: DRAIN_MS, 'limits.silenceMs': 3_600_000 };

/** A presence stanza, as far as the models tell one from another. */
export interface Presence {
  readonly from: string;
  readonly to: string;
  /** `available` stands for none. */
  readonly type: string;
  readonly id?: string | undefined;
  readonly status?: string | undefined;
  /** The status codes of a room. */
  readonly codes?: readonly string[];
  readonly condition?: string | undefined;
}

export function xmlOf({ from, to, type, id, status, codes = [], condition }: Partial<Presence>, more = ''): string {
  const attributes = Object.entries({ from, to, type: type === 'available' ? undefined : type, id });
  const children = [
    status && `<status>${status}</status>`,
    codes.length > 0 && `<x xmlns="${NS.mucUser}">${codes.map((code) => `<status code="${code}"/>`).join('')}</x>`,
    condition && `<error type="cancel"><${condition} xmlns="${NS.stanzas}"/></error>`,
  ];
  const start = attributes.flatMap(([name, value]) => (value === undefined ? [] : ` ${name}="${value}"`)).join('');
  return `<presence${start}>${children.filter(Boolean).join('')}${more}</presence>`;
}

export function presencesIn(heard: readonly Heard[]): Presence[] {
  return heard.flatMap((each) => (typeof each !== 'string' && each.name === 'presence' ? presenceIn(each) : []));
}

const conditionOf = (stanza: Element): string | undefined => stanza.getChild('error')?.getChildElements()[0]?.name;

function presenceIn(element: Element): Presence {
  const { from, to, type = 'available', codes = [] } = presenceOf(element);
  const [status, condition] = [element.getChildText('status') ?? undefined, conditionOf(element)];
  return { from, to, type, id: element.attrs.id, status, codes, condition };
}

export const wordsOf = ({ from, to, type, id, status, codes = [], condition }: Presence): string =>
  [type, `${from} → ${to}`, id, status, ...codes, condition].filter(Boolean).join(' ');

export class Stage {
  readonly run: ModelRun;
  readonly world: World;
  readonly site: Site;
  readonly #gateway: ClientStream;
  readonly #unread: Heard[] = [];

  private constructor(run: ModelRun, world: World) {
    this.run = run;
    this.world = world;
    this.site = world.sites[0] as Site;
    this.#gateway = world.connect(DOMAIN, { kind: 'component', transport: 'starttls' }) as ClientStream;
  }

  /** Connects the component. */
  static async of(run: ModelRun, world: World): Promise<Stage> {
    const stage = new Stage(run, world);
    const gateway = stage.#gateway;
    void shakeHands(gateway, GATEWAY).then(() => gateway.listen((heard) => stage.#unread.push(heard)));
    await run.rest();
    return stage;
  }

  /** Begins a new session, which replaces the device's last one.
   *  @param number of the device: Juliet has the first two, and Romeo the next */
  async logIn(number: number): Promise<Session> {
    const device = this.world.devices[number] as Device;
    await this.act(`${device.jid} logs in`, () => device.logIn(false));
    this.run.check(device.session === undefined && `${device.jid} can't log in`);
    return device.session as Session;
  }

  /** A client sends presence, or else the component does. */
  async send(sender: Session | 'elsewhere', presence: Partial<Presence>, more?: string): Promise<void> {
    const xml = xmlOf(presence, more);
    const [name, stream] = sender === 'elsewhere' ? [sender, this.#gateway] : [sender.name, sender];
    await this.act(`${name}: ${xml.slice(0, 300)}`, () => stream.send(xml));
  }

  /** @param answered told the condition of the error, if the answer is one */
  async set(session: Session, payload: string, answered?: (condition: string | undefined) => void): Promise<void> {
    const onAnswer = (iq: Element): void => answered?.(conditionOf(iq));
    await this.act(`${session.name}: ${payload}`, () => session.request(['set', payload], onAnswer));
  }

  /** Does something, and rests. */
  async act(words: string, deed: () => void): Promise<void> {
    this.run.say(words);
    deed();
    await this.run.rest();
  }

  /** What the component has read since this was last asked. */
  takeElsewhere(): Heard[] {
    return this.#unread.splice(0);
  }

  /** Compares the presence that somebody has read since the last time with what a model has. */
  expect(reader: Session | 'elsewhere', owed: readonly Presence[]): void {
    const [name, heard] =
      reader === 'elsewhere' ? [reader, this.takeElsewhere()] : [reader.name, this.run.take(reader)];
    this.run.expect(`${name} reads`, presencesIn(heard).map(wordsOf), owed.map(wordsOf));
  }
}
