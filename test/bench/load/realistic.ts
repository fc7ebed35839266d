/** A busy hour: everybody is connected with a phone and a desktop, chats, talks in a room, and now and then loses the
 *  network. Every server gets the same actions at the same times. The server must be fresh. @module */
import { setTimeout as sleep } from 'node:timers/promises';
import { Random } from '../../../properties/random/world/random.ts';
import { Deliveries } from './deliveries.ts';
import { Device } from './device.ts';
import { DEVICES, localparts, PEOPLE } from './job.ts';
import type { Job, Outcome } from './job.ts';
import { measureOf } from './measurement.ts';
import { atRest, residentKiB, startWatch } from './process.ts';
import { enter, roomsOf, unlock } from './room.ts';
import { inParallel } from './sessions.ts';

/** The mean seconds between two such actions of one person. */
const EVERY_SECONDS = { chat: 50, speak: 500, reconnect: 500 };
export type Action = keyof typeof EVERY_SECONDS;
export const ACTIONS = Object.keys(EVERY_SECONDS) as readonly Action[];
export const ROOM_SIZE = 10;
/** Each person writes to so many others. */
export const PARTNERS = 5;
const TYPING_MS = 500;
/** The measured time, in units of the job's seconds: at these rates a few seconds show too little. */
const LENGTH = 4;
const WARM_UP_MS = 5_000;
const LAST_DELIVERY_MS = 60_000;

interface Person {
  readonly phone: Device;
  readonly desktop: Device;
}

interface Room {
  readonly jid: string;
  readonly occupants: readonly Device[];
}

export async function realistic(job: Job): Promise<Outcome> {
  await sleep(2_000);
  await atRest(job.pid);
  const empty = residentKiB(job.pid);
  const deliveries = new Deliveries();
  const act = await populate(job, deliveries);
  const latencies = deliveries.measureAnew();
  const read = startWatch(job.pid);
  const actions = await act(LENGTH * job.seconds * 1000);
  const reading = read();
  const resident = residentKiB(job.pid);
  await delivered(deliveries);
  return {
    realistic: { ...measureOf(reading, actions, latencies), value: 100 * reading.serverBusy },
    'realistic, memory': { value: (resident - empty) / (DEVICES * (job.size ?? PEOPLE)) },
    'realistic, at first': { value: empty / 1024 },
    'realistic, median': { value: latencies.quantile(0.5) },
    'realistic, latency': { value: latencies.quantile(0.99) },
  };
}

/** Actions a second in the busy hour. */
export const paceOf = ({ size = PEOPLE }: Pick<Job, 'size'>): number =>
  Object.values(EVERY_SECONDS).reduce((sum, seconds) => sum + size / seconds, 0);

interface ActOptions {
  readonly kinds?: readonly Action[];
  /** Actions of all kinds a second; those of the busy hour unless given. */
  readonly pace?: number;
  /** Ends the actions early. */
  readonly isOver?: () => boolean;
}

/** Lets people act for some milliseconds, at random times, and tells how often they did. */
export type Act = (forMs: number, options?: ActOptions) => Promise<number>;

/** Logs everybody in, fills the rooms, and warms the server up. */
export async function populate(job: Job, deliveries: Deliveries): Promise<Act> {
  const people = await inParallel(50, localparts('user', 0, job.size ?? PEOPLE), async (localpart) => {
    const person = { phone: new Device(job, 'phone', deliveries), desktop: new Device(job, 'desktop', deliveries) };
    for (const device of [person.phone, person.desktop]) await device.login(localpart).then(() => device.listen());
    return person;
  });
  const act = actor(people, await fillRooms(job, people));
  await act(WARM_UP_MS);
  return act;
}

/** Waits until each message has reached all its devices. */
export async function delivered(deliveries: Deliveries): Promise<void> {
  await sleep(2 * TYPING_MS);
  for (const limit = performance.now() + LAST_DELIVERY_MS; deliveries.missing > 0; await sleep(100)) {
    if (performance.now() > limit) throw new Error(`${deliveries.missing} messages have not reached all devices`);
  }
}

/** Everybody enters one room, with the desktop. */
function fillRooms(job: Job, people: readonly Person[]): Promise<Room[]> {
  const groups = Map.groupBy(people, (_, index) => Math.floor(index / ROOM_SIZE));
  return inParallel(10, [...groups], async ([number, group]) => {
    // The same rooms in each run: they are persistent, and Waystate's default limit is 1,000.
    const jid = `team${number}@${roomsOf(job.domain)}`;
    const occupants = group.map(({ desktop }) => desktop);
    for (const [index, { client }] of occupants.entries()) {
      const entered = client.wait((xml) => /code=['"]110/.test(xml), `entry into ${jid}`);
      enter(client, jid, index);
      await entered;
      if (index === 0) await unlock(job, client, jid);
    }
    return { jid, occupants };
  });
}

function actor(people: readonly Person[], rooms: readonly Room[]): Act {
  const random = new Random(1);
  const at = (index: number): Person => people[index % people.length] as Person;
  const actions: Record<Action, (index: number) => void> = {
    chat(index) {
      const [from, to] = [at(index), at(index + 1 + random.below(Math.min(PARTNERS, people.length - 1)))];
      const isOnPhone = random.chance(0.5) && !from.phone.isBusy;
      const [writer, other] = isOnPhone ? [from.phone, from.desktop] : [from.desktop, from.phone];
      void writer.chat(to.desktop.client.bareJid, [other, to.phone, to.desktop], TYPING_MS);
    },
    speak(index) {
      const { jid, occupants } = rooms[Math.floor(index / ROOM_SIZE)] as Room;
      at(index).desktop.speak(jid, occupants);
    },
    reconnect(index) {
      if (at(index).phone.isSettled) void at(index).phone.reconnect();
    },
  };
  const usual = paceOf({ size: people.length });
  return async (forMs, { kinds = ACTIONS, pace = usual, isOver } = {}) => {
    const pauseMs = (kind: Action): number =>
      (-Math.log((1 + random.below(1e6)) / 1e6) * EVERY_SECONDS[kind] * 1000 * usual) / (people.length * pace);
    const plan: { readonly afterMs: number; readonly kind: Action }[] = [];
    for (const kind of kinds) {
      for (let afterMs = pauseMs(kind); afterMs < forMs; afterMs += pauseMs(kind)) plan.push({ afterMs, kind });
    }
    plan.sort((a, b) => a.afterMs - b.afterMs);
    const start = performance.now();
    for (const [done, { afterMs, kind }] of plan.entries()) {
      if (isOver?.() === true) return done;
      const restMs = start + afterMs - performance.now();
      if (restMs > 0) await sleep(restMs);
      actions[kind](random.below(people.length));
    }
    return plan.length;
  };
}
