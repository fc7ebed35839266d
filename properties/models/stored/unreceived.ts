/** A phone stops reading, and then its session ends, or its server stops or crashes. Spec: decision 0033. @module */
import type { Store } from '../../../src/core/store/store.ts';
import type { Session } from '../../simulator/client/session.ts';
import type { Random } from '../../random/world/random.ts';
import { JULIET, SETTLED_MS, patient } from '../cast.ts';
import type { Model } from '../model.ts';
import { Scene } from './scene.ts';

/** What a recovery and the first login ask of the store. */
const RECOVERY = ['note.list', 'inbox.load', 'inbox.read'] as const;
/** Longer than the server waits before it saves a ledger, and shorter than before it sends `<r/>`. */
const SAVED_MS = 700;
/** What a client has received so long before a crash does not come again, however much has followed it. */
const LAG_MS = 2_500;
const CHAT_PAUSE_MS = 400;

const inOrder = (ids: string[]): string[] => ids.toSorted((a, b) => Number(a.slice(1)) - Number(b.slice(1)));

export const unreceivedMessages: Model = {
  number: 'T15',
  name: 'what no client has received is stored',
  statement:
    'The store has exactly the messages that no client has received, in order and beyond its limit, also after the '
    + 'end of a session, a stop or a crash. A start at which the store fails loses nothing. In a steady chat, a crash '
    + 'repeats only the last seconds.',
  spec: ['XEP-0198 §4', 'XEP-0359 §3'],
  histories: 50,
  async play(run) {
    const management = run.random.pick(['none', 'acks', 'resumption'] as const);
    const [limit, acrossRestarts] = [run.random.pick([3, 1_000]), run.random.chance(0.5)];
    // The model sends nothing stored before presence, and any timer can prolong the rest behind a login.
    const config = { 'offline.limit': limit, 'resumption.acrossRestarts': acrossRestarts, 'offline.waitMs': 60_000 };
    const settings = { config: { ...patient, ...config }, bufferBytes: 4_096 };
    const scene = await new Scene(run).start(settings, { pageSize: run.random.between(1, 3) });
    const { faults, site, world } = scene;
    // Without acknowledgements a message counts as received once the socket has taken it; a long one doesn't fit.
    const content = management === 'none' ? 'long' : 'text';
    const device = scene.device(`${JULIET}/phone`, { management });
    /** It has opted out, so its confirmations say nothing of the phone's messages. */
    const desk = scene.device(`${JULIET}/desk`, { management: run.random.pick(['none', 'acks']), presence: -1 });
    let phone: Session | undefined;
    let isAsleep = false;
    const [stored, unreceived, reads]: [string[], string[], string[]] = [[], [], []];

    function judgeReads(): void {
      run.expectReads('the phone reads', scene.read(phone), reads.splice(0));
    }

    async function judge(): Promise<void> {
      await run.rest();
      judgeReads();
      run.expect('stored are', await scene.stored(), inOrder([...stored, ...unreceived]));
    }

    /** Beyond this, a message bounces although a session would take it. */
    const hasRoom = (): boolean => stored.length < 2 * limit;

    function send(isBare: boolean): void {
      if (phone !== undefined && !hasRoom()) return;
      const id = scene.post(isBare ? JULIET : device.jid, { content });
      if (phone === undefined || (isBare && phone.hasOptedOut)) stored.push(...(stored.length < limit ? [id] : []));
      else if (isAsleep) unreceived.push(id);
      else reads.push(`${id} identified`);
    }

    async function sendSome(random: Random): Promise<void> {
      const isBare = random.chance(0.6);
      for (let count = random.between(1, 3); count > 0; count -= 1) send(isBare);
      await judge();
      // Her archive has what she sends, too.
      if (desk.session !== undefined) scene.post(scene.romeo.account, { from: desk });
    }

    async function logIn(priority: number): Promise<void> {
      phone = await scene.logIn(device);
      scene.broadcast(phone, priority);
      if (priority === 0) reads.push(...stored.splice(0).map((id) => `${id} identified delayed`));
    }

    async function fallAsleep(random: Random, { stream, counts }: Session, mayStall = true): Promise<void> {
      const isLate = counts !== undefined && scene.romeo.session !== undefined && random.chance(0.5);
      if (isLate) send(false);
      await world.loop.pass(SAVED_MS);
      run.say('the phone stops reading');
      stream.readAt(0);
      isAsleep = true;
      for (let count = random.between(1, 2); count > 0; count -= 1) {
        // The ledger is saved while the last message is still on its way to the archive.
        if (mayStall && count === 1 && random.chance(0.6)) site.disk.stall(2 * SAVED_MS);
        send(false);
        await world.loop.pass(100);
      }
      // It acknowledges one message while the next is on its way.
      if (isLate) stream.send(counts.ackXml);
    }

    async function wake({ stream }: Session): Promise<void> {
      run.say('the phone reads again');
      if (stream.state === 'open') stream.readAt(Infinity);
      else await scene.logIn(device);
      isAsleep = false;
      reads.push(...unreceived.splice(0).map((id) => `${id} identified`));
    }

    function lose(): void {
      stored.push(...inOrder([...stored.splice(0), ...unreceived.splice(0)]));
      [phone, isAsleep] = [undefined, false];
    }

    async function end({ stream }: Session): Promise<void> {
      await run.rest(SETTLED_MS);
      if (management === 'none' && isAsleep) run.say('the phone loses its connection');
      else await scene.leave(device.sessions.at(-1) as Session);
      stream.cut('reset');
      lose();
    }

    async function stop(): Promise<void> {
      await run.rest(SETTLED_MS);
      const isSaved = acrossRestarts && management === 'resumption' && phone !== undefined;
      if (management === 'none') phone?.stream.cut(isAsleep ? 'reset' : 'hang-up');
      site.restart('SIGTERM', () => run.say('the server stops'));
      await run.rest();
      phone?.stream.cut('reset');
      if (isSaved) isAsleep = true;
      else lose();
    }

    async function crash(random: Random): Promise<void> {
      // A later message that the desk has received does not come again with those of the phone.
      if (isAsleep && desk.session !== undefined && management !== 'none') {
        scene.post(desk.jid, { content });
        await run.rest(LAG_MS);
      }
      // The route closes, while its socket may still hold messages.
      const leaving =
        phone?.stream.state === 'open' && random.chance(management === 'none' ? 0.5 : 0.1) ? phone : undefined;
      if (leaving !== undefined && !isAsleep) await fallAsleep(random, leaving, false);
      await scene.leave(leaving);
      judgeReads();
      const refused = random.chance(0.5) ? random.pick(RECOVERY) : undefined;
      const isPrompt = refused !== undefined && leaving === undefined && stored.length === 0;
      if (refused !== undefined) faults.fail(refused, { count: Infinity });
      const backMs = refused !== undefined && !isPrompt && random.chance(0.5) ? 3_600_000 : 0;
      if (backMs > 0) run.say('the clock goes back');
      site.clockSkewMs -= backMs;
      site.restart('SIGKILL', () =>
        run.say(`the server crashes${refused ? `, and ${refused} fails at its start` : ''}`),
      );
      phone?.stream.cut('reset');
      lose();
      await scene.awaitStart();
      faults.heal();
      site.clockSkewMs += backMs;
      if (!isPrompt) return;
      // The new server's own message follows those that the crash has left.
      run.say('the phone logs in at once');
      device.online((session) => session.broadcast(0));
      await world.loop.pass(200);
      phone = device.session;
      reads.push(...stored.splice(0).map((id) => `${id} identified delayed`));
      send(true);
    }

    async function crashInChat(random: Random, session: Session): Promise<void> {
      const ids: string[] = [];
      for (let count = random.between(8, 12); count > 0; count -= 1) {
        ids.push(scene.post(device.jid, { content }));
        await world.loop.pass(CHAT_PAUSE_MS);
      }
      run.expect('the phone reads', scene.readIds(session), ids);
      site.restart('SIGKILL', () => run.say('the server crashes'));
      session.stream.cut('reset');
      lose();
      await run.rest();
      const repeated = Math.min((await scene.stored()).length - stored.length, Math.floor(LAG_MS / CHAT_PAUSE_MS));
      stored.push(...ids.slice(ids.length - repeated));
    }

    /** A client confirms all that it was sent, but a message has not been sent yet. */
    async function crashWhileHeld(): Promise<void> {
      await scene.logIn(device);
      faults.hold('inbox.read');
      stored.push(scene.post(JULIET, { content }));
      await world.loop.pass(3 * SAVED_MS);
      site.restart('SIGKILL', () => run.say('the server crashes while the message waits behind the stored ones'));
      faults.heal();
      device.session?.stream.cut('reset');
    }

    /** Pages that a dead socket gives back are still in the store, and are not stored once more. */
    async function losePages(random: Random): Promise<void> {
      const session = await scene.logIn(device);
      scene.stall(session);
      for (let count = random.between(2, 4); count > 0; count -= 1) {
        scene.broadcast(session, -1);
        await run.rest();
        send(true);
        await run.rest();
        scene.broadcast(session, 0);
        await run.rest();
      }
      run.say('the phone loses its connection');
      session.stream.cut('reset');
    }

    for (const random of run.steps(12)) {
      const session = phone;
      await random.weighted<() => unknown>([
        [2.5, () => sendSome(random)],
        [session === undefined ? 10 : 0, () => logIn(random.pick([0, 0, -1]))],
        [desk.session === undefined && run.has('desk') ? 3 : 0, () => scene.logIn(desk)],
        [session !== undefined && !isAsleep ? 6 : 0, () => fallAsleep(random, session as Session)],
        [isAsleep ? 1 : 0, () => wake(session as Session)],
        [session?.stream.state === 'open' ? 0.7 : 0, () => end(session as Session)],
        [isAsleep ? 3 : session === undefined ? 0.5 : 2, () => crash(random)],
        [session === undefined && stored.length > 0 && hasRoom() ? 2 : 0, crashWhileHeld],
        [session !== undefined && !isAsleep && hasRoom() ? 1 : 0, () => crashInChat(random, session as Session)],
        [session === undefined && management === 'none' && limit > 3 ? 2 : 0, () => losePages(random)],
        [session === undefined ? 0 : 0.7, stop],
      ])();
      await judge();
    }
    if (phone !== undefined && isAsleep) await wake(phone);
    await judge();
    await scene.end();
    const store = scene.store as unknown as Store;
    run.expect('notes are', await store.perform({ op: 'note.list', shard: 0 }), []);
  },
};
