/** A failure as a story: what users did, what their clients read, and what was owed. It is a field of a trace's header
 *  (docs/reference/trace.md). Not here: who tells it (properties/random/story), who shows it (the inspector).
 *  @module */

/** A failure, with one step for each action of a user. */
export interface Story {
  readonly clients: readonly StoryClient[];
  /** The first is the situation before anybody acts. */
  readonly steps: readonly StoryStep[];
  /** One sentence on what was owed, and what came of it. */
  readonly ending: string;
  /** The name of the client that the ending is about, where that is known. */
  readonly about?: string;
  /** What that client should have read and has not, in words. */
  readonly missed?: string;
  /** The number of the trace's step at fault. Without it, the fault is in the story's last step. */
  readonly faultStep?: number;
}

/** A client of a story. Its sessions follow each other under one name. */
export interface StoryClient {
  readonly name: string;
  readonly jid: string;
  /** How it differs from a plain client. */
  readonly traits: readonly string[];
}

/** One action, and all that happens until the next one. */
export interface StoryStep {
  readonly label: string;
  /** The name of the client that acts; absent for time, the network and the operator. */
  readonly by?: string;
  /** It begins while the step before it is still under way. */
  readonly isRacing?: true;
  /** The number of its last step in the trace. */
  readonly until: number;
  /** In order. `text` is empty for a stanza that a client doesn't show. */
  readonly read: readonly { readonly by: string; readonly text: string; readonly xml: string }[];
  /** For each client whose machines have begun or moved. A server that is checked from outside has none. */
  readonly machines: readonly StoryMachines[];
}

/** What the machines of one client have done in a step. */
export interface StoryMachines {
  readonly of: string;
  /** The states of its session, presence and route after the step. */
  readonly states: Readonly<Record<string, string>>;
  readonly moves: readonly {
    readonly machine: string;
    readonly event: { readonly type: string };
    readonly from: string;
    readonly to: string;
    readonly effects: readonly { readonly type: string }[];
  }[];
}
