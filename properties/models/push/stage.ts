/** What the models of push share: Juliet's two devices, Romeo who writes to her, and a push service that notes what it
 *  is told. Spec: XEP-0357 §5, §7. @module */
import type { Element } from 'ltx';
import { NS } from '../../../src/core/xml/namespaces.ts';
import type { Device } from '../../simulator/client/device.ts';
import type { PushService } from '../../simulator/client/push-service.ts';
import type { Session } from '../../simulator/client/session.ts';
import { firstConfigurations } from '../../simulator/client/stanzas.ts';
import type { Site } from '../../simulator/environment/site.ts';
import { plainProfile } from '../../simulator/generator/settings.ts';
import type { Profile, Settings } from '../../simulator/generator/settings.ts';
import type { World, Wrappers } from '../../simulator/world.ts';
import type { ModelRun } from '../run.ts';

export const JULIET = 'juliet@verona.test';
export const SERVICE = 'push.verona.test';
export const ROOM = 'hall@rooms.verona.test';

export const TEXT = '<body>x</body>';
export const CALL = '<propose xmlns="urn:xmpp:jingle-message:0" id="x"/>';

/** A device that is available, and can resume its sessions. */
export const resumingProfile: Profile = { ...plainProfile, management: 'resumption', presence: 0 };

/** One request that the push service has read. */
export interface Published {
  readonly service: string;
  readonly node: string;
  /** The fields of its summary and of its publish options, by name. */
  readonly summary: Readonly<Record<string, string>>;
  readonly options: Readonly<Record<string, string>> | undefined;
  readonly at: number;
}

export class Stage {
  readonly world: World;
  readonly site: Site;
  readonly phone: Device;
  readonly desk: Device;
  readonly romeo: Device;
  readonly service: PushService;
  /** The `<error/>` with which the service answers; undefined while it accepts. */
  errorOf: (published: Published) => string | undefined = () => undefined;
  readonly #run: ModelRun;
  readonly #published: Published[] = [];

  private constructor(run: ModelRun, world: World) {
    this.#run = run;
    this.world = world;
    this.site = world.siteOf(JULIET) as Site;
    [this.phone, this.desk, this.romeo] = world.devices as [Device, Device, Device];
    this.service = world.pushServiceOf(JULIET) as PushService;
    this.service.onRequest = (request) => {
      if (request.getChild('ping') !== undefined) return undefined;
      const published = publishedIn(request, world.loop.now);
      run.say(`    ${published.service} ← ${published.node}: ${published.summary['last-message-body']}`);
      // The simulation judges silent ones, which follow the end of a session (../../simulator/theorems/sleeping.ts).
      if ('last-message-body' in published.summary) this.#published.push(published);
      return this.errorOf(published);
    };
  }

  /** Starts a server, and connects the service and Romeo. */
  static async start(run: ModelRun, settings: Partial<Settings>, wrappers?: Wrappers): Promise<Stage> {
    const stage = new Stage(run, await run.start(settings, wrappers));
    await stage.#connect();
    return stage;
  }

  /** Stops the server in order, and starts it again. */
  async restart(): Promise<void> {
    this.#run.say('the server restarts');
    this.site.restart('SIGTERM', () => {});
    await this.#run.rest();
    await this.#connect();
  }

  /** The session of a device, which logs in or resumes if it has no connection. */
  async online(device: Device): Promise<Session> {
    if (device.session === undefined) {
      this.#run.say(`${device.jid}: logs in`);
      device.logIn(true);
      await this.#run.rest();
    }
    this.#run.check(device.session === undefined && `${device.jid} can't log in`);
    return device.session as Session;
  }

  /** Ends the connection of a device: `close` ends its session too, `cut` leaves it to be resumed. */
  async leave({ session, jid }: Device, how: 'close' | 'cut' = 'close'): Promise<void> {
    this.#run.say(`${jid}: ${how === 'close' ? 'closes its stream' : 'loses its connection'}`);
    if (how === 'close') session?.stream.close();
    else session?.stream.cut('reset');
    await this.#run.rest();
  }

  /** Sends a request of type `set`.
   *  @returns `result`, the condition of the error, or `no answer` */
  async ask(session: Session, payload: string): Promise<string> {
    let outcome = 'no answer';
    this.#run.say(`${session.name}: ${payload.replaceAll(/ xmlns="[^"]*"/g, '')}`);
    session.request(['set', payload], (answer) => {
      outcome = answer.getChild('error')?.getChildElements()[0]?.name ?? 'result';
    });
    await this.#run.rest();
    return outcome;
  }

  /** Registers a device, with its name as the node. */
  async register(device: Device): Promise<void> {
    this.#run.expect('the answer', await this.ask(await this.online(device), enabling(device.name)), 'result');
  }

  /** Sends a message, by default as Romeo.
   *  @returns its `id` */
  write(to: string, type: string, children: string, from = this.romeo): string {
    const id = `m${this.world.nextNumber()}`;
    this.#run.say(`${from.jid}: ${id} (${type}) to ${to}: ${children.slice(0, 120)}`);
    from.session?.send(`<message to="${to}" type="${type}" id="${id}">${children}</message>`);
    return id;
  }

  /** Romeo creates the room. */
  async openRoom(): Promise<void> {
    // A session chooses a new room's configuration by the world's next number, and the first ones are the default.
    while (this.world.nextNumber() % firstConfigurations.length !== 0);
    await this.enter(this.romeo);
  }

  /** Enters the room, under the localpart of the account. */
  async enter(device: Device): Promise<void> {
    const nick = device.account.split('@')[0] as string;
    this.#run.say(`${device.jid}: enters ${ROOM}`);
    device.session?.send(`<presence to="${ROOM}/${nick}"><x xmlns="${NS.muc}"/></presence>`);
    await this.#run.rest();
  }

  /** What the service has read since this was last asked. */
  take(): Published[] {
    return this.#published.splice(0);
  }

  /** What observers were told about the notifications of a message, sorted: each as its code and its details. */
  explanationsOf(id: string): string[] {
    const events = (this.world.reports.byId.get(id) ?? []).flatMap((each) => ('event' in each ? each.event : []));
    return events.flatMap((event) => (event.code.startsWith('push-') ? Object.values(event).join(' ') : [])).sort();
  }

  async #connect(): Promise<void> {
    this.world.connectPushServices();
    this.romeo.logIn(false);
    await this.#run.rest();
  }
}

/** The request that enables notifications. */
export const enabling = (node: string, service = SERVICE, form = ''): string =>
  `<enable xmlns="${NS.push}" jid="${service}"${node === '' ? '' : ` node="${node}"`}>${form}</enable>`;

function publishedIn(request: Element, at: number): Published {
  const pubsub = request.getChild('pubsub', NS.pubsub);
  const publish = pubsub?.getChild('publish');
  const options = pubsub?.getChild('publish-options');
  return {
    service: request.attrs.to ?? '',
    node: publish?.attrs.node ?? '',
    summary: fieldsIn(publish?.getChild('item')?.getChild('notification', NS.push)),
    options: options && fieldsIn(options),
    at,
  };
}

function fieldsIn(parent: Element | undefined): Record<string, string> {
  const fields = parent?.getChild('x', NS.dataForms)?.getChildren('field') ?? [];
  return Object.fromEntries(fields.map((field) => [field.attrs['var'] ?? '', field.getChildText('value') ?? '']));
}
