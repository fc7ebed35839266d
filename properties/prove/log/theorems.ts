/** The theorems that are proved of an account's log, from the source of its rules. Spec: DESIGN D33. Not here: their
 *  formulas (claims.ts). @module */
import { assumed } from '../assumptions.ts';
import type { Assumption } from '../assumptions.ts';
import { evaluate } from '../evaluate.ts';
import { prove } from '../induction.ts';
import type { Proved } from '../induction.ts';
import type { Solver } from '../solver.ts';
import { assumptionsOf, reachesResource } from '../theorems.ts';
import type { ProvedTheorem } from '../theorems.ts';
import { UnprovableError } from '../unprovable.ts';
import { advanceMany, advanceOne, append, choose, settle, takeEarlier } from './claims.ts';
import type { Claim } from './claims.ts';
import { AnyLog, SESSIONS } from './state.ts';
import type { LogSource } from './state.ts';

export interface LogTheorem {
  readonly name: string;
  readonly statement: string;
  /** By the functions that they run. */
  readonly claims: Readonly<Record<string, (log: AnyLog) => Claim>>;
  /** A theorem without which this one is not proved. */
  readonly restsOn?: ProvedTheorem;
  readonly assumes: readonly Assumption[];
}

export const logTheorems: readonly LogTheorem[] = [
  {
    name: 'T1.e',
    statement:
      'After the waits, an eligible session may take each open message that no addressee has reserved, whatever '
      + `presence any of up to ${SESSIONS.length} sessions has sent. This needs an eligible session whose privacy list `
      + 'admits the message, and no client that fetches (XEP-0013).',
    claims: {
      bestOf: choose,
      'settle with a new choice': (log) => settle(log, true),
      'settle without one': (log) => settle(log, false),
    },
    // That theorem says which sessions are eligible.
    restsOn: reachesResource,
    assumes: [...assumptionsOf(reachesResource), assumed.timers, assumed.source, assumed.settled, assumed.hidden],
  },
  {
    name: 'T3.open',
    statement:
      'No step of the ledger loses an open message. It stays open until a client receives it, its text is lost, or it '
      + 'is returned. A client without presence only sets it aside, and a receipt that is taken back opens it again.',
    claims: { 'Needs.advance': advanceOne, 'Needs.advanceAll': advanceMany, 'Needs.append': append },
    assumes: [assumed.source, assumed.messages],
  },
  {
    name: 'T4.earlier',
    statement:
      'A session that may take a message may take each earlier open one of the same sender, address and kind, unless '
      + 'a session reserves only the earlier one, its privacy list tells them apart, or a client fetches (XEP-0013).',
    claims: { mayTake: takeEarlier },
    assumes: [assumed.source, assumed.settled, assumed.hidden],
  },
];

/** What does not hold, and the values for which it doesn't. */
export interface LogFailure {
  readonly words: string;
  readonly values?: string;
}

/** Tries to prove a theorem of the log.
 *  @param done called with each conclusion that holds
 *  @returns undefined if the theorem is proved
 *  @throws UnprovableError when the source has something that the proofs can't follow */
export async function proveOfLog(
  ask: Solver,
  { name, claims, restsOn }: LogTheorem,
  server: LogSource & Proved,
  done?: (words: string) => void,
): Promise<LogFailure | undefined> {
  if (restsOn !== undefined && (await prove(ask, restsOn, server)).failing !== undefined)
    return { words: `${restsOn.name}, on which it rests` };
  for (const [subject, claimOf] of Object.entries(claims)) {
    const log = new AnyLog(server);
    const [{ run }, { premise, conclusions }] = [log, claimOf(log)];
    const all = { 'the proof can follow each path': run.not(run.failure), ...conclusions };
    if ((await ask(run.question(premise))) === undefined)
      throw new UnprovableError(`The premises of ${name} exclude every state.`);
    for (const [words, conclusion] of Object.entries(all)) {
      const values = await ask(run.question(run.and(premise, run.not(conclusion))));
      if (values !== undefined) return { words: `${subject}: ${words}`, values: valuesText(log, values) };
      if (words in conclusions) done?.(`${subject}: ${words}`);
    }
  }
  return undefined;
}

/** The flags that are set, and the numbers that are not 0. */
function valuesText({ run }: AnyLog, values: Readonly<Record<string, string>>): string {
  const told = [...run.variables.keys()].flatMap((name) => {
    const value = evaluate(values[name] ?? 'false');
    return value === false || value === 0 ? [] : value === true ? name : `${name} = ${value}`;
  });
  return told.sort().join(', ');
}
