/** A history as a person reads it: what was done, and what each client read. @module */
import type { Element } from 'ltx';
import type { Act } from './generator/acts.ts';
import type { History } from './generator/history.ts';
import { plainProfile, plainSettings } from './generator/settings.ts';
import { independence } from './independence.ts';
import { play } from './play.ts';
import type { Failure } from './play.ts';
import { theorems } from './theorems/all.ts';
import type { World, Wrappers } from './world.ts';

const MAX_LINE = 150;

const shortName = (jid: string): string => jid.replaceAll('@verona.test', '');

/** The entries of an object that differ from those of a plain one. */
function differences(of: object, plain: object): string[] {
  return Object.entries(plain).flatMap(([key, value]) => {
    const text = JSON.stringify(of[key as keyof typeof of]);
    return text === JSON.stringify(value) ? [] : `${key} ${text.replaceAll('"', '')}`;
  });
}

function wordsOf({ devices }: World, { do: kind, then, ...parameters }: Act): string {
  const nameOf = (device: unknown): string => shortName(devices[device as number]?.jid ?? '');
  const { by, ...rest } = parameters as Record<string, unknown>;
  const details = Object.entries(rest).map(([key, value]) => {
    return `${key} ${key === 'to' && typeof value === 'number' ? nameOf(value) : String(value)}`;
  });
  const pause = typeof then === 'number' ? `; ${then} s pass` : then === 'rest' ? '' : '; the next follows at once';
  return `${by === undefined ? '' : `${nameOf(by)}: `}${kind}${details.length > 0 ? ` (${details.join(', ')})` : ''}${pause}`;
}

/** An element without its namespaces and the tedious children. */
function sketchOf(element: Element): string {
  const xml = element
    .toString()
    .replace(/<(stanza-id|occupant-id|body)\b.*?(\/>|<\/\1>)| (xmlns|stamp|xml:lang)="[^"]*"/g, '');
  return shortName(xml).replaceAll('"', "'");
}

/** Plays a history again, up to its failure. */
export async function dialogueOf(history: History, failure: Failure, wrappers: Wrappers = {}): Promise<string> {
  const { settings } = history;
  const lines: string[] = [];
  const devices = new Set<string>();
  /** T1.b is judged after the run, and nothing that follows the last login bears on it. */
  let isDone = false;
  let repeated: { readonly key: string; count: number } | undefined;
  await play(history, {
    ...wrappers,
    theorems: theorems.filter((theorem) => theorem === failure.theorem),
    watch: (world) => {
      const say = (text: string, key = text): void => {
        const line = `${(world.loop.now / 1_000).toFixed(3).padStart(9)}  ${text}`.slice(0, MAX_LINE);
        if (repeated?.key !== key) repeated = { key, count: 0 };
        else if (repeated.count > 1) lines.pop();
        lines.push((repeated.count += 1) > 2 ? `${line} (the last of ${repeated.count})` : line);
      };
      return {
        act: (act) => say(wordsOf(world, act)),
        loggedIn({ account, resuming }, session) {
          const device = world.devices.find(({ sessions }) => session !== undefined && sessions.includes(session));
          const profile = device && !devices.has(device.jid) ? differences(device.profile, plainProfile) : [];
          devices.add(device?.jid ?? '');
          const verb = session === undefined ? 'fails to log in' : session === resuming ? 'resumes' : 'logs in';
          say(`${shortName(session?.jid ?? account)} ${verb}${profile.length > 0 ? ` (${profile.join(', ')})` : ''}`);
        },
        heard({ jid }, heard) {
          const isRoutine =
            typeof heard !== 'string' && (/^(a|r|enabled)$/.test(heard.name) || heard.attrs.type === 'result');
          const text = typeof heard === 'string' ? heard : sketchOf(heard);
          if (!isRoutine && !isDone) say(`    ${shortName(jid)} ← ${text}`, `${jid} ${text.replace(/\d+/g, '')}`);
        },
        rested(phase) {
          if (phase !== 'acts' && !isDone) say(`— ${phase}`);
          isDone ||= phase === 'last login' && failure.theorem === independence;
        },
      };
    },
  });
  return [`  ${differences(settings, plainSettings).join(', ') || 'one server with the defaults'}`, ...lines].join(
    '\n',
  );
}
