/** The message of the day: what it says, and who has had it. Every administrator's account keeps a copy, so that it outlives each of them; the account of everybody else keeps
 *  the number of the last one that it has had. Spec: XEP-0133 §4.24. Not here: the commands (announcements.ts). @module */
import { Element, parse } from 'ltx';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import type { Host } from '../../feature.ts';
import type { Kernel } from '../../kernel.ts';
import type { Account, Resource } from '../../resources.ts';
import { parseBare } from '../../stanzas/jid.ts';
import { StoreFailure, ask } from '../../task.ts';
import type { Task } from '../../task.ts';
import { NS } from '../../xml/namespaces.ts';
import { serialize } from '../../xml/writer.ts';
import type { Motd } from '../../shard-request.ts';

const none: Motd = { number: 0, at: 0, text: '' };

/** One for a core. */
export class MessageOfTheDay {
  readonly #tell: (host: Host, account: Account, text: string) => void;
  /** Undefined until somebody needs it. */
  #message: Motd | undefined;
  /** Sessions that have been looked at, and accounts that are being told. */
  readonly #seen = new WeakSet<Resource>();
  readonly #greeting = new Set<BareJid>();

  /** @param tell sends the text to every session of an account */
  constructor(tell: (host: Host, account: Account, text: string) => void) {
    this.#tell = tell;
  }

  /** What it says; undefined when there is none. */
  *read(host: Host): Task<string | undefined> {
    const { text } = yield* this.#load(host);
    return text === '' ? undefined : text;
  }

  /** Sets another one, which nobody has had. */
  *set(host: Kernel, by: BareJid, text: string): Task {
    const { number } = yield* this.#load(host);
    yield* this.#write(host, by, { number: Math.max(number + 1, host.at), at: host.at, text });
  }

  /** Changes what it says. */
  *edit(host: Kernel, by: BareJid, text: string): Task {
    const { number, text: former } = yield* this.#load(host);
    if (former === '') return yield* this.set(host, by, text);
    yield* this.#write(host, by, { number, at: host.at, text });
  }

  /** Takes what was written at another home. */
  *adopt(kernel: Kernel, message: Motd): Task {
    if (message.at >= (yield* this.#load(kernel)).at) yield* this.#copy(kernel, message);
  }

  /** Tells a user who has just come and has not had it. */
  greet(kernel: Kernel, resource: Resource): void {
    if (this.#seen.has(resource) || this.#message?.text === '') return;
    this.#seen.add(resource);
    kernel.run(this.#greet(kernel, resource.account));
  }

  /** Tells everybody who is here. */
  greetAll(kernel: Kernel): void {
    for (const account of [...kernel.accounts.values()]) if (account.resources.size > 0) kernel.run(this.#greet(kernel, account));
  }

  *#greet(host: Host, account: Account): Task {
    const { jid, exists } = account;
    if (this.#greeting.has(jid)) return;
    this.#greeting.add(jid);
    try {
      const { number, text } = yield* this.#load(host);
      if (text === '') return;
      // Of somebody without an account nothing is kept (XEP-0175).
      if (exists === true) {
        const had = yield* ask({ op: 'document.read', account: jid, space: NS.admin, key: 'had' });
        if (had !== null && Number(parse(had).attrs.number) >= number) return;
        yield* ask({ op: 'document.write', account: jid, space: NS.admin, key: 'had', xml: serialize(new Element('motd', { xmlns: NS.admin, number: String(number) })) });
      }
      this.#tell(host, account, text);
    } finally {
      this.#greeting.delete(jid);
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
    const message = kernel.home === undefined ? written : { ...written, at: Math.max(written.at, (this.#message?.at ?? 0) + 1) };
    yield* keep(by, message);
    yield* this.#copy(kernel, message, by);
    if (kernel.home !== undefined) yield* kernel.home.askOthers({ type: 'motd.keep', message });
  }

  /** For the administrators of this core, but for one who has it. */
  *#copy(kernel: Kernel, message: Motd, by?: BareJid): Task {
    this.#message = message;
    for (const other of adminsOf(kernel)) if (other !== by && kernel.home?.owns(other) !== false) yield* unlessAbsent(keep(other, message));
  }
}

function keep(account: BareJid, { number, at, text }: Motd): Task<null> {
  const xml = serialize(new Element('motd', { xmlns: NS.admin, number: String(number), at: String(at) }).t(text));
  return ask({ op: 'document.write', account, space: NS.admin, key: 'motd', xml });
}

/** Not every administrator needs to have an account yet. */
function* unlessAbsent(task: Task<null>): Task {
  try {
    yield* task;
  } catch (failure) {
    if (!(failure instanceof StoreFailure)) throw failure;
  }
}

const adminsOf = ({ config: { admins = [] } }: Host): readonly BareJid[] => admins.flatMap((admin) => parseBare(admin) ?? []);

const messageIn = (element: Element): Motd => ({ number: Number(element.attrs.number), at: Number(element.attrs.at), text: element.getText() });
