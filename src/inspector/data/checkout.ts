/** What a page is told about a checkout that `waystate inspect` watches. Not here: the watching (src/cli/checkout).
 *  @module */

/** Why the sources don't load, or a type error in them. */
export interface LoadFault {
  /** `FILE:LINE` within the checkout, as far as the error tells. */
  readonly place?: string;
  readonly message: string;
}

/** The result of one guarantee, proof or test. A guarantee that fails without a trace could not be judged. */
export interface Verdict {
  readonly statement: string;
  readonly isHolding: boolean;
  /** What was owed and never came, or why the guarantee could not be judged. */
  readonly reason?: string;
  /** The id of the counterexample's trace, which is a run from the start. */
  readonly trace?: string;
  /** That run for a terminal. */
  readonly steps?: string;
}

/** The result of one proof, whose statement is the name of its theorem. Only a trace refutes it. */
export interface ProofVerdict extends Verdict {
  /** The edited machine, if it takes part in the failing step. */
  readonly machine?: string;
  /** The variables with which the proof fails. */
  readonly values?: string;
  readonly advice?: string;
  /** The id of the trace of the failing step, where no run is known. */
  readonly step?: string;
}

/** A run of the two guarantees. */
export interface CheckStatus {
  readonly seed: number;
  /** For each guarantee. */
  readonly histories: number;
  readonly isRunning: boolean;
  /** Those that are known so far. */
  readonly verdicts: readonly Verdict[];
  /** Why the run has ended without all verdicts. */
  readonly fault?: string;
}

/** The exploration of the machines and of the account, which ends at its first refutation. */
export interface ExplorationStatus {
  readonly isRunning: boolean;
  /** How many have been explored to their end. */
  readonly scopes: number;
  /** The refutation, if there is one. */
  readonly verdicts: readonly Verdict[];
  /** What breaks no statement, but may be a slip. */
  readonly hints: readonly string[];
  readonly fault?: string;
}

/** A run of the scenarios and of the tests of tags and wires. */
export interface TestStatus {
  readonly passed: number;
  /** Those that have failed. */
  readonly verdicts: readonly Verdict[];
}

/** What the compiler says of `machines/`. */
export interface TypeStatus {
  readonly errors: readonly LoadFault[];
}

/** A run of `npm run prove`. */
export interface ProofStatus {
  readonly verdicts: readonly ProofVerdict[];
}

/** Why a check has ended without a result. */
export interface Unchecked {
  readonly fault: string;
}

/** How far a check has come: in scopes, tests, theorems or histories. */
export interface Progress {
  readonly done: number;
  /** Absent while that is not known. */
  readonly all?: number;
}

/** The answer at `/checkout.json`. */
export interface CheckoutStatus {
  /** Counts the versions of the sources that have loaded. The page shows the last. */
  readonly revision: number;
  /** No check has begun, because nothing has been saved, and `/checkout.json?check` has not been asked for. */
  readonly isUnchecked: boolean;
  /** Of the sources as they are saved now; each is absent while these load. */
  readonly fault?: LoadFault;
  /** The machine that was saved last, unless another file of `machines/` was saved after it. */
  readonly edited?: { readonly name: string; readonly file: string };
  readonly exploration?: ExplorationStatus;
  readonly check?: CheckStatus;
  /** Of the checks that have begun. */
  readonly progress?: Readonly<Partial<Record<'exploration' | 'scenarios' | 'proofs' | 'guarantees', Progress>>>;
  /** The commands of the checks that a save doesn't start. */
  readonly omitted?: readonly string[];
  /** Each is absent until its check has ended. */
  readonly types?: TypeStatus | Unchecked;
  readonly tests?: TestStatus | Unchecked;
  readonly proofs?: ProofStatus | Unchecked;
}

/** The answer at `/source-index.json`. */
export interface SourceIndex {
  /** The checkout, as the path of a URL. */
  readonly folder?: string;
  readonly machines: Readonly<Record<string, MachineSource>>;
}

interface MachineSource {
  /** The first and the last, by the id of a state or a transition, and by `guard NAME`. */
  readonly lines: Readonly<Record<string, readonly [number, number]>>;
  /** The expression of each guard, as the proofs have it. */
  readonly guards: Readonly<Record<string, string>>;
}
