/** Brings the end of an account, or of an anonymous user, to the other domains of the process. Spec: DESIGN D27,
 *  THEOREMS T18. Not here: what they do (../sessions/sibling-accounts.ts). @module */
import { Element } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { SiblingReply, SiblingStep, SiblingSteps } from '../application/sibling-call.ts';
import type { CoreConfig } from '../config/config.ts';
import { isSiblingService } from '../kernel/destination.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { answerTo } from '../kernel/question.ts';
import { StanzaError } from '../stanzas/error.ts';
import { parseJid, type Jid } from '../stanzas/jid.ts';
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
  const call = { type: 'account.ending', address, account, ...step };
  const reply = (yield { op: 'sibling.ask', call } as unknown as StoreRequest) as unknown as SiblingReply;
  if (reply === null) throw new StoreFailure();
  return reply.value as SiblingSteps[S]['reply'];
}

/** @returns whether a sibling had no fence until now */
export function* fenceAtSiblings(kernel: Kernel, account: BareJid): Task<boolean> {
  const asked = siblingsOf(kernel).map((sibling) => askSibling(sibling, account, { step: 'fence' }));
  return (yield* kernel.all(asked)).includes(true);
}

/** A sibling that misses this asks later whether the removal goes on. */
export function releaseAtSiblings(kernel: Kernel, account: BareJid): void {
  for (const sibling of siblingsOf(kernel)) kernel.run(askSibling(sibling, account, { step: 'release' }));
}

/** Has siblings forget a user whose sessions have ended. Her last stanzas arrive first, or one of them could still
 *  give her a right.
 *  @param stepOf called when they have arrived */
export function* leaveSiblings(
  kernel: Kernel,
  account: BareJid,
  stepOf: () => SiblingStep<'forget'>,
  siblings = siblingsOf(kernel),
): Task {
  function* flush(sibling: string): Task {
    const names = yield* askSibling(sibling, account, { step: 'list' });
    yield* kernel.all(names.flatMap((name) => parseJid(name) ?? []).map((to) => awaitArrival(kernel, to)));
  }
  yield* kernel.all(siblings.map(flush));
  yield* kernel.all(siblings.map((sibling) => askSibling<'forget'>(sibling, account, stepOf())));
}

/** A ping follows the user's stanzas over their link. An error of the link has been theirs too. */
function* awaitArrival(kernel: Kernel, to: Jid): Task {
  const answer = yield* answerTo(kernel, { to, type: 'get', payload: new Element('ping', { xmlns: NS.ping }) });
  if (answer instanceof StanzaError && answer.condition === 'remote-server-timeout') throw new StoreFailure();
}

/** Notes where a stanza of an anonymous user goes.
 *  @returns whether that is a service of a sibling */
export function noteSiblingService({ config }: Kernel, user: object, { domain }: Jid): boolean {
  const { siblings } = config.federation ?? {};
  if (siblings === undefined) return false;
  const known = addressed.get(user) ?? new Set<string>();
  addressed.set(user, known);
  const sibling = isSiblingService(config.federation, domain) ? siblings[domain] : undefined;
  if (sibling !== undefined) known.add(sibling);
  return sibling !== undefined;
}

/** Has the siblings that she has addressed forget an anonymous user; all of them after a restart. */
export function leaveSiblingServices(kernel: Kernel, account: BareJid, user: object): Task {
  const siblings = [...(addressed.get(user) ?? siblingsOf(kernel))];
  return leaveSiblings(kernel, account, () => ({ step: 'forget', isAnonymous: true }), siblings);
}
