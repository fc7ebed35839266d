/** What a scenario may do to a server, whether it is the core in this process or a server behind a
 *  socket. @module */
import type { Element } from 'ltx';

/** The domain of every scenario. */
export const DOMAIN = 'localhost';

/** One client's end of a stream that is bound. */
export interface Client {
  /** The full JID. */
  readonly jid: string;
  /** Sends text over the stream as it is, in one write. */
  send(xml: string): void;
  /** The next first-level element, or `closed` once the server has closed the stream. Rejects when
   *  nothing comes. */
  next(): Promise<Element | 'closed'>;
  /** Sends the closing tag. */
  close(): void;
  /** Cuts the connection. */
  drop(): void;
  /** Lets the line die unnoticed: the server's writes still succeed, and nothing answers them, not even a FIN. */
  fallSilent(): void;
}

/** One of two servers that speak with each other; a world of one server is `here`. */
export type Place = 'here' | 'there';

export interface World {
  /** What a scenario calls domains, and their names: `here`, `there`, and `rooms.` with either. */
  readonly domains: Readonly<Record<string, string>>;
  /** Makes an account. */
  account(name: string, place: Place): Promise<void>;
  /** Logs in, and leaves what follows to the client; its JID is the bare one. */
  logIn(name: string, place: Place): Promise<Client>;
  /** Logs in and binds a resource. */
  connect(name: string, resource: string | undefined, place: Place): Promise<Client>;
  /** Waits until the server is at rest, and moves its clock. Worlds of two whole servers don't have this. */
  pass?(ms: number): Promise<void>;
  /** Turns the setting `strangersMayAsk` on, which scenarios begin without. Only one whole server has this. */
  letStrangersAsk?(): Promise<void>;
  /** Breaks the connections between two servers. */
  cutWires?(): void;
  /** Only the worlds of test/scenarios/faults have this. */
  readonly controls?: Controls;
  dispose(): Promise<void>;
}

/** What happens to a server beside its clients. */
export interface Controls {
  /** `hangs`: no call is answered. `is taken`: a newer process has it, and each write fails. `is late`: the next
   *  deletion of messages stays under way, while later calls pass it. `answers`: all that has waited is carried out. */
  setStore(state: 'hangs' | 'is taken' | 'is late' | 'answers'): Promise<void>;
  /** Begins an orderly stop. */
  stop(): void;
  /** Removes an account, and tries again until that succeeds. */
  remove(name: string): Promise<void>;
}
