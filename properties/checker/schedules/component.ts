/** The model of the rooms as a server has it: a component that is connected from the beginning. Spec: XEP-0114 §3.
 *  Not here: what the rooms say (room.ts), when (world.ts). @module */
import { sha1 } from '@noble/hashes/legacy.js';
import { utf8ToBytes } from '@noble/hashes/utils.js';
import type { Effect } from '../../../src/core/effect.ts';
import type { Channel } from '../../../src/core/input.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { ModelRooms } from './room.ts';
import { componentSecret } from './site.ts';
import type { Site } from './site.ts';

const stream = 'rooms';
const entropy = stream.padEnd(32, '-');
const channel: Channel = { secure: false, startTls: false, tlsRequired: false, mechanisms: [], channelBindings: [] };

/** Rooms, and their stream. */
export class RoomComponent {
  readonly rooms = new ModelRooms();
  /** The server that it is connected to. */
  readonly site: Site;
  /** Whether the server still has it. */
  isConnected = true;

  /** @param domain of the rooms */
  constructor(site: Site, domain: string) {
    this.site = site;
    site.driver.step({ type: 'stream.opened', stream, channel, peer: 'component' });
    site.driver.step({
      type: 'stream.header',
      stream,
      entropy,
      header: { wellNamed: true, xmlns: NS.component, to: domain },
    });
    // That it knows the secret: the id of the stream, and the secret behind it.
    this.say(`<handshake>${sha1(utf8ToBytes(entropy.slice(0, 24) + componentSecret)).toHex()}</handshake>`);
  }

  /** Says something to the server. */
  say(xml: string): void {
    this.site.driver.write(stream, xml);
  }

  /** Takes what a server says, if it says it to the component.
   *  @returns whether it does */
  hear(effect: Effect): boolean {
    if (!('stream' in effect) || effect.stream !== stream) return false;
    if (effect.type === 'close') this.isConnected = false;
    else if (effect.type === 'send' && /^<(message|presence|iq)\b/.test(effect.xml)) this.rooms.hear(effect.xml);
    return true;
  }
}
