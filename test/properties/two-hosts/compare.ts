/** Plays one history on both hosts, and compares what each client and the other domain have read after each act.
 *  @module */
import { parse } from 'ltx';
import { excused, excusedStanzas, known } from './differences.ts';
import { seats } from './history.ts';
import type { Act } from './history.ts';
import { Player, readers, textOf } from './player.ts';
import type { Tree } from './player.ts';
import { coreWorld, hostWorld } from './worlds.ts';
import type { World } from './worlds.ts';

export const allowances = { ...excused, ...known };

export interface Failure {
  /** The index of the act after which it shows. */
  readonly at: number;
  /** The same for failures of one kind. */
  readonly kind: string;
  readonly text: string;
}

/** What is left to happen at the end comes out when all log out and in again. */
export const ending: readonly Act[] = [
  ...seats.map((_, seat) => ({ do: 'close', seat }) as const),
  { do: 'pass', ms: 10_000 },
  ...seats.map((_, seat) => ({ do: 'log in', seat, acks: 'none', presence: true }) as const),
];

/** One sender's messages keep their order, and so do its other stanzas (RFC 6120 §10.1). A room is one sender. The
 *  error that a server makes for a request has no place among them. */
function orderOf({ name, attrs: { from, to, type }, line }: Tree): string {
  const sender = from?.startsWith('room@') ? 'room' : from;
  return `${line} ${sender} ${line === 0 && to} ${name === 'message'} ${name === 'iq' && type === 'error'}`;
}

/** @param leftOut the allowance that is not made */
function comparable(trees: readonly Tree[], host: 'core' | 'host', player: Player, leftOut?: string): string[] {
  const made = Object.entries(allowances).filter(([name]) => name !== leftOut);
  return trees
    .flatMap((tree, at) => {
      const around = { host, player, earlier: trees.slice(0, at), later: trees.slice(at + 1) };
      return made.reduce<Tree | undefined>((rest, [, allow]) => rest && allow(rest, around), tree) ?? [];
    })
    .sort((one, other) => orderOf(one).localeCompare(orderOf(other)))
    .map(textOf);
}

const shapeOf = (text: string): string =>
  [/^<(\w+)/, /^<[^>]* type=(error|unavailable|probe|result|unsubscribed)/, /<error[^>]*><([\w-]+)/]
    .flatMap((pattern) => pattern.exec(text)?.[1] ?? [])
    .join(':');

export interface Comparison {
  /** Gets the names of the allowances without which the history would have failed. */
  readonly needed?: Set<string>;
  /** The excused stanzas that are played nevertheless. */
  readonly leftOut?: string;
  readonly host?: World;
}

export async function firstDifference(drawn: readonly Act[], given: Comparison = {}): Promise<Failure | undefined> {
  const { needed } = given;
  const [core, host] = [new Player(coreWorld()), new Player(given.host ?? hostWorld())];
  await Promise.all([core.start(), host.start()]);
  for (const [at, act] of [...drawn, ...ending].entries()) {
    const stanza = 'xml' in act ? parse(act.xml) : undefined;
    const sender = act.do === 'send' ? seats[act.seat] : stanza?.attrs.from;
    const excuse = stanza && Object.keys(excusedStanzas).find((name) => excusedStanzas[name]!(stanza, core, sender));
    if (excuse !== undefined && excuse !== given.leftOut) continue;
    await Promise.all([core.play(act), host.play(act)]);
    for (const [index, reader] of readers.entries()) {
      const [ofCore, ofHost] = [core.read[index]!.splice(0), host.read[index]!.splice(0)];
      if (ofCore.length + ofHost.length === 0) continue;
      const both = (leftOut?: string) => [
        comparable(ofCore, 'core', core, leftOut),
        comparable(ofHost, 'host', host, leftOut),
      ];
      const differ = ([one, other]: string[][]): boolean => one!.join('\n') !== other!.join('\n');
      const [one = [], other = []] = both();
      if (differ([one, other])) {
        const [a, b] = [one.filter((each) => !other.includes(each)), other.filter((each) => !one.includes(each))];
        const shapes = [a, b].map((texts) => [...new Set(texts.map(shapeOf))].sort().join());
        const [shownA, shownB] = a.length + b.length > 0 ? [a, b] : [one, other];
        const text = `${reader} reads\n  of the whole server: ${shownA.join(' ')}\n  of the host: ${shownB.join(' ')}`;
        return { at, kind: `${act.do}, ${reader === 'far' ? 'far' : 'client'}: ${shapes.join(' / ')}`, text };
      }
      for (const name of needed ? Object.keys(allowances) : [])
        if (!needed?.has(name) && differ(both(name))) needed?.add(name);
    }
  }
  return undefined;
}
