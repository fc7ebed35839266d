/** What the check knows in one history: the clients, the time, the steps so far and the faults in them. @module */
import type { ChatStatus } from './adapter.ts';
import type { ChatTheoremName } from './theorems.ts';

export interface Client {
  /** Such as `romeo/2`, the second client that this user has started. */
  readonly name: string;
  readonly user: string;
  state: 'connected' | 'cut' | 'closing' | 'closed';
  status: ChatStatus;
  /** When the client was last cut or began to close, in milliseconds. */
  since: number;
}

export interface Step {
  readonly at: number;
  readonly label: string;
  /** What the clients showed in this step. */
  readonly shown: { readonly to: string; readonly what: string; readonly isStatus: boolean }[];
}

export interface Fault {
  readonly text: string;
  /** How many steps had begun when the fault showed. */
  readonly steps: number;
}

export class World {
  readonly timeoutMs: number;
  readonly clients: Client[] = [];
  readonly steps: Step[] = [];
  /** The first fault of each theorem. */
  readonly faults = new Map<ChatTheoremName, Fault>();
  /** How often each theorem had something to judge. */
  readonly premises = new Map<ChatTheoremName, number>();
  now = 0;

  constructor(timeoutMs: number) {
    this.timeoutMs = timeoutMs;
  }

  /** The clients that are connected. */
  get connected(): Client[] {
    return this.clients.filter(({ state }) => state === 'connected');
  }

  /** The clients that are gone, but for which the server may still keep a session. */
  get lingering(): Client[] {
    return this.clients.filter(({ state, since }) => state !== 'connected' && this.now - since < this.timeoutMs);
  }

  /** Counts one premise of a theorem, and notes its fault if there is one. */
  judge(theorem: ChatTheoremName, fault: string | false | undefined): void {
    this.premises.set(theorem, (this.premises.get(theorem) ?? 0) + 1);
    this.fail(theorem, fault);
  }

  /** Notes a fault, if there is one. */
  fail(theorem: ChatTheoremName, fault: string | false | undefined): void {
    if (typeof fault !== 'string' || this.faults.has(theorem)) return;
    this.faults.set(theorem, { text: fault, steps: this.steps.length });
  }
}
