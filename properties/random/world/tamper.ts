/** How a core is made wrong: what it reads or does is tampered with. Not here: the wrong cores (wrong-*.ts, here and
 *  in checker/schedules). @module */
import type { Effect } from '../../../src/core/effect.ts';
import type { Input, StreamId } from '../../../src/core/input.ts';
import type { Core } from '../../../src/core/server.ts';
import { bareOf } from '../../../src/judges/presence.ts';
import { realCore } from './world.ts';
import type { CoreMaker } from './world.ts';

export type Send = Extract<Effect, { type: 'send' }>;

export const available = /^<presence(?![^>]* type=)/;
export const goodbye = /^<presence[^>]*type="unavailable"/;

export const attributeOf = (xml: string, name: string): string =>
  new RegExp(`^<[^>]* ${name}="([^"]*)"`).exec(xml)?.[1] ?? '';

/** What a wrong core knows beside the right one, the step at hand included. */
class Memory {
  at = 0;
  /** Full JIDs by their streams, while these are open. */
  readonly addresses = new Map<StreamId, string>();
  /** Whether the last broadcast presence of each client was available. */
  readonly isAvailable = new Map<StreamId, boolean>();
  /** What was published last, by owner and node. */
  readonly newest = new Map<string, string>();
  /** Where the step ends a stream: a goodbye for everybody who was ever told of its resource. */
  goodbyes: readonly Send[] = [];
  readonly #owed = new Map<string | undefined, Map<StreamId, Send>>();

  take(input: Input, effects: readonly Effect[], at: number): void {
    [this.at, this.goodbyes] = [at, []];
    for (const effect of effects) if (effect.type === 'send') this.#noteSent(effect);
    if (input.type === 'stream.ended' || input.type === 'stream.lost') {
      const gone = this.addresses.get(input.stream);
      this.goodbyes = [...(this.#owed.get(gone)?.values() ?? [])];
      this.#owed.delete(gone);
      this.addresses.delete(input.stream);
    }
    if (input.type !== 'stream.element') return;
    const { stream, element } = input;
    if (element.name === 'presence' && element.attrs.to === undefined)
      this.isAvailable.set(stream, element.attrs.type === undefined);
    const publish = element.getChild('pubsub')?.getChild('publish');
    const owner = bareOf(this.addresses.get(stream) ?? '');
    if (publish !== undefined) this.newest.set(`${owner} ${publish.attrs.node}`, String(publish.getChild('item')));
  }

  #noteSent({ stream, xml }: Send): void {
    const bound = /<jid>([^<]*)<\/jid>/.exec(xml)?.[1];
    if (bound !== undefined) this.addresses.set(stream, bound);
    if (!available.test(xml)) return;
    const [from, to] = [attributeOf(xml, 'from'), attributeOf(xml, 'to')];
    const owed: Send = { type: 'send', stream, xml: `<presence from="${from}" to="${to}" type="unavailable"/>` };
    this.#owed.getOrInsertComputed(from, () => new Map()).set(stream, owed);
  }
}

type Rule<Subject, Result> = (subject: Subject, input: Input, memory: Memory) => Result;

/** Changes what a core does in a step. */
export type Tamper = Rule<readonly Effect[], readonly Effect[]>;

/** The real core with another step function. `makeStep` is called for each core, so the function may keep state. */
export function stepping(makeStep: (core: Core) => Core['step']): CoreMaker {
  return (wanted) => {
    const core = realCore(wanted);
    // The recorder finds the accounts of a core by its identity.
    return Object.assign(core, { step: makeStep({ ...core }) });
  };
}

/** The real core with its effects tampered with. */
export const tampered = (makeTamper: () => Tamper): CoreMaker =>
  stepping((core) => {
    const [tamper, memory] = [makeTamper(), new Memory()];
    return (input, at) => {
      const effects = core.step(input, at);
      memory.take(input, effects, at);
      return tamper(effects, input, memory);
    };
  });

/** The real core that takes something else for what it is told, or nothing. */
export const reading = (change: (input: Input) => Input | undefined): CoreMaker =>
  stepping((core) => (input, at) => {
    const changed = change(input);
    return changed === undefined ? [] : core.step(changed, at);
  });

/** The real core with each of its effects replaced. */
export const replacing = (replace: Rule<Effect, readonly Effect[]>): CoreMaker =>
  tampered(() => (effects, input, memory) => effects.flatMap((effect) => replace(effect, input, memory)));

/** The real core without the effects that a rule drops. */
export const dropping = (isDropped: Rule<Effect, boolean>): CoreMaker =>
  replacing((effect, ...rest) => (isDropped(effect, ...rest) ? [] : [effect]));

/** The real core that sends other text for what matches. */
export const rewriting = (pattern: RegExp, rewrite: Rule<string, string>): CoreMaker =>
  replacing((effect, ...rest) => [isSend(effect, pattern) ? { ...effect, xml: rewrite(effect.xml, ...rest) } : effect]);

/** The real core with some effects ahead of the others of their step. */
export const puttingFirst = (isFirst: (effect: Effect, input: Input) => boolean): CoreMaker =>
  tampered(() => (effects, input) => effects.toSorted((a, b) => Number(isFirst(b, input)) - Number(isFirst(a, input))));

/** Whether something is sent that matches. */
export const isSend = (effect: Effect, pattern: RegExp): effect is Send =>
  effect.type === 'send' && pattern.test(effect.xml);

export const isOfClient = (stream: StreamId): boolean => /^s\d+$/.test(stream);

/** The real core that never sends what matches. */
export const without = (pattern: RegExp): CoreMaker => dropping((effect) => isSend(effect, pattern));

/** The real core that sends twice what matches. */
export const doubling = (pattern: RegExp): CoreMaker =>
  replacing((effect) => (isSend(effect, pattern) ? [effect, effect] : [effect]));
