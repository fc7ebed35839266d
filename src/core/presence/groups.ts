/** Roster pushes and presence when shared groups change. An offline member learns of a change at the next login, by the
 *  roster version. Spec: RFC 6121 §2.1.6, §3.1.5, §3.2.2, THEOREMS T5, T6. Not here: who is in which group
 *  (../groups.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { isSubscribed, isSubscriber, pushContact, shareContact, staysSubscriber } from '../accounts/contacts.ts';
import { isSameItem, namedIn } from '../state/groups.ts';
import type { DisplayNames, Groups, GroupsEdit } from '../state/groups.ts';
import type { Kernel } from '../kernel/kernel.ts';
import type { Account } from '../state/resources.ts';
import type { Roster } from '../state/presence-records.ts';
import { ask } from '../store/task.ts';
import type { Task } from '../store/task.ts';
import { sendPresence } from './subscriptions.ts';

/** Puts the accounts that there are into groups.
 *  @param groups those that there are already, with their names, unless given */
export function* regroup(kernel: Kernel, groups?: Groups, names?: DisplayNames): Task {
  if (groups !== undefined) [kernel.groups.wanted, kernel.groups.wantedNames] = [groups, names && { ...names }];
  kernel.groups.isFilled = false;
  const [{ domain }, named] = [kernel.config, namedIn(kernel.groups.wanted)];
  const listed =
    named?.size === 0 ? [] : yield* ask({ op: 'account.list', domain, ...(named && { among: [...named] }) });
  const wasAsked = (account: BareJid): boolean => named?.has(account) !== false;
  // An edit may have added a member while the store was answering.
  const added = kernel.groups.accounts.filter((account) => !wasAsked(account) && kernel.groups.wants(account));
  fill(
    kernel,
    [...listed.filter(wasAsked), ...added].filter((account) => kernel.accounts.get(account)?.isLeaving !== true),
  );
  kernel.groups.isFilled = true;
}

/** Changes a few groups or names, if possible without a look at the others. */
export function editGroups(kernel: Kernel, edit: GroupsEdit): void {
  const isLeaving = edit.added !== undefined && kernel.accounts.get(edit.added)?.isLeaving === true;
  if (isLeaving) kernel.groups.isFilled = false;
  const changed = kernel.groups.edit(edit);
  if (changed === undefined) regroupLater(kernel);
  else shareAll(kernel, changed);
}

/** Runs {@link regroup} in the background. After a failure, the next change of groups or accounts tries again. */
export function regroupLater(kernel: Kernel, groups?: Groups, names?: DisplayNames): void {
  kernel.run(regroup(kernel, groups, names));
}

/** Fills the groups of every home again, after accounts were added or removed. */
export function regroupAll(kernel: Kernel): void {
  regroupLater(kernel);
  if (Object.keys(kernel.groups.wanted).length > 0) kernel.home?.sendToOthers({ type: 'groups.fill' });
}

/** Takes an account that is being removed out of all groups. */
export function leaveGroups(kernel: Kernel, account: BareJid): void {
  if (kernel.groups.has(account))
    fill(
      kernel,
      kernel.groups.accounts.filter((other) => other !== account),
    );
}

/** The groups as they are, for the next core. */
export interface FilledGroups {
  readonly wanted: Groups;
  readonly names?: DisplayNames | undefined;
  readonly accounts: readonly BareJid[];
}

/** Restores sessions under the groups that their clients know, and then tells them what has changed since. */
export function underFormerGroups(kernel: Kernel, former: FilledGroups | undefined, restore: () => void): void {
  const { wanted, wantedNames: names, accounts } = kernel.groups;
  const use = (groups: FilledGroups): void => {
    kernel.groups.wanted = groups.wanted;
    kernel.groups.wantedNames = groups.names;
    fill(kernel, groups.accounts);
  };
  if (former !== undefined) use(former);
  try {
    restore();
  } finally {
    if (former !== undefined) use({ wanted, names, accounts });
  }
}

function fill(kernel: Kernel, accounts: readonly BareJid[]): void {
  shareAll(kernel, kernel.groups.fill(accounts));
}

function shareAll(kernel: Kernel, changed: ReadonlySet<BareJid>): void {
  if (changed.size > 0)
    for (const account of [...kernel.accounts.values()])
      if (account.roster !== undefined) share(kernel, account, account.roster, changed);
}

/** Applies changed groups to one member's roster. The other members' rosters change in the same step if they have the
 *  same home. */
function share(kernel: Kernel, account: Account, roster: Roster, changed: ReadonlySet<BareJid>): void {
  const { groups } = kernel;
  const { jid } = account;
  const concerned = changed.has(jid)
    ? new Set([...roster.shared.keys(), ...[...groups.of(jid)].map((record) => record.jid)])
    : changed;
  const contacts = [...concerned].filter(
    (contact) => !isSameItem(roster.shared.get(contact), groups.between(jid, contact)),
  );
  if (contacts.length === 0) return;
  roster.groupsVersion = groups.version;
  if (contacts.length > kernel.sizes.groupPushes) roster.isBehind = true;
  for (const [index, contact] of contacts.entries()) {
    const shared = groups.between(jid, contact);
    const wasShown = isSubscriber(roster, contact);
    const hadSeen = isSubscribed(roster, contact);
    const isShown = staysSubscriber(roster, contact, shared);
    // As where a subscription ends or begins: told before, shown after (subscriptions.ts).
    if (wasShown && !isShown) sendPresence(kernel, account, contact, false);
    shareContact(kernel, account, roster, contact, shared);
    if (isShown && !wasShown) sendPresence(kernel, account, contact, true);
    if (!hadSeen && isSubscribed(roster, contact)) kernel.extensions.haveMet(jid, contact);
    if (index < kernel.sizes.groupPushes) pushContact(kernel, account, roster, contact, index === contacts.length - 1);
  }
}
