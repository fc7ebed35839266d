/** The sessions of an account and what is held back for them, on their way to the next home of its shard. Spec:
 *  XEP-0198 §5, THEOREMS T4. Not here: one session (moved-session.ts), how the format may change (handoff-state.ts).
 *  @module */
import { parse } from 'ltx';
import { idIn } from '../archive/marked.ts';
import { RecentPrivateMessages } from '../archive/private-messages.ts';
import { invariant } from '../invariant.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { MOST_COPIED } from '../messages/carbons.ts';
import { decideAgain, wait } from '../messages/deliver.ts';
import { hold, resume } from '../messages/held.ts';
import { awaitStored } from '../messages/delivery.ts';
import { mapEntries, packJid, refill, unpackJid } from '../kernel/moved.ts';
import type { Entries, NoneUndecided } from '../kernel/moved.ts';
import { holdProbe } from '../presence/probe.ts';
import { Recent } from '../recent.ts';
import type { Account, HeldStanza, Resource } from '../state/resources.ts';
import type { HeldMessage } from '../state/backlog.ts';
import { packSession, unpackSession } from './moved-session.ts';
import type { MovedSession } from './moved-session.ts';
import { StanzaPacker, StanzaUnpacker } from './moved-stanzas.ts';
import type { MovedMessage, MovedStanza } from './moved-stanzas.ts';

type MovedHeld = { readonly xml: string; readonly to: string } | (MovedStanza & { readonly resourcepart: string });

export interface MovedAccount {
  readonly resources: readonly MovedSession[];
  readonly backlog: readonly MovedHeld[];
  readonly messages: readonly MovedMessage[];
  /** The roster's state; absent where the roster was never loaded. */
  readonly roster: { readonly isBehind: boolean } | undefined;
  readonly copied: Entries<true> | undefined;
  /** `Account.privateMessages`, under the name that the handoff format has for them. */
  readonly whispers:
    Entries<{ readonly at: number; readonly resources: readonly string[]; readonly number?: number }> | undefined;
}

type FromStore = 'exists' | 'kept' | 'forgotten' | 'canSetAside' | 'privacy' | 'nodes' | 'photo' | 'ended';
type WorkedOut = 'jid' | 'groups' | 'archiveIds' | 'shown' | 'listening';
type NothingAtRest = 'isLeaving' | 'copying' | 'accepted' | 'arrived' | 'arriving' | 'undecided' | 'users';
type Moved = keyof MovedAccount | 'privateMessages';
export type AccountFields = NoneUndecided<Exclude<keyof Account, Moved | FromStore | WorkedOut | NothingAtRest>>;

export function packAccount(
  kernel: Kernel,
  { resources, backlog, roster, copied, privateMessages }: Account,
): MovedAccount {
  // A deferred chat state moves without its receipt, so its fate is reported as if a newer one had replaced it. That
  // comes first: a copy for another session is then packed as one of a message that is owed no more.
  for (const { deferred } of resources.values()) for (const { receipt } of deferred?.values() ?? []) receipt?.(true);
  const stanzas = new StanzaPacker();
  return {
    resources: [...resources.values()].map((resource) => packSession(kernel, resource, stanzas)),
    backlog: backlog?.entries.map((held) => packHeld(held, stanzas)) ?? [],
    messages: stanzas.messages,
    roster: roster && { isBehind: roster.isBehind },
    copied: copied?.entries(),
    whispers:
      privateMessages
      && mapEntries(privateMessages.recent.entries(), (message) => ({ ...message, resources: [...message.resources] })),
  };
}

function packHeld(held: HeldMessage | HeldStanza, stanzas: StanzaPacker): MovedHeld {
  if ('senders' in held) return { xml: held.written(), to: packJid(held.to) };
  return { ...stanzas.pack({ xml: held.xml, receipt: held.done }), resourcepart: held.resource.resourcepart };
}

/** Restores all sessions of an account, or none if it throws.
 *  @param account loaded, with its roster if the former home had loaded it
 *  @returns a function that releases the held stanzas, to be called once all accounts are restored */
export function unpackAccount(kernel: Kernel, account: Account, moved: MovedAccount, now: number): () => void {
  const stanzas = new StanzaUnpacker(kernel, moved.messages);
  const sessions = moved.resources.map((session) => unpackSession(kernel, account, session, { stanzas, now }));
  const resources = sessions.map(({ resource }) => resource);
  const backlog = moved.backlog.map((held) => unpackHeld(kernel, account, held, { resources, stanzas }));
  stanzas.finish(account);
  if (account.roster !== undefined) account.roster.isBehind = moved.roster?.isBehind === true;
  account.copied = moved.copied && refill(new Recent(MOST_COPIED), moved.copied);
  if (moved.whispers !== undefined)
    refill(
      (account.privateMessages = new RecentPrivateMessages()).recent,
      mapEntries(moved.whispers, (message) => ({ ...message, resources: new Set(message.resources) })),
    );
  for (const { admit } of sessions) admit();
  for (const holdAgain of backlog) holdAgain();
  return () => {
    for (const resource of account.resources.values()) awaitStored(kernel, resource);
    resume(kernel, account);
  };
}

/** Decides again about the messages of sessions that are not restored. Those that the archive has are left to the
 *  account's note (messages/unreceived.ts).
 *  @param at when the sessions were packed, in milliseconds since the epoch */
export function abandonAccount(kernel: Kernel, { messages, backlog }: MovedAccount, at: number): void {
  const held = backlog.flatMap((each) => ('to' in each ? { ...each, at } : []));
  for (const owed of [...messages, ...held]) {
    const [stanza, to] = [parse(owed.xml), unpackJid(owed.to)];
    if (stanza.name === 'message' && idIn(stanza, to.bare) === undefined)
      decideAgain(kernel, { xml: owed.xml, to, at: owed.at });
  }
}

function unpackHeld(
  kernel: Kernel,
  account: Account,
  held: MovedHeld,
  { resources, stanzas }: { readonly resources: readonly Resource[]; readonly stanzas: StanzaUnpacker },
): () => void {
  const { xml } = held;
  if ('to' in held) {
    const [stanza, to] = [parse(xml), unpackJid(held.to)];
    const prober = stanza.name === 'presence' ? unpackJid(stanza.attrs.from ?? '') : undefined;
    return () =>
      prober === undefined
        ? wait(kernel, account, stanza, to)
        : holdProbe(kernel, account, prober, to, stanza.attrs.id);
  }
  const resource = resources.find(({ resourcepart }) => resourcepart === held.resourcepart);
  invariant(resource !== undefined, 'nothing is held back for a session that has ended');
  const unacknowledged = stanzas.unpack(resource, held);
  return () => hold(kernel, account, { resource, length: xml.length, xml, done: unacknowledged.receipt });
}
