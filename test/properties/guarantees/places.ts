/** The places outside the statecharts that consult presence, close a route, or handle a goodbye or a message, and which
 *  of them V8 has seen run. They are found by the words that such code must use. @module */
import { globSync, readFileSync } from 'node:fs';
import type { Profiler } from 'node:inspector';
import { pathToFileURL } from 'node:url';

const FILES = [
  'machines/{which,whether}.ts',
  'machines/{account,inbox,sessions}/**/*.ts',
  'src/account-host/**/*.ts',
  'src/core/**/*.ts',
  'src/cluster/node/*.ts',
  'src/runtime/{bosh,connection,driver}/*.ts',
  'src/stores/{memory,sqlite}/*.ts',
];

/** These only describe a server. */
const ELSEWHERE = /^src\/core\/(traces|watching)\//;

const either = (...patterns: RegExp[]): RegExp => new RegExp(patterns.map(({ source }) => source).join('|'), 'g');

export const OF_MESSAGES = 'passes on, stores, holds or drops a message';

const words = {
  'consults presence': either(
    /\b(isAvailable|wasAvailable|hasOptedOut|hearsPresence)\b/,
    /\.priority\b|\.presence\.hasTag/,
  ),
  'ends a route': either(
    /'(route\.(abandoned|displaced)|resource\.replaced|session\.(abandoned|replacing))'/,
    /'stream\.(lost|ended|failed|broken)'|\b(dismiss|expel)\(/,
  ),
  'handles a goodbye': /'(room\.left|answer\.\w+|speakForRooms?|closeRoute)'|\b(owingRooms|isDraining)\b/g,
  [OF_MESSAGES]: either(
    /\b(deliver(Message|ToLog|Written)|enterLog|forwardMessage|(write|send)Message)\(|accept\((kernel|stanza)/,
    /op: '(offline\.(append|share)|archive\.append|inbox\.save)'|'message\.accepted'/,
    /'(offline\.(append|share)|archive\.append|inbox\.save)': \(/,
    /\b(append|keep|store)\((host|account|user|memory|inbox)|\b(append\.run|store\.append)\(/,
    /\b(addCopy|removeCopy|noteUnsaved|returnToSender|releaseOutput|requestOutput)\(/,
    /\b(waiting|queue)\.(push|add)\((outbound|parcel)/,
    /\b(settle|bounce\w*|refuse(Unknown|Unstored|Removed))\((kernel|host|this\.#kernel)|: 'drop'/,
  ),
};

/** Imports, comments and types, which never run. */
const NO_CODE = /^\s*(import |\/\/|\/?\*|(\| \{ )?readonly |(export )?type )|\): void;$|Extract</;

export interface Place {
  readonly kind: string;
  readonly file: string;
  readonly line: string;
  readonly hasRun: boolean;
}

/** @param scripts V8's block coverage of a process that has run the sources */
export function placesIn(scripts: readonly Profiler.ScriptCoverage[]): Place[] {
  const files = globSync(FILES).filter((file) => !ELSEWHERE.test(file));
  return files.toSorted().flatMap((file) => {
    const source = readFileSync(file, 'utf8');
    const script = scripts.find(({ url }) => url === pathToFileURL(file).href);
    const ranges = (script?.functions ?? []).flatMap((each) => each.ranges);
    const hasRun = (at: number): boolean => {
      const around = ranges.filter(({ startOffset, endOffset }) => startOffset <= at && at < endOffset);
      const [innermost] = around.toSorted((a, b) => a.endOffset - a.startOffset - (b.endOffset - b.startOffset));
      return innermost !== undefined && innermost.count > 0;
    };
    const lineAt = (at: number): string =>
      source.slice(source.lastIndexOf('\n', at) + 1, source.indexOf('\n', at)).trim();
    return Object.entries(words)
      .flatMap(([kind, pattern]) => [...source.matchAll(pattern)].map(({ index }) => ({ kind, index })))
      .map(({ kind, index }) => ({ kind, file, line: lineAt(index), hasRun: hasRun(index) }))
      .filter(({ line }) => !NO_CODE.test(line));
  });
}
