/** Extensions whose hooks may return promises. Not here: how the core waits (promised.ts). @module */
import type { Element } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { StanzaError } from '../stanzas/error.ts';
import type { Jid } from '../stanzas/jid.ts';
import type { Task } from '../store/task.ts';
import type { Source } from './authority.ts';
import type {
  Command,
  CommandCall,
  CommandForm,
  CommandResult,
  Discovery,
  EnteringStanza,
  Feature,
  Host,
  IqAnswer,
  IqHandler,
  IqRequest,
  PrivateDocument,
  StanzaVerdict,
} from './feature.ts';
import type { Service } from './service.ts';

/** A handler of requests whose `answer` may be `async`. */
export interface AsyncIqHandler extends Omit<IqHandler, 'answer'> {
  /** As that of an {@link IqHandler}. Until the promise settles, what the asker has sent next waits (RFC 6120 §10.1).
   *  If it is rejected or late, the asker gets `internal-server-error` of type `wait`. */
  answer(host: Host, request: IqRequest): IqAnswer | Task<IqAnswer> | Promise<IqAnswer>;
  /** How long the promise may take, in milliseconds; 5,000 unless given. */
  readonly timeoutMs?: number;
}

/** What `createCore` takes: a {@link Feature} whose `stanza` and whose handlers of requests may be `async`. */
export interface CoreExtension extends Omit<Feature, 'stanza' | 'iq'> {
  /** As that of a {@link Feature}. Until the promise settles, what the sender has sent next waits (RFC 6120 §10.1).
   *  If it is rejected or late, the sender gets `internal-server-error` and nobody gets the stanza. After the first
   *  `await`, `host.submit` and `host.request` throw, unless the extension is a plugin's. */
  stanza?(host: Host, entering: EnteringStanza): StanzaVerdict | Task<StanzaVerdict> | Promise<StanzaVerdict | void>;
  /** How long the promise may take, in milliseconds; 5,000 unless given. */
  readonly stanzaTimeoutMs?: number;
  readonly iq?: readonly AsyncIqHandler[];
}

/** A command whose hooks may be `async`. Every {@link Command} is one. */
export interface AsyncCommand extends Omit<Command, 'mayRun' | 'form' | 'run'> {
  /** Only `true` admits. If it throws or is late, the user neither sees nor runs the command. */
  mayRun?(host: Host, from: Jid, source?: Source): boolean | Task<boolean> | Promise<boolean>;
  /** If it throws or is late, the user gets `internal-server-error` of type `wait`. */
  form?(host: Host): CommandForm | Task<CommandForm> | Promise<CommandForm>;
  /** If it throws or is late, the user gets `internal-server-error` of type `wait`, and the form stays open. */
  run(
    host: Host,
    call: CommandCall,
  ): CommandResult | StanzaError | Task<CommandResult | StanzaError> | Promise<CommandResult | StanzaError>;
  /** How long each promise may take, in milliseconds; 5,000 unless given. */
  readonly timeoutMs?: number;
}

/** A service whose `forget` may be `async`. Every {@link Service} is one. */
export interface AsyncService extends Omit<Service, 'forget'> {
  /** If it throws or is late, the account is not removed. */
  forget?(account: BareJid): Task | Promise<void>;
  /** How long the promise may take, in milliseconds; 5,000 unless given. */
  readonly timeoutMs?: number;
}

/** An extension for a plugin or `createServer`, where each hook that decides or answers may be `async`. Every
 *  {@link Feature} is one. `document`, `vcard` and `beforeAuthentication` return `undefined` at once for a case that
 *  is not their own, and a promise only for the others. */
export interface AsyncExtension extends Omit<
  CoreExtension,
  'commands' | 'discover' | 'document' | 'vcard' | 'beforeAuthentication' | 'service'
> {
  readonly commands?: readonly AsyncCommand[];
  discover?(
    host: Host,
    discovery: Discovery,
  ): IqAnswer | Task<IqAnswer | undefined> | Promise<IqAnswer | undefined> | undefined;
  document?(host: Host, document: PrivateDocument): Task<IqAnswer> | Promise<IqAnswer> | undefined;
  vcard?(host: Host, request: IqRequest, answered: Task<IqAnswer>): Task<IqAnswer> | Promise<IqAnswer> | undefined;
  beforeAuthentication?(
    host: Host,
    iq: Element,
    origin: string,
    stream?: object,
  ): Task<IqAnswer> | Promise<IqAnswer> | undefined;
  service?(host: Host): AsyncService;
  /** How long the promise of one of these hooks may take, in milliseconds; 5,000 unless given. */
  readonly timeoutMs?: number;
}
