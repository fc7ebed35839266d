/** Asks the filters of the extensions about one stanza. Not here: which stanzas they are asked about (intercept.ts,
 *  gate.ts), how the core waits for a promise (../kernel/promised.ts). @module */
import type { Element } from 'ltx';
import { withSource } from '../kernel/authority.ts';
import type { EnteringStanza, StanzaVerdict } from '../kernel/feature.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { verdictOf } from '../kernel/promised.ts';
import type { FateReason } from '../kernel/reason.ts';
import { StanzaError } from '../stanzas/error.ts';
import { isTask, type Task } from '../store/task.ts';
import { invariant } from '../support/invariant.ts';

/** A filter has refused a stanza, or has dropped it. */
export interface Stopped {
  readonly reason: Extract<FateReason, { code: 'extension' }>;
  /** Undefined if the sender is not to be told. */
  readonly error: StanzaError | undefined;
  /** The stanza as that filter has seen it. */
  readonly entering: EnteringStanza;
}

/** What the caller does with a stanza that the filters pass or stop. */
export interface Outcomes {
  pass(stanza: Element): Task | undefined;
  stop(stopped: Stopped): Task | undefined;
  /** Checks the stanza that a filter has returned. If this is false, the stanza counts as dropped by that filter. */
  readonly isIntact?: (stanza: Element) => boolean;
}

/** Asks the filters one after the other; each sees what the one before has left. */
export function askFilters(kernel: Kernel, entering: EnteringStanza, outcomes: Outcomes, index = 0): Task | undefined {
  const feature = kernel.interceptors[index];
  if (feature?.stanza === undefined) return outcomes.pass(entering.stanza);
  const { name } = feature;
  const restore = restoring(entering.stanza);
  const proceed = (verdict: StanzaVerdict): Task | undefined => {
    restore(entering.stanza, name);
    const reason = { code: 'extension', name } as const;
    if (verdict instanceof StanzaError) {
      const { text } = verdict;
      return outcomes.stop({ reason: { ...reason, ...(text !== undefined && { text }) }, error: verdict, entering });
    }
    if (verdict === null || outcomes.isIntact?.(verdict ?? entering.stanza) === false)
      return outcomes.stop({ reason, error: undefined, entering });
    if (verdict === undefined) return askFilters(kernel, entering, outcomes, index + 1);
    restore(verdict, name);
    return askFilters(kernel, { ...entering, stanza: withSource(verdict, entering.source) }, outcomes, index + 1);
  };
  const verdict = verdictOf(kernel, feature, entering);
  if (!isTask(verdict)) return proceed(verdict);
  return (function* (): Task {
    yield* proceed(yield* verdict) ?? [];
  })();
}

/** Who a stanza is from and for, and what kind it is of, has been decided before; no extension writes over it. */
function restoring({ name, attrs: { from, to } }: Element): (stanza: Element, extension: string) => void {
  return (stanza, extension) => {
    invariant(stanza.name === name, `the extension ${extension} gives <${stanza.name}/> in place of <${name}/>`);
    for (const [address, value] of Object.entries({ from, to })) {
      if (value === undefined) delete stanza.attrs[address];
      else stanza.attrs[address] = value;
    }
  };
}
