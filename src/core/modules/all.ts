/** The optional parts that a core has. Not here: what they are told and asked (kernel/modules.ts). @module */
import { privilegesModule } from './features/privileges/reports.ts';
import { pushModule, withoutPush } from './features/push/module.ts';
import { strangersModule } from './features/strangers.ts';
import { reconcilerModule } from './federation/beliefs/reconciler.ts';
import type { Kernel } from '../kernel/kernel.ts';
import type { Module } from '../kernel/modules.ts';
import { missedModule, missedOf } from './missed/missed.ts';
import { pubsubModule } from './pubsub/module.ts';
import { roomsModule } from './rooms/module.ts';

/** The modules of a core, in the order in which they hear an event. */
export const modulesOf = (kernel: Kernel): readonly Module[] => [
  reconcilerModule(kernel),
  // Before push, since a notification says how many messages are unread.
  missedModule(kernel),
  kernel.config.push === true ? pushModule(kernel, missedOf(kernel)) : withoutPush(kernel),
  roomsModule(kernel),
  pubsubModule(kernel),
  privilegesModule(kernel),
  strangersModule(kernel),
];
