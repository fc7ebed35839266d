/** Gives a server its counterexamples without making its start load them. @module */
import type { TraceSources } from '../inspector/views/traces.ts';

/** The inspector's sources of traces for mutants and negative controls. */
export const loadCounterexamples = async (): Promise<TraceSources> => (await import('./sources.ts')).counterexamples();
