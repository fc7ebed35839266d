/** An event loop with sockets, in simulated time: what src/runtime does with real ones, around its own intake and
 *  shares. Everybody else writes as much as the server will read; one client asks one question. Not here: what must
 *  hold (nobody-waits.ts). @module */
import { Intake } from '../../../../src/runtime/connection/intake.ts';
import type { Loop, Sharing } from '../../../../src/runtime/driver/shares.ts';

/** What is in the sockets, and how long the work on it takes. */
export interface Flood {
  /** Stanzas that each of the others has on its way when it begins; they never end. */
  readonly writers: readonly number[];
  /** Milliseconds for each of their stanzas. */
  readonly costs: readonly number[];
  /** The turn in which the question comes. */
  readonly askedIn: number;
}

/** Stanzas that one read of a socket brings: 64 KiB of short ones. */
export const readSize = 500;
/** Turns after which nobody waits any longer for an answer. */
const patience = 2_000;

/** What was seen of the question. */
export interface Answer {
  /** Milliseconds from the turn in which it could be read to its answer; infinite when there was none. */
  readonly waitedMs: number;
  /** The most stanzas that were in the process at a time, read and not worked on. */
  readonly mostInside: number;
}

interface Peer {
  readonly intake: Intake;
  inside: number;
  isPaused: boolean;
  left: number;
}

/** Plays one flood.
 *  @param makeShares what is to be judged */
export function play({ writers, costs, askedIn }: Flood, makeShares: (loop: Loop) => Sharing): Answer {
  let now = 0;
  let later: (() => void)[] = [];
  const shares = makeShares({ now: () => now, afterReading: (run) => void later.push(run) });
  let answeredAt = Infinity;
  const join = (left: number, costMs: number, answered?: () => void): Peer => {
    const peer: Peer = {
      inside: 0,
      isPaused: false,
      left,
      intake: new Intake(
        {
          parse: (bytes) => Array.from({ length: bytes.length }, () => ({ type: 'end' }) as const),
          receive() {
            now += costMs;
            peer.inside -= 1;
            answered?.();
          },
          spent: () => {},
          idle: () => void (peer.isPaused = false),
        },
        shares,
      ),
    };
    return peer;
  };
  const others = writers.map((left, n) => join(left, costs[n % costs.length] ?? 0.01));
  const asker = join(0, 0.01, () => void (answeredAt = Math.min(answeredAt, now)));
  let askedAt = 0;
  let mostInside = 0;
  for (let turn = 0; turn < askedIn + patience && answeredAt === Infinity; turn += 1) {
    if (turn === askedIn) {
      askedAt = now;
      asker.left = 1;
    }
    // Whoever asks is read last.
    for (const peer of [...others, asker]) read(peer);
    mostInside = Math.max(
      mostInside,
      others.reduce((sum, { inside }) => sum + inside, 0),
    );
    const due = later;
    later = [];
    for (const run of due) run();
    for (const peer of others) peer.left += readSize;
    now += 0.01;
  }
  return { waitedMs: answeredAt - askedAt, mostInside };
}

/** As node reads a socket: again and again while there is something, unless it was paused. */
function read(peer: Peer): void {
  for (let reads = 0; reads < 32 && peer.left > 0 && !peer.isPaused; reads += 1) {
    const count = Math.min(readSize, peer.left);
    peer.left -= count;
    peer.inside += count;
    peer.intake.push(Buffer.alloc(count), true);
    if (peer.intake.isBusy) peer.isPaused = true;
  }
}
