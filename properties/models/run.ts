/** One history of a model: its chance, its world, its dialogue and its verdict. @module */
import { isDeepStrictEqual } from 'node:util';
import { crc32 } from 'node:zlib';
import { defaultSizes } from '../../src/core/config/sizes.ts';
import type { Sizes } from '../../src/core/config/sizes.ts';
import { NS } from '../../src/core/xml/namespaces.ts';
import { LATE_MS, bounds } from '../simulator/bounds.ts';
import type { Session } from '../simulator/client/session.ts';
import type { Heard } from '../simulator/client/stream.ts';
import { shortName, sketchOf } from '../simulator/dialogue.ts';
import { plainSettings } from '../simulator/generator/settings.ts';
import type { Settings } from '../simulator/generator/settings.ts';
import { World } from '../simulator/world.ts';
import type { Wrappers } from '../simulator/world.ts';
import { Random } from '../random/world/random.ts';

/** How often a variation is drawn. Most corner cases need several fixtures at once, so it is the exception. */
const VARIATION_RATE = 0.2;

/** Ends a history at the first difference from its model. */
export class Mismatch extends Error {}

export interface RunOptions extends Wrappers {
  /** The numbers of the steps that are left out, to reduce a history. */
  readonly dropped?: ReadonlySet<number>;
  /** Takes the place of the drawn variations, so that a pinned history stays the same when a model gets new ones. */
  readonly variations?: Readonly<Record<string, unknown>>;
  /** Told of each check that holds. */
  readonly onJudged?: () => void;
  /** Told each line of the dialogue. */
  readonly onLine?: (line: string) => void;
}

export class ModelRun {
  /** For what stays the same throughout the history. A step has a source of its own. */
  readonly random: Random;
  /** How many steps have begun, the dropped ones included. */
  stepCount = 0;
  /** By name, what `vary` has drawn in place of the usual value. */
  readonly variations: Record<string, unknown> = {};
  readonly #seed: number;
  readonly #options: RunOptions;
  readonly #worlds: World[] = [];
  readonly #unread = new Map<Session, Heard[]>();
  /** The ids of the messages that were read long after the time in their stamp, and not from the store. */
  readonly #late = new Set<string | undefined>();

  constructor(seed: number, options: RunOptions = {}) {
    this.random = new Random(seed);
    this.#seed = seed;
    this.#options = options;
  }

  /** Draws a size or a fixture for the whole history. The value depends on the seed and the name alone, so asking again
   *  gives the same, and no other draw changes. */
  vary<T>(name: string, usual: T, ...others: readonly T[]): T {
    const { variations } = this.#options;
    const random = new Random(crc32(`${name} ${this.#seed}`));
    const drawn = random.chance(VARIATION_RATE) ? random.pick(others) : usual;
    const value = variations === undefined ? drawn : ((variations[name] ?? usual) as T);
    if (value !== usual) this.variations[name] = value;
    return value;
  }

  /** Draws these sizes of the core's batches and pages, for `Settings.sizes`. */
  sizes<Name extends keyof Sizes>(...names: readonly Name[]): Pick<Sizes, Name> {
    return Object.fromEntries(names.map((name) => [name, this.vary(name, defaultSizes[name], 1, 2, 3)])) as Sizes;
  }

  /** Draws whether a fixture exists at all. */
  has(fixture: string): boolean {
    return this.vary(fixture, true, false);
  }

  /** Draws whether other steps and failures come between a request and its answer. */
  get interrupts(): boolean {
    return this.vary('interruptions', false, true);
  }

