/** `waystate inspect`: the inspector's page without a server to look at, for the machines and for traces; or a trace as one
 *  file of HTML, to be given to somebody. Not here: the page and its server (src/inspector), how one file is made
 *  of it (src/inspector/http/bundle.ts). @module */
import type { EventEmitter } from 'node:events';
import { existsSync, statSync, writeFileSync } from 'node:fs';
import { TraceError, decodeTrace } from '../../core/traces/trace.ts';
import { bundleOf } from '../../inspector/http/bundle.ts';
import { Reported } from '../../inspector/record/reported.ts';
import { startInspector } from '../../inspector/server.ts';
import { counterexamples } from '../../counterexamples/sources.ts';
import { isSource } from '../../server/processes/built.ts';
import { Checkout } from '../checkout/checkout.ts';
import { ModuleFile } from '../modules/module-file.ts';
import { isModuleFile } from '../modules/source-files.ts';
import { readingOf, writeDiagrams } from './inspect-module.ts';
import { printable } from '../../support/printable.ts';
import { done, failed, misused, type Outcome } from '../terminal/outcome.ts';
import { traceTextOf } from '../traces/trace-file.ts';

/** How it is shown. */
export interface InspectContext {
  /** 0 is any free one. */
  readonly port: number;
  /** Takes in programs that report their actors. */
  readonly listen?: boolean;
  /** Writes the trace into this file of HTML, and shows nothing. */
  readonly html?: string;
  /** Writes the diagrams of a module's machines into this directory, and shows nothing. */
  readonly svg?: string;
  /** With `false` no file of the user is run: machines are read from their sources. */
  readonly run?: boolean;
  readonly print: (text: string) => void;
  /** Takes warnings, which don't belong into the output. */
  readonly warn?: (sentence: string) => void;
  /** Where signals arrive: `process`, but for tests. */
  readonly signals: EventEmitter;
}

/** Shows a trace, the machines of a module, or Waystate's machines, until a signal ends it.
 *  @returns 0 in the end, 1 when the port can't be had or the file not be written, 2 when the file can't be read
 *  @example
 *  await inspect('traces/a.jsonl', { port: 0, print: console.log, signals: process }); */
export async function inspect(file: string | undefined, context: InspectContext): Promise<Outcome> {
  const isFolder = file !== undefined && existsSync(file) && statSync(file).isDirectory();
  if (file !== undefined && (isFolder || isModuleFile(file))) return inspectModule(file, context);
  if (context.svg !== undefined) {
    return misused('--svg needs a module with machines: waystate inspect FILE.ts --svg DIRECTORY');
  }
  if (context.html !== undefined && file === undefined) return misused('--html needs a trace to write: waystate inspect FILE --html OUT. See docs/reference/cli.md');
  try {
    const text = file === undefined ? undefined : traceTextOf(file, context.warn);
    if (text !== undefined) decodeTrace(text);
    return context.html === undefined || text === undefined ? await show(file, context) : write(text, context.html);
  } catch (error) {
    if (error instanceof TraceError) return misused(`${file ?? ''}: ${error.message}`);
    throw error;
  }
}

async function inspectModule(file: string, context: InspectContext): Promise<Outcome> {
  if (context.html !== undefined) return misused(`--html writes a trace, and ${file} is a module. Use --svg.`);
  if (!existsSync(file)) return misused(`${file}: cannot read the file (ENOENT)`);
  const module = new ModuleFile(file, context);
  await module.read();
  if (module.error !== undefined) return misused(printable(module.error));
  if (context.svg !== undefined) {
    for (const notice of module.notices()) context.warn?.(printable(notice));
    return writeDiagrams(module.machines(), context.svg);
  }
  return show(undefined, context, module).finally(() => module.stop());
}

async function show(file: string | undefined, context: InspectContext, module?: ModuleFile): Promise<Outcome> {
  const { port, listen = false, print, signals } = context;
  const host = '127.0.0.1';
  const ending = Promise.withResolvers<void>();
  signals.on('SIGINT', ending.resolve).on('SIGTERM', ending.resolve);
  // Whoever looks at machines of their own is not editing Waystate's.
  const watched = isSource && !listen && !module ? new Checkout((text) => print(printableLines(text))) : undefined;
  try {
    const given = file === undefined ? {} : { given: async () => traceTextOf(file) };
    const traces = { ...counterexamples(), ...watched?.traces, ...given };
    const sources = { ...(listen && { actors: new Reported() }), ...(module && { module }) };
    const inspector = await startInspector({ host, port, traces, ...sources, ...(watched && { watched }) });
    const view = file !== undefined ? '#/traces/given' : module !== undefined ? '#/machines' : '';
    print(`${inspector.address}${view}\nOpen this address in a browser on this machine. Press Ctrl-C to stop.`);
    if (watched) print('While the page is open, each save in machines/ redraws it and runs the checks.');
    if (listen) print(howToReport(new URL(inspector.address).port));
    if (module !== undefined) follow(module, print);
    await ending.promise;
    await inspector.stop();
    return done();
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === undefined) throw error;
    return failed(`can't listen on port ${port} (${code}). Use --port 0 for any free port.`);
  } finally {
    watched?.stop();
    signals.off('SIGINT', ending.resolve).off('SIGTERM', ending.resolve);
  }
}

const printableLines = (text: string): string => text.split('\n').map(printable).join('\n');

/** Prints what was read of a module, now and after each change. */
function follow(module: ModuleFile, print: InspectContext['print']): void {
  const tell = (): void => {
    const lines = [...readingOf(module.machines()), ...module.notices()];
    print((module.error === undefined ? lines : [module.error]).map(printable).join('\n'));
  };
  tell();
  module.watch(tell);
}

/** What a program adds to be seen. */
const howToReport = (port: string): string => `
In your program, with this package installed (docs/start.md):
  import { createReporter } from 'waystate/reporter';
  const { inspect } = createReporter({ url: 'ws://localhost:${port}' });
  createActor(machine, { inspect }).start();
createWebSocketInspector of @statelyai/inspect works too, within its limits: docs/guides/inspect-actors.md`;

function write(text: string, html: string): Outcome {
  try {
    writeFileSync(html, bundleOf(text));
    return done(`Wrote the trace to ${html}. Any browser can open the file.`);
  } catch (error) {
    return failed(`can't write ${html} (${(error as NodeJS.ErrnoException).code ?? 'unknown error'}).`);
  }
}
