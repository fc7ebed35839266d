/** A history as a person reads it: what was done, and what each client read. @module */
import type { Element } from 'ltx';
import type { Heard } from './client/stream.ts';
import { describeFailure } from './failures.ts';
import type { Act } from './generator/acts.ts';
import type { History } from './generator/history.ts';
import { plainProfile, plainSettings } from './generator/settings.ts';
import { independence } from './independence.ts';
import { play } from './play.ts';
import type { Violation } from './play.ts';
import { theorems } from './theorems/all.ts';
import type { World, Wrappers } from './world.ts';

export const MAX_COLUMNS = 120;
/** With the theorem before it and the commands behind it, a dialogue fits on a screen of 50 lines. */
export const MAX_LINES = 32;

export interface DialogueOptions extends Wrappers {
  /** Nothing is left out or cut off, and the failures are listed. */
  readonly isFull?: boolean;
}

interface Line {
  readonly text: string;
  /** Lines of a higher rank stay when there are too many. */
  readonly rank: number;
}

const ranks = { other: 0, login: 1, ofClient: 2, ofMessage: 3, act: 4 };

export const shortName = (jid: string): string => jid.replaceAll('@verona.test', '');

/** The entries of an object that differ from those of a plain one. */
function differences(of: object, plain: object): string[] {
  return Object.entries(plain).flatMap(([key, value]) => {
    const text = JSON.stringify(of[key as keyof typeof of] ?? value);
    return text === JSON.stringify(value) ? [] : `${key} ${text.replaceAll('"', '')}`;
  });
}

function wordsOf({ devices }: World, { do: kind, then, ...parameters }: Act, number: number): string {
  const nameOf = (index: unknown): string => {
    const device = devices[index as number];
    return shortName(device?.sessions.at(-1)?.name ?? device?.jid ?? '');
  };
  const { by, ...rest } = parameters as Record<string, unknown>;
  const details = Object.entries(rest).flatMap(([key, value]) => {
    if (value === false || (key === 'step' && value === 0)) return key === 'is' ? 'off' : [];
    return value === true ? key : `${key} ${key === 'to' && typeof value === 'number' ? nameOf(value) : String(value)}`;
  });
  const pause = typeof then === 'number' ? `; ${then} s pass` : then === 'rest' ? '' : '; the next at once';
  const actor = by === undefined ? '' : `${nameOf(by)}: `;
  return `m${number} ${actor}${kind}${details.length > 0 ? ` (${details.join(', ')})` : ''}${pause}`;
}

/** An element without its namespaces and the tedious children. */
export function sketchOf(element: Element): string {
  const xml = element
    .toString()
    .replace(/<(stanza-id|occupant-id|body)\b.*?(\/>|<\/\1>)| (xmlns|stamp|xml:lang)="[^"]*"/g, '');
  return shortName(xml).replaceAll('"', "'");
}

/** The same for the stanzas of one burst, and for others that differ in numbers only. */
function kindOf(heard: Heard): string {
  if (typeof heard === 'string') return heard;
  const burst = /^m\d+\./.exec(heard.attrs.id ?? '')?.[0];
  return burst ? `${burst} ${heard.attrs.type} ${heard.getChild('delay') ? 'late' : ''}` : sketchOf(heard).replace(/\d+/g, '');
}

/** Leaves out the lines of the lowest rank, the oldest first, and says how many. */
function fitted(lines: readonly Line[]): string[] {
  const surplus = lines.length > MAX_LINES ? lines.length - MAX_LINES + 1 : 0;
  const dropped = new Set(lines.toSorted((a, b) => a.rank - b.rank).slice(0, surplus));
  const kept = lines.flatMap((line) => (dropped.has(line) ? [] : line.text.slice(0, MAX_COLUMNS)));
  return surplus === 0 ? kept : [...kept, `  (${surplus} lines are left out; --full shows them)`];
}

/** Plays a history again, up to its violation. An act's number is the `id` of the message that it sends. */
export async function dialogueOf(history: History, violation: Violation, options: DialogueOptions = {}): Promise<string> {
  const { settings } = history;
  const words = new Set(violation.fault.split(/[\s,]+/));
  const lines: Line[] = [];
  const devices = new Set<unknown>();
  let failures: readonly string[] = [];
  /** T1.b is judged after the run, and nothing that follows the last login bears on it. */
  let isDone = false;
  let acts = 0;
  let repeated: { readonly key: string; count: number } | undefined;
  await play(history, {
    ...options,
    theorems: theorems.filter((theorem) => theorem === violation.theorem),
    watch: (world) => {
      const say = (rank: number, said: string, key = said): void => {
        const text = `${(world.loop.now / 1_000).toFixed(3).padStart(9)}  ${said}`;
        if (isDone) return;
        if (repeated?.key !== key) repeated = { key, count: 0 };
        else if (repeated.count > 1) lines.pop();
        lines.push({ rank, text: (repeated.count += 1) > 2 ? `${text} (the last of ${repeated.count})` : text });
      };
      const rankOf = (name: string, otherwise: number): number => (words.has(name) ? ranks.ofMessage : otherwise);
      return {
        act: (act) => say(ranks.act, wordsOf(world, act, (acts += 1))),
        loggedIn({ account, resuming }, session) {
          const device = world.devices.find(({ sessions }) => session !== undefined && sessions.includes(session));
          const profile = device && !devices.has(device) ? differences(device.profile, plainProfile) : [];
          devices.add(device);
          const verb = session === undefined ? 'fails to log in' : session === resuming ? 'resumes' : 'logs in';
          const name = session?.name ?? account;
          say(rankOf(name, ranks.login), `${shortName(name)} ${verb}${profile.length > 0 ? ` (${profile.join(', ')})` : ''}`);
        },
        closed: ({ name }) => say(rankOf(name, ranks.login), `    ${shortName(name)} → closing tag`),
        notified: ({ node, text }) =>
          say(rankOf(node, ranks.other), `    ${shortName(node)} is woken: ${text.slice(0, 16)}`, `${node} woken`),
        heard({ name }, heard) {
          const isElement = typeof heard !== 'string';
          if (isElement && (/^(a|r|enabled)$/.test(heard.name) || heard.attrs.type === 'result')) return;
          const text = isElement ? sketchOf(heard) : heard;
          const isNamed = isElement && words.has(heard.attrs.id ?? '');
          const rank = isNamed ? ranks.ofMessage : words.has(name) ? ranks.ofClient : ranks.other;
          say(rank, `    ${shortName(name)} ← ${text}`, isNamed ? text : `${name} ${kindOf(heard)}`);
        },
        rested(phase) {
          if (phase !== 'acts') say(ranks.act, `— ${phase}`);
          isDone ||= phase === 'last login' && violation.theorem === independence;
          failures = world.failures.all.map((failure) => `  failure: ${describeFailure(failure)}`);
        },
      };
    },
  });
  const head = `  ${differences(settings, plainSettings).join(', ') || 'one server with the defaults'}`;
  return [head, ...(options.isFull === true ? [...lines.map(({ text }) => text), ...failures] : fitted(lines))].join('\n');
}
