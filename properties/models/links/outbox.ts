/** The model of the stanzas for one other server: which wait, which are on their way, and what becomes of each.
 *  Spec: docs/explanation/federation.md, docs/reference/reasons.md. Not here: when (expected-link.ts). @module */
import { NS } from '../../../src/core/xml/namespaces.ts';
import { ping } from '../../simulator/client/stanzas.ts';
import { THEIRS } from './wire.ts';

/** Two large messages are more than this, and one with all other stanzas of a history is less. */
export const UNACKNOWLEDGED_LIMIT = 65_536;

/** The name, the type and the content of each kind of stanza. */
export const kinds = {
  message: ['message', undefined, '<body>x</body>'],
  'large message': ['message', 'chat', `<body>${'x'.repeat(UNACKNOWLEDGED_LIMIT * 0.6)}</body>`],
  presence: ['presence', undefined, `<x xmlns="vcard-temp:x:update"/><y xmlns="${NS.muc}"/>`],
  'unavailable presence': ['presence', 'unavailable', ''],
  join: ['presence', undefined, `<show>away</show><x xmlns="${NS.muc}"/>`],
  'presence of an occupant': ['presence', undefined, `<x xmlns="${NS.mucUser}"/>`],
  'presence error': ['presence', 'error', ''],
  request: ['iq', 'get', ping],
  answer: ['iq', 'result', ''],
} as const;

export interface Stanza {
  readonly kind: keyof typeof kinds;
  readonly id: string;
  /** The name of the device. */
  readonly from: string;
  readonly to: string;
  /** The condition, where an answer is an error. */
  readonly error?: string;
  /** Its place among all that were submitted. */
  readonly number?: number;
  /** How many streams have lost it. */
  readonly losses?: number;
  /** It is a goodbye that has bounced already. */
  readonly isKept?: boolean;
}

const nameOf = ({ kind }: Stanza): string => kinds[kind][0];
const typeOf = ({ kind }: Stanza): string | undefined => kinds[kind][1];
const isLarge = ({ kind }: Stanza): boolean => kind === 'large message';
const isAvailability = (stanza: Stanza): boolean => nameOf(stanza) === 'presence' && typeOf(stanza) !== 'error';

export const isMessage = (stanza: Stanza): boolean => nameOf(stanza) === 'message';
export const wordsOf = (stanza: Stanza): string =>
  [nameOf(stanza), stanza.id, stanza.error === undefined ? typeOf(stanza) : `error ${stanza.error}`]
    .filter(Boolean)
    .join(' ');

export function xmlOf({ kind, id, to }: Stanza): string {
  const [name, type, content] = kinds[kind];
  return `<${name} id="${id}" to="${to}"${type === undefined ? '' : ` type="${type}"`}>${content}</${name}>`;
}

export class Outbox {
  waiting: Stanza[] = [];
  unacknowledged: Stanza[] = [];
  /** The goodbyes that could not be sent, by sender and recipient. */
  readonly kept = new Map<string, Stanza>();
  /** Whether three streams have lost a goodbye, which then waits for longer than a history lasts. */
  hasDeferred = false;
  /** Whether a device has asked to enter a room there, which the server then checks from time to time. */
  hasJoined = false;
  /** Each request that the other server has read, and the `id` of those that have had an answer since. */
  readonly requests: Stanza[] = [];
  readonly answered = new Set<string>();
  /** What the devices are to read, each line with the name of its device, and the fates that are to be reported. */
  readonly dueReads: string[] = [];
  readonly dueFates: object[] = [];
  /** By sender and room: the requests since a join that have no answer, whether a leave has followed them, and whether
   *  one lies between them. */
  readonly #joins = new Map<string, { unanswered: number; hasLeft: boolean; hasReturned: boolean }>();
  /** The same keys, where the sender has read that it is out. It reads only the errors for further requests, until one
   *  of them ends a visit that another has followed. */
  readonly #withdrawn = new Set<string>();
  readonly #limit: number;
  #submitted = 0;
  /** How often the oldest unacknowledged stanza has been sent again over a resumed stream. */
  #resends = 0;

  constructor(limit: number) {
    this.#limit = limit;
  }

  get isOverLimit(): boolean {
    return this.unacknowledged.filter(isLarge).length > 1;
  }

  /** Whether another large message might wait for an answer, by the link's window. The model can't tell, since it
   *  doesn't know when the link asks. */
  get fillsWindow(): boolean {
    return [...this.waiting, ...this.unacknowledged].filter(isLarge).length >= 3;
  }

