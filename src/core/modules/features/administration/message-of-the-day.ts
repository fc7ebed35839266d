/** The message of the day and who has received it. Every administrator's account stores a copy, so that it survives the
 *  removal of one. Each user's account stores the number of the last message that it received. Spec: XEP-0133 §4.24.
 *  Not here: the commands (announcements.ts). @module */
import { Element, parse } from 'ltx';
import type { BareJid } from '../../../../../machines/vocabulary.ts';
import type { Host } from '../../../kernel/feature.ts';
import type { Kernel } from '../../../kernel/kernel.ts';
import type { Account, Resource } from '../../../state/resources.ts';
import { parseBare } from '../../../stanzas/jid.ts';
import { StoreFailure, ask } from '../../../store/task.ts';
import type { Task } from '../../../store/task.ts';
import { NS } from '../../../xml/namespaces.ts';
import { serialize } from '../../../xml/writer.ts';
import type { Motd } from '../../../kernel/shard-request.ts';

const none: Motd = { number: 0, at: 0, text: '' };

/** The message of the day of one core. */
export class MessageOfTheDay {
  readonly #tell: (host: Host, account: Account, text: string) => void;
  /** The current message; undefined until it is first read from the store. */
  #message: Motd | undefined;
  /** The sessions that have been checked, and the accounts to which the message is being sent. */
  readonly #seen = new WeakSet<Resource>();
  readonly #sending = new Set<BareJid>();

  /** @param tell sends the text to every session of an account */
  constructor(tell: (host: Host, account: Account, text: string) => void) {
    this.#tell = tell;
  }

  /** The text of the message; undefined when there is none. */
  *read(host: Host): Task<string | undefined> {
    const { text } = yield* this.#load(host);
    return text === '' ? undefined : text;
  }

  /** Sets a new message, which every user will get. */
  *set(host: Kernel, by: BareJid, text: string): Task {
    const { number } = yield* this.#load(host);
    yield* this.#write(host, by, { number: Math.max(number + 1, host.at), at: host.at, text });
  }

  /** Changes the text; users who have received the message don't get it again. */
  *edit(host: Kernel, by: BareJid, text: string): Task {
    const { number, text: former } = yield* this.#load(host);
    if (former === '') return yield* this.set(host, by, text);
    yield* this.#write(host, by, { number, at: host.at, text });
  }

  /** Adopts a message that was set at another home, unless the current one is newer. */
  *adopt(kernel: Kernel, message: Motd): Task {
    if (message.at >= (yield* this.#load(kernel)).at) yield* this.#copy(kernel, message);
  }

  /** Sends the message to a user who has just logged in and has not received it. */
  sendTo(kernel: Kernel, resource: Resource): void {
    if (this.#seen.has(resource) || this.#message?.text === '') return;
    this.#seen.add(resource);
    kernel.run(this.#send(kernel, resource.account));
  }

  /** Sends the message to all connected users who have not received it. */
  sendToAll(kernel: Kernel): void {
    for (const account of [...kernel.accounts.values()])
      if (account.resources.size > 0) kernel.run(this.#send(kernel, account));
  }

  *#send(host: Host, account: Account): Task {
    const { jid, exists } = account;
    if (this.#sending.has(jid)) return;
    this.#sending.add(jid);
    try {
      const { number, text } = yield* this.#load(host);
      if (text === '') return;
      // Nothing is stored for an anonymous user (XEP-0175).
      if (exists === true) {
        const had = yield* ask({ op: 'document.read', account: jid, space: NS.admin, key: 'had' });
        if (had !== null && Number(parse(had).attrs.number) >= number) return;
        yield* ask({
          op: 'document.write',
          account: jid,
          space: NS.admin,
          key: 'had',
          xml: serialize(new Element('motd', { xmlns: NS.admin, number: String(number) })),
        });
      }
      this.#tell(host, account, text);
    } finally {
      this.#sending.delete(jid);
    }
  }

  *#load(host: Host): Task<Motd> {
    let latest = none;
    if (this.#message === undefined) {
      for (const account of adminsOf(host)) {
        const kept = yield* ask({ op: 'document.read', account, space: NS.admin, key: 'motd' });
        const message = kept === null ? none : messageIn(parse(kept));
        if (message.at > latest.at) latest = message;
      }
    }
    return (this.#message ??= latest);
  }

  *#write(kernel: Kernel, by: BareJid, written: Motd): Task {
    // The latest holds, and the clock of another home may be ahead.
    const message =
      kernel.home === undefined ? written : { ...written, at: Math.max(written.at, (this.#message?.at ?? 0) + 1) };
    yield* keep(by, message);
    yield* this.#copy(kernel, message, by);
    if (kernel.home !== undefined) yield* kernel.home.askOthers({ type: 'motd.keep', message });
  }

  /** Stores the message for the administrators of this core, except `by`, who has it already. */
  *#copy(kernel: Kernel, message: Motd, by?: BareJid): Task {
    this.#message = message;
    for (const other of adminsOf(kernel))
      if (other !== by && kernel.home?.owns(other) !== false) yield* unlessAbsent(keep(other, message));
  }
}

function keep(account: BareJid, { number, at, text }: Motd): Task<null> {
  const xml = serialize(new Element('motd', { xmlns: NS.admin, number: String(number), at: String(at) }).t(text));
  return ask({ op: 'document.write', account, space: NS.admin, key: 'motd', xml });
}

/** Ignores a failed write, since an administrator may have no account yet. */
function* unlessAbsent(task: Task<null>): Task {
  try {
    yield* task;
  } catch (failure) {
    if (!(failure instanceof StoreFailure)) throw failure;
  }
}

const adminsOf = ({ config: { admins = [] } }: Host): readonly BareJid[] =>
  admins.flatMap((admin) => parseBare(admin) ?? []);

const messageIn = (element: Element): Motd => ({
  number: Number(element.attrs.number),
  at: Number(element.attrs.at),
  text: element.getText(),
});
