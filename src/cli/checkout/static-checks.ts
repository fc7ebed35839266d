/** The checks of a checkout that run no server: the types of `machines/`, the exploration, and the proofs. @module */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { LoadFault, ProofStatus, ProofVerdict, TypeStatus, Unchecked } from '../../inspector/data/checkout.ts';
import { root } from '../../server/processes/built.ts';
import type { Explored } from './exploration.ts';
import type { Job } from './job.ts';

/** A row of `npm run prove -- --json`. */
interface Proof extends Pick<ProofVerdict, 'machine' | 'values' | 'advice'> {
  readonly name: string;
  readonly proved: boolean;
  readonly refuted?: boolean;
  readonly failure?: string;
  /** The path of a file. */
  readonly trace?: string;
}

/** @throws (rejects) Error if the compiler doesn't run */
export async function checkTypes(job: Job): Promise<TypeStatus> {
  const project = {
    extends: join(root, 'tsconfig.json'),
    compilerOptions: { rootDir: root, typeRoots: [join(root, 'node_modules/@types')] },
    include: [join(root, 'machines')],
  };
  writeFileSync(join(job.folder, 'tsconfig.json'), JSON.stringify(project));
  const { code, stdout } = await job.run('node_modules/typescript-native/bin/tsc', ['-p', job.folder]);
  const errors = [...stdout.matchAll(/^(\S.*?)\((\d+),\d+\): error TS\d+: (.*(?:\r?\n .*)*)/gm)].map(
    // The compiler explains from the outermost type inwards, so its last line names the mistake.
    ([, file, line, text = '']): LoadFault => ({ place: `${file}:${line}`, message: text.replace(/^[^]*\n */, '') }),
  );
  if (code !== 0 && errors.length === 0) throw new Error(`tsc has ended with code ${code}. Try npm run types.`);
  return { errors };
}

/** Explores the joined machines and the account. */
export async function exploreSystems(job: Job): Promise<Explored | Unchecked> {
  let result: Explored | Unchecked | undefined;
  const onMessage = (message: unknown): void => void (result = message as typeof result);
  const { code } = await job.run('src/cli/checkout/explore-systems.ts', [], { onMessage });
  return result ?? { fault: `It has ended with code ${code}. Try npm run explore.` };
}

/** @param traces gets the trace of each failed proof, by the name of its theorem
 *  @throws (rejects) Error if the proofs don't run */
export async function checkProofs(job: Job, traces: Map<string, string>): Promise<ProofStatus> {
  const file = join(job.folder, 'proofs.json');
  const { code, stderr } = await job.run('properties/commands/prove.ts', ['--json', file, '--traces', job.folder]);
  if (!existsSync(file)) throw new Error(stderr.trim() || `They have ended with code ${code}. Try npm run prove.`);
  const proofs = JSON.parse(readFileSync(file, 'utf8')) as readonly Proof[];
  for (const { name, trace } of proofs) if (trace !== undefined) traces.set(name, readFileSync(trace, 'utf8'));
  const verdicts = proofs.map(({ name, proved, refuted, failure, trace, machine, values, advice }) => ({
    statement: name,
    isHolding: proved,
    ...(failure !== undefined && { reason: failure }),
    ...(trace !== undefined && { [refuted === true ? 'trace' : 'step']: `guarantee:${name}` }),
    ...(machine !== undefined && { machine }),
    ...(values !== undefined && { values }),
    ...(advice !== undefined && { advice }),
  }));
  return { verdicts };
}
