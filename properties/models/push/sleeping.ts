/** How long the session of a device with push lasts without a connection, and what it keeps. Something happens every
 *  ten seconds, and each time limit ends between two acts. @module */
import type { Feature } from '../../../src/core/index.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { contents } from '../../simulator/client/stanzas.ts';
import { EPOCH } from '../../simulator/environment/server.ts';
import type { Random } from '../../random/world/random.ts';
import { JULIET, ROOM } from '../cast.ts';
import type { Model } from '../model.ts';
import type { ModelRun } from '../run.ts';
import { SERVICE, Scene, TEXT, resumingProfile } from './scene.ts';

const STEP_SECONDS = 10;
/** `resumption.seconds`. */
const USUAL_SECONDS = 25;
/** Two long lines and all short stanzas of a history fit into the queue, and three long lines do not. It is either
 *  a small `resumption.queueBytes`, or the 256 KiB that are kept after the usual time. */
const queues = { small: { bytes: 26_000, line: 9_000 }, usual: { bytes: undefined, line: 88_000 } } as const;
const MOST_LONG_LINES = 2;

/** The rule. Times are seconds since the connection was lost. */
class Sleeper {
  now = 0;
  hasPush = true;
  isOverflowed = false;
  /** The messages that it will read when it resumes. */
  readonly queued: string[] = [];
  /** Those of them that go to nobody else: what the room has said, and headlines. */
  readonly passing: string[] = [];
  readonly #isQueueSmall: boolean;
  #expiresAt: number;
  /** The end of the usual time since the device has gone, or was woken after such a time. */
  #expectedUntil = USUAL_SECONDS;
  #hidesMessage = false;
  #longLines = 0;

  constructor(pushSeconds: number, isQueueSmall: boolean) {
    this.#expiresAt = Math.max(USUAL_SECONDS, pushSeconds);
    this.#isQueueSmall = isQueueSmall;
  }

  get endsAt(): number {
    return this.hasPush && this.#hidesMessage ? Math.min(this.#expiresAt, this.#expectedUntil) : this.#expiresAt;
  }

  get hasEnded(): boolean {
    return this.endsAt <= this.now;
  }

  queue(id: string, { wakes = false, isHidden = false, isLong = false, isPassing = false }): void {
    if (wakes && this.#expectedUntil < this.now) this.#expectedUntil = this.now + USUAL_SECONDS;
    this.queued.push(id);
    if (isPassing) this.passing.push(id);
    this.#hidesMessage ||= isHidden;
    this.#longLines += Number(isLong);
    this.#limit();
  }

  /** It has the usual time from now on, if it can still be resumed. */
  losePush(): void {
    this.hasPush = false;
    this.#expiresAt = this.isOverflowed ? this.now : this.now + USUAL_SECONDS;
  }

  pass(): void {
    this.now += STEP_SECONDS;
    this.#limit();
  }

  #limit(): void {
    const isLimited = this.#isQueueSmall || this.now >= USUAL_SECONDS;
    this.isOverflowed ||= this.hasPush && !this.hasEnded && isLimited && this.#longLines > MOST_LONG_LINES;
  }
}

const acts = [
  [3, 'nothing'],
  [2, 'line'],
  [4, 'long lines'],
  [1, 'headline'],
  [1, 'receipt'],
  [1.5, 'text for the account'],
  [1, 'text for the phone'],
  [0.7, 'disable'],
] as const;

/** @returns whether the act wakes the phone */
function perform(scene: Scene, sleeper: Sleeper, random: Random, longLine: number): boolean {
  const { jid } = scene.phone;
  const act = sleeper.hasPush ? random.weighted(acts) : 'nothing';
  switch (act) {
    case 'line':
      sleeper.queue(scene.write(ROOM, 'groupchat', TEXT), { wakes: true, isPassing: true });
      return true;
    case 'long lines':
      for (let count = sleeper.isOverflowed ? 1 : random.between(1, 3); count > 0; count -= 1) {
        const id = scene.write(ROOM, 'groupchat', `<body>${'x'.repeat(longLine)}</body>`);
        sleeper.queue(id, { wakes: true, isLong: true, isPassing: true });
      }
      return true;
    case 'headline':
      sleeper.queue(scene.write(jid, 'headline', TEXT), { isPassing: true });
      return false;
    case 'receipt':
      sleeper.queue(scene.write(jid, 'chat', contents.receipt.xml), {});
      return false;
    // The desk receives the one, and not the other.
    case 'text for the account':
      sleeper.queue(scene.write(JULIET, 'chat', TEXT), { wakes: true });
      return true;
    case 'text for the phone':
      sleeper.queue(scene.write(jid, 'chat', TEXT), { wakes: true, isHidden: true });
      return true;
    case 'disable':
      scene.desk.session?.request(['set', `<disable xmlns="${NS.push}" jid="${SERVICE}"/>`]);
      sleeper.losePush();
      return false;
    case 'nothing':
      return false;
  }
}

