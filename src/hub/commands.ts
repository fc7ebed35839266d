/** What the requests of a hub's clients do, and how the program's callbacks decide about them. Not here: their order
 *  and their answers (requests.ts). @module */
import type { HubParts } from './connections.ts';
import { HubError } from './hub-api.ts';
import type { HubHandlers, HubOptions } from './hub-api.ts';
import { checkedJson, checkedRequest } from './input.ts';
import type { Outcome } from './progress.ts';
import type { HubRequest, HubSender, RequestFrame } from './protocol.ts';
import type { Attempt } from './requests.ts';
import { limits } from './users.ts';
import type { UserConnection } from './users.ts';

type Request = HubRequest<unknown, unknown>;
type AnyHandlers = HubHandlers<Record<string, (input: unknown) => unknown>>;
type Callbacks = Pick<HubOptions<unknown, unknown>, 'allow' | 'onMessage' | 'replies' | 'handlers'>;

export const asHubError = (cause: unknown): HubError =>
  cause instanceof HubError ? cause : new HubError('failed', 'The store has failed', { cause });

const senderOf = ({ user, id }: UserConnection): HubSender => ({ user: user.name, connection: id });

/** @throws TypeError, since the fault is the program's and not the client's */
function replyOf(value: unknown): string | undefined {
  try {
    const json = value === undefined ? undefined : JSON.stringify(checkedJson(value));
    if ((json?.length ?? 0) <= limits.frameLength) return json;
  } catch (cause) {
    throw new TypeError('A reply, or the data of a HubError, must be JSON', { cause });
  }
  throw new TypeError(`A reply, or the data of a HubError, can have ${limits.frameLength} characters as JSON`);
}

export class Commands {
  readonly #hub: HubParts;
  readonly #callbacks: Callbacks;

  constructor(hub: HubParts, { allow, onMessage, replies, handlers }: Callbacks) {
    this.#hub = hub;
    this.#callbacks = { allow, onMessage, replies, handlers };
  }

  /** @returns the reply as JSON, if there is one */
  async carryOut(frame: RequestFrame, attempt: Attempt): Promise<string | void> {
    const { rooms } = this.#hub;
    const request = checkedRequest(frame);
    const { name } = attempt.connection.user;
    const lost = this.#lostRoomOf(request, frame, attempt.connection);
    if (lost !== undefined) await this.carryOut({ type: 'join', room: lost, seq: frame.seq }, attempt);
    if (this.#callbacks.allow !== undefined) await this.#admit(request, attempt);
    if (request.type === 'status') return this.setStatus(name, request.status);
    if (request.type === 'join') return rooms.join(name, request.room, () => attempt.check(request.room));
    if (request.type === 'leave') return rooms.leave(name, [request.room], false);
    return this.#send(request, attempt);
  }

  async sendVolatile(frame: { readonly to: unknown; readonly message: unknown }, attempt: Attempt): Promise<void> {
    const checked = checkedRequest({ ...frame, type: 'send' } as Request) as Request & { readonly type: 'send' };
    const request = { ...checked, volatile: true } as const;
    await this.#admit(request, attempt);
    await this.#send(request, attempt);
  }

  setStatus(name: string, status: unknown): Promise<void> {
    const { users, writes, audience, outage } = this.#hub;
    if (JSON.stringify(status).length > limits.statusLength)
      throw new HubError('invalid', `A status can have ${limits.statusLength} characters as JSON`);
    return users.run(name, async (user) => {
      const state = await users.stateOf(user);
      const save = (): Promise<void> => writes.save(user, { ...state, status });
      await outage.retry(name, save).catch((error: unknown) => {
        // A write that fails may have happened.
        writes.noteState(user);
        throw error;
      });
      const wasHidden = user.isHidden;
      state.status = status;
      audience.applyStatus(user);
      if (user.isHidden !== wasHidden && user.isConnected)
        audience.announceVisibility(user, wasHidden ? 'joined' : 'left');
    });
  }

  /** What a client is told of an error. The program is told of those that it has not meant. */
  outcomeOf(error: unknown): Outcome {
    const { code, data } = asHubError(error);
    if (code === 'failed') this.#hub.report(error);
    try {
      return { code, json: replyOf(data) };
    } catch (failure) {
      this.#hub.report(failure);
      return { code };
    }
  }

  /** The room of a message that was written while the client could not know that it had lost its place there. */
  #lostRoomOf(request: Request, { since }: RequestFrame, { user, attempt }: UserConnection): string | undefined {
    if (since === undefined || since === attempt || request.type !== 'send') return undefined;
    if (request.to === 'server' || !('room' in request.to)) return undefined;
    const { room } = request.to;
    return this.#hub.members.has(user.name, room) || user.state?.removedFrom?.includes(room) ? undefined : room;
  }

  async #admit(request: Request, { connection, check }: Attempt): Promise<void> {
    const { allow } = this.#callbacks;
    const isAllowed = allow === undefined || (await allow(request, senderOf(connection)));
    check();
    if (!isAllowed) throw new HubError('forbidden', 'Not allowed');
  }

  async #send(request: Request & { readonly type: 'send' }, { connection, id }: Attempt): Promise<string | void> {
    const { members, mail } = this.#hub;
    const { onMessage, replies, handlers = {} } = this.#callbacks;
    const { to, volatile } = request;
    const message = { type: 'message', id, from: senderOf(connection), message: request.message } as const;
    if (to === 'server') {
      const { call, input } = Object(request.message) as { readonly call?: unknown; readonly input?: unknown };
      if (typeof call === 'string' && Object.hasOwn(handlers, call))
        return replyOf(await (handlers as AnyHandlers)[call]?.(input, { id, from: message.from }));
      if (onMessage === undefined) throw new HubError('forbidden', 'The server takes no messages');
      const reply = await onMessage({ ...message, to, ...(volatile && { volatile }) });
      return replies === true ? replyOf(reply) : undefined;
    }
    if ('room' in to && !members.has(connection.user.name, to.room))
      throw new HubError('forbidden', 'Only members write to a room');
    return volatile ? mail.sendVolatile({ ...message, to }) : mail.send({ ...message, to });
  }
}
