/** The parts of a server that `checkServer` checks, what each needs of the adapter, and the report. @module */
import type { Theorem, Verdict } from '../../random/theorem.ts';
import {
  invisibility,
  onceWithoutPresence,
  plainExample,
  replacement,
  restarts,
  silentRoom,
  storedMessages,
  streamManagement,
} from './offered.ts';
import { checkedRoom, ownPresence, roomGoodbye } from './optional.ts';
import type { TestedServer } from './tested-server.ts';

/** A part of a server that is checked, or left unchecked, as a whole. Later releases may add parts.
 *  @public */
export type ServerPart =
  | 'messages and presence'
  | 'own presence'
  | 'a room'
  | 'stored messages'
  | 'invisibility'
  | 'a replaced resource'
  | 'stream management'
  | 'a silent room'
  | 'restarts'
  | (string & {});

/** What came of checking a whole server. It has passed in full if `failures` and `unchecked` are both empty.
 *  @public */
export interface ServerReport {
  /** One for each theorem that was played. */
  readonly verdicts: readonly Verdict[];
  /** The verdicts that have a failure. */
  readonly failures: readonly Verdict[];
  /** The parts that were not played, and those with a theorem that had nothing to judge. */
  readonly unchecked: readonly { readonly part: ServerPart; readonly reason: string }[];
  /** All of this for a terminal, with the story of each failure. */
  readonly text: string;
}

/** The theorems of each part, or why it can't be checked.
 *  @param basics the theorems that need nothing
 *  @param canHide whether the server has accepted a request to hide a client
 *  @throws TypeError for a room that is no bare JID; RangeError for a time that is negative or not finite */
export function partsOf(
  server: TestedServer,
  basics: readonly Theorem[],
  canHide: boolean,
): ReadonlyMap<ServerPart, readonly Theorem[] | string> {
  const { offlineWaitMs, resumptionMs, replacement: replaces = false, ...rooms } = server.offers ?? {};
  for (const [name, ms] of Object.entries({ offlineWaitMs, resumptionMs }))
    if (ms !== undefined && !(Number.isFinite(ms) && ms >= 0))
      throw new RangeError(`offers.${name} is ${ms}, and must be a number of milliseconds.`);
  const room = rooms.room === undefined ? undefined : checkedRoom(rooms.room);
  const lacks = (name: string): string => `the adapter has no ${name}`;
  const resumption = server.connectUnbound === undefined ? lacks('connectUnbound') : [streamManagement(replaces)];
  const stored = server.offers?.setsAside === true ? [storedMessages, onceWithoutPresence] : [storedMessages];
  return new Map<ServerPart, readonly Theorem[] | string>([
    ['messages and presence', basics.map((theorem) => ({ ...theorem, examples: [plainExample] }))],
    ['own presence', [ownPresence]],
    ['a room', room === undefined ? lacks('offers.room') : [roomGoodbye(room)]],
    ['stored messages', offlineWaitMs === undefined ? lacks('offers.offlineWaitMs') : stored],
    ['invisibility', canHide ? [invisibility(room)] : 'the server accepts neither XEP-0186 nor a privacy list'],
    ['a replaced resource', replaces ? [replacement(room)] : lacks('offers.replacement')],
    ['stream management', resumptionMs === undefined ? lacks('offers.resumptionMs') : resumption],
    [
      'a silent room',
      rooms.silentRoom === undefined ? lacks('offers.silentRoom') : [silentRoom(rooms.silentRoom, replaces)],
    ],
    ['restarts', server.restart === undefined ? lacks('restart') : [restarts(resumptionMs !== undefined)]],
  ]);
}

/** @param outcomes for each part its verdicts, or why it was not played */
export function reportOf(outcomes: ReadonlyMap<ServerPart, readonly Verdict[] | string>): ServerReport {
  const verdicts = [...outcomes.values()].flatMap((outcome) => (typeof outcome === 'string' ? [] : outcome));
  const isUnseen = ({ premises, failure }: Verdict): boolean => premises === 0 && failure === undefined;
  const unchecked = [...outcomes].flatMap(([part, outcome]) =>
    typeof outcome === 'string'
      ? { part, reason: outcome }
      : outcome.filter(isUnseen).map(({ theorem }) => ({
          part,
          reason: `"${theorem.name}" had nothing to judge. It needs this: ${theorem.premise}`,
        })),
  );
  const lines = verdicts
    .filter((verdict) => !isUnseen(verdict))
    .map(({ theorem: { name }, failure }) =>
      failure === undefined ? `holds      ${name}` : `FAILS      ${name}: ${failure.fault}\n${failure.story}`,
    );
  const text = [...lines, ...unchecked.map(({ part, reason }) => `unchecked  ${part}: ${reason}`)].join('\n');
  return { verdicts, failures: verdicts.filter(({ failure }) => failure !== undefined), unchecked, text };
}