  /** Starts the servers, with their accounts and nobody logged in. Settings that are not given are the plain ones.
   *  A model that compares two runs may start another world; the run then speaks of that one. */
  async start(settings: Partial<Settings> = {}, wrappers: Wrappers = {}): Promise<World> {
    const all = { ...plainSettings, profiles: [], seed: this.random.next(), ...settings };
    const world = new World(all, combined(this.#options, wrappers));
    this.#worlds.push(world);
    world.judges = [{ heard: (session, heard) => this.#hear(session, heard) }];
    const shown = { ...settings, profiles: undefined, sizes: undefined, seed: undefined };
    this.say(JSON.stringify(shown).replaceAll('"', '').slice(1, -1) || 'one server with the defaults');
    await world.populate();
    await this.rest();
    return world;
  }

  /** The world that was started last. */
  get world(): World {
    return this.#worlds.at(-1) as World;
  }

  /** One source of chance for each step, so that a step does the same when others are dropped. */
  *steps(count: number): Generator<Random> {
    for (const random of Array.from({ length: count }, () => this.random.fork())) {
      this.stepCount += 1;
      if (this.#options.dropped?.has(this.stepCount) !== true) yield random;
    }
  }

  /** Adds a line to the dialogue: what somebody does. */
  say(words: string): void {
    const seconds = (this.#worlds.at(-1)?.loop.now ?? 0) / 1_000;
    this.#options.onLine?.(`${seconds.toFixed(3).padStart(9)}  ${shortName(words)}`);
  }

  /** Runs until nothing is under way. An error in a server's log or from its monitors is a mismatch.
   *  @param afterMs time that passes first */
  async rest(afterMs = 0): Promise<void> {
    const { loop, sites, errors } = this.#worlds.at(-1) as World;
    if (afterMs > 0) await loop.pass(afterMs);
    do await loop.rest(bounds.restMs.value);
    while (sites.some(({ server }) => server.state !== 'running'));
    const [error] = Object.values(errors).flat();
    if (error !== undefined) throw new Mismatch(error);
  }

  /** What a session has read since this was last asked. */
  take(session: Session): Heard[] {
    const heard = this.#unread.get(session) ?? [];
    this.#unread.delete(session);
    return heard;
  }

  /** @param fault what is wrong; false or undefined where nothing is
   *  @throws Mismatch */
  check(fault: string | false | undefined): void {
    if (typeof fault === 'string') throw new Mismatch(fault);
    this.#options.onJudged?.();
  }

  /** @throws Mismatch unless the two are deeply equal */
  expect<T>(subject: string, actual: T, expected: T): void {
    const isSame = isDeepStrictEqual(actual, expected);
    this.check(!isSame && `${subject}: ${JSON.stringify(actual)}; the model has ${JSON.stringify(expected)}`);
  }

  /** Compares the labels of what a session has read, for a model that doesn't follow the time. A message that the model
   *  has as live may be `delayed` if it has really waited long enough for a stamp.
   *  @throws Mismatch */
  expectReads(subject: string, labels: readonly string[], expected: readonly string[]): void {
    const isLate = (label: string, index: number): boolean =>
      label.replace(' delayed', '') === expected[index] && this.#late.has(label.split(' ')[0]);
    const asLive = labels.map((label, index) => (isLate(label, index) ? expected[index] : label));
    this.expect(subject, asLive, [...expected]);
  }

  async end(): Promise<void> {
    for (const world of this.#worlds) await world.end();
  }

  #hasWaited({ account }: Session, stanza: Exclude<Heard, string>): boolean {
    const delay = stanza.getChild('delay', NS.delay);
    if (delay?.getText() !== '') return false;
    const now = (this.#worlds.at(-1) as World).clockOf(account.replace(/.*@/, ''));
    return now - Date.parse(delay.attrs['stamp'] ?? '') >= LATE_MS;
  }

  #hear(session: Session, heard: Heard): void {
    const unread = this.#unread.getOrInsert(session, []);
    unread.push(heard);
    if (typeof heard !== 'string' && this.#hasWaited(session, heard)) this.#late.add(heard.attrs.id);
    if (this.#options.onLine === undefined || (typeof heard !== 'string' && /^[ar]$/.test(heard.name))) return;
    this.say(`    ${session.name} ← ${typeof heard === 'string' ? heard : sketchOf(heard)}`);
  }
}

/** The wrappers of a model go around those of the run. */
function combined(inner: Wrappers, outer: Wrappers): Wrappers {
  const { wrapCore = (core) => core, wrapStore = (store) => store } = inner;
  return {
    ...inner,
    ...outer,
    wrapCore: (core, ...rest) => (outer.wrapCore ?? ((each) => each))(wrapCore(core, ...rest), ...rest),
    wrapStore: (store) => (outer.wrapStore ?? ((each) => each))(wrapStore(store)),
  };
}
