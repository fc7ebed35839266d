/** The solver Z3, in WebAssembly: a question in SMT-LIB (https://smt-lib.org) and its answer. Not here: what is asked
 *  (induction.ts). @module */

/** Asks whether there are values for which formulas hold.
 *  @param question declarations and assertions
 *  @returns the values by variable; undefined when there are none
 *  @throws Error when the solver doesn't know */
export type Solver = (question: string) => Promise<Readonly<Record<string, string>> | undefined>;

/** There is no solver: the package is one for development, and a production install leaves it out. */
export class NoSolverError extends Error {
  override readonly name = 'NoSolverError';
}

/** Starts the solver; that takes less than a second. It has a thread of its own, which doesn't keep a process alive.
 *  @param load where it comes from
 *  @throws NoSolverError when z3-solver isn't installed
 *  @example
 *  const ask = await startSolver();
 *  await ask('(declare-const rooms Int) (assert (> rooms (+ rooms 1)))'); // undefined: there is no such number */
export async function startSolver(load = (): Promise<unknown> => import('z3-solver')): Promise<Solver> {
  const z3 = (await load().catch((error: unknown) => {
    throw (error as { code?: string }).code === 'ERR_MODULE_NOT_FOUND'
      ? new NoSolverError('z3-solver is not installed: it is a development dependency. Run npm ci in the repository.')
      : error;
  })) as typeof import('z3-solver');
  const { Z3 } = await z3.init();
  return async (question) => {
    // One context for each question, so that none knows the names of another.
    const config = Z3.mk_config();
    const context = Z3.mk_context(config);
    Z3.del_config(config);
    const solver = Z3.mk_simple_solver(context);
    Z3.solver_inc_ref(context, solver);
    try {
      Z3.solver_from_string(context, solver, question);
      // Z3 would go on without the assertions that it can't read.
      const code = Z3.get_error_code(context);
      if (code !== z3.Z3_error_code.Z3_OK)
        throw new Error(`the solver can't read a formula: ${Z3.get_error_msg(context, code)}`);
      const answer = await Z3.solver_check(context, solver);
      if (answer === z3.Z3_lbool.Z3_L_UNDEF)
        throw new Error(`the solver doesn't know: ${Z3.solver_get_reason_unknown(context, solver)}`);
      return answer === z3.Z3_lbool.Z3_L_FALSE
        ? undefined
        : valuesIn(Z3.model_to_string(context, Z3.solver_get_model(context, solver)));
    } finally {
      Z3.solver_dec_ref(context, solver);
      Z3.del_context(context);
    }
  };
}

/** A solver that is asked each question once. Up to its fault, the proof for a mutant has the questions of the proofs
 *  before it. */
export function remembering(solver: Solver): Solver {
  const answers = new Map<string, ReturnType<Solver>>();
  return (question) => {
    return answers.getOrInsertComputed(question, () => solver(question));
  };
}

/** The model as Z3 writes it: a variable, an arrow and its value on each line. */
function valuesIn(model: string): Readonly<Record<string, string>> {
  return Object.fromEntries(
    model.split('\n').flatMap((line) => {
      const [name, value] = line.split(' -> ');
      return name === undefined || value === undefined ? [] : [[name, value]];
    }),
  );
}
