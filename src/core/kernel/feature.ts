/** What an extension is to the core: one file under `features/` that can be left out.
 *  Not here: the extensions themselves; rosters, presence and delivery, without which there is no
 *  server. @module */
import type { Element } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { CoreConfig } from '../config/config.ts';
import type { FormField, Submitted } from '../stanzas/forms.ts';
import type { Identity } from '../stanzas/info.ts';
import type { Jid } from '../stanzas/jid.ts';
import type { StanzaError } from '../stanzas/error.ts';
import type { Task } from '../store/task.ts';
import type { ResourceView } from '../state/resource-view.ts';
import type { Source } from './authority.ts';
import type { Service } from './service.ts';

/** A request that the server answers itself, or on behalf of an account (RFC 6121 §8.5.2.1.3). */
export interface IqRequest {
  readonly type: 'get' | 'set';
  readonly payload: Element;
  /** Who asks. */
  readonly from: Jid;
  /** The resource that asks; undefined for somebody of another server, a room or a component. */
  readonly resource: ResourceView | undefined;
  /** How the request has entered the server; undefined for one that a room relays. */
  readonly source?: Source | undefined;
  /** The account that is asked; undefined for the server itself. */
  readonly account: BareJid | undefined;
}

/** What an extension asks a client or somebody elsewhere (RFC 6120 §8.2.3). */
export interface Question {
  /** In whose name: an address of this server, its domain unless given. */
  readonly from?: string;
  readonly to: Jid;
  readonly type: 'get' | 'set';
  readonly payload: Element;
}

/** What the core gives an extension. */
export interface Host {
  readonly config: CoreConfig;
  readonly features: readonly Feature[];
  /** Who answers for the domains of this server that have no accounts. */
  readonly services: ReadonlyMap<string, Service>;
  /** The time of the input at hand, in milliseconds since the epoch. */
  readonly at: number;
  /** Ends all sessions of an account that is no more in the store, and leaves nothing of it in memory for whoever takes its name. */
  expel(account: BareJid): void;
  /** Sends a stanza of the extension's own: `from` is an address of this server, the domain itself unless given. Other extensions
   *  are not asked about it.
   *  @throws InvariantViolation when an address is malformed or `from` is somebody else's */
  submit(stanza: Element): void;
  /** Asks somebody, and goes on with the payload of the result, or with `<error/>`; with neither when there is
   *  none, or no answer within `delays.requestTimeout`. */
  request(question: Question, answered: (result: Element | undefined, error?: Element) => void): void;
  /** Does something for which nobody waits. When the store fails it ends there. */
  run(task: Task): void;
}

/** The payload of a result, null for an empty one, or an error. */
export type IqAnswer = Element | null | StanzaError;

/** Answers requests with one payload. */
export interface IqHandler {
  readonly name: string;
  readonly xmlns: string;
  readonly types: readonly ('get' | 'set')[];
  /** `server`: to the domainpart; `own`: to the asker's own account; `contact`: to somebody else's. */
  readonly to: readonly ('server' | 'own' | 'contact')[];
  /** Answers at once, or when the store has replied. */
  answer(host: Host, request: IqRequest): IqAnswer | Task<IqAnswer>;
  /** Whether the answer takes one write to the store, for which it asks at once, and nothing else: then the next such request of the client doesn't wait for it, and both become
   *  durable together. */
  isWrite?(host: Host, request: IqRequest): boolean;
  /** What is to be done once the answer is sent. */
  afterwards?(host: Host, request: IqRequest, answer: IqAnswer): void;
}

/** A message or presence that enters the server, from one of its clients, another server or a component. */
export interface EnteringStanza {
  /** As it came, with `from`, and for a client's with the language of its stream (RFC 6120 §8.1.5). */
  readonly stanza: Element;
  /** Who has sent it; that is certain. */
  readonly from: Jid;
  /** Whom it is for; undefined for presence that is for whoever may see it (RFC 6121 §4.2.1). */
  readonly to: Jid | undefined;
  /** The client that has sent it; undefined for somebody elsewhere. */
  readonly resource: ResourceView | undefined;
  /** How it has entered the server. The core always gives it. */
  readonly source?: Source | undefined;
  /** Set for the presence that stands for a request to subscribe to a room. The verdict decides about that request. */
  readonly isSubscription?: true;
  /** Set for the presence that stands for a request to read a room from outside, such as a query of its archive. */
  readonly isReading?: true;
  /** Set for a message that `from` has not sent herself: a room, a node or the server sends her text in her name. */
  readonly isIndirect?: true;
  /** Set for an indirect message that only shows the filters a text from her request, such as the reason of a kick. */
  readonly isRequest?: true;
}

