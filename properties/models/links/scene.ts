/** What the models of links share: a real server with two devices of Juliet, the connections of the other server, and
 *  the comparison with the model after each step. Not here: the steps (acts.ts). @module */
import type { Element } from 'ltx';
import type { ConnectFailure, StreamId } from '../../../src/core/input.ts';
import { Line } from '../../simulator/environment/line.ts';
import type { Peer, Server } from '../../simulator/environment/server.ts';
import type { Settings } from '../../simulator/generator/settings.ts';
import type { Random } from '../../random/world/random.ts';
import { SETTLED_MS } from '../cast.ts';
import type { ModelRun } from '../run.ts';
import { Stage } from '../stage.ts';
import { ExpectedLink } from './expected-link.ts';
import type { Offer, Turn } from './negotiation.ts';
import { Outbox, isMessage } from './outbox.ts';
import { OURS, THEIRS, Wire, summaryOf } from './wire.ts';

/** How far the time of an event may be from the model's: a step takes time, and the driver joins its timers. */
const SLACK_MS = 250;

export type Act = (scene: Scene, random: Random) => void | Promise<void>;
/** An act, and how often it is chosen; never for false. */
export type Choice = readonly [weight: number | false, act: Act];

export interface Script {
  readonly config: Settings['config'];
  readonly sizes?: Settings['sizes'];
  readonly steps: number;
  /** What the other server offers on a new connection. */
  readonly offerOf: (random: Random) => Offer;
  /** What can happen next. */
  readonly choicesOf: (link: ExpectedLink) => readonly Choice[];
}

/** Plays one history. */
export async function play(run: ModelRun, script: Script): Promise<void> {
  const scene = await new Scene(run, script).start();
  for (const random of run.steps(script.steps)) {
    const choices = script.choicesOf(scene.link).map(([weight, act]) => [Number(weight), act] as const);
    if (choices.every(([weight]) => weight === 0)) return;
    await random.weighted(choices)(scene, random);
    await scene.check();
  }
  if (scene.server.state !== 'running' || scene.server.core.census().peers > 0 || scene.link.state !== 'idle') return;
  if (scene.link.outbox.hasJoined || scene.link.outbox.hasDeferred || scene.link.outbox.kept.size > 0) return;
  // A message that a client has read has a timer while its receipt is in doubt.
  await run.rest(SETTLED_MS);
  const { core } = scene.server;
  // The clients send no presence, so each of their logins has a timer for its first half minute.
  const logins = core.standing().filter(({ states }) => 'login' in states);
  run.expect('timers without a link', core.census().timers, logins.length);
}

export class Scene extends Stage {
  readonly script: Script;
  server!: Server;
  link!: ExpectedLink;
  /** The server's last attempt to connect. */
  attempt: { readonly stream: StreamId; readonly settle: (failure?: ConnectFailure) => void } | undefined;
  /** What the other server offers on the connection that it has accepted last, and the turns that it has left. */
  offer: Offer | undefined;
  turns: Turn[] = [];
  /** The messages of the other server that are to wait behind an earlier stanza. */
  readonly queued: string[] = [];
  readonly #wires: Wire[] = [];
  readonly #fates: object[] = [];

  constructor(run: ModelRun, script: Script) {
    super(run);
    this.script = script;
  }

  override async start(): Promise<this> {
    const { config, sizes = {} } = this.script;
    const { world, site } = await super.start({ config, sizes });
    await this.logInAll([0], [1]);
    this.server = site.server;
    this.link = new ExpectedLink(new Outbox(world.config.s2s.queueLimit), world.loop);
    world.network.scripted.set(THEIRS, ({ stream, from }) => {
      return new Promise((settle) => (this.attempt = from === OURS ? { stream, settle } : undefined));
    });
    this.server.core.observe({
      onFate: ({ id, to, fate, condition, reason }) => {
        // The words for an operator have tests of their own, on real sockets (test/system/peers/causes.long.test.ts).
        const modelled = Object.fromEntries(Object.entries(reason ?? {}).filter(([key]) => key !== 'cause'));
        if (to.includes(THEIRS)) this.#fates.push({ id, fate, condition, reason: modelled });
      },
    });
    return this;
  }

  /** Makes a connection between the two servers; the other one's unless this one has asked for it. */
  connect(peer: Omit<Peer, 'kind'>): Wire {
    const line = new Line(this.world.loop, this.run.random, { latencyMs: 0, bufferBytes: 1 << 20 }, false);
    const wire = new Wire(line.acceptor);
    this.#wires.push(wire);
    this.server.accept(line.initiator, { kind: 'server', ...peer });
    return wire;
  }

