/** Checks of the guests of other domains in rooms here. The room sends each an empty message, which comes back if its
 *  session is gone. A server may drop that instead, so a control goes to a resource that nobody has. Only if the
 *  control doesn't come back is the guest sent requests, which may wake a telephone. Spec: RFC 6121 §8.5.3.2.1,
 *  XEP-0045 §18.1.2, THEOREMS T17. Not here: when (domain-check.ts). @module */
import { Element } from 'ltx';
import type { FullJid } from '../../../../../machines/vocabulary.ts';
import { deliver, returnError } from '../../../kernel/destination.ts';
import type { Kernel } from '../../../kernel/kernel.ts';
import { occupantJid } from '../../rooms/state/room.ts';
import type { Room } from '../../rooms/state/room.ts';
import { takeAnswer } from '../../../routing/questions.ts';
import { parseJid } from '../../../stanzas/jid.ts';
import type { Jid } from '../../../stanzas/jid.ts';
import { presence } from '../../../stanzas/stanza.ts';
import { NS } from '../../../xml/namespaces.ts';
import { askWhetherGone } from './absence.ts';
import type { Check } from './domain-check.ts';

const CONTROL_RESOURCE = 'waystate-no-such-session';

export class GuestChecks {
  readonly #kernel: Kernel;
  /** The controls that have not come back, by room and user. */
  readonly #unreturned = new Set<string>();

  constructor(kernel: Kernel) {
    this.#kernel = kernel;
  }

  /** One check for each session of a domain in a room. */
  *guestsOf(room: Room, domain: string): Generator<Check> {
    for (const address of room.sessions.keys()) {
      const guest = parseJid(address);
      if (guest?.domain === domain) yield this.#checkOf(room, guest);
    }
  }

  /** Takes the answer to a request of a check, and notes a control that has come back.
   *  @returns false if the stanza is for the room */
  take(stanza: Element, from: Jid, to: Jid): boolean {
    const { type } = stanza.attrs;
    if (type !== 'error' && type !== 'result') return false;
    if (from.resource === CONTROL_RESOURCE) this.#unreturned.delete(keyOf(to, from));
    return stanza.name === 'iq' && takeAnswer(this.#kernel, stanza, from);
  }

  #checkOf(room: Room, guest: Jid): Check {
    const key = keyOf(room.jid, guest);
    const control = { ...guest, resource: CONTROL_RESOURCE, full: `${guest.bare}/${CONTROL_RESOURCE}` as FullJid };
    const send = (to: Jid): void => {
      const message = new Element('message', { type: 'groupchat', from: room.jid.bare, to: to.full ?? to.bare });
      message.c('no-store', { xmlns: NS.hints });
      if (room.sessions.has(guest.full ?? guest.bare)) deliver(this.#kernel, message, to);
    };
    return {
      ask: () => {
        send(guest);
        if (guest.full === undefined) return;
        this.#unreturned.add(key);
        send(control);
      },
      conclude: () => (this.#unreturned.has(key) ? [{ ask: () => this.#askClient(room, guest) }] : []),
      end: () => void this.#unreturned.delete(key),
      giveUp: () => send(guest),
    };
  }

  /** The room gets the error that the guest's server has left out. */
  #askClient(room: Room, guest: Jid): void {
    const to = guest.full ?? '';
    const occupant = room.sessions.get(to);
    if (occupant === undefined) return;
    const from = occupantJid(room, occupant.nick);
    askWhetherGone(this.#kernel, from, guest, () =>
      returnError(this.#kernel, presence({ from, to }), 'recipient-unavailable'),
    );
  }
}

const keyOf = (room: Jid, user: Jid): string => `${room.bare} ${user.bare}`;
