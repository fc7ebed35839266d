/** `stepAccount` with the events that only the server sends, for the explorer and the replay. It adds no rule: it gives
 *  each client without acknowledgements a socket, and finds the subject of an event by its name. Not here: the events
 *  (machines/account/delivery-events.ts), the further state (server-part.ts). @module */
import { noteSocket as noteSession } from '../../../machines/account/advance.ts';
import type { AccountEffect, AccountEvent, AccountState, AccountStep } from '../../../machines/account/api.ts';
import type {
  AccountDeliveryEvent,
  MessageEvent,
  SessionDeliveryEvent,
} from '../../../machines/account/delivery-events.ts';
import { AccountDraft } from '../../../machines/account/draft.ts';
import type { ObserverOf } from '../../../machines/account/host.ts';
import type { MessageCopy, SessionRecord } from '../../../machines/account/records.ts';
import { initialAccount } from '../../../machines/account/step.ts';
import type { LogAccountEvent } from '../../../machines/account/log-api.ts';
const [LogDraft, hasLog] = [AccountDraft, () => true];
import type { Entry, Removal } from '../../../machines/messages/host.ts';
import { SocketQueue } from '../../../machines/sessions/socket-queue.ts';
import { entryAt, loadServerPart, saveServerPart } from './server-part.ts';
import type { ServerPart } from './server-part.ts';

/** A state of `stepAccount` is one without sockets and due work. */
export type ServerState = AccountState<number> & { readonly server?: ServerPart | undefined };

type OwnEvent =
  | (AccountDeliveryEvent & { readonly subject: 'account' })
  | (SessionDeliveryEvent & { readonly subject: 'session'; readonly session: string })
  /** Such a message has been in the inbox since its arrival, and is accepted when the archive has it. */
  | {
      readonly type: MessageEvent['type'] | 'message.accepted';
      readonly subject: 'message';
      readonly position: number;
    };

export type ServerEvent = AccountEvent<number> | OwnEvent;

export class ServerDraft extends AccountDraft {
  readonly #urgent: readonly number[];

  constructor(state: ServerState) {
    super(state);
    this.#urgent = state.server?.urgent ?? [];
    if (state.server !== undefined) loadServerPart(this, state.server);
  }

  /** As in the core, the server's own events leave their turns to `turn.due`. */
  override step(event: AccountEvent | OwnEvent): readonly AccountEffect<number>[] | undefined {
    if (!('subject' in event)) return super.step(event) as AccountEffect<number>[] | undefined;
    const { account } = this;
    account.at += 1;
    if (event.subject === 'account') noteAccount(this, account, event);
    else if (event.subject === 'session') {
      const session = account.sessions.get(event.session);
      if (session !== undefined) noteSession(this, session, event);
    } else {
      const entry = entryAt(this, event.position);
      if (event.type === 'message.accepted') acceptMessage(this, entry);
      else noteMessage(this, entry, event.type);
    }
    return this.finish() as AccountEffect<number>[];
  }

  override mayWait({ position }: Entry): boolean {
    return !this.#urgent.includes(position);
  }

  override openSocket(session: SessionRecord): SocketQueue | undefined {
    return socketOf(this, session);
  }

  override write(session: SessionRecord, copy: MessageCopy): void {
    if (!session.isDraining) this.openSocket(session)?.push(copy);
    super.write(session, copy);
  }

  override writeStored(...[session, ...rest]: Parameters<AccountDraft['writeStored']>): 'written' {
    this.openSocket(session)?.push({ receipt: undefined });
    return super.writeStored(session, ...rest);
  }

  /** As in the core, the request waits until the socket has confirmed the page. */
  override removeStored(session: SessionRecord, removal: Removal): void {
    super.removeStored(session, removal);
    const { socket, acknowledges, id } = session;
    if (acknowledges || socket === undefined || socket.parcels.length === 0) return;
    Object.assign(this.effects.at(-1) as object, { awaits: [id, socket.written] });
  }

  /** A socket outlives its route. */
  protected override isKept(session: SessionRecord): boolean {
    return super.isKept(session) || session.socket?.parcels[0] !== undefined;
  }
}

/** The same where the inbox is a log. A socket has one parcel for each copy that its session was sent. */
class ServerLogDraft extends LogDraft {
  constructor(state: ServerState) {
    super(state);
    if (state.server !== undefined) loadServerPart(this, state.server);
  }

  override step(event: LogAccountEvent | OwnEvent): readonly AccountEffect[] | undefined {
    if (!('subject' in event)) return super.step(event);
    const session = event.subject === 'session' ? this.account.sessions.get(event.session) : undefined;
    this.derive();
    if (event.subject === 'account') noteAccount(this, this.account, event);
    else if (event.subject === 'session' && session !== undefined) {
      this.steps.run(this.account, event, () => {
        noteSession(this, session, event);
        const settled = session.sent.splice(0, session.sent.length - (session.socket?.parcels.length ?? 0));
        if (event.type === 'socket.confirmed') for (const { copy } of settled) this.receive(copy, 'copy.confirmed');
      });
      this.note({ type: 'log.unblocked' });
    }
    return this.finish();
  }

  override openSocket(session: SessionRecord): SocketQueue | undefined {
    return socketOf(this, session);
  }

  protected override awaitsReceipt(session: SessionRecord): boolean {
    this.openSocket(session)?.push({ receipt: undefined });
    return true;
  }
}

const socketOf = (draft: AccountDraft, session: SessionRecord): SocketQueue | undefined =>
  session.acknowledges ? undefined : (session.socket ??= new SocketQueue(session.id, true, draft));

export const serverDraftOf = (state: ServerState): AccountDraft =>
  new (hasLog(state) ? ServerLogDraft : ServerDraft)(state);

/** Advances such a draft by one event, and by the turns that it leaves due. */
export function stepWithTurns(draft: AccountDraft, event: ServerEvent): readonly AccountEffect<number>[] | undefined {
  const step = (each: ServerEvent) => (draft as ServerDraft).step(each as AccountEvent);
  const effects = step(event);
  if (!draft.inboxes.due.has(draft.account)) return effects;
  return [...(effects ?? []), ...(step({ type: 'turn.due', subject: 'account' }) ?? [])];
}

/** Has all fields of later states, as the explorer needs. */
export const initialServerAccount: typeof initialAccount = (settings) => ({
  ...initialAccount<never>(settings),
  server: undefined,
});

/** The pure form of {@link stepWithTurns}. */
export function stepServerAccount(
  before: ServerState,
  event: ServerEvent,
  observerOf?: ObserverOf,
): AccountStep<number> {
  const draft = serverDraftOf(before);
  draft.observerOf = observerOf;
  const { account } = draft;
  const effects = stepWithTurns(draft, event);
  const state = { ...draft.toState(), server: saveServerPart(draft, account, account.sessions) } as ServerState;
  return { state, effects: effects ?? [], ignored: !effects, isIdle: draft.isIdle };
}
