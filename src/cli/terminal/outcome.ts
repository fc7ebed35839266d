/** What a command of the command line came to: data, printed by output.ts. @module */

/** 0: done. 1: it could not be done, or a replay differs. 2: the command line, the configuration or the trace is wrong.
 *  3: a check has no verdict. */
export type ExitCode = 0 | 1 | 2 | 3;

/** The end of a command. */
export interface Outcome {
  readonly exitCode: ExitCode;
  /** For standard output. */
  readonly output?: string;
  /** For standard error, where it follows the program's name. */
  readonly complaint?: string;
}

/** The command did what it was asked to. */
export const done = (output?: string, complaint?: string): Outcome =>
  ({ exitCode: 0, ...(output && { output }), ...(complaint && { complaint }) });

/** The command was in order, but its work could not be done. */
export const failed = (complaint: string): Outcome => ({ exitCode: 1, complaint });

/** The command line itself is wrong. */
export const misused = (complaint: string): Outcome => ({ exitCode: 2, complaint });

/** A check could not run all that it was given, and has found no failure in the rest. */
export const notChecked = (why: string): Outcome => ({ exitCode: 3, complaint: `not checked. ${why}` });

/** What several parts of a command have come to: all that they say, and the worst exit code. */
export function joined(outcomes: readonly Outcome[], between = '\n'): Outcome {
  const output = outcomes.flatMap((each) => each.output ?? []).join(between);
  const complaint = outcomes.flatMap((each) => each.complaint ?? []).join('\n');
  return { ...done(output, complaint), exitCode: Math.max(0, ...outcomes.map(({ exitCode }) => exitCode)) as ExitCode };
}

export { counted } from '../../support/counted.ts';
