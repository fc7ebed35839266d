/** What the tests ask of any real client, and how it is asked: each client is a program of its own
 *  (programs/) that takes commands as lines of JSON and tells what it sees in the same way. So a library
 *  of any language is driven by one interface. Not here: what is claimed (claims.ts). @module */
import { spawn } from 'node:child_process';
import type { ChildProcessByStdio } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import { isDeepStrictEqual } from 'node:util';

/** How a client gets in. The service names the transport: `xmpp:` is STARTTLS, `xmpps:` is TLS from the
 *  start, `ws:` and `wss:` are WebSocket. */
export interface Login {
  readonly service: string;
  /** `localhost` unless given; the programs of `@xmpp/client`, slixmpp and Smack heed it. */
  readonly domain?: string;
  readonly username: string;
  readonly password: string;
  /** The server names it unless it is given. */
  readonly resource?: string;
  /** Leaves the library at its default settings. */
  readonly defaults?: Defaults;
  /** Whether it is to come back to its session when its transport is lost, where the library leaves the choice (XEP-0198). */
  readonly resumes?: boolean;
}

/** What a program adds to a library's default login. */
export interface Defaults {
  /** Fetches the roster before any presence, if the library doesn't do so by itself. */
  readonly roster?: boolean;
  readonly presence: boolean;
  /** Adds XEP-0198 where that is a plugin. */
  readonly acknowledges?: boolean;
}

/** What a client says of itself once its resource is bound. */
export interface Session {
  readonly jid: string;
  /** The SASL mechanism that the client chose. */
  readonly mechanism: string;
}

/** One contact, as a client reads it from a roster. */
export interface Contact {
  readonly jid: string;
  readonly name?: string;
  readonly subscription: string;
}

/** One thing that a client is told without having asked. */
export interface Sight {
  /** `uncounted` is a stanza that `@xmpp/client` has read with `<enabled/>`, and so leaves out of its count. */
  readonly kind: 'message' | 'presence' | 'push' | 'event' | 'uncounted';
  readonly from?: string;
  /** Of a presence: `available`, or the value of its attribute. */
  readonly type?: string;
  readonly body?: string;
  /** The stamp of delayed delivery (XEP-0203). */
  readonly delay?: string;
  /** Of a message: what its archive calls it, that of the user or that of the room (XEP-0359). */
  readonly id?: string;
  /** Of a message that another client of the user has sent or received: which of both (XEP-0280). */
  readonly copy?: 'sent' | 'received';
  readonly jid?: string;
  readonly name?: string;
  readonly subscription?: string;
  /** Of presence: the hash of the sender's picture (XEP-0153). */
  readonly picture?: string;
  /** Of an event: where something was published (XEP-0163). */
  readonly node?: string;
}

/** A message, as a client reads it from an archive. */
export interface Archived {
  readonly id: string;
  readonly from: string;
  readonly body: string;
}

/** What a program can be told to do when its library knows archives, copies and rooms. */
export interface HistoryCommands {
  /** Asks for copies of what the user's other clients send and receive (XEP-0280 §4). */
  enableCopies(): Promise<void>;
  /** Reads an archive from its beginning to its end, in pages of ten.
   *  @param of a room; the user's own archive when undefined */
  history(of?: string): Promise<readonly Archived[]>;
  enter(room: string, nick: string): Promise<void>;
  /** Makes a room persistent; only its owner may. */
  keep(room: string): Promise<void>;
  say(room: string, body: string): Promise<void>;
}

/** What a program can be told to do when its library knows commands (XEP-0050). */
export interface AdHocCommands {
  /** The nodes of what the server offers. */
  commands(): Promise<readonly string[]>;
  /** Runs one.
   *  @param values what its form is filled in with
   *  @returns what the server notes */
  run(node: string, values?: Readonly<Record<string, string | readonly string[]>>): Promise<readonly string[]>;
}

