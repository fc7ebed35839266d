/** What nodes hear of the centre. @module */
import type { Kernel } from '../../kernel/kernel.ts';
import type { Module } from '../../kernel/modules.ts';
import { forgetPerson } from './nodes.ts';

export const pubsubModule = ({ accounts }: Pick<Kernel, 'accounts'>): Module => ({
  on: {
    // The store does the same for the nodes that are not loaded.
    accountLeaving(account) {
      for (const { nodes } of accounts.values())
        for (const node of nodes?.nodes.values() ?? []) forgetPerson(node, account);
    },
  },
});
