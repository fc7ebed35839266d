/** Plays one script in two worlds, and compares what clients and push services read. The first world is one core that
 *  never stops. Where the second is interrupted, the clients concerned only lose their connections in the first.
 *  Not here: the acts (script.ts), the interruptions (moved.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Device } from '../../simulator/client/device.ts';
import type { Session } from '../../simulator/client/session.ts';
import { shortName } from '../../simulator/dialogue.ts';
import type { Judge } from '../../simulator/judge.ts';
import { deviceOf } from '../../simulator/perform/cast.ts';
import type { World } from '../../simulator/world.ts';
import type { Random } from '../../random/world/random.ts';
import type { ModelRun } from '../run.ts';
import { Stage } from '../stage.ts';
import { CAST, LATECOMER, NURSE, ROMEO, actsAround, actsOf, perform, profilesOf, wordsOf } from './script.ts';
import type { Act } from './script.ts';
import { interests } from './extra-acts.ts';
import type { SingleNode } from './single-node.ts';
import { Summaries } from './summary.ts';

/** Each step begins at a multiple of this, so that both worlds have the same time. */
const STEP_MS = 10_000;
const ACT_MS = 100;
/** How long after an interruption clients come back. */
const RETURN_MS = 4_000;

export interface Interruption {
  readonly words: string;
  /** Whether the clients of an account lose their connections. */
  concerns(account: string): boolean;
  /** The sessions lose their connections in one step, so none is offered what another has not read. */
  readonly isAtomic?: boolean;
  /** Is over within `RETURN_MS`. */
  happen(world: World): void | Promise<void>;
}

/** The second world. */
export interface Twin {
  /** Without a node it is one core, too. */
  readonly node?: SingleNode;
  interruptionOf(random: Random): Interruption;
}

interface Step {
  readonly acts: readonly Act[];
  readonly interruption?: Interruption;
}

/** By reader, what it has read in one step. */
type Readings = Record<string, string[]>;

export async function compareTwins(run: ModelRun, twin: Twin): Promise<void> {
  const { random } = run;
  const profiles = profilesOf(random);
  const config = {
    'resumption.acrossRestarts': true,
    // No session expires at a moment at which a client acts. A woken device has its time anew after an interruption.
    'resumption.seconds': profiles.some(({ push }) => push) ? 600 : random.pick([27, 47]),
    'limits.silenceMs': 600_000,
    'limits.answerMs': 600_000,
  };
  const contacts = random.pick(['both', 'both', 'none'] as const);
  const settings = { seed: random.next(), config, contacts, profiles };
  const steps = stepsOf(run, twin);
  // With pages of one message, two stored messages keep later ones waiting.
  const pageSize = random.pick([1, 1, 1, 2, Infinity]);
  const isRoomStored = random.chance(0.6);
  const start = async (node?: SingleNode): Promise<World> => {
    const stage = await new Stage(run).start(settings, { node, pageSize });
    run.say(isRoomStored ? 'the room is stored' : 'there is no room yet');
    if (isRoomStored) await stage.addRoom();
    return stage.world;
  };
  const expected: Readings[] = [];
  await play(run, await start(), steps, false, (readings) => expected.push(readings));
  await play(run, await start(twin.node), steps, true, (readings) => {
    const model = expected.shift() ?? {};
    for (const reader of Object.keys({ ...model, ...readings })) {
      const [actual = [], due = []] = [readings[reader], model[reader]];
      const same = actual.findIndex((each, index) => each !== due[index]);
      const from = same < 0 ? actual.length : same;
      run.expect(`${reader} reads`, actual.slice(from), due.slice(from));
    }
  });
}

/** Everybody logs in; acts and interruptions; and an end that brings to light whatever the server has kept. */
function stepsOf(run: ModelRun, twin: Twin): readonly Step[] {
  const all = (actOf: (by: number) => Act): Act[] => CAST.map(actOf);
  const entries = all((by) => ({ do: 'join', by, room: 0, nick: 'own' })).filter(() => run.random.chance(0.5));
  const steps: Step[] = [{ acts: [...all((by) => ({ do: 'login', by })), ...entries] }];
  const waits = Array.from({ length: run.random.pick([0, 0, 4]) }, (): Act[] => []);
  for (const random of run.steps(13)) {
    if (run.stepCount % 4 !== 0) steps.push({ acts: actsOf(random) });
    else {
      const { before, after } = actsAround(random);
      steps.push({ acts: before, interruption: twin.interruptionOf(random) }, { acts: after });
    }
  }
  const returns = all((by) => ({ do: 'read', by, speed: 'full' }));
  const shows = all((by) => ({ do: 'presence', by, priority: 0, content: 'plain' }));
  const visit: Act[] = [
    { do: 'presence', by: LATECOMER, priority: 0, content: 'plain' },
    { do: 'close', by: LATECOMER, how: 'tag' },
  ];
  const removal: Act[] = run.random.chance(0.3) ? [{ do: 'remove', by: ROMEO, who: 'operator' }] : [];
  const ends = all((by) => ({ do: 'close', by, how: 'tag' }));
  return [...steps, ...[...waits, returns, visit, shows, removal, ends].map((acts) => ({ acts }))];
}