/** What is to become of a stanza: `undefined`, it goes on; an element, that goes on in its place, under the same addresses; an
 *  error, its sender is told; `null`, the extension has taken it, and nobody else gets it. */
export type StanzaVerdict = Element | StanzaError | null | undefined;

/** Presence that has been passed on. */
export interface PassedPresence {
  /** Available or unavailable, with `from`. */
  readonly stanza: Element;
  readonly from: Jid;
  /** The client of this server that has sent it to all who may see it; undefined for somebody elsewhere. */
  readonly resource: ResourceView | undefined;
  /** The account that somebody elsewhere has sent it to. */
  readonly account: BareJid | undefined;
}

/** Two who are shown to each other, or one to the other. */
export interface Meeting {
  /** An account of this server, or somebody elsewhere. */
  readonly seer: BareJid;
  readonly seen: BareJid;
}

/** A request for the presence of an account (RFC 6121 §3.1.3). */
export interface SubscriptionRequest {
  readonly account: BareJid;
  readonly from: BareJid;
  readonly stanza: Element;
}

/** A message that has reached an account: a client has it, or the store, or both. */
export interface ReachedMessage {
  readonly account: BareJid;
  readonly message: Element;
  /** All clients of the account, those whose streams are lost included. */
  readonly clients: Iterable<ResourceView>;
  /** The one client that it is for, where it is for no other: what is said in a room, for example. */
  readonly only?: ResourceView;
}

/** Facts that service discovery tells beside identities and features (XEP-0128). */
export interface InfoForm {
  /** Its FORM_TYPE. What several extensions say under the same is one form. */
  readonly type: string;
  /** Values, by the names of the fields. */
  readonly fields: Readonly<Record<string, readonly string[]>>;
}

/** A question of service discovery about a node, or for the items of an account (XEP-0030 §3, §4). */
export interface Discovery extends Pick<IqRequest, 'from' | 'resource' | 'source' | 'account'> {
  readonly about: 'info' | 'items';
  readonly node: string | undefined;
  /** The request's `<query/>`, which may ask for a page (XEP-0059). */
  readonly query?: Element;
}

/** A client reads or writes a document of private storage (XEP-0049). */
export interface PrivateDocument {
  readonly type: 'get' | 'set';
  readonly account: BareJid;
  /** What is written; when it is read, an empty element of its name. */
  readonly document: Element;
}

/** What is to be filled in before a command runs. */
export interface CommandForm {
  readonly title?: string;
  readonly instructions?: string;
  readonly fields: readonly FormField[];
}

/** A command that is to run. */
export interface CommandCall {
  /** Who runs it. */
  readonly from: Jid;
  /** The client; undefined for somebody of another server. */
  readonly resource: ResourceView | undefined;
  /** How the request has entered the server. */
  readonly source?: Source | undefined;
  /** What was filled in, by the names of the fields. Required fields have a value; fields that the form does not have may be there too. */
  readonly values: Submitted;
}

/** What has come of a command. */
export interface CommandResult {
  /** One sentence for the user; a warning when not all was done (XEP-0050 §4.3). */
  readonly note?: string;
  readonly isWarning?: boolean;
  /** What is shown. */
  readonly fields?: readonly FormField[];
  /** What goes with the fields, for programs. */
  readonly elements?: readonly Element[];
  /** What is to be done once the user has been told. */
  readonly afterwards?: () => void;
}

