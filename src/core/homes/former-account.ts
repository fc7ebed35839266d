/** Reads the sessions of an account as release 0.10 and earlier have saved them: version 1 of the handoff state. Their
 *  messages have no positions, so these are accepted once more, and the sessions end. Spec: DESIGN D33. @module */
import { parse } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { unpackJid } from '../kernel/moved.ts';
import { admitLost } from '../messages/admission.ts';

interface FormerMessage {
  readonly xml: string;
  readonly to?: string;
  readonly at?: number;
  readonly hasEnded?: true;
}

export interface FormerAccount {
  /** Those that sessions had copies of, and those that had yet to be decided about. */
  readonly messages: readonly FormerMessage[];
  readonly backlog: readonly FormerMessage[];
  /** `early` has what a client got during its login, and had not acknowledged. */
  readonly resources: readonly {
    readonly early?: { readonly messages: readonly { readonly message: FormerMessage & Sourced }[] };
  }[];
}

interface Sourced {
  readonly kind: { readonly source: string };
}

/** @param packedAt in milliseconds since the epoch */
export function abandonFormer(kernel: Kernel, owner: BareJid, account: FormerAccount, packedAt: number): void {
  const early = account.resources.flatMap((session) => session.early?.messages ?? []).map(({ message }) => message);
  const queued = account.backlog.filter(({ to }) => to !== undefined);
  const all = [...early.filter(({ kind }) => kind.source !== 'carbon'), ...account.messages, ...queued];
  for (const { xml, to, at = packedAt, hasEnded = false } of all as readonly FormerMessage[]) {
    const stanza = parse(xml);
    if (stanza.name === 'message') admitLost(kernel, stanza, unpackJid(to ?? owner), at, { hasEnded });
  }
}
