/** Extensions whose hooks may return promises. Released programs read the hooks of an `AsyncFeature` or an `Extension`
 *  as they were, so each type stays as it is. Not here: how the core waits (promised.ts). @module */
import type { Element } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { StanzaError } from '../stanzas/error.ts';
import type { Jid } from '../stanzas/jid.ts';
import type { Task } from '../store/task.ts';
import type { Source } from './authority.ts';
import type {
  AsyncFeature,
  Command,
  CommandCall,
  CommandForm,
  CommandResult,
  Discovery,
  Host,
  IqAnswer,
  IqHandler,
  IqRequest,
  PrivateDocument,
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

/** An extension whose `stanza` and whose handlers of requests may be `async`. Every {@link AsyncFeature} is one. */
export interface Extension extends Omit<AsyncFeature, 'iq'> {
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
 *  {@link Extension} is one. `document`, `vcard` and `beforeAuthentication` return `undefined` at once for a case that
 *  is not their own, and a promise only for the others. */
export interface AsyncExtension extends Omit<
  Extension,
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
