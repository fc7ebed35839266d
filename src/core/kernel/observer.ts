/** What a core tells of itself to whoever watches it: each step of a machine, each decision about a message and what became
 *  of it, and where machines stand. Data. Not here: who watches (watching/observers.ts), who decides (machines). @module */
import type { BareJid, MessageType } from '../../../machines/vocabulary.ts';
import type { Reach } from '../../../machines/whether.ts';
import type { ResourceView } from '../state/resource-view.ts';

/** Who wants to watch the core at work. */
export interface Observer {
  /** Told of each step of each machine, ignored events included. */
  onTransition?(transition: Transition): void;
  /** Told how it was decided where a message goes, before it goes there. */
  onDecision?(decision: Decision): void;
  /** Told what became of each message. */
  onFate?(fate: Fate): void;
  /** Told what came of each removal of an account, whoever has asked for it. */
  onRemoval?(removal: Removal): void;
}

/** What came of the removal of an account (XEP-0077 §3.2). */
export interface Removal {
  readonly account: BareJid;
  /** `unknown`: there is no such account. `failed`: the store has failed, and it can be asked for again; what others were told by then stays so. */
  readonly outcome: 'removed' | 'unknown' | 'failed';
}

/** One step of one machine, for whoever wants to watch. */
export interface Transition {
  readonly machine: string;
  /** Whose machine: a stream's id, a full JID, or an account and a contact. */
  readonly of: string;
  readonly event: { readonly type: string };
  readonly from: unknown;
  readonly to: unknown;
  readonly effects: readonly { readonly type: string }[];
  readonly ignored: boolean;
}

/** What was known of one route when a message was decided about. */
export interface RouteView {
  readonly jid: string;
  readonly isDraining: boolean;
  readonly hasOptedOut: boolean;
  readonly isAvailable: boolean;
  readonly priority: number;
}

/** One decision about one message. */
export interface Decision {
  readonly type: MessageType;
  readonly id: string | undefined;
  readonly from: string | undefined;
  readonly to: string;
  /** Whether it was sent to a full JID. */
  readonly isToFull: boolean;
  /** Every route of the account. */
  readonly routes: readonly RouteView[];
  readonly reach: Reach<ResourceView>['reach'];
  /** The full JIDs that are eligible, and of them those that get it. */
  readonly eligible: readonly string[];
  readonly chosen: readonly string[];
}

/** What became of one message (DESIGN D7). */
export interface Fate {
  readonly type: MessageType;
  readonly id: string | undefined;
  readonly from: string | undefined;
  readonly to: string;
  /** `routed`: handed over to another server, a room or a component. */
  readonly fate: 'delivered' | 'stored' | 'bounced' | 'dropped' | 'routed';
  /** The resources it was delivered to. */
  readonly routes?: readonly string[];
  /** The rule by which it was dropped. */
  readonly rule?: string;
  /** Its identifier in the archive of the recipient, whose clients can read it there later (XEP-0313). */
  readonly archived?: string;
  /** Clients of both sides that have copies of it: they neither have sent it nor get it (XEP-0280). */
  readonly copies?: readonly string[];
}

/** Where one machine stands, named as its transitions are ({@link Transition}). */
export interface Place {
  readonly machine: string;
  readonly of: string;
  readonly state: unknown;
  /** How many stanzas wait for it. */
  readonly waiting: number;
}
