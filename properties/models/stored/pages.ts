/** One client gets its offline messages page by page. The store answers each read only when a step says so, so that
 *  anything can happen in between, and a read or a removal can fail. @module */
import type { Device } from '../../simulator/client/device.ts';
import type { Session } from '../../simulator/client/session.ts';
import type { Random } from '../../world/random.ts';
import { JULIET } from '../cast.ts';
import type { Model } from '../model.ts';
import type { ModelRun } from '../run.ts';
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
  /** What the store has refused, until that is tried again. */
  refused?: 'read' | 'removal' | undefined;
}

class Paging {
  phone: Phone | undefined;
  /** The phone has had those that are set aside. */
  #stored: { readonly id: string; isAside: boolean }[] = [];
  /** Messages that wait behind the stored ones. The archive takes one only after the read before it is answered. */
  readonly #held: { readonly id: string; readonly isBare: boolean; isArchiving: boolean }[] = [];
  /** A message was stored after the page at hand was asked for. */
  #isOutdated = false;
  readonly #run: ModelRun;
  readonly #scene: Scene;
  readonly #keepsAside: boolean;

  constructor(run: ModelRun, scene: Scene, keepsAside: boolean) {
    [this.#run, this.#scene, this.#keepsAside] = [run, scene, keepsAside];
    scene.faults.hold('offline.read', { count: Infinity });
  }

  get isReading(): boolean {
    return this.#scene.faults.held.length > 0;
  }

  async logIn(random: Random): Promise<Phone> {
    const management = random.pick(['none', 'acks', 'resumption'] as const);
    const device = this.#scene.device(`${JULIET}/phone`, { management, roster: true });
    const session = await this.#scene.logIn(device);
    return (this.phone = { device, session, passed: new Set(), received: [], wasAvailable: false });
  }

  async logOut({ session }: Phone): Promise<void> {
    await this.#scene.leave(session);
    this.#run.expect('at its end the phone reads', this.#scene.readIds(session), []);
    this.phone = undefined;
    this.#scene.faults.release();
    await this.#judge(false);
  }

  async show(phone: Phone, priority: number | undefined): Promise<void> {
    const isNew = priority === 0 && phone.session.priority !== 0;
    this.#scene.broadcast(phone.session, priority);
    phone.wasAvailable ||= priority === 0;
    if (isNew) phone.received = [...phone.passed];
    // A message does not go on waiting for a client that has opted out.
    for (let [next] = this.#held; next?.isArchiving === false && this.#isForStore(next.isBare); [next] = this.#held) {
      this.#held.shift();
      this.#store(next.id);
    }
    await this.#judge(this.isReading || (isNew && this.#stored.length > 0 && phone.refused !== 'removal') || undefined);
  }

  async send(isBare: boolean): Promise<void> {
    const { phone } = this;
    const id = this.#scene.post(isBare ? JULIET : `${JULIET}/phone`);
    const isArchiving = this.isReading && this.#scene.world.config.archive?.accounts === true;
    if (this.#held.length === 0 && this.#isForStore(isBare)) this.#store(id);
    else this.#held.push({ id, isBare, isArchiving });
    const isDue = phone !== undefined && phone.refused !== 'removal' && this.#isOwed(phone);
    await this.#judge(this.isReading || isDue || undefined);
  }

  async failRead(phone: Phone): Promise<void> {
    this.#run.say('the read fails');
    this.#scene.faults.release('fail');
    if (!phone.session.hasOptedOut) phone.refused = 'read';
    await this.#judge(false);
  }

  /** The store gives the page. It forgets it once the phone has it, or sets it aside if that was not available. */
  async answer(phone: Phone, mishap?: 'removal' | 'connection' | 'restart'): Promise<void> {
    const [run, scene, { session, passed }] = [this.#run, this.#scene, phone];
    const planned = this.#isOwed(phone) && !this.#isOutdated ? mishap : undefined;
    const isDeaf = session.counts !== undefined && (planned === 'connection' || planned === 'restart');
    run.say(`the store answers${planned === 'removal' ? ', and removes nothing' : ''}`);
    if (isDeaf) session.stream.readAt(0);
    scene.faults.release();
    for (const held of this.#held) held.isArchiving = false;
    if (planned === 'removal') scene.faults.fail('offline.remove');
    await scene.settle();
    if (session.hasOptedOut) return this.#judge(false);
    const { messages, more } = scene.faults.lastPage;
    const ids = messages.map(idOf);
    const sent = ids.filter((id) => this.#stored.some((each) => each.id === id && !each.isAside && !passed.has(id)));
    if (isDeaf && sent.length > 0) await this.#interrupt(phone, sent, planned === 'restart');
    else if (isDeaf) session.stream.readAt(Infinity);
    if (this.phone === undefined) return this.#judge(false);
    await scene.settle();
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
    await this.#scene.world.loop.pass(RETRY_MS);
    const isLeft = this.#stored.some(({ isAside }) => !isAside || priority === 0);
    await this.#judge(!hasOptedOut && (isLeft || undefined));
  }

  /** The phone loses its connection before it has acknowledged a page, and resumes its session if it can. */
  async #interrupt(phone: Phone, sent: readonly string[], isRestart: boolean): Promise<void> {
    const [run, scene, { device, session }] = [this.#run, this.#scene, phone];
    const stored = await scene.stored();
    run.check(sent.some((id) => !stored.includes(id)) && 'a page is forgotten before it is acknowledged');
    run.check(this.isReading && 'a page is read before the last one is acknowledged');
    run.say('the phone has read nothing, and its connection breaks');
    session.stream.cut('reset');
    await scene.settle();
    if (device.profile.management !== 'resumption') return void (this.phone = undefined);
    if (isRestart) {
      scene.site.restart('SIGTERM', () => run.say('the server restarts, and keeps the session'));
      await scene.awaitStart();
      this.#stored = this.#stored.filter(({ id }) => !phone.received.includes(id));
    }
    run.check((await scene.logIn(device)) !== session && "the phone can't resume");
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
    const [run, scene, { phone }] = [this.#run, this.#scene, this];
    await scene.settle();
    run.expect('the store is asked for a page', this.isReading, isReading ?? this.isReading);
    for (const { id, isBare } of this.isReading ? [] : this.#held.splice(0)) {
      const isStored = this.#isForStore(isBare);
      const isAside = !isStored && isBare && this.#keepsAside && phone?.session.priority === undefined;
      if (isStored || isAside) this.#stored.push({ id, isAside });
      if (!isStored) reads.push(id);
    }
    run.expect('the phone reads', scene.readIds(phone?.session), reads);
    if (this.isReading) return;
    const stored = this.#stored.map(({ id, isAside }) => (isAside ? `${id} aside` : id));
    run.expect('stored are', await scene.stored(), stored);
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
    const scene = await new Scene(run, STEP_MS).start({ config }, { pageSize: run.random.between(1, 3) });
    const paging = new Paging(run, scene, keepsAside);
    for (let count = run.has('stored messages') ? run.random.between(1, 5) : 0; count > 0; count -= 1)
      await paging.send(true);
    for (const random of run.steps(16)) {
      const { phone, isReading } = paging;
      if (phone === undefined) {
        await (random.chance(0.3) ? paging.send(true) : paging.logIn(random));
        continue;
      }
      // Only one step lies between a failure and the next attempt, so that it is known which comes first.
      const isRetryDue = phone.refused !== undefined;
      const mishap = random.pick(['removal', 'removal', 'connection', 'restart'] as const);
      await random.weighted<() => unknown>([
        [4, () => paging.send(random.chance(0.75))],
        [4, () => paging.show(phone, random.chance(0.25) ? undefined : random.pick([0, -1]))],
        [1, () => paging.logOut(phone)],
        [isRetryDue ? 6 : 0, () => run.say('nothing happens')],
        [isReading ? 7 : 0, () => paging.answer(phone, random.chance(0.5) ? mishap : undefined)],
        [isReading ? 2 : 0, () => paging.failRead(phone)],
      ])();
      if (isRetryDue && paging.phone === phone) await paging.awaitRetry(phone);
    }
    if (paging.phone !== undefined) await paging.logOut(paging.phone);
    await scene.end();
  },
};