/** What a program can be told to do when its library fetches stored messages (XEP-0013). */
export interface RetrievalCommands {
  canRetrieve(): Promise<boolean>;
  countStored(): Promise<number>;
  listStored(): Promise<readonly { readonly node: string; readonly from: string }[]>;
  /** The bodies at these nodes; without a node, all. */
  readStored(...nodes: readonly string[]): Promise<readonly string[]>;
  /** Removes the messages at these nodes; without a node, all. */
  removeStored(...nodes: readonly string[]): Promise<void>;
}

/** What the programs of claims.ts can be told to do. Every program can connect, send a message and disconnect. */
export interface Commands {
  connect(login: Login): Promise<Session>;
  /** Loses the transport without a word, and logs in again in the way of the library. */
  relapse(): Promise<Session>;
  /** Ends the stream in order. */
  disconnect(): Promise<void>;
  message(to: string, body: string): Promise<void>;
  /** Available presence when no type is given, broadcast when no address is. */
  presence(type?: string, to?: string): Promise<void>;
  roster(): Promise<readonly Contact[]>;
  setContact(jid: string, name: string): Promise<void>;
}

/** What a program can be told to do when its library uploads files. */
export interface FileCommands {
  /** Finds the service, and uploads a file (XEP-0363).
   *  @returns its address */
  upload(name: string, text: string): Promise<string>;
}

/** What a program can be told to do when its library knows what users publish (XEP-0163). `where` names one of the places that clients of different ages use. */
export interface PersonalCommands {
  /** Wants to hear of a node, from the next presence on. */
  hear(node: string): Promise<void>;
  /** Publishes a text. Where the node has other options, they are changed first (XEP-0060 §7.1.5).
   *  @returns whether that was so */
  publish(node: string, id: string, text: string, options: Readonly<Record<string, string>>): Promise<boolean>;
  /** Reads the texts at a node. */
  read(of: string, node: string): Promise<readonly string[]>;
  /** Adds a room to the list of all. */
  bookmark(where: 'xep_0049' | 'xep_0223', room: string): Promise<void>;
  bookmarks(where: 'xep_0049' | 'xep_0223'): Promise<readonly string[]>;
  /** @param picture in base64 */
  showPicture(where: 'xep_0084' | 'xep_0153', picture: string): Promise<void>;
  pictureOf(where: 'xep_0084' | 'xep_0153', jid: string): Promise<string>;
}

/** A client under control. */
export interface Client
  extends Commands, HistoryCommands, FileCommands, AdHocCommands, PersonalCommands, RetrievalCommands {
  /** Waits for something that fits; what has been waited for once is not found again.
   *  @throws after a while, with all that was seen instead. */
  see(wanted: Partial<Sight>, patienceMs?: number): Promise<Sight>;
  /** How often it has seen something that fits, whether or not that was waited for. */
  count(wanted: Partial<Sight>): number;
  /** Ends the program. */
  end(): Promise<void>;
}

interface Line { readonly command?: number; readonly result?: unknown; readonly problem?: string; readonly saw?: Sight }

/** Starts a program.
 *  @param command the program and its arguments
 *  @param env what makes the program trust the server's certificate
 *  @param patienceMs how long a command may take, and how long `see` waits */
export function startClient(command: readonly string[], env: Readonly<Record<string, string>>, patienceMs = 25_000): Client {
  const [program = '', ...args] = command;
  const child = spawn(program, args, { env: { ...process.env, ...env }, stdio: ['pipe', 'pipe', 'pipe'] });
  const clientProcess = new ClientProcess(child, patienceMs);
  const ask = <R>(name: string) => (...given: readonly unknown[]): Promise<R> => clientProcess.ask(name, given) as Promise<R>;
  return {
    connect: ask('connect'), relapse: ask('relapse'), disconnect: ask('disconnect'), message: ask('message'),
    presence: ask('presence'), roster: ask('roster'), setContact: ask('setContact'),
    enableCopies: ask('enableCopies'), history: ask('history'), enter: ask('enter'), keep: ask('keep'), say: ask('say'), upload: ask('upload'),
    commands: ask('commands'), run: ask('run'),
    hear: ask('hear'), publish: ask('publish'), read: ask('read'), bookmark: ask('bookmark'), bookmarks: ask('bookmarks'), showPicture: ask('showPicture'), pictureOf: ask('pictureOf'),
    canRetrieve: ask('canRetrieve'), countStored: ask('countStored'), listStored: ask('listStored'),
    readStored: ask('readStored'), removeStored: ask('removeStored'),
    count: (wanted) => clientProcess.sights.filter((sight) => fits(sight, wanted)).length,
    see: (wanted, waitMs) => clientProcess.see(wanted, waitMs),
    end: () => clientProcess.end(),
  };
}

