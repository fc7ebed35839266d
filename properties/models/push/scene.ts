/** What the models of push share: Juliet's two devices, Romeo who writes to her, and a push service that notes what it
 *  is told. Spec: XEP-0357 §5, §7. @module */
import { NS } from '../../../src/core/xml/namespaces.ts';
import type { Device } from '../../simulator/client/device.ts';
import type { Notification, PushService } from '../../simulator/client/push-service.ts';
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

export class Scene extends Stage {
  phone!: Device;
  desk!: Device;
  romeo!: Device;
  service!: PushService;
  /** The `<error/>` with which the service answers; undefined while it accepts. */
  errorOf: (published: Notification) => string | undefined = () => undefined;
  /** The notifications without a text, which follow the end of a session. */
  readonly silent: Notification[] = [];
  readonly #published: Notification[] = [];

  /** Also connects the service and Romeo. */
  override async start(settings?: Partial<Settings>, options?: StageOptions): Promise<this> {
    const config = { 'archive.accounts': this.run.has('archive'), ...settings?.config };
    const { run, world } = await super.start({ ...settings, config }, options);
    [this.phone, this.desk, this.romeo] = world.devices as [Device, Device, Device];
    this.service = world.pushServiceOf(JULIET) as PushService;
    this.service.onRequest = (published) => {
      run.say(`    ${published.service} ← ${published.node}: ${published.summary['last-message-body']}`);
      ('last-message-body' in published.summary ? this.#published : this.silent).push(published);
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
  take(): Notification[] {
    return this.#published.splice(0);
  }

  /** The same as its nodes, sorted. */
  takeNodes(): string[] {
    const nodes = this.take().map(({ node }) => node);
    return nodes.sort();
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
