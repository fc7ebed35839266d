/** What stands at each address of the inspector: the page's files, the machines, traces, and answers about the server that is
 *  looked at. It reads and drives nothing. Not here: sockets, who may look (server.ts, gate.ts). @module */
import { TraceError } from '../../core/traces/trace.ts';
import { DiagramError } from '../../machine-formats/diagram/renderer.ts';
import type { Renderer } from '../../machine-formats/diagram/renderer.ts';
import type { MachineModel } from '../../machine-formats/model.ts';
import type { CheckoutStatus } from '../data/checkout.ts';
import { models } from '../data/drawn.ts';
import { bundleWithout } from './bundle.ts';
import type { Chat } from '../data/chat.ts';
import { withChat } from './chat.ts';
import { playCode } from './code.ts';
import { pageFiles } from './files.ts';
import type { LiveKind, PageFile } from './files.ts';
import { OwnMachines } from './own-machines.ts';
import { SOURCE_INDEX, sourceIndex } from './source-index.ts';
import type { MachineSource } from '../own/listing.ts';
import { peopleLike, seenBy, watchersOf } from '../views/people.ts';
import type { Recorder } from '../record/recorder.ts';
import { scenarioOf } from '../views/scenario.ts';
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

/** All that the page gets of one version of Waystate's machines. */
export interface Sources {
  readonly files: ReadonlyMap<string, PageFile>;
  readonly models: ReadonlyMap<string, MachineModel>;
  code(): Promise<ReadonlyMap<string, PageFile>>;
  /** The text of a machine's table, where that among the files may be older. */
  matrix?(name: string): Promise<string | undefined>;
  /** The page as one file, without a trace. */
  sharedPage(): Promise<string | undefined>;
}

/** Sources that change while the inspector runs (src/cli/checkout). */
export interface WatchedSources {
  readonly renderer: Renderer;
  /** The last version that has loaded, if any has. */
  sources(): Promise<Sources | undefined>;
  status(): CheckoutStatus;
  /** Checks the sources, unless that has begun. */
  check(): void;
}

export class Site {
  /** Those that this process runs. */
  readonly #sources: Sources;
  readonly #watched: WatchedSources | undefined;
  readonly #own: OwnMachines;
  readonly #answers: ReadonlyMap<string, Answer>;
  readonly #traces: TraceSources;

  /** @param recorder of the server that is looked at, if there is one
   *  @param traces where traces come from, beside the examples and the sessions that are looked at
   *  @param machines where the user's machines come from
   *  @param monitors of the theorems that are held against the server
   *  @param watched takes the place of the machines that this process runs
   *  @param chat the users of the demo */
  constructor(recorder: Recorder | undefined, traces: TraceSources = {}, machines: readonly MachineSource[] = [],
    live: LiveKind = recorder === undefined ? 'none' : 'server', monitors?: Monitored, watched?: WatchedSources,
    chat?: Chat) {
    this.#own = new OwnMachines(machines, watched?.renderer);
    this.#watched = watched;
    const files = pageFiles({ live, hasOwn: machines.length > 0, isWatched: watched !== undefined });
    this.#sources = {
      files: chat === undefined ? files : withChat(files, chat),
      models,
      code: playCode,
      sharedPage: async () => bundleWithout(),
    };
    const session: TraceSource = async (key) => {
      const subject = recorder?.roll.get(key);
      return subject && watchedTrace(subject);
    };
    this.#traces = { example: exampleTrace, session, ...traces };
    this.#answers = new Map([
      ...(recorder === undefined ? [] : answersOf(recorder)), ...(monitors === undefined ? [] : [['/monitors',
        () => found(JSON.stringify({ lights: monitors.lights(), violations: monitors.violations }), json)] as const])]);
  }

  /** @param path as it was asked for; no path of a file is ever made of it */
  find(path: string, params: URLSearchParams): Found | Promise<Found> {
    if (path.startsWith('/traces/')) return this.#trace(path.slice('/traces/'.length));
    if (path === '/own-machines.json') return found(JSON.stringify(this.#own.list()), json);
    if (path === '/own-machine.json') return found(JSON.stringify(this.#own.details(params.get('name') ?? '')), json);
    const watched = this.#watched;
    if (watched === undefined) return this.#answers.get(path)?.(params) ?? this.#findIn(this.#sources, path, params);
    return watched.sources().then((sources = this.#sources) => {
      if (path !== '/checkout.json') return this.#findIn(sources, path, params);
      if (params.has('check')) watched.check();
      return found(JSON.stringify(watched.status()), json);
    });
  }

  #findIn(sources: Sources, path: string, params: URLSearchParams): Found | Promise<Found> {
    if (path.startsWith('/code/')) return this.#code(sources, path.replace(/^\/code\/\d+\//, '/code/'));
    if (path === SOURCE_INDEX && this.#watched === undefined) return foundLater(sourceIndex(), json);
    if (path === '/diagram.svg') return this.#drawing(sources, params.get('machine') ?? '', params);
    // A page reads it and puts a trace in; as a page of this address it would have another's rights.
    if (path === '/shared.html') return foundLater(sources.sharedPage(), 'text/plain; charset=utf-8');
    const [, name = '', kind] = /^\/machines\/(.+)\.(svg|json)$/.exec(path) ?? [];
    if (kind === 'json' && sources.matrix) return foundLater(sources.matrix(name), json);
    const isDrawable = kind === 'svg' && sources.models.has(name);
    return sources.files.get(path) ?? (isDrawable ? this.#drawing(sources, name, params) : nothing);
  }

  async #code(sources: Sources, path: string): Promise<Found> {
    try {
      return (await sources.code()).get(path) ?? nothing;
    } catch {
      return { status: 500, sentence: "The server can't bundle the code of Play." };
    }
  }

  async #drawing(sources: Sources, machine: string, params: URLSearchParams): Promise<Found> {
    try {
      return found(await this.#own.drawing(machine, params, sources.models.get(machine)), 'image/svg+xml');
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

const foundLater = (text: Promise<string | undefined>, type: string): Promise<Found> =>
  text.then((each) => found(each, type), ({ message }: Error) => ({ status: 503, sentence: message }));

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
