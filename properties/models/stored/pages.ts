/** One client gets its offline messages page by page. The store answers each read only when a step says so, so that
 *  anything can happen in between, and a read or a removal can fail. @module */
import type { Device } from '../../simulator/client/device.ts';
import type { Session } from '../../simulator/client/session.ts';
import type { Random } from '../../world/random.ts';
import { JULIET } from '../cast.ts';
import type { Model } from '../model.ts';
import { Scene, idOf } from './scene.ts';

/** After so long the server asks again what the store has refused. */
const RETRY_MS = 10_000;
/** Long enough for an acknowledgement. A server doesn't rest while messages wait for its store. */
const STEP_MS = 1_300;

interface Phone {
  readonly device: Device;
  readonly session: Session;
  /** The stored messages of the pages that it was sent. */
  readonly passed: Set<string>;
  /** Those of them that it has had while it was available. They are still stored only if their removal has failed. */
  received: readonly string[];
  /** It has been available since the page at hand was asked for. */
  wasAvailable: boolean;
  /** The store has skipped kept messages for it, which it reads once it is available. */
  hasSkipped?: boolean;
  /** It has become available while the page at hand was read, which may thus begin too late. */
  hasRewound?: boolean;
  /** What the store has refused, until that is tried again. */
  refused?: 'read' | 'removal' | undefined;
}

class Paging extends Scene {
  phone: Phone | undefined;
  /** The phone has had those that are set aside. */
  #stored: { readonly id: string; isAside: boolean }[] = [];
  /** Messages that wait behind the stored ones. The archive takes one only after the read before it is answered. */
  readonly #held: { readonly id: string; readonly isBare: boolean; isArchiving: boolean }[] = [];
  /** A message was stored after the page at hand was asked for. */
  #isOutdated = false;