  /** The other server says something, by default over the stream of the link. */
  say(xml: string, wire = this.link.stream?.wire): void {
    this.run.say(
      `rome${this.#wires.indexOf(wire as Wire) + 1}: ${xml.replaceAll(/ xmlns\S*="[^"]*"/g, '').slice(0, 99)}`,
    );
    wire?.say(xml);
  }

  /** Lets time pass until the server does something by itself, which must be between the two times. */
  async awaitEvent(earliest: number, latest = earliest): Promise<void> {
    const { loop } = this.world;
    await loop.pass(Math.max(0, earliest - SLACK_MS - loop.now));
    await this.check();
    const { state } = this.link;
    const isQuiet = (): boolean => this.#state === state && this.#wires.every(({ read }) => read.length === 0);
    while (isQuiet() && loop.now < latest + SLACK_MS) await loop.pass(50);
    this.run.say('time has passed');
  }

  /** Runs until nothing is under way, and compares all that can be seen with the model. */
  async check(): Promise<void> {
    const { run, world, link } = this;
    await world.loop.rest(2);
    run.check(Object.values(world.errors).flat()[0]);
    for (const [index, { read, due }] of this.#wires.entries()) {
      if (read.length > 0) run.say(`    rome${index + 1} ← ${read.join(', ')}`);
      if (read.length + due.length > 0)
        run.expect(`rome${index + 1} reads`, withKeysSorted(read.splice(0)), withKeysSorted(due.splice(0)));
    }
    run.expect('the link is', this.#state, link.state);
    if (link.hasStopped) return;
    const dueReads = link.outbox.dueReads.splice(0);
    for (const session of world.sessions) {
      const name = session.jid.replace(/.*\//, '');
      const isTheirs = (heard: Element | string): heard is Element => !(heard as Element).attrs?.from?.match(OURS);
      const read = run
        .take(session)
        .filter(isTheirs)
        .map((stanza) => `${name}: ${readingOf(stanza)}`);
      run.expect(
        `${name} reads`,
        withBouncesLast(read),
        withBouncesLast(dueReads.filter((line) => line.startsWith(name))),
      );
    }
    run.expect('the fates are', this.#fates.splice(0), link.outbox.dueFates.splice(0));
    this.#checkWhatIsKept();
  }

  get #state(): string {
    const state = [...this.server.core.places()].find(({ machine }) => machine === 'link')?.state ?? 'idle';
    return typeof state === 'string' ? state : Object.entries(state).flat().join('.');
  }

  #checkWhatIsKept(): void {
    const { run, link, server } = this;
    const { state, outbox } = link;
    const waitingAs =
      (wait: object) =>
      ({ id }: { id: string }) => ({ id, wait: { ...wait, domain: THEIRS } });
    const inQueue = waitingAs({ code: 'link', state });
    // The counts of an adopted stream end with its closing tag, and hand their stanzas back to the link.
    const isHandedBack = state === 'leaving' && link.stream?.isAdopted === true && link.stream.counts !== undefined;
    const isQueued = isHandedBack || (link.isOpening && !link.lost);
    const unacknowledged = isQueued ? inQueue : waitingAs({ code: 'server-acknowledgement' });
    const waiting = [...server.core.waitingMessages()].map(({ id, wait }): object => ({ id, wait }));
    run.expect('these messages wait', waiting, [
      ...outbox.unacknowledged.filter(isMessage).map(unacknowledged),
      ...outbox.waiting.filter(isMessage).map(inQueue),
      ...this.queued.map((id) => ({ id, wait: { code: 'sender-queue' } })),
    ]);
    const { links, peers } = server.core.census();
    const open = this.#wires.filter(({ isOpen }) => isOpen).length;
    const attempts = state === 'opening.connecting' || state === 'leaving' ? 1 : 0;
    run.expect('links and streams', [links, peers], [state === 'idle' ? 0 : 1, open + attempts]);
  }
}

/** Questions about keys have no order among themselves. */
function withKeysSorted(lines: readonly string[]): string[] {
  const questions = lines.filter((line) => line.startsWith('verify ')).sort();
  return lines.map((line) => (line.startsWith('verify ') ? (questions.shift() as string) : line));
}

/** The error for a message waits for the store, so other errors may overtake it. */
function withBouncesLast(lines: readonly string[]): string[] {
  const isBounce = (line: string): boolean => / message \S+ error /.test(line);
  return [...lines.filter((line) => !isBounce(line)), ...lines.filter(isBounce)];
}

function readingOf(heard: Element | string): string {
  if (typeof heard === 'string') return heard;
  const lang = heard.attrs.type === 'chat' ? heard.attrs['xml:lang'] : undefined;
  return lang === undefined ? summaryOf(heard) : `${summaryOf(heard)} in ${lang}`;
}