async function play(
  run: ModelRun,
  world: World,
  steps: readonly Step[],
  isInterrupted: boolean,
  onStep: (readings: Readings) => void,
): Promise<void> {
  const { loop } = world;
  const summaries = new Summaries(world, STEP_MS);
  const woken: string[] = [];
  let interruptedAt = 0;
  world.hasDefaultRooms = true;
  world.judges = [
    ...world.judges,
    promptAcknowledgements(world),
    interests,
    { notified: ({ sender, text }) => void woken.push(`${sender} ${text}`) },
  ];
  world.connectPushServices();
  await loop.pass(STEP_MS - loop.now);
  for (const [number, { acts, interruption }] of steps.entries()) {
    const end = loop.now + STEP_MS;
    for (const [index, act] of acts.entries()) {
      run.say(wordsOf(world, act));
      await perform(world, act, `m${number}.${index}`);
      await loop.pass(ACT_MS);
    }
    if (interruption !== undefined) await interrupt(run, world, interruption, isInterrupted);
    await loop.pass(end - loop.now);
    // A push service loses its connection, too, and with it what is due for the messages so far.
    if (interruption !== undefined) interruptedAt = number;
    const isLater = (notification: string): boolean => Number(/ m(\d+)\./.exec(notification)?.[1]) > interruptedAt;
    const readings: Readings = { 'the push service': woken.splice(0).filter(isLater) };
    for (const session of world.sessions) readings[shortName(session.name)] = summaries.of(session, run.take(session));
    onStep(readings);
  }
  await run.rest();
  const { streams, resources, farewells, directed, held } = world.sites[0]?.server.core.census() ?? {};
  const notes = await world.sites[0]?.disk.direct.perform({ op: 'note.shards' } as never);
  const stored = await Promise.all(world.accounts.map((account) => isStoredFor(world, account)));
  onStep({ 'the operator': [JSON.stringify({ streams, resources, farewells, directed, held, notes, stored })] });
}

async function isStoredFor({ sites: [site] }: World, account: string): Promise<boolean> {
  const page = await site?.disk.direct.perform({ op: 'offline.read', account: account as BareJid, maxBytes: 1 });
  return page?.messages.length !== 0;
}

/** Clients acknowledge unasked. What waits for that is then over before the next act, and races with none. They
 *  wait for a pause, since a count that crosses the server's request would bring a ping in one world only. */
function promptAcknowledgements({ loop }: World): Judge {
  const due = new Set<Session>();
  let heardAt = -1;
  const acknowledge = (): void => {
    for (const { stream, counts } of due) if (counts?.isEnabled === true) stream.send(counts.ackXml);
    due.clear();
  };
  return {
    heard(session) {
      const { now } = loop;
      if (now > heardAt || due.size === 0) loop.io(5, () => heardAt === now && acknowledge());
      heardAt = now;
      due.add(session);
    },
  };
}

async function interrupt(run: ModelRun, world: World, step: Interruption, isReal: boolean): Promise<void> {
  const { loop } = world;
  const returnAt = loop.now + RETURN_MS;
  const nurse = deviceOf(world, NURSE);
  const isConcerned = ({ account, session }: Device): boolean => session !== undefined && step.concerns(account);
  const devices = world.devices.filter(isConcerned);
  // A core ends its streams oldest first, and offers what one has not read to those that are still connected.
  const sessions = devices
    .flatMap(({ session }) => session ?? [])
    .sort((a, b) => a.stream.openedAt - b.stream.openedAt);
  run.say(isReal ? step.words : `the connections end as if ${step.words}`);
  if (isReal) await step.happen(world);
  else for (const { stream } of step.isAtomic === true ? readersFirst(sessions) : sessions) stream.cut('reset');
  await loop.pass(returnAt - loop.now);
  for (const session of sessions) {
    const isResumable = session.account !== nurse.account;
    if (isReal)
      run.expect(`the error for ${session.name}`, session.stream.error, isResumable ? undefined : 'system-shutdown');
    if (!isResumable) run.take(session);
    session.stream.cut('reset');
  }
  // A client that has closed its stream may miss the last answers, and with them the roster's version.
  for (const session of world.sessions.filter(({ stream }) => stream.closedAt !== undefined)) {
    run.take(session);
    session.view.version = undefined;
  }
  world.connectPushServices();
  for (const device of devices) {
    await loop.pass(ACT_MS);
    device.logIn(true);
  }
}

/** A client that reads leaves nothing unacknowledged, and at most one client of an account has stopped reading. */
function readersFirst(sessions: readonly Session[]): Session[] {
  const isDeaf = ({ stream }: Session): number => Number(stream.deafSince !== undefined);
  return sessions.toSorted((a, b) => isDeaf(a) - isDeaf(b));
}
