/** What the models of push share: Juliet's two devices, Romeo who writes to her, and a push service that notes what it
 *  is told. Spec: XEP-0357 §5, §7. @module */
import type { Element } from 'ltx';
import { NS } from '../../../src/core/xml/namespaces.ts';
import type { Device } from '../../simulator/client/device.ts';
import type { PushService } from '../../simulator/client/push-service.ts';
import { plainProfile } from '../../simulator/generator/settings.ts';
import type { Profile, Settings } from '../../simulator/generator/settings.ts';
import { JULIET } from '../cast.ts';
import { Stage } from '../stage.ts';
import type { StageOptions } from '../stage.ts';

export const SERVICE = 'push.verona.test';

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

export class Scene extends Stage {
  phone!: Device;
  desk!: Device;
  romeo!: Device;
  service!: PushService;
  /** The `<error/>` with which the service answers; undefined while it accepts. */
  errorOf: (published: Published) => string | undefined = () => undefined;
  readonly #published: Published[] = [];

  /** Also connects the service and Romeo. */
  override async start(settings?: Partial<Settings>, options?: StageOptions): Promise<this> {
    const config = { 'archive.accounts': this.run.has('archive'), ...settings?.config };
    const { run, world } = await super.start({ ...settings, config }, options);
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
    await this.#connect();
    return this;
  }

  /** Stops the server in order, and starts it again. */
  async restart(): Promise<void> {
    await this.act('the server restarts', () => this.site.restart('SIGTERM', () => {}));
    await this.#connect();
  }

  /** Registers a device, with its name as the node. */
  async register(device: Device): Promise<void> {
    await this.set(await this.online(device), enabling(device.name));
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
    await this.logIn(this.romeo);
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
