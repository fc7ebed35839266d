/** The thread that loads the machines as they are saved now, and then answers for them. Each save gets a new one,
 *  because Node can't forget a module. Not here: who asks (revision.ts). @module */
import { createRequire, enableCompileCache } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parentPort } from 'node:worker_threads';
import type { CheckoutStatus, LoadFault } from '../../inspector/data/checkout.ts';
import type { MachineModel } from '../../machine-formats/model.ts';
import { parseSource } from '../../machine-formats/source/parse.ts';
import { filesIn, root } from '../../server/processes/built.ts';
import { isSource } from './changes.ts';
import { faultOf } from './load-fault.ts';

/** What the page needs at once. */
export interface Loaded {
  /** By path. */
  readonly files: ReadonlyMap<string, { readonly type: string; readonly body: Uint8Array }>;
  readonly models: ReadonlyMap<string, MachineModel>;
  readonly edited: CheckoutStatus['edited'];
}

/** What takes longer is made when it is asked for. */
export type Question =
  | { readonly for: 'machines' | 'exploration' | 'shared page' }
  | { readonly for: 'matrix' | 'example'; readonly name: string };

export type Reply = { readonly id: number } & ({ readonly value: unknown } | { readonly fault: LoadFault });

// Only the files that have changed are stripped of their types again.
enableCompileCache(join(root, 'node_modules/.cache/waystate/compiled'));
// The frame of a machine's file lies below those of XState.
Error.stackTraceLimit = 100;

const importOf = (file: string): Promise<unknown> => import(pathToFileURL(join(root, file)).href);

async function load(): Promise<Loaded> {
  // A file that no diagram needs must load too.
  for (const file of filesIn(['machines'])) if (isSource(file) && file.endsWith('.ts')) await importOf(file);
  (await import('../../machine-formats/source/derived.ts')).checkMachines();
  const { models } = await import('../../inspector/data/drawn.ts');
  const { pageFiles } = await import('../../inspector/http/files.ts');
  const { SOURCE_INDEX, sourceIndex } = await import('../../inspector/http/source-index.ts');
  const index = { type: 'application/json', body: Buffer.from(await sourceIndex(root)) };
  const files = new Map(pageFiles({ live: 'none', isWatched: true })).set(SOURCE_INDEX, index);
  return { files, models, edited: await edited() };
}

const edited = async (): Promise<Loaded['edited']> =>
  (await import('../../../properties/commands/edited.ts')).editedMachine(root);

async function exploration(): Promise<unknown> {
  return (await import('./exploration.ts')).exploreStage('machines', (await edited())?.name);
}

async function matrix(machine: string): Promise<string | undefined> {
  const { catalogue } = await import('../../../machines/catalogue.ts');
  const { matrixOf } = await import('../../inspector/data/matrix.ts');
  const entry = catalogue.find(({ name }) => name === machine);
  return entry && JSON.stringify(matrixOf(entry));
}

async function example(name: string): Promise<string | undefined> {
  type Examples = { readonly exampleMakers: ReadonlyMap<string, () => Promise<string>> };
  return ((await importOf('docs/tools/examples.ts')) as Examples).exampleMakers.get(name)?.();
}

async function answerTo(question: Question): Promise<unknown> {
  if (question.for === 'exploration') return exploration();
  if (question.for === 'matrix') return matrix(question.name);
  if (question.for === 'example') return example(question.name);
  return question.for === 'machines' ? load() : (await import('../../inspector/http/bundle.ts')).bundleWithout();
}

const reply = (message: Reply): void => parentPort?.postMessage(message);

parentPort?.on('message', ({ id, ...question }: Question & { readonly id: number }) => {
  answerTo(question).then(
    (value) => reply({ id, value }),
    (error) => reply({ id, fault: faultOf(error) }),
  );
});

// The thread starts before the save that it is for, so it loads what no save changes.
await import('xstate');
createRequire(import.meta.url)('fast-check');
parseSource('empty.ts', '');
