/** Messages are set aside while several clients get them at different times: some have stopped reading, or have lost
 *  their connection. Spec: decision 0022. Not here: limits, expiry and privacy lists (offline.ts). @module */
import type { Device } from '../../simulator/client/device.ts';
import type { Session } from '../../simulator/client/session.ts';
import type { Random } from '../../world/random.ts';
import { JULIET } from '../cast.ts';
import type { Model } from '../model.ts';
import { Scene } from './scene.ts';

const isAwake = ({ stream }: Session): boolean => stream.state === 'open' && stream.deafSince === undefined;

export const setAside: Model = {
  number: 'T3',
  name: 'a client without presence takes no message away',
  statement:
    'However late each client acknowledges, a message stays in the store until an available client has had it, and no '
    + 'longer. No session reads it twice.',
  spec: ['DESIGN D10', 'DESIGN D19', 'XEP-0198 §4'],
  histories: 70,
  async play(run) {
    const hasArchive = run.random.chance(0.6);
    const settings = {
      config: { 'archive.accounts': hasArchive },
      sizes: run.sizes('clientWindow'),
      bufferBytes: 4_096,
    };
    const scene = await new Scene(run).start(settings, { pageSize: run.random.pick([1, 2, Infinity]) });
    /** The script doesn't acknowledge, and its socket can't take a whole message. Only its stanza id keeps a message
     *  that the socket gives back from coming twice. */
    const hasFullSocket = hasArchive && run.random.chance(0.6);
    const devices = [
      scene.device(`${JULIET}/script`, { management: hasFullSocket ? 'none' : run.random.pick(['none', 'acks']) }),
      scene.device(`${JULIET}/phone`, { management: 'resumption' }),
      scene.device(`${JULIET}/desk`, { management: run.random.pick(['none', 'acks', 'resumption']) }),
    ] as const;
    const [script] = devices;
    const sessions = new Map<Device, Session>();
    const sent: string[] = [];
    const reads = new Map<Session, string[]>();
    /** By full JID: the messages that it has read, and how many had been sent when it was last available. */
    const names = new Map(devices.map(({ jid }) => [jid, { read: new Set<string>(), sentWhenAvailable: 0 }]));
    /** The messages that a session has had while it was available and reading. */
    const delivered = new Set<string>();
    /** Those that were written to the script's full socket. They count as had, and can come back at any time. */
    const stuck = new Set<string>();
    /** What a full JID must get, unless an available client takes it first. */
    const owed = new Map<string, readonly string[]>();

    async function storedIds(): Promise<string[]> {
      return [...new Set((await scene.stored()).map((each) => each.replace(' aside', '')))];
    }

    async function judge(): Promise<void> {
      await run.rest();
      for (const session of sessions.values()) {
        const read = [...(reads.get(session) ?? []), ...scene.readIds(session)];
        run.expect(`${session.name} has read`, read, [...new Set(read)]);
        reads.set(session, read);
        const name = names.get(session.jid) ?? { read: new Set(), sentWhenAvailable: 0 };
        for (const id of read) name.read.add(id);
        for (const id of session.counts === undefined && !isAwake(session) ? sent : []) {
          stuck.add(id);
          name.read.add(id);
        }
        if (session.priority === undefined) continue;
        owed.clear();
        name.sentWhenAvailable = sent.length;
        for (const id of isAwake(session) ? read : []) delivered.add(id);
      }
      if (![...sessions.values()].every(isAwake)) return;
      for (const [jid, ids] of owed) {
        const missing = ids.filter((id) => !names.get(jid)?.read.has(id));
        run.expect(`${jid} has not read`, missing, []);
      }
      const stored = await storedIds();
      // Only a message that a socket gives back needs a second copy.
      const copies = (await scene.stored()).filter((each) => !stuck.has(each.replace(' aside', '')));
      run.expect('the store has', copies, [...new Set(copies)]);
      // A client that comes back under its name is taken to have what it had.
      const mayBeGone = (id: string, index: number): boolean =>
        [...names.values()].some(({ read, sentWhenAvailable }) => read.has(id) && index < sentWhenAvailable);
      const kept = sent.filter((id, index) => {
        return mayBeGone(id, index) ? stored.includes(id) && (stuck.has(id) || !delivered.has(id)) : true;
      });
      run.expect('stored are', stored.toSorted(), kept.toSorted());
      if ([...sessions.values()].some(({ priority }) => priority === 0))
        run.expect('stored beside an available client are', stored, []);
    }

    async function send(): Promise<void> {
      // A client that has been available and is not reading takes those of that time once it acknowledges them.
      const paused = [...sessions.values()].filter((session) => !isAwake(session));
      const taken = sent.slice(0, Math.max(0, ...paused.map(({ jid }) => names.get(jid)?.sentWhenAvailable ?? 0)));
      const stored = (await storedIds()).filter((each) => !taken.includes(each));
      const id = scene.post(JULIET, { content: hasFullSocket ? 'long' : 'text' });
      sent.push(id);
      for (const { jid } of sessions.values()) {
        // A name goes on behind the last that it has had. A new one is owed only what nobody has had (DESIGN D19).
        const last = stored.findLastIndex((each) => names.get(jid)?.read.has(each) === true && !stuck.has(each));
        const isOwed = (each: string, index: number): boolean =>
          (last >= 0 && index > last)
          || (paused.length === 0 && ![...names.values()].some(({ read }) => read.has(each)));
        owed.set(jid, [...stored.filter(isOwed), id]);
      }
    }

    async function logIn(random: Random, device: Device): Promise<void> {
      const session = await scene.logIn(device);
      sessions.set(device, session);
      if (random.chance(sessions.size > 1 ? 0.4 : 0.1)) scene.broadcast(session, 0);
      else if (canPause(device, session) && random.chance(0.6)) pause(device, session, random.chance(0.5));
    }

    const canPause = (device: Device, session: Session): boolean =>
      isAwake(session) && (session.counts !== undefined || (device === script && hasFullSocket));

    async function wake(device: Device, session: Session): Promise<void> {
      if (session.stream.state === 'open') scene.readOn(session);
      else await scene.logIn(device);
    }

    function pause({ profile }: Device, { name, stream }: Session, isCut: boolean): void {
      const isDetached = isCut && profile.management === 'resumption';
      run.say(`${name} ${isDetached ? 'loses its connection' : 'stops reading'}`);
      if (isDetached) stream.cut('reset');
      else stream.readAt(0);
    }

    /** What it has not acknowledged has not arrived. */
    async function end(device: Device, session: Session): Promise<void> {
      sessions.delete(device);
      owed.delete(session.jid);
      await scene.leave(session);
      session.stream.cut('reset');
    }

    for (let count = run.random.below(4); count > 0; count -= 1) await send();
    await judge();
    for (const random of run.steps(16)) {
      const device = random.pick(devices);
      const session = sessions.get(device);
      if (sessions.size > 0 && random.chance(0.35)) await send();
      else if (session === undefined) await logIn(random, device);
      else {
        const isOpen = session.stream.state === 'open';
        await random.weighted<() => unknown>([
          [isAwake(session) ? 0 : 3, () => wake(device, session)],
          [canPause(device, session) ? 4 : 0, () => pause(device, session, random.chance(0.5))],
          [isOpen ? 3 : 0, () => scene.broadcast(session, session.priority === undefined ? 0 : undefined)],
          [isOpen ? 2 : 0, () => end(device, session)],
        ])();
      }
      await judge();
    }
    for (const [device, session] of sessions) if (!isAwake(session)) await wake(device, session);
    await judge();
    for (const session of sessions.values()) {
      scene.broadcast(session, 0);
      await judge();
    }
    await scene.end();
  },
};
