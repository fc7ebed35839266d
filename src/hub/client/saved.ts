/** The text in which a client's connection and requests outlive its page. Not here: when a page is hidden or shown
 *  (../client.ts). @module */
import { MAX_OUTBOX, type Pending } from './outbox.ts';

/** What outlives a page. */
export interface Saved {
  /** Each page has an id of its own, since two may start from copies of one text. */
  client: string;
  /** The clients that may have the connection: the last that was welcome, and those that have asked for it since. */
  earlier: string[];
  attempt: number;
  user: string | null;
  connection: string | null;
  received: number;
  seq: number;
  /** The frames of the unanswered requests, by their numbers, each with the client that has made it. */
  outbox: [seq: number, text: string, client?: string][];
  /** The ids of the latest messages. */
  seen: string[];
  /** The rooms that the user is in, or has asked for. */
  joined?: string[];
  /** How many requests have ended with the page. */
  dropped?: number;
}

/** What a client has of it as plain values. */
export type Progress = Omit<Saved, 'outbox' | 'seen' | 'joined'>;

/** The parts of a client that are saved. */
interface Parts {
  readonly state: Progress;
  readonly outbox: Map<number, Pending>;
  readonly seen: Set<string>;
  readonly joined: Set<string>;
}

/** @param newId gives the id of a page
 *  @param onDropped is called for each request that has ended with an earlier page */
export function createSaving({ state, outbox, seen, joined }: Parts, newId: () => string, onDropped: () => void) {
  function save(isSaved: (request: Pending) => boolean): string {
    const requests = [...outbox].flatMap(([seq, each]) => (isSaved(each) ? [[seq, each.text, each.client]] : []));
    const dropped = outbox.size - requests.length;
    return JSON.stringify({ ...state, outbox: requests, seen: [...seen], joined: [...joined], dropped });
  }

  /** Continues the client that has saved a text.
   *  @param isOwn the text is known to be of this page's user */
  function load(text: string, isOwn: boolean): void {
    const { outbox: requests, seen: ids, joined: names = [], dropped = 0, ...saved } = JSON.parse(text) as Saved;
    // A page that is back from the cache still has its own requests.
    if (outbox.size === 0) for (let left = Math.min(dropped, MAX_OUTBOX); left > 0; left -= 1) onDropped();
    // Requests without a user would be sent in the name of whoever logs in next.
    for (const [seq, text, client = saved.client] of saved.user === null && !isOwn ? [] : requests)
      if (!outbox.has(seq)) outbox.set(seq, { text, client, isWritten: true });
    for (const id of ids) seen.add(id);
    for (const room of names) joined.add(room);
    const seq = Math.max(saved.seq, state.seq);
    Object.assign(state, saved, { client: newId(), earlier: saved.earlier ?? [saved.client], seq });
  }

  return { save, load };
}
