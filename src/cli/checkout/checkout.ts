/** The checkout behind `waystate inspect`: after each save it loads the machines anew, bundles the page's code, and
 *  checks them (check.ts). The page gets the last version that has loaded. Nothing starts before a page asks, and the
 *  first version is checked only on request, so that the page has the processor for its first drawing.
 *  Not here: how the page follows (src/inspector/page/shared/checkout.js). @module */
import { TraceError } from '../../core/traces/trace.ts';
import type { CheckoutStatus, LoadFault } from '../../inspector/data/checkout.ts';
import type { PageFile } from '../../inspector/http/files.ts';
import type { Sources, WatchedSources } from '../../inspector/http/site.ts';
import type { TraceSources } from '../../inspector/views/traces.ts';
import { Renderer } from '../../machine-formats/diagram/renderer.ts';
import { Bundler } from './bundler.ts';
import { onChange } from './changes.ts';
import { Check } from './check.ts';
import { faultOf, faultText } from './load-fault.ts';
import { LoadError, Revision } from './revision.ts';
import type { Loaded, Question } from './revision-thread.ts';

/** The longer checks wait so long, to leave the processor to the page that draws the change. */
const CHECK_AFTER_MS = 1_000;

export class Checkout implements WatchedSources {
  /** The thread stays, because its first layout takes several times as long as a later one. */
  readonly renderer = new Renderer({ staysAlive: true });
  readonly #print: (text: string) => void;
  readonly #bundler = new Bundler();
  readonly #stopped = new AbortController();
  /** Aborted by the next save. */
  #saved = new AbortController();
  #first: Promise<void> | undefined;
  /** Waits for the next save. */
  #spare: Revision | undefined;
  #shown: { readonly revision: Revision; readonly sources: Sources; readonly edited: Loaded['edited'] } | undefined;
  #revisions = 0;
  #fault: LoadFault | undefined;
  #check: Check | undefined;
  /** Neither has a file been saved, nor has a check been asked for. */
  #isUnchecked = true;

  /** @param print takes each fault and verdict */
  constructor(print: (text: string) => void) {
    this.#print = print;
  }

  /** The examples as today's machines play them, and the counterexamples of the last check. */
  readonly traces: TraceSources = {
    example: (name) => this.#text({ for: 'example', name }),
    guarantee: async (number) => this.#check?.traces.get(number),
  };

  async sources(): Promise<Sources | undefined> {
    await (this.#first ??= this.#begin());
    return this.#shown?.sources;
  }

  status(): CheckoutStatus {
    const [fault, check] = [this.#fault, this.#check?.status];
    return { revision: this.#revisions, ...(fault && { fault }), ...check, isUnchecked: this.#isUnchecked };
  }

  check(): void {
    if (!this.#isUnchecked) return;
    this.#isUnchecked = false;
    void this.#beginCheck()?.runLongerChecks();
  }

  stop(): void {
    for (const each of [this.#stopped, this.#saved]) each.abort();
    for (const each of [this.#bundler, this.#spare, this.#shown?.revision, this.renderer]) each?.stop();
  }

  async #begin(): Promise<void> {
    if (this.#stopped.signal.aborted) return;
    let loading = this.#load();
    const reload = (): void => {
      this.#isUnchecked = false;
      loading = this.#load();
    };
    onChange(reload, this.#stopped.signal);
    for (let awaited; awaited !== loading;) await (awaited = loading);
    const [model] = this.#shown?.sources.models.values() ?? [];
    if (model !== undefined && !this.#stopped.signal.aborted) this.renderer.svgOf(model).catch(() => {});
  }

  async #load(): Promise<void> {
    this.#saved.abort();
    this.#check = this.#fault = undefined;
    const { signal } = (this.#saved = new AbortController());
    const revision = this.#spare ?? new Revision();
    this.#spare = undefined;
    const stopUnlessShown = (): void => void (revision !== this.#shown?.revision && revision.stop());
    signal.addEventListener('abort', stopUnlessShown);
    const bundled = this.#bundler.bundle(signal);
    bundled.catch(() => {});
    let check: Check | undefined;
    try {
      const loaded = await revision.load();
      if (signal.aborted) return;
      // Only the views that run code wait for the bundle. If that fails, they get the one before.
      const before = this.#shown;
      const code = bundled.catch(() => before?.sources.code() ?? new Map<string, PageFile>());
      before?.revision.stop();
      this.#shown = { revision, sources: this.#sourcesOf(loaded, code), edited: loaded.edited };
      this.#revisions += 1;
      if (!this.#isUnchecked) check = this.#beginCheck();
      await bundled;
      if (signal.aborted) return;
    } catch (error) {
      if (signal.aborted) return;
      stopUnlessShown();
      this.#fault = error instanceof LoadError ? error.fault : faultOf(error);
      this.#print(faultText(this.#fault));
    }
    const later = setTimeout(() => this.#afterLoad(check), CHECK_AFTER_MS);
    signal.addEventListener('abort', () => clearTimeout(later));
  }

  /** Begins with the machines alone, which takes a fraction of a second. */
  #beginCheck(): Check | undefined {
    if (this.#shown === undefined || this.#fault !== undefined) return undefined;
    const { revision, edited } = this.#shown;
    return (this.#check = new Check(this.#saved.signal, this.#print, revision.explore(), edited));
  }

  #afterLoad(check: Check | undefined): void {
    this.#spare = new Revision();
    if (this.#fault !== undefined) return;
    void check?.runLongerChecks();
    // The thread can read its modules only until the next save, which may break them.
    this.#text({ for: 'example', name: '' }).catch(() => {});
  }

  #sourcesOf({ files, models }: Loaded, code: ReturnType<Sources['code']>): Sources {
    return {
      files: new Map([...files].map(([path, { type, body }]) => [path, { type, body: Buffer.from(body) }])),
      models,
      code: () => code,
      matrix: (name) => this.#text({ for: 'matrix', name }),
      sharedPage: () => this.#text({ for: 'shared page' }),
    };
  }

  async #text(question: Question): Promise<string | undefined> {
    await this.sources();
    if (this.#shown === undefined) throw new TraceError('The machines do not load.');
    return this.#shown.revision.text(question).catch(({ message }: Error) => {
      throw new TraceError(`This can't be made with the machines as they are: ${message}`);
    });
  }
}
