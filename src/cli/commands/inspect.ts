/** `waystate inspect`: the inspector's page without a server to look at, for the machines and for traces; or a trace as one
 *  file of HTML, to be given to somebody. Not here: the page and its server (src/inspector), how one file is made
 *  of it (src/inspector/http/bundle.ts). @module */
import type { EventEmitter } from 'node:events';
import { writeFileSync } from 'node:fs';
import { TraceError, decodeTrace } from '../../core/traces/trace.ts';
import { bundleOf } from '../../inspector/http/bundle.ts';
import { Reported } from '../../inspector/record/reported.ts';
import { startInspector } from '../../inspector/server.ts';
import { counterexamples } from '../traces/counterexamples.ts';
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
  readonly print: (text: string) => void;
  /** Takes warnings, which don't belong into the output. */
  readonly warn?: (sentence: string) => void;
  /** Where signals arrive: `process`, but for tests. */
  readonly signals: EventEmitter;
}

/** Shows a trace, or the examples, until a signal ends it.
 *  @returns 0 in the end, 1 when the port can't be had or the file not be written, 2 when the file is no trace
 *  @example
 *  await inspect('traces/a.jsonl', { port: 0, print: console.log, signals: process }); */
export async function inspect(file: string | undefined, context: InspectContext): Promise<Outcome> {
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

async function show(file: string | undefined, { port, listen = false, print, signals }: InspectContext): Promise<Outcome> {
  const ending = Promise.withResolvers<void>();
  signals.on('SIGINT', ending.resolve).on('SIGTERM', ending.resolve);
  try {
    const given = file === undefined ? {} : { given: async () => traceTextOf(file) };
    const inspector = await startInspector({ host: '127.0.0.1', port, traces: { ...counterexamples(), ...given }, ...(listen && { actors: new Reported() }) });
    print(`${inspector.address}${file === undefined ? '' : '#/traces/given'}\nOpen this address in a browser on this machine. Press Ctrl-C to stop.`);
    if (listen) print(howToReport(new URL(inspector.address).port));
    await ending.promise;
    await inspector.stop();
    return done();
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === undefined) throw error;
    return failed(`can't listen on port ${port} (${code}). Use --port 0 for any free port.`);
  } finally {
    signals.off('SIGINT', ending.resolve).off('SIGTERM', ending.resolve);
  }
}

/** What a program adds to be seen. */
const howToReport = (port: string): string => `
In your program (npm install @statelyai/inspect):
  import { createWebSocketInspector } from '@statelyai/inspect';
  const { inspect } = createWebSocketInspector({ url: 'ws://localhost:${port}' });
  createActor(machine, { inspect }).start();`;

function write(text: string, html: string): Outcome {
  try {
    writeFileSync(html, bundleOf(text));
    return done(`Wrote the trace to ${html}. Any browser can open the file.`);
  } catch (error) {
    return failed(`can't write ${html} (${(error as NodeJS.ErrnoException).code ?? 'unknown error'}).`);
  }
}
