/** What the parts of the router use of it. They can't name its class, which imports them. @module */
import type { XmlElement } from '../../../machines/stanzas/element.ts';
import type { StanzaErrorCondition } from '../../../machines/vocabulary.ts';
import type { HubClock } from '../../hub/platform.ts';
import type { Accounts } from '../api.ts';
import type { Journal } from '../journal.ts';
import type { Address } from './address.ts';
import type { StanzaHostLimits, StanzaHostOptions, StoredStanza } from './api.ts';
import type { Envelope } from './envelope.ts';
import type { FeaturedAccount } from './featured-account.ts';
import type { Retries } from './retries.ts';
import type { SenderQueues } from './sender-queues.ts';
import type { Sessions } from './session.ts';

export interface Routing {
  readonly options: StanzaHostOptions<XmlElement>;
  readonly domain: string;
  readonly limits: StanzaHostLimits;
  readonly clock: HubClock;
  readonly sessions: Sessions;
  readonly queues: SenderQueues;
  readonly retries: Retries;
  readonly accounts: Accounts<StoredStanza, XmlElement>;
  readonly phase: 'new' | 'running' | 'stopping' | 'stopped';
  readonly removals: number;
  report(error: unknown): void;
  guarded<Result>(run: () => Result): Result | undefined;
  elementOf(stanza: XmlElement): XmlElement;
  accountOf(user: string): FeaturedAccount | undefined;
  useJournal(user: string, use: (journal: Journal) => void): void;
  route(envelope: Envelope, to: Address): void;
  refuse(stanza: XmlElement, error: StanzaErrorCondition, onSafe?: () => void): void;
}