class ClientProcess {
  readonly sights: Sight[] = [];
  readonly #child: ChildProcessByStdio<Writable, Readable, Readable>;
  readonly #patienceMs: number;
  readonly #waiting = new Map<number, PromiseWithResolvers<unknown>>();
  #seen: Sight[] = [];
  readonly #looks = new Set<() => void>();
  #errors = '';
  #commands = 0;

  constructor(child: ChildProcessByStdio<Writable, Readable, Readable>, patienceMs: number) {
    this.#child = child;
    this.#patienceMs = patienceMs;
    child.stderr.setEncoding('utf8').on('data', (text: string) => (this.#errors += text));
    createInterface(child.stdout).on('line', (text) => this.#hear(JSON.parse(text) as Line));
    child.once('error', (error) => this.#fail(error)).once('exit', () => this.#fail(new Error(`The program has ended. ${this.#errors}`)));
  }

  async ask(name: string, given: readonly unknown[]): Promise<unknown> {
    if (this.#child.exitCode !== null) throw new Error(`The program has ended. ${this.#errors}`);
    const answer = Promise.withResolvers<unknown>();
    this.#waiting.set((this.#commands += 1), answer);
    this.#child.stdin.write(`${JSON.stringify({ command: this.#commands, name, given })}\n`);
    return await bounded(answer.promise, this.#patienceMs, () => `${name} isn't done. ${this.#errors}`);
  }

  async see(wanted: Partial<Sight>, patienceMs = this.#patienceMs): Promise<Sight> {
    const found = Promise.withResolvers<Sight>();
    const look = (): void => {
      const at = this.#seen.findIndex((sight) => fits(sight, wanted));
      if (at < 0) return;
      this.#looks.delete(look);
      found.resolve(this.#seen.splice(at, 1)[0] as Sight);
    };
    this.#looks.add(look);
    look();
    const complaint = () => `Nothing fits ${JSON.stringify(wanted)} in ${JSON.stringify(this.#seen)}. ${this.#errors}`;
    return await bounded(found.promise, patienceMs, complaint).finally(() => this.#looks.delete(look));
  }

  async end(): Promise<void> {
    if (this.#child.exitCode !== null || this.#child.signalCode !== null) return;
    this.#child.kill();
    await once(this.#child, 'exit');
  }

  #hear({ command, result, problem, saw }: Line): void {
    if (saw !== undefined) {
      this.#seen.push(saw);
      this.sights.push(saw);
      for (const look of this.#looks) look();
    }
    if (command === undefined) return;
    const answer = this.#waiting.get(command);
    this.#waiting.delete(command);
    if (problem === undefined) answer?.resolve(result);
    else answer?.reject(new Error(problem));
  }

  #fail(error: Error): void {
    for (const answer of this.#waiting.values()) answer.reject(error);
    this.#waiting.clear();
  }
}

function fits(sight: Sight, wanted: Partial<Sight>): boolean {
  return Object.entries(wanted).every(([key, value]) => isDeepStrictEqual(sight[key as keyof Sight], value));
}

async function bounded<T>(promise: Promise<T>, patienceMs: number, complaint: () => string): Promise<T> {
  const late = Promise.withResolvers<never>();
  const timer = setTimeout(() => late.reject(new Error(complaint())), patienceMs);
  try {
    return await Promise.race([promise, late.promise]);
  } finally {
    clearTimeout(timer);
  }
}
