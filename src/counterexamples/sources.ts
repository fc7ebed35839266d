/** Counterexamples for the inspector: what refutes a mutant or a negative control, looked for when somebody asks. In a
 *  thread of its own, one at a time and not for long, so that the server next to it has no part in it. Not here: the search
 *  itself (properties/checker/counterexample.ts). @module */
import { extname } from 'node:path';
import { Worker } from 'node:worker_threads';
import { catalogue } from '../../machines/catalogue.ts';
import survivors from '../../properties/mutants/survivors.json' with { type: 'json' };
import { TraceError } from '../core/traces/trace.ts';

/** What a thread is to look for. */
export type Wanted = { readonly mutant: string } | { readonly control: string };

/** What it has found: a trace as text, or why there is none. */
export type Found = { readonly text: string } | { readonly fault: string };

/** How a search may be bounded. */
export interface Bounds {
  readonly timeoutMs: number;
  /** Who asks while so many wait already is sent away. */
  readonly waiting: number;
}

type Source = (name: string) => Promise<string | undefined>;

/** Where the traces of mutants and of controls come from, by the name of each; undefined for a name that is none.
 *  @throws (rejects) TraceError, which says why a trace can't be had
 *  @example
 *  const text = await counterexamples().control('no-drain'); */
export function counterexamples({ timeoutMs, waiting }: Bounds = { timeoutMs: 10_000, waiting: 8 }): { readonly mutant: Source; readonly control: Source } {
  let last: Promise<unknown> = Promise.resolve();
  let asked = 0;
  const inTurn = async (wanted: Wanted): Promise<string> => {
    if (asked >= waiting) throw new TraceError('Too many searches are waiting already. Try again in a moment.');
    asked += 1;
    const mine = last.then(() => found(wanted, timeoutMs)).finally(() => (asked -= 1));
    last = mine.catch(() => {});
    return mine;
  };
  return {
    async mutant(name) {
      // The search for a known survivor would only run out of time.
      if (survivors.some((each) => each.name === name))
        throw new TraceError('There is no counterexample: the fate of this mutant is "survivor".');
      return (await isMutant(name)) ? inTurn({ mutant: name }) : undefined;
    },
    async control(name) {
      const { negativeControls } = await import('../../properties/checker/variants.ts');
      return negativeControls.some((each) => each.name === name) ? inTurn({ control: name }) : undefined;
    },
  };
}

async function isMutant(name: string): Promise<boolean> {
  const { mutantNamesOf } = await import('../../properties/mutants/operators.ts');
  return catalogue.some((entry) => name.startsWith(`${entry.name}: `) && mutantNamesOf(entry).includes(name));
}

function found(wanted: Wanted, timeoutMs: number): Promise<string> {
  const { promise, resolve, reject } = Promise.withResolvers<string>();
  const worker = new Worker(new URL(`./thread${extname(import.meta.url)}`, import.meta.url), { workerData: wanted, resourceLimits: { maxOldGenerationSizeMb: 512 } });
  // Nothing waits for a search when the server ends.
  worker.unref();
  const late = setTimeout(() => reject(new TraceError(`The search found no counterexample within ${timeoutMs / 1000} s.`)), timeoutMs).unref();
  worker.once('message', (message: Found) => ('text' in message ? resolve(message.text) : reject(new TraceError(message.fault))));
  worker.once('error', () => reject(new TraceError('The search failed.')));
  worker.once('exit', () => reject(new TraceError('The search ended without a result.')));
  return promise.finally(() => {
    clearTimeout(late);
    void worker.terminate();
  });
}
