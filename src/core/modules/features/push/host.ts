/** The parts of the core that push notifications may use. Not here: the events that they get (module.ts). @module */
import type { Element } from 'ltx';
import type { BareJid } from '../../../../../machines/vocabulary.ts';
import type { ChoiceHost, ReportHost, WriteHost } from '../../../kernel/delivery-hosts.ts';
import type { Question } from '../../../kernel/feature.ts';
import type { Kernel } from '../../../kernel/kernel.ts';
import type { Unread } from '../../../state/parcel.ts';
import type { Resource } from '../../../state/resources.ts';

/** The state of the core, which push reads. */
export type PushHost = ChoiceHost
  & ReportHost
  & WriteHost
  & Readonly<Pick<Kernel, 'advance' | 'run' | 'notes' | 'shutdown' | 'modules'>>;

/** What push needs to know of unread messages. */
export interface UnreadMessages {
  /** What is kept of a message that counts as unread. */
  unreadOf(message: Element, account: BareJid): Unread | undefined;
  /** Gives a function the number of an account's unread messages; undefined when the store has failed. */
  withCount(account: BareJid, use: (count: number | undefined) => void): void;
  readonly positions: { hasAbandoned(session: Resource, room: BareJid): boolean };
  readonly chats: {
    unacknowledged(account: BareJid, device: string, messages: readonly Unread[], wake: () => void): void;
    acknowledged(account: BareJid, device: string, unread: Unread): void;
  };
}

/** The actions that push notifications ask of other parts of the core. */
export interface PushPorts {
  readonly missed: UnreadMessages;
  /** Asks a push service. `isAnswered` tells an empty result from no answer. */
  request(
    question: Question,
    answered: (result: Element | undefined, error?: Element, isAnswered?: true) => void,
  ): void;
  /** Starts the wait for a detached session anew. */
  awaitReturn(session: Resource): void;
}