/** A command that people run from their clients (XEP-0050). */
export interface Command {
  /** Its name among all commands of the server, such as `urn:example:lunch`. */
  readonly node: string;
  /** How clients list it. */
  readonly name: string;
  /** What its forms say that they are (XEP-0068); `node` unless given. */
  readonly formType?: string;
  /** Who sees it and may run it; the administrators (`CoreConfig.admins`) unless given. Only `true` admits.
   *  @param source how the request has entered the server */
  mayRun?(host: Host, from: Jid, source?: Source): boolean;
  /** What is to be filled in first; a command without it runs at once. */
  form?(host: Host): CommandForm | Task<CommandForm>;
  /** Runs it. After an error the user may correct the form and send it again. */
  run(host: Host, call: CommandCall): CommandResult | StanzaError | Task<CommandResult | StanzaError>;
}

/** An extension. */
export interface Feature {
  /** The file's name. */
  readonly name: string;
  /** What disco#info on the server says of it (XEP-0030). */
  readonly serverFeatures?: readonly string[];
  /** What disco#info on an account says of it. */
  readonly accountFeatures?: readonly string[];
  /** What the server, and an account, are beside a server and an account. */
  readonly serverIdentities?: readonly Identity[];
  readonly accountIdentities?: readonly Identity[];
  /** What disco#info on the server says in forms. It depends on the configuration alone: clients remember the answer by its hash (XEP-0115). */
  serverForms?(config: CoreConfig): readonly InfoForm[];
  /** Answers for the nodes that are its own, with the whole `<query/>`; undefined for others. Of an account it is asked for the items as well. */
  discover?(host: Host, discovery: Discovery): IqAnswer | Task<IqAnswer> | undefined;
  /** Stream features: before authentication, and before binding (RFC 6120 §4.3.2). */
  readonly streamFeatures?: { readonly unauthenticated?: string; readonly authenticated?: string };
  /** Further stream features after authentication, where they depend on the core; it is asked for each stream. */
  offer?(host: Host): string;
  readonly iq?: readonly IqHandler[];
  /** What people can do from the menus of their clients. */
  readonly commands?: readonly Command[];
  /** Asked about each message and presence once, when it enters the server and after its sender's privacy lists; unavailable presence
   *  goes on unasked. When it needs the store, what its sender has sent next waits behind it (RFC 6120 §10.1). */
  stanza?(host: Host, entering: EnteringStanza): StanzaVerdict | Task<StanzaVerdict>;
  /** Keeps documents of private storage that are its own in another way; undefined for others, and null for one that is written. */
  document?(host: Host, document: PrivateDocument): Task<Element | null | StanzaError> | undefined;
  /** Changes what a request for a vCard is answered with, or does more with one that is saved (XEP-0054); undefined when it does neither. */
  vcard?(host: Host, request: IqRequest, answered: Task<IqAnswer>): Task<IqAnswer> | undefined;
  /** Adds to available presence that a client sends, before anything is done with it; a task when it needs the store. */
  complete?(host: Host, presence: Element, resource: ResourceView): Task | undefined;
  /** Does more with a subscription request that the account's privacy lists admit; undefined when it does nothing.
   *  @param handled what the core does with the request; the task that is returned must run it */
  subscribing?(host: Host, request: SubscriptionRequest, handled: Task): Task | undefined;
  /** Told of each message that has reached an account. */
  reached?(host: Host, reached: ReachedMessage): void;
  /** Told of available and unavailable presence once it has been passed on; not of what is directed to one address by a client of this server. */
  passed?(host: Host, presence: PassedPresence): void;
  /** Told that somebody may see an account that he did not see before: it has approved him, or neither blocks the other any more. */
  met?(host: Host, meeting: Meeting): void;
  /** Told that an account is no more: whoever takes its name is somebody else. In a cluster the host of each shard is told. */
  removed?(host: Host, account: BareJid): void;
  /** Makes what answers for a domain of the extension's own, such as `echo.capulet.lit`. */
  service?(host: Host): Service;
  /** Answers an iq that comes before authentication; undefined when it is none of its own.
   *  @param origin where the peer comes from
   *  @param stream the same object for each iq of one stream, as the key of a `WeakMap` */
  beforeAuthentication?(host: Host, iq: Element, origin: string, stream?: object): Task<IqAnswer> | undefined;
}
