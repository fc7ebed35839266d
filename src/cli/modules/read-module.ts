/** The process that reads the machines of a user's files, and may run one, for its parent (module-file.ts). @module */
import { MachineFinder } from './find-machines.ts';
import type { FoundMachine } from './find-machines.ts';
import { Project } from './project.ts';
import { placeIn, runModule } from './run-module.ts';
import { placeText } from './source-config.ts';
import { SourceModules } from './source-modules.ts';

/** What the process is asked: to read the sources of some files, or to run one as well. */
export interface ModuleRequest {
  readonly files: readonly string[];
  readonly isRun: boolean;
  /** The reason for reading the source. */
  readonly why: string;
}

/** What the process sends for each file after it has read the source, and again after a run. */
export interface ModuleReport {
  readonly file: string;
  readonly machines: readonly FoundMachine[];
  /** Why the source can't be read, or the run has failed. */
  readonly error?: string;
  /** All files that have been read so far. */
  readonly files: readonly string[];
  readonly isLast: boolean;
}

const project = new Project();
const finder = new MachineFinder(new SourceModules(project));

function reasonOf(error: unknown): string {
  const place = placeIn((error as Error | undefined)?.stack);
  const text = String(error)
    .replace(/\s+Require stack:.*/s, '')
    .replaceAll(/\s+/g, ' ')
    .slice(0, 500);
  return place === undefined ? text : `${text} (${placeText(place)})`;
}

function report(file: string, isLast: boolean, find: () => readonly FoundMachine[], failure?: string): void {
  const send = (machines: readonly FoundMachine[], error: string | undefined): void =>
    void process.send?.({ file, machines, error, files: [...project.files], isLast });
  try {
    send(find(), failure);
  } catch (error) {
    send([], reasonOf(error));
  }
}

async function answer({ files, isRun, why }: ModuleRequest): Promise<void> {
  for (const file of files) report(file, !isRun && file === files.at(-1), () => finder.find(file, why));
  const [file] = files;
  if (!isRun || file === undefined) return;
  // The first report must be out before the module can end or block the process.
  await new Promise((sent) => process.send?.('flush', sent));
  const run = await runModule(file, project);
  const failure = run.failure && reasonOf(run.failure.error);
  const reason = failure === undefined ? 'running the file does not create it' : `running the file fails: ${failure}`;
  report(file, true, () => finder.find(file, reason, run), failure);
}

// The module may have started servers or timers, which must not outlive the inspector, nor end the reading.
process.on('disconnect', () => process.exit()).on('unhandledRejection', () => {});
process.once('message', (request) => void answer(request as ModuleRequest));
