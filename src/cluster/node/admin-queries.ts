/** Admin queries: what one member asks the others for its operator. Unlike a shard request, a query is sent once and
 *  has a deadline. Not here: which questions there are (src/server/engine/overview.ts, src/server/monitoring,
 *  src/inspector/cluster). @module */
import type { AdminQuery } from './envelope.ts';

/** Questions by their names. What each takes and gives is JSON, and no answer is undefined; an answer may be
 *  promised. */
export type Questions<Q> = Record<keyof Q, (given: never) => unknown>;

/** The replies to a query. */
export interface Replies<A> {
  /** The answers, by the name of the node. */
  readonly answers: ReadonlyMap<string, A>;
  /** The nodes that have not answered in time, have failed at the query, or don't know it. */
  readonly silent: readonly string[];
}

/** Asks every member, this one included. It never rejects.
 *  @param skipped nodes that were silent a moment ago; they count as silent again, without a second wait */
export type AskAll<Q extends Questions<Q>> = <K extends keyof Q & string>(
  question: K,
  given: Parameters<Q[K]>[0],
  skipped?: readonly string[],
) => Promise<Replies<Awaited<ReturnType<Q[K]>>>>;

/** The member that asks and answers. */
interface Links {
  snapshot(): { readonly name: string; readonly others: readonly string[] };
  send(to: string, query: AdminQuery): void;
}

/** A member's node name, which is the same for all its incarnations. */
export const nodeOf = (member: string): string => member.replace(/-[^-]*$/, '');

export class AdminQueries {
  readonly #links: Links;
  readonly #answerers = new Map<string, (given: never) => unknown>();
  readonly #waiting = new Map<number, (answer?: unknown) => void>();
  #lastId = 0;

  constructor(links: Links) {
    this.#links = links;
  }

  /** Answers these questions from now on.
   *  @param failed is called with what an answerer throws
   *  @returns the function that asks these questions */
  open<Q extends Questions<Q>>(answerers: Q, deadlineMs: number, failed: (error: unknown) => void): AskAll<Q> {
    for (const [question, answer] of Object.entries<(given: never) => unknown>(answerers)) {
      this.#answerers.set(question, (given) => {
        try {
          const answered = answer(given);
          return answered instanceof Promise ? answered.catch((error: unknown) => void failed(error)) : answered;
        } catch (error) {
          return void failed(error);
        }
      });
    }
    return (question, given, skipped = []) =>
      this.#askAll(skipped, (member) => this.#ask(member, question, given, deadlineMs));
  }

  receive(from: string, query: AdminQuery): void {
    const { id } = query;
    if (!('question' in query)) return this.#waiting.get(id)?.(query.answer);
    const reply = (answer: unknown): void => this.#links.send(from, { id, answer });
    const answer = this.#answerers.get(query.question)?.(query.given as never);
    if (answer instanceof Promise) void answer.then(reply);
    else reply(answer);
  }

  async #askAll<A>(skipped: readonly string[], ask: (member: string) => Promise<unknown>): Promise<Replies<A>> {
    const { name, others } = this.#links.snapshot();
    const all = await Promise.all(
      [name, ...others].sort().map(async (member) => {
        const node = nodeOf(member);
        return [node, (skipped.includes(node) ? undefined : await ask(member)) as A] as const;
      }),
    );
    const answers = new Map(all.filter(([, answer]) => answer !== undefined));
    // A node may be back before its former incarnation is known to be over.
    return { answers, silent: [...new Set(all.map(([node]) => node))].filter((node) => !answers.has(node)) };
  }

  #ask(member: string, question: string, given: unknown, deadlineMs: number): Promise<unknown> {
    const id = (this.#lastId += 1);
    return new Promise((resolve) => {
      const settle = (answer?: unknown): void => {
        clearTimeout(deadline);
        this.#waiting.delete(id);
        resolve(answer);
      };
      const deadline = setTimeout(settle, deadlineMs).unref();
      this.#waiting.set(id, settle);
      this.#links.send(member, { id, question, given });
    });
  }
}