  /** Notes a new stanza, and gives it its number. */
  admit(stanza: Stanza): Stanza {
    const key = `${stanza.from} ${stanza.to}`;
    const { unanswered, ...before } = this.#joins.get(key) ?? { unanswered: 0, hasLeft: false, hasReturned: false };
    const hasLeft = stanza.kind === 'unavailable presence';
    const hasReturned = before.hasReturned || (before.hasLeft && !hasLeft);
    this.hasJoined ||= stanza.kind === 'join';
    if (stanza.kind === 'join' || (unanswered > 0 && isAvailability(stanza)))
      this.#joins.set(key, { unanswered: unanswered + Number(!hasLeft), hasLeft, hasReturned });
    return { ...stanza, number: (this.#submitted += 1) };
  }

  add(stanza: Stanza): void {
    if (this.waiting.length < this.#limit) this.waiting.push(stanza);
    else this.#bounce(stanza, 'resource-constraint', { code: 'link-queue-full', limit: this.#limit });
  }

  /** The link is up, so the kept goodbyes wait in their former places. */
  merge(): void {
    this.waiting.unshift(...this.kept.values());
    if (this.kept.size > 0) this.waiting.sort((a, b) => (a.number ?? 0) - (b.number ?? 0));
    this.kept.clear();
  }

  /** Whether a stanza waits for an acknowledgement: a large repetition travels alone, and nothing large follows a
   *  repetition. */
  holdsBack(next: Stanza): boolean {
    const [oldest] = this.unacknowledged;
    if (oldest === undefined) return false;
    if (oldest.losses !== undefined) return isLarge(oldest) || isLarge(next);
    return next.losses !== undefined && isLarge(next);
  }

  /** What a resumed stream carries again. An empty answer replaces what five such streams have not got through. */
  resend(): readonly Stanza[] {
    const [oldest] = this.unacknowledged;
    if (oldest !== undefined && (this.#resends += 1) === 6) {
      this.unacknowledged[0] = { kind: 'answer', id: 'skipped', from: '', to: THEIRS };
      this.#giveUp({ ...oldest, losses: 6 });
    }
    return this.unacknowledged;
  }

  write(stanza: Stanza): void {
    this.unacknowledged.push(stanza);
    if (stanza.kind !== 'request') return;
    this.requests.push(stanza);
    this.answered.delete(stanza.id);
  }

  acknowledge(count: number): void {
    if (count > 0) this.#resends = 0;
    const reason = { code: 'to-server', domain: THEIRS };
    for (const { id } of this.unacknowledged.splice(0, count).filter(isMessage))
      this.dueFates.push({ id, fate: 'routed', condition: undefined, reason });
  }

  /** A request gets one answer, be it the other server's or this one's error.
   *  @returns whether this is the first */
  answer({ id }: Stanza): boolean {
    const isFirst = !this.answered.has(id);
    this.answered.add(id);
    return isFirst;
  }

  /** Nobody will say whether the unacknowledged stanzas have arrived. Requests, and what is lost for the second time,
   *  bounce. The rest is sent again before all else, but for available presence that later presence replaces. */
  lose(): void {
    const again: Stanza[] = [];
    this.#resends = 0;
    for (const lost of this.unacknowledged.splice(0)) {
      const stanza = { ...lost, losses: (lost.losses ?? 0) + 1 };
      if (stanza.kind !== 'request' && stanza.losses === 1) again.push(stanza);
      else this.#giveUp(stanza);
    }
    const isReplaced = ({ kind, from, to }: Stanza, index: number): boolean =>
      kind === 'presence'
      && again.slice(index + 1).some((later) => isAvailability(later) && later.from === from && later.to === to);
    this.waiting.unshift(...again.filter((stanza, index) => !isReplaced(stanza, index)));
  }

  bounceAll(condition: string, reason: object): void {
    for (const stanza of this.waiting.splice(0)) this.#bounce(stanza, condition, reason);
  }

  #giveUp(stanza: Stanza): void {
    if (stanza.kind !== 'request' || this.answer(stanza))
      this.#bounce(stanza, 'remote-server-timeout', { code: 'link-lost' });
  }

  #bounce(stanza: Stanza, condition: string, reason: object): void {
    const { id, from } = stanza;
    if ((stanza.losses ?? 0) >= 3 && stanza.kind === 'unavailable presence') this.hasDeferred = true;
    else if (stanza.kind === 'unavailable presence') this.kept.set(`${from} ${stanza.to}`, { ...stanza, isKept: true });
    if (stanza.isKept || typeOf(stanza) === 'error' || typeOf(stanza) === 'result') return;
    if (isAvailability(stanza) && !this.#refusePresence(stanza, condition)) return;
    this.dueReads.push(`${from}: ${wordsOf({ ...stanza, error: condition })}`);
    if (isMessage(stanza))
      this.dueFates.push({ id, fate: 'bounced', condition, reason: { ...reason, domain: THEIRS } });
  }

  /** @returns whether its sender reads the error */
  #refusePresence({ from, to }: Stanza, condition: string): boolean {
    const key = `${from} ${to}`;
    const join = this.#joins.get(key);
    if (join === undefined) return !this.#withdrawn.has(key);
    if (join.hasReturned) this.#withdrawn.delete(key);
    if ((join.unanswered -= 1) === 0) this.#joins.delete(key);
    if (join.unanswered === 0 && condition === 'remote-server-timeout') {
      this.#withdrawn.add(key);
      // The request may have reached the room, so the server withdraws it.
      if (!join.hasLeft) this.add(this.admit({ kind: 'unavailable presence', id: '', from, to }));
    }
    return true;
  }
}
