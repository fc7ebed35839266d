/** The whole server has nothing to compare a stanza host's callbacks with. So one history is played twice on that host:
 *  with prompt callbacks, and with some that are late, fail or hang. At rest everybody sees the same, or has been told
 *  of an error. @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import { noStoreRuleOf } from '../../../machines/stanzas/content.ts';
import { isAnswer } from '../../../machines/stanzas/errors.ts';
import { Random } from '../../../properties/random/world/random.ts';
import { bareOf } from '../../../src/account-host/stanzas/address.ts';
import { ending } from './compare.ts';
import type { Failure } from './compare.ts';
import { seats } from './history.ts';
import type { Act } from './history.ts';
import { Player, readers, textOf } from './player.ts';
import type { Tree } from './player.ts';
import { FAR, hostWorld } from './worlds.ts';
import type { Callbacks, ChangeCallbacks } from './worlds.ts';

export const faults = ['is late', 'throws', 'rejects', 'hangs'] as const;
export const callbackNames = ['hasUser', 'rosterOf', 'route', 'handle', 'admit', 'archive'] as const;

const isReturnable = (stanza: Element): boolean => !stanza.is('presence') && !isAnswer(stanza);

/** Longer than a stanza waits and than the pause before a repetition, together. */
const REST_MS = 75_000;

export interface Trial {
  /** Gets each fault that has occurred, with the name of its callback. */
  readonly occurred?: Set<string>;
  /** Makes the host with the faulty callbacks wrong. */
  readonly change?: ChangeCallbacks;
}

/** Who gets directed presence of this domain depends on who listens at that moment, and what a room's answer means on
 *  what it crosses. A silent line is given up by the time of the last write, and a feature holds from when it was
 *  handled. So a delay may rightly change these. */
function isTimeless(act: Act): boolean {
  if (!('xml' in act)) return act.do !== 'go silent';
  if (act.do === 'send' && (act.isFeature || act.xml.includes('urn:xmpp:carbons'))) return false;
  const { name, attrs } = parse(act.xml);
  if (name !== 'presence') return true;
  if (act.do === 'far') return attrs.type === 'probe' && attrs.to?.includes('/') === false;
  return attrs.to === undefined ? attrs.type !== 'probe' : attrs.to === `paris@${FAR}` || attrs.to.startsWith('room@');
}

function faulty(random: Random, isOn: () => boolean, { occurred }: Trial): ChangeCallbacks {
  const chosen = callbackNames.filter(() => random.chance(0.6));
  return (prompt, clock) => {
    const entries = chosen.map((name) => {
      const callback = (argument: unknown, source: unknown): unknown => {
        const call = (): unknown => (prompt[name] as (...all: unknown[]) => unknown)(argument, source);
        if (!isOn() || random.chance(0.6)) return call();
        const fault = random.pick(faults);
        occurred?.add(`${name} ${fault}`);
        // The host can't know what a link has lost, and can return only a message or a request.
        const isSent = name === 'route' && (!isReturnable(argument as Element) || random.chance(0.5));
        const answer = fault === 'is late' || isSent ? call() : undefined;
        if (fault === 'throws') throw new Error('on purpose');
        if (fault === 'rejects') return Promise.reject(new Error('on purpose'));
        const delayMs = random.pick([1, 20, 700, 4_000, 12_000]);
        return new Promise((done) => fault === 'hangs' || clock.setTimeout(() => done(answer), delayMs));
      };
      return [name, callback];
    });
    const onError = (error: unknown) =>
      /on purpose|A stanza has waited|for a returned message/.test((error as Error).message) || prompt.onError?.(error);
    return { ...prompt, ...Object.fromEntries(entries), onError } as Callbacks;
  };
}

/** Who is available to a reader, and for a client with what presence. A client sees nobody while it is unavailable. */
function viewOf(reader: string, read: readonly Tree[]): Map<string, string> {
  const view = new Map<string, string>();
  for (const tree of read) {
    const { from = '', to = '', type, id } = tree.attrs;
    const key = reader === 'far' ? `${from} at ${bareOf(to)}` : from;
    const isUnavailable = tree.name === 'presence' && from === reader && type === 'unavailable';
    // A client whose resumption has failed has no session, and what it has read before no longer holds.
    if (id === 'bind' || tree.name === 'failed' || isUnavailable) view.clear();
    if (tree.name !== 'presence') continue;
    if (type === undefined) view.set(key, reader === 'far' ? 'available' : textOf(tree));
    else if (type === 'unavailable') view.delete(key);
  }
  return view;
}