/** Observers learn until when a message waits, and why one is dropped.
 *  @param start when the connection was lost, by the world's clock */
function checkExplanations(run: ModelRun, scene: Scene, sleeper: Sleeper, start: number): void {
  for (const { id, wait } of scene.world.reports.waiting) {
    if (wait.code !== 'resumption') continue;
    const seconds = Math.round((wait.expiresAt - EPOCH - start) / 1_000);
    run.expect(`observers learn that ${id} waits until`, seconds, sleeper.endsAt);
  }
  const due = sleeper.isOverflowed ? ['session-queue-full'] : sleeper.hasEnded ? ['session-ended'] : [];
  for (const id of sleeper.passing) {
    const reasons = scene.fatesOf(id).flatMap(({ fate, reason }) => (fate === 'dropped' ? reason?.code : []));
    run.expect<unknown[]>(`${id} is dropped for`, reasons, due);
  }
}

async function resume(run: ModelRun, scene: Scene, sleeper: Sleeper): Promise<void> {
  const before = scene.phone.sessions.at(-1);
  scene.stanzas(before, 'message');
  const session = await scene.online(scene.phone);
  run.expect('the phone resumes', session === before, !sleeper.hasEnded && !sleeper.isOverflowed);
  if (session !== before) return;
  const read = scene.stanzas(session, 'message').flatMap(({ attrs: { id = '' } }) => (/^m\d+$/.test(id) ? id : []));
  run.expect('the phone reads', read, sleeper.queued);
}

export const sleeping: Model = {
  number: 'T16',
  name: 'a sleeping session lasts as long as its queue allows',
  statement:
    'A session with push lasts for `resumption.pushSeconds`, or for the usual time if it keeps a message that no other '
    + 'client has received, or has lost its push. It resumes with all that was said, unless that was too much: then it '
    + 'stays in its rooms and is woken, but must begin anew. A restart that saves sessions changes none of this.',
  spec: ['XEP-0198 §5', 'XEP-0357 §7'],
  histories: 40,
  async play(run) {
    const { random } = run;
    const { bytes, line } = random.chance(0.65) ? queues.small : queues.usual;
    // Otherwise the session would end at the moment at which its queue is limited.
    const pushSeconds = random.pick([bytes === undefined ? 65 : 5, 65, 205, 205, 205]);
    const restarts = random.chance(0.3);
    const config = {
      'resumption.seconds': USUAL_SECONDS,
      'resumption.pushSeconds': pushSeconds,
      'resumption.acrossRestarts': restarts,
      ...(bytes && { 'resumption.queueBytes': bytes }),
    };
    const reached = new Set<string | undefined>();
    const witness: Feature = { name: 'witness', reached: (_host, { message }) => void reached.add(message.attrs.id) };
    const profiles = [resumingProfile, resumingProfile];
    const scene = await new Scene(run).start({ config, profiles }, { extensions: [witness] });
    const { phone, desk, romeo, world } = scene;
    const sleeper = new Sleeper(pushSeconds, bytes !== undefined);
    await scene.register(phone);
    await scene.online(desk);
    await scene.enter(await scene.online(romeo));
    await scene.enter(await scene.online(phone));
    if (random.chance(0.15)) {
      run.say(`${phone.jid}: stops reading`);
      phone.session?.stream.readAt(0);
      sleeper.queue(scene.write(phone.jid, 'chat', TEXT), { isHidden: true });
      await run.rest();
    }
    run.say(`${phone.jid}: loses its connection`);
    phone.session?.stream.cut('reset');
    const start = world.loop.now;
    await world.loop.pass(100);
    scene.take();
    for (const each of run.steps(random.pick([2, 2, 4, 6, 8, 8]))) {
      if (sleeper.hasEnded) break;
      const wakes = perform(scene, sleeper, each, line);
      // By then the desk has acknowledged.
      await world.loop.pass(3_000);
      const unheard = sleeper.queued.filter((id) => !reached.has(id));
      run.expect('extensions have not heard of', unheard, []);
      checkExplanations(run, scene, sleeper, start);
      await world.loop.pass(STEP_SECONDS * 1_000 - 3_000);
      if (!sleeper.hasEnded) run.expect('the phone is woken', scene.take().length > 0, wakes);
      sleeper.pass();
      const hasLeft = scene.stanzas(romeo.session, 'presence').some(({ attrs }) => attrs.type === 'unavailable');
      run.expect(`at ${sleeper.now} s the phone has left the room`, hasLeft, sleeper.hasEnded);
      checkExplanations(run, scene, sleeper, start);
    }
    if (restarts && sleeper.now > USUAL_SECONDS && sleeper.endsAt > sleeper.now + 3 * STEP_SECONDS) {
      await scene.restart();
      scene.take();
      sleeper.queue(scene.write(phone.jid, 'normal', TEXT), {});
      await run.rest();
      run.expect('notifications after the restart', scene.take().length, 1);
    }
    await resume(run, scene, sleeper);
  },
};
