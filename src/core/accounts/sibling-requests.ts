/** Tells the other domains of the process that an account is removed, or that an anonymous user has left. Spec:
 *  DESIGN D27, THEOREMS T18. Not here: what those domains do (../sessions/sibling-accounts.ts). @module */
import { Element } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { SiblingReply, SiblingSteps } from '../application/sibling-call.ts';
import type { CoreConfig } from '../config/config.ts';
import { isSiblingService } from '../kernel/destination.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { answerTo } from '../kernel/question.ts';
import { StanzaError } from '../stanzas/error.ts';
import { parseJid, type Jid } from '../stanzas/jid.ts';
import type { SiblingPass } from '../state/removal.ts';
import type { StoreRequest } from '../store/store.ts';
import { StoreFailure, type Task } from '../store/task.ts';
import { NS } from '../xml/namespaces.ts';

/** The siblings whose services each anonymous user has addressed. */
const addressed = new WeakMap<object, Set<string>>();

export const siblingsOf = ({ config }: Kernel): readonly string[] => [
  ...new Set(Object.values(config.federation?.siblings ?? {})),
];

/** Whether an address is that of a sibling's account. */
export function isOfSibling({ federation }: CoreConfig, account: BareJid): boolean {
  const domain = domainOfAccount(account);
  return federation?.siblings?.[domain] === domain;
}

export const domainOfAccount = (account: BareJid): string => account.slice(account.indexOf('@') + 1);

/** @throws StoreFailure when the sibling has failed, or is not running */
export function* askSibling<S extends keyof SiblingSteps>(
  address: string,
  account: BareJid,
  step: { readonly step: S } & SiblingSteps[S]['request'],
): Task<SiblingSteps[S]['reply']> {
  const call = { type: 'sibling.step', address, account, ...step };
  const reply = (yield { op: 'sibling.ask', call } as unknown as StoreRequest) as unknown as SiblingReply;
  if (reply === null) throw new StoreFailure();
  return reply.value as SiblingSteps[S]['reply'];
}

/** @returns whether a sibling had no fence until now */
export function* fenceAtSiblings(kernel: Kernel, account: BareJid): Task<boolean> {
  const asked = siblingsOf(kernel).map((sibling) => askSibling(sibling, account, { step: 'fence' }));
  return (yield* kernel.all(asked)).includes(true);
}

/** Tells the siblings that a removal has ended. Nothing waits for them: one that misses this asks later by itself. */
export function releaseAtSiblings(kernel: Kernel, account: BareJid): void {
  for (const sibling of siblingsOf(kernel)) kernel.run(askSibling(sibling, account, { step: 'release' }));
}

/** Waits until a user's last stanzas have arrived at the siblings. A stanza that arrived after the removal could still
 *  give her name a right, such as the ownership of a new room. */
export function* flushSiblings(kernel: Kernel, account: BareJid, siblings = siblingsOf(kernel)): Task {
  function* flush(sibling: string): Task {
    const names = yield* askSibling(sibling, account, { step: 'list' });
    yield* kernel.all(names.flatMap((name) => parseJid(name) ?? []).map((to) => awaitArrival(kernel, to)));
  }
  yield* kernel.all(siblings.map(flush));
}

interface SiblingBatch {
  /** How many rosters one batch has. */
  readonly size: number;
  /** In milliseconds since the epoch. */
  readonly removedAt: number;
}

/** Has a sibling do the next batch of a removal: rosters, then rooms, and last the nodes that are not loaded.
 *  @returns whether that was the last batch */
export function* leaveSibling(
  sibling: string,
  account: BareJid,
  pass: SiblingPass,
  batch: SiblingBatch,
): Task<boolean> {
  pass.holders ??= [...(yield* askSibling(sibling, account, { step: 'holders' }))];
  const holders = pass.holders.splice(-batch.size);
  if (holders.length > 0) yield* askSibling(sibling, account, { step: 'disown', holders });
  if (pass.holders.length > 0) return false;
  pass.cursors = yield* askSibling(sibling, account, { step: 'leave', cursors: pass.cursors ?? null });
  if (pass.cursors.length > 0) return false;
  yield* askSibling(sibling, account, { step: 'forget', removedAt: batch.removedAt });
  return true;
}

/** Sends a ping over the link that carries the user's stanzas, so its answer shows that they have arrived. A link that
 *  bounces the ping has bounced them too, so only a timeout is a failure. */
function* awaitArrival(kernel: Kernel, to: Jid): Task {
  const answer = yield* answerTo(kernel, { to, type: 'get', payload: new Element('ping', { xmlns: NS.ping }) });
  if (answer instanceof StanzaError && answer.condition === 'remote-server-timeout') throw new StoreFailure();
}

/** Notes where a stanza of an anonymous user goes.
 *  @returns whether that is a service of a sibling */
export function noteSiblingService({ config }: Kernel, user: object, { domain }: Jid): boolean {
  const { siblings } = config.federation ?? {};
  if (siblings === undefined) return false;
  const known = addressed.getOrInsertComputed(user, () => new Set());
  const sibling = isSiblingService(config.federation, domain) ? siblings[domain] : undefined;
  if (sibling !== undefined) known.add(sibling);
  return sibling !== undefined;
}

/** Has the siblings forget an anonymous user. Only those that she has addressed are asked, or all of them if a restart
 *  has lost that list. */
export function* leaveSiblingServices(kernel: Kernel, account: BareJid, user: object): Task {
  const siblings = [...(addressed.get(user) ?? siblingsOf(kernel))];
  yield* flushSiblings(kernel, account, siblings);
  yield* kernel.all(siblings.map((sibling) => askSibling(sibling, account, { step: 'forget', isAnonymous: true })));
}