/** @returns the first presence that somebody sees differently, without an error for whoever has sent it */
function differenceOfViews(prompt: Player, late: Player): string | undefined {
  const isTold = (key: string): boolean => {
    const [from = '', to] = key.split(' at ');
    const read = late.read[seats.indexOf(from)] ?? [];
    return read.some(
      ({ name, attrs }) => name === 'presence' && attrs.type === 'error' && bareOf(attrs.from ?? '') === to,
    );
  };
  for (const [index, reader] of readers.entries()) {
    const [one, other] = [prompt, late].map(({ read }) => viewOf(reader, read[index]!));
    if (reader !== 'far' && !(prompt.isReading(index) && one!.has(reader))) continue;
    const key = [...one!.keys(), ...other!.keys()].find((each) => one!.get(each) !== other!.get(each) && !isTold(each));
    if (key !== undefined) return `${reader} sees ${key} as ${other!.get(key)}, and else as ${one!.get(key)}`;
  }
  return undefined;
}

const readersOf = ({ read }: Player, id: string | undefined, isError: boolean): string[] =>
  readers
    .filter((_, at) => read[at]!.some(({ attrs }) => attrs.id === id && (attrs.type === 'error') === isError))
    .map(bareOf);

/** @returns the first chat message that a user has in only one play, unless it has gone back */
function lostMessage(acts: readonly Act[], prompt: Player, late: Player): string | undefined {
  return acts
    .flatMap((act) => ('xml' in act ? parse(act.xml) : []))
    .filter((each) => each.is('message') && each.attrs.type === 'chat' && noStoreRuleOf(each) === undefined)
    .find(({ attrs: { id } }) => {
      const [one, other] = [prompt, late].map((player) => readersOf(player, id, false)[0]);
      return one !== other && (other !== undefined || readersOf(late, id, true).length === 0);
    })
    ?.toString();
}

/** @returns the first request of a client that is still there, and has an answer only with prompt callbacks */
function unansweredRequest(acts: readonly Act[], prompt: Player, late: Player): string | undefined {
  const lasts = (seat: number, from: number): boolean =>
    acts.slice(from).every((act) => act.do !== 'crash' && (act.do === 'send' || !('seat' in act) || act.seat !== seat));
  for (const [at, act] of acts.entries()) {
    if (act.do !== 'send' || !act.xml.startsWith('<iq') || !lasts(act.seat, at) || !prompt.isReading(act.seat))
      continue;
    const { id, to = '' } = parse(act.xml).attrs;
    const isAnswered = ({ read }: Player): boolean =>
      read[act.seat]!.some(({ attrs }) => attrs.id === id && ['result', 'error'].includes(attrs.type!));
    // A request for a session that waits to be resumed has its answer then, and a crash ends that wait.
    if (isAnswered(prompt) && !isAnswered(late) && !late.isAway(seats.indexOf(to.toLowerCase()))) return act.xml;
  }
  return undefined;
}

export async function firstLoss(drawn: readonly Act[], seed: number, trial: Trial = {}): Promise<Failure | undefined> {
  const numbered = (xml: string, at: number): string =>
    xml.replace(/^(<\w+)([^>]*?)( id="d\d+")?>/, `$1$2 id="d${at}">`);
  const acts = drawn.filter(isTimeless).map((act, at) => ('xml' in act ? { ...act, xml: numbered(act.xml, at) } : act));
  const [random, { change = (callbacks: Callbacks) => callbacks }] = [new Random(seed), trial];
  let isOn = true;
  const failing = faulty(random.fork(), () => isOn, trial);
  const admitting = (callbacks: Callbacks): Callbacks => ({ ...callbacks, admit: () => true });
  const prompt = new Player(hostWorld(admitting));
  const late = new Player(hostWorld((callbacks, clock) => change(failing(admitting(callbacks), clock), clock)));
  const both = (run: (player: Player) => Promise<void>) => Promise.all([run(prompt), run(late)]);
  async function rest(): Promise<void> {
    isOn = false;
    await both((player) => player.pass(REST_MS));
    isOn = true;
  }
  await both((player) => player.start());
  for (const act of acts) {
    // What waits for a callback is not safe yet.
    if (act.do === 'crash') await rest();
    const restMs = random.pick([0, 0, 500, 3_000, 15_000]);
    await both((player) => player.play(act, restMs));
  }
  await rest();
  // An error may wait for a resumption.
  isOn = false;
  for (const seat of seats.keys()) if (prompt.isAway(seat)) await both((player) => player.play({ do: 'resume', seat }));
  const failure = (kind: string, text: string | undefined) => text && { at: drawn.length, kind, text };
  const atRest =
    failure('presence', differenceOfViews(prompt, late)) || failure('request', unansweredRequest(acts, prompt, late));
  for (const act of ending) await both((player) => player.play(act));
  return atRest || failure('message', lostMessage(acts, prompt, late)) || undefined;
}