  get #keepsAside(): boolean {
    return this.world.settings.config['offline.asideDays'] !== 0;
  }

  get isReading(): boolean {
    return this.faults.held.length > 0;
  }

  async arrive(random: Random): Promise<Phone> {
    const management = random.pick(['none', 'acks', 'resumption'] as const);
    const device = this.device(`${JULIET}/phone`, { management, roster: true });
    const session = await this.logIn(device);
    return (this.phone = { device, session, passed: new Set(), received: [], wasAvailable: false });
  }

  async logOut({ session }: Phone): Promise<void> {
    await this.leave(session);
    this.run.expect('at its end the phone reads', this.readIds(session), []);
    this.phone = undefined;
    this.faults.release();
    await this.#judge(false);
  }

  async show(phone: Phone, priority: number | undefined): Promise<void> {
    const isNew = priority === 0 && phone.session.priority !== 0;
    this.broadcast(phone.session, priority);
    phone.wasAvailable ||= priority === 0;
    if (isNew) phone.received = [...phone.passed];
    if (isNew && this.isReading) phone.hasRewound = true;
    else if (isNew) phone.hasSkipped = false;
    // A message does not go on waiting for a client that has opted out.
    for (let [next] = this.#held; next?.isArchiving === false && this.#isForStore(next.isBare); [next] = this.#held) {
      this.#held.shift();
      this.#store(next.id);
    }
    await this.#judge(this.isReading || (isNew && this.#stored.length > 0 && phone.refused !== 'removal') || undefined);
  }

  async sendOne(isBare: boolean): Promise<void> {
    const { phone } = this;
    const id = this.post(isBare ? JULIET : `${JULIET}/phone`);
    const isArchiving = this.isReading && this.world.config.archive?.accounts === true;
    if (this.#held.length === 0 && this.#isForStore(isBare)) this.#store(id);
    else this.#held.push({ id, isBare, isArchiving });
    const isDue = phone !== undefined && phone.refused !== 'removal' && this.#isOwed(phone);
    await this.#judge(this.isReading || isDue || undefined);
  }

  async failRead(phone: Phone): Promise<void> {
    this.run.say('the read fails');
    this.faults.release('fail');
    if (phone.hasRewound === true) phone.hasRewound = phone.hasSkipped = false;
    if (!phone.session.hasOptedOut) phone.refused = 'read';
    await this.#judge(false);
  }

  /** The store gives the page. It forgets it once the phone has it, or sets it aside if that was not available. */
  async answer(phone: Phone, mishap?: 'removal' | 'connection' | 'restart'): Promise<void> {
    const { session, passed, hasSkipped = false, hasRewound = false } = phone;
    const mayBeLate = hasRewound && this.#stored.some(({ isAside }) => isAside);
    if (hasRewound) phone.hasRewound = phone.hasSkipped = false;
    const planned = this.#isOwed(phone) && !this.#isOutdated && !mayBeLate ? mishap : undefined;
    const isDeaf = session.counts !== undefined && (planned === 'connection' || planned === 'restart');
    this.run.say(`the store answers${planned === 'removal' ? ', and removes nothing' : ''}`);
    if (isDeaf) session.stream.readAt(0);
    this.faults.release();
    for (const held of this.#held) held.isArchiving = false;
    if (planned === 'removal') this.faults.fail('offline.remove');
    await this.settle();
    if (session.hasOptedOut) return this.#judge(false);
    const { messages, more, start } = this.faults.lastPage;
    if (hasRewound && (hasSkipped || start !== undefined)) {
      [phone.wasAvailable, this.#isOutdated] = [session.priority === 0, false];
      return this.#judge(true);
    }
    phone.hasSkipped ||= start !== undefined;
    const ids = messages.map(idOf);
    const sent = ids.filter((id) => this.#stored.some((each) => each.id === id && !each.isAside && !passed.has(id)));
    if (isDeaf && sent.length > 0) await this.#interrupt(phone, sent, planned === 'restart');
    else if (isDeaf) session.stream.readAt(Infinity);
    if (this.phone === undefined) return this.#judge(false);
    await this.settle();
    for (const id of ids) passed.add(id);
    if (phone.wasAvailable) phone.received = [...passed];
    if (planned === 'removal') {
      // Only a store that keeps messages aside can be read on behind a page that it has not removed.
      if (!more || !this.#keepsAside) phone.refused = 'removal';
    } else if (phone.wasAvailable || !this.#keepsAside) this.#stored = this.#stored.filter(({ id }) => !passed.has(id));
    else for (const each of this.#stored) each.isAside ||= passed.has(each.id);
    phone.wasAvailable = session.priority === 0;
    await this.#judge(phone.refused === undefined && (more || this.#isOutdated), sent);
    this.#isOutdated = false;
  }

  /** What has failed is tried again without a further message. */
  async awaitRetry(phone: Phone): Promise<void> {
    const { hasOptedOut, priority } = phone.session;
    phone.refused = undefined;
    await this.world.loop.pass(RETRY_MS);
    const isLeft = this.#stored.some(({ isAside }) => !isAside || priority === 0);
    await this.#judge(!hasOptedOut && (isLeft || undefined));
  }

  /** The phone loses its connection before it has acknowledged a page, and resumes its session if it can. */
  async #interrupt(phone: Phone, sent: readonly string[], isRestart: boolean): Promise<void> {
    const { device, session } = phone;
    const stored = await this.stored();
    this.run.check(sent.some((id) => !stored.includes(id)) && 'a page is forgotten before it is acknowledged');
    this.run.check(this.isReading && 'a page is read before the last one is acknowledged');
    this.run.say('the phone has read nothing, and its connection breaks');
    session.stream.cut('reset');
    await this.settle();
    if (device.profile.management !== 'resumption') return void (this.phone = undefined);
    if (isRestart) {
      this.site.restart('SIGTERM', () => this.run.say('the server restarts, and keeps the session'));
      await this.awaitStart();
      this.#stored = this.#stored.filter(({ id }) => !phone.received.includes(id));
    }
    this.run.check((await this.logIn(device)) !== session && "the phone can't resume");
  }

  #store(id: string): void {
    this.#stored.push({ id, isAside: false });
    this.#isOutdated = this.isReading;
  }

  #isOwed({ session, passed }: Phone): boolean {
    return !session.hasOptedOut && this.#stored.some(({ id, isAside }) => !isAside && !passed.has(id));
  }

  #isForStore(isBare: boolean): boolean {
    return this.phone === undefined || (isBare && this.phone.session.hasOptedOut);
  }

  /** Held messages are decided about when no page is awaited any more.
   *  @param isReading whether the store must have been asked for a page; undefined where that is up to the server
   *  @param reads what the phone reads first */
  async #judge(isReading: boolean | undefined, reads: string[] = []): Promise<void> {
    const { phone } = this;
    await this.settle();
    this.run.expect('the store is asked for a page', this.isReading, isReading ?? this.isReading);
    for (const { id, isBare } of this.isReading ? [] : this.#held.splice(0)) {
      const isStored = this.#isForStore(isBare);
      const isAside = !isStored && isBare && this.#keepsAside && phone?.session.priority === undefined;
      if (isStored || isAside) this.#stored.push({ id, isAside });
      if (!isStored) reads.push(id);
    }
    this.run.expect('the phone reads', this.readIds(phone?.session), reads);
    if (this.isReading) return;
    const stored = this.#stored.map(({ id, isAside }) => (isAside ? `${id} aside` : id));
    this.run.expect('stored are', await this.stored(), stored);
    this.#isOutdated = false;
    if (phone !== undefined) phone.wasAvailable = phone.session.priority === 0;
  }
}

export const pagesOfMessages: Model = {
  number: 'T4',
  name: 'offline messages go out page by page',
  statement:
    'Newer messages wait until the last page has gone out. A page stays in the store until its client has it. When a '
    + 'read or a removal fails, newer messages go on, and the server tries again after ten seconds.',
  spec: ['XEP-0160 §2', 'RFC 6120 §10.1', 'DESIGN D8'],
  histories: 100,
  async play(run) {
    const keepsAside = run.random.chance(0.7);
    const config = {
      'archive.accounts': run.random.chance(0.5),
      'resumption.acrossRestarts': true,
      ...(!keepsAside && { 'offline.asideDays': 0 }),
    };
    const paging = await new Paging(run, STEP_MS).start({ config }, { pageSize: run.random.between(1, 3) });
    paging.faults.hold('offline.read', { count: Infinity });
    for (let count = run.has('stored messages') ? run.random.between(1, 5) : 0; count > 0; count -= 1)
      await paging.sendOne(true);
    for (const random of run.steps(16)) {
      const { phone, isReading } = paging;
      if (phone === undefined) {
        await (random.chance(0.3) ? paging.sendOne(true) : paging.arrive(random));
        continue;
      }
      // Only one step lies between a failure and the next attempt, so that it is known which comes first.
      const isRetryDue = phone.refused !== undefined;
      const mishap = random.pick(['removal', 'removal', 'connection', 'restart'] as const);
      await random.weighted<() => unknown>([
        [4, () => paging.sendOne(random.chance(0.75))],
        [4, () => paging.show(phone, random.chance(0.25) ? undefined : random.pick([0, -1]))],
        [1, () => paging.logOut(phone)],
        [isRetryDue ? 6 : 0, () => run.say('nothing happens')],
        [isReading ? 7 : 0, () => paging.answer(phone, random.chance(0.5) ? mishap : undefined)],
        [isReading ? 2 : 0, () => paging.failRead(phone)],
      ])();
      if (isRetryDue && paging.phone === phone) await paging.awaitRetry(phone);
    }
    if (paging.phone !== undefined) await paging.logOut(paging.phone);
    await paging.end();
  },
};
