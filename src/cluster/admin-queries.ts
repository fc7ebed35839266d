/** What one member asks the others for its operator. Unlike an errand, a question is asked once and has a deadline. Not here: which questions there are
 *  (src/cli/overview.ts, src/inspector/cluster). @module */
import type { AdminQuery } from './envelope.ts';

/** Questions by their names. What each takes and gives is JSON, and no answer is undefined. A release may add questions and fields, and changes none. */
type Questions<Q> = Record<keyof Q, (given: never) => unknown>;

/** What has come of a question. */
export interface Replies<A> {
  /** By the name of the node. */
  readonly answers: ReadonlyMap<string, A>;
  /** Those that have not answered in time, have failed at the question, or don't know it. */
  readonly silent: readonly string[];
}

/** Asks every member, this one included. It never rejects. */
export type AskAll<Q extends Questions<Q>> = <K extends keyof Q & string>(question: K, given: Parameters<Q[K]>[0]) => Promise<Replies<ReturnType<Q[K]>>>;

/** The member that asks and answers. */
interface Links {
  snapshot(): { readonly name: string; readonly others: readonly string[] };
  send(to: string, query: AdminQuery): void;
}

/** What an operator calls a member, through all its lives. */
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
   *  @param failed is told what an answerer throws
   *  @returns asks them */
  open<Q extends Questions<Q>>(answerers: Q, deadlineMs: number, failed: (error: unknown) => void): AskAll<Q> {
    for (const [question, answer] of Object.entries<(given: never) => unknown>(answerers)) {
      this.#answerers.set(question, (given) => {
        try {
          return answer(given);
        } catch (error) {
          return void failed(error);
        }
      });
    }
    return (question, given) => this.#askAll(question, given, deadlineMs);
  }

  receive(from: string, query: AdminQuery): void {
    const { id } = query;
    if ('question' in query) this.#links.send(from, { id, answer: this.#answerers.get(query.question)?.(query.given as never) });
    else this.#waiting.get(id)?.(query.answer);
  }

  async #askAll<A>(question: string, given: unknown, deadlineMs: number): Promise<Replies<A>> {
    const { name, others } = this.#links.snapshot();
    const all = await Promise.all([name, ...others].sort().map(async (member) => [nodeOf(member), await this.#ask(member, question, given, deadlineMs) as A] as const));
    const answers = new Map(all.filter(([, answer]) => answer !== undefined));
    // A node may be back before its former life is known to be over.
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
