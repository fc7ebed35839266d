/** `stepAccount` with the events that only the server sends, for the explorer and the walks. It adds no rule: it gives
 *  each client without acknowledgements a socket. Not here: the events (machines/account/sockets.ts). @module */
import { noteSocket } from '../../../machines/account/advance.ts';
import type { AccountEffect, AccountEvent, AccountState, AccountStep } from '../../../machines/account/api.ts';
import { AccountDraft } from '../../../machines/account/draft.ts';
import type { ObserverOf } from '../../../machines/account/host.ts';
import type { SessionRecord } from '../../../machines/account/records.ts';
import type { SocketEvent } from '../../../machines/account/sockets.ts';
import { initialAccount } from '../../../machines/account/step.ts';
import { resolve } from '../../../machines/resource/saved.ts';
import { SocketQueue } from '../../../machines/sessions/socket-queue.ts';
import { stepStall } from '../../../machines/sessions/stall.ts';

interface SavedSocket extends Pick<SocketQueue, 'isLost' | 'counts'> {
  readonly session: string;
  readonly stall: SocketQueue['stall']['value'];
  /** How many of its last writes it has yet to confirm. */
  readonly unconfirmed: number;
}

type ServerState = AccountState<number> & { readonly sockets?: readonly SavedSocket[] };

type OwnEvent = SocketEvent & { readonly session: string };
export type ServerEvent = AccountEvent<number> | OwnEvent;

const isOwn = (event: AccountEvent | OwnEvent): event is OwnEvent => event.type.startsWith('socket.');

/** A socket has one parcel for each copy that its session was sent. */
export class ServerDraft extends AccountDraft {
  constructor(state: ServerState) {
    super(state);
    for (const { session, isLost, counts, stall, unconfirmed } of state.sockets ?? []) {
      const socket = this.#socketOf(this.account.sessions.get(session) as SessionRecord);
      socket.counts = [counts[0] - unconfirmed, counts[1]];
      while (socket.parcels.length < unconfirmed) socket.push({});
      [socket.isLost, socket.stall] = [isLost, resolve(stepStall, { value: stall, context: {} })];
    }
  }

  override toState(): ServerState {
    const sockets = [...this.account.sessions].flatMap(([session, { socket }]) => {
      if (socket === undefined) return [];
      const { isLost, counts, stall, parcels } = socket;
      return { session, isLost, counts, stall: stall.value, unconfirmed: parcels.length };
    });
    return { ...(super.toState() as AccountState<number>), sockets };
  }

  override step(event: AccountEvent | OwnEvent): readonly AccountEffect[] | undefined {
    if (!isOwn(event)) return super.step(event);
    const session = this.account.sessions.get(event.session);
    this.derive();
    if (session !== undefined) {
      this.steps.run(this.account, event, () => {
        noteSocket(this, session, event);
        const settled = session.sent.splice(0, session.sent.length - (session.socket?.parcels.length ?? 0));
        if (event.type === 'socket.confirmed') for (const { copy } of settled) this.receive(copy, 'copy.confirmed');
      });
      this.note({ type: 'log.unblocked' });
    }
    return this.finish();
  }

  openSocket(session: SessionRecord): SocketQueue | undefined {
    return session.acknowledges ? undefined : this.#socketOf(session);
  }

  protected override awaitsReceipt(session: SessionRecord): boolean {
    this.openSocket(session)?.push({});
    return true;
  }

  #socketOf(session: SessionRecord): SocketQueue {
    return (session.socket ??= new SocketQueue(session.id, true, { sizeOf: () => 1 }));
  }
}

/** Has all fields of later states, as the explorer needs. */
export const initialServerAccount: typeof initialAccount = (settings) => ({
  ...initialAccount<never>(settings),
  sockets: [],
});

/** The pure form of {@link ServerDraft}. */
export function stepServerAccount(
  state: ServerState,
  event: ServerEvent,
  observerOf?: ObserverOf,
): AccountStep<number> {
  const draft = new ServerDraft(state);
  draft.observerOf = observerOf;
  const effects = draft.step(event) as readonly AccountEffect<number>[] | undefined;
  return { state: draft.toState(), effects: effects ?? [], ignored: !effects, isIdle: draft.isIdle };
}
