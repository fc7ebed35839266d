/** Joins other servers and components to the core. Not here: their streams (federation.ts), the checks that users' view
 *  of their presence and rooms is still true (beliefs/reconciler.ts). @module */
import type { Kernel } from '../../kernel/kernel.ts';
import type { Module } from '../../kernel/modules.ts';
import { federationOf } from './federation.ts';

export function federationModule(kernel: Kernel): Module {
  const federation = federationOf(kernel);
  return {
    on: { clientsGone: () => federation.stop() },
    answers: { transmit: (stanza, from, to) => federation.transmit(stanza, from, to) },
  };
}
