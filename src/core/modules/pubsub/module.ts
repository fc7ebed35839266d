/** The events of the core that concern nodes. @module */
import type { Kernel } from '../../kernel/kernel.ts';
import type { Module } from '../../kernel/modules.ts';
import { forgetPerson } from './nodes.ts';

export const pubsubModule = ({ accounts }: Pick<Kernel, 'accounts'>): Module => ({
  on: {
    // Only the loaded nodes are changed here. The store removes the account from the others.
    accountLeaving(account) {
      for (const { nodes } of accounts.values())
        for (const node of nodes?.nodes.values() ?? []) forgetPerson(node, account);
    },
  },
});
