/** What stands at each address of the inspector: the page's files, the machines, traces, and answers about the server that is
 *  looked at. It reads and drives nothing. Not here: sockets, who may look (server.ts, gate.ts). @module */
import { TraceError } from '../../core/traces/trace.ts';
import { DiagramError } from '../../machine-formats/diagram/renderer.ts';
import { bundleWithout } from './bundle.ts';
import { playCode } from './code.ts';
import { pageFiles } from './files.ts';
import type { LiveKind, PageFile } from './files.ts';
import { OwnMachines } from './own-machines.ts';
import type { MachineSource } from '../own/listing.ts';
import { peopleLike, seenBy, watchersOf } from '../views/people.ts';
import type { Recorder } from '../record/recorder.ts';
import { scenarioOf } from '../views/scenario.ts';
import { sheets } from '../data/sheets.ts';
import { exampleTrace, textOfTrace } from '../views/traces.ts';
import type { TraceSource, TraceSources } from '../views/traces.ts';
import { watchedTrace } from '../views/watched.ts';

/** What is found at an address, or why nothing is. */
export type Found = PageFile | Refusal;

/** Nothing is found, and a sentence says why. */
export interface Refusal {
  readonly status: number;
  readonly sentence: string;
}

const nothing: Refusal = { status: 404, sentence: 'There is nothing at this address.' };
const json = 'application/json';

/** Theorems that are held against the server while it runs (src/monitors). */
export interface Monitored {
  /** How each stands. */
  lights(): readonly unknown[];
  readonly violations: readonly unknown[];
}

/** By path; what takes a while is a promise. */
type Answer = (params: URLSearchParams) => Found;

export class Site {
  readonly #files: ReadonlyMap<string, PageFile>;
  readonly #own: OwnMachines;
  readonly #answers: ReadonlyMap<string, Answer>;
  readonly #traces: TraceSources;

  /** @param recorder of the server that is looked at, if there is one
   *  @param traces where traces come from, beside the examples and the sessions that are looked at
   *  @param machines where the user's machines come from
   *  @param monitors of the theorems that are held against the server */
  constructor(recorder: Recorder | undefined, traces: TraceSources = {}, machines: readonly MachineSource[] = [],
    live: LiveKind = recorder === undefined ? 'none' : 'server', monitors?: Monitored) {
    this.#own = new OwnMachines(machines);
    this.#files = pageFiles({ live, hasOwn: machines.length > 0 });
    const session: TraceSource = async (key) => {
      const subject = recorder?.roll.get(key);
      return subject && watchedTrace(subject);
    };
    this.#traces = { example: exampleTrace, session, ...traces };
    this.#answers = new Map([['/machines.json', () => houseMachines], ['/shared.html', shared],
      ...(recorder === undefined ? [] : answersOf(recorder)), ...(monitors === undefined ? [] : [['/monitors',
        () => found(JSON.stringify({ lights: monitors.lights(), violations: monitors.violations }), json)] as const])]);
  }

  /** @param path as it was asked for; no path of a file is ever made of it */
  find(path: string, params: URLSearchParams): Found | Promise<Found> {
    if (path.startsWith('/traces/')) return this.#trace(path.slice('/traces/'.length));
    if (path.startsWith('/code/')) return this.#code(path);
    if (path === '/diagram.svg') return this.#drawing(params);
    if (path === '/own-machines.json') return found(JSON.stringify(this.#own.list()), json);
    if (path === '/own-machine.json') return found(JSON.stringify(this.#own.details(params.get('name') ?? '')), json);
    return this.#answers.get(path)?.(params) ?? this.#files.get(path) ?? nothing;
  }

  async #code(path: string): Promise<Found> {
    try {
      return (await playCode()).get(path) ?? nothing;
    } catch {
      return { status: 500, sentence: "The server can't bundle the code of Play." };
    }
  }

  async #drawing(params: URLSearchParams): Promise<Found> {
    try {
      return found(await this.#own.drawing(params.get('machine') ?? '', params), 'image/svg+xml');
    } catch (error) {
      return { status: 422, sentence: error instanceof DiagramError ? error.message : "The server can't draw this." };
    }
  }

  /** @param segment its ID, encoded as one segment of a path */
  async #trace(segment: string): Promise<Found> {
    try {
      return found(await textOfTrace(this.#traces, segment), 'application/x-ndjson; charset=utf-8');
    } catch (error) {
      if (error instanceof TraceError) return { status: 503, sentence: error.message };
      return { status: 500, sentence: 'The server can\'t read this trace.' };
    }
  }
}

const houseMachines = found(JSON.stringify([...sheets.values()]), json);

/** A page reads it and puts a trace in; as a page of this address it would have another's rights. */
const shared = (): Found => found(bundleWithout(), 'text/plain; charset=utf-8');

/** What can be asked of a server that is looked at. */
function answersOf(recorder: Recorder): readonly (readonly [string, Answer])[] {
  return [
    ['/scenario', (params) => {
      const subject = recorder.roll.get(params.get('open') ?? '');
      return found(subject && scenarioOf(subject), 'text/plain; charset=utf-8');
    }],
    ['/why', (params) => {
      const [watcher, contact] = [params.get('watcher') ?? '', params.get('contact') ?? ''];
      const answer = seenBy(recorder, watcher === '' ? contact : watcher, contact);
      if (answer === undefined) return { status: 400, sentence: 'Give two addresses, such as juliet@localhost.' };
      return found(JSON.stringify(watcher === '' ? { watchers: watchersOf(recorder, contact) } : { answer, watchers: [] }), json);
    }],
    ['/people', (params) => found(JSON.stringify(peopleLike(recorder.core, params.get('part') ?? '')), json)],
  ];
}

export function found(text: string | undefined, type: string): Found {
  return text === undefined ? nothing : { type, body: Buffer.from(text) };
}
