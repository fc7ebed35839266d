/** Mutant schemata: a source with all its mutants compiled in, each behind a switch of the probe (probe.ts). Not here:
 *  which mutants there are (generate.ts, written.ts). @module */
import { PROBE } from './probe.ts';

/** Other text for one node of a file's syntax tree. */
export interface CodeMutant {
  /** Unique, and free of line numbers. */
  readonly name: string;
  /** From the root of the checkout. */
  readonly file: string;
  readonly line: number;
  /** The offsets of the node. */
  readonly start: number;
  readonly end: number;
  readonly text: string;
  /** A `value` is an expression without side effects. A `test` is one of which only the truth is used. */
  readonly form: 'statement' | 'expression' | 'value' | 'test';
}

function schemaOf(id: number, { form, text }: CodeMutant, original: string): string {
  if (form === 'statement') return `{ if (${PROBE}.isOn(${id})) { ${text} } else { ${original} } }`;
  if (form === 'expression') return `(${PROBE}.isOn(${id}) ? (${text}) : (${original}))`;
  const cast = form === 'test' ? '!!' : '';
  return `${PROBE}.choose(${id}, () => ${cast}(${original}), () => ${cast}(${text}))`;
}

/** The source of a file with its mutants in it. The probe knows each mutant by its index.
 *  @param mutants those of other files are skipped */
export function withSchemata(file: string, source: string, mutants: readonly CodeMutant[]): string {
  // Outer nodes come first. On one node a `test` is outermost, since it turns the value into a boolean.
  const queue = [...mutants.entries()]
    .filter(([, mutant]) => mutant.file === file)
    .sort(
      ([, a], [, b]) => a.start - b.start || b.end - a.end || Number(b.form === 'test') - Number(a.form === 'test'),
    );
  const textOf = (start: number, end: number): string => {
    const [next] = queue;
    if (next === undefined || next[1].start >= end) return source.slice(start, end);
    queue.shift();
    const [id, mutant] = next;
    const schema = schemaOf(id, mutant, textOf(mutant.start, mutant.end));
    return `${source.slice(start, mutant.start)} ${schema}${textOf(mutant.end, end)}`;
  };
  return textOf(0, source.length);
}
