/** The numbers that a store gives to the messages of its archives. Which ones is its own affair: they are above 0, grow
 *  within an archive, and none is given twice. @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { AnyRequest } from '../../../src/core/store/operations.ts';
import type { Reply } from './model.ts';

interface Known {
  readonly owner: BareJid;
  readonly mine: number;
  readonly theirs: number;
}

/** In a request a small number stands for the message of this archive that came as the so-maniest; the last ones for
 *  one of any archive, and for none. */
const [ofAny, ofNone] = [5, 6];

/** Turns the store's numbers into the model's, and the model's into the store's. */
export class ArchiveNumbers {
  readonly #known: Known[] = [];
  /** The time: it does not go back, since stores may differ then. */
  #now = 0;

  /** A request with numbers that mean a message, as the model and as the store have it. */
  ask(request: AnyRequest): { readonly model: AnyRequest; readonly store: AnyRequest } {
    const both = (change: (numberOf: (owner: BareJid, number: number) => number) => AnyRequest) => ({
      model: change((owner, number) => this.#find(owner, number)?.mine ?? 0),
      store: change((owner, number) => this.#find(owner, number)?.theirs ?? 0),
    });
    switch (request.op) {
      case 'archive.append': {
        const entries = request.entries.map((entry) => ({ ...entry, at: (this.#now = Math.max(this.#now, entry.at)) }));
        return both(() => ({ ...request, entries }));
      }
      case 'archive.replace':
        return both((numberOf) => ({ ...request, id: numberOf(request.owner, request.id) }));
      case 'archive.read': {
        const { owner, after, before, ids } = request;
        return both((numberOf) => ({
          ...request,
          ...(after !== undefined && { after: numberOf(owner, after) }),
          ...(before !== undefined && { before: numberOf(owner, before) }),
          ...(ids && { ids: ids.map((id) => numberOf(owner, id)) }),
        }));
      }
      case 'offline.append': {
        const { account, archived } = request;
        return both((numberOf) => ({
          ...request,
          ...(archived !== undefined && { archived: numberOf(account, archived) }),
        }));
      }
      default:
        return { model: request, store: request };
    }
  }

  #find(owner: BareJid, number: number): Known | undefined {
    const own = number >= ofAny ? this.#known : this.#known.filter((known) => known.owner === owner);
    return number >= ofNone ? undefined : own[number % own.length];
  }

  /** The store's reply, with the model's numbers where they fit. */
  read(request: AnyRequest, reply: Reply, expected: Reply): Reply {
    switch (request.op) {
      case 'archive.append': {
        const [outcomes, wanted] = [reply, expected] as [Reply<'archive.append'>, Reply<'archive.append'>];
        return outcomes.map((outcome, index) => {
          const [mine, owner] = [wanted[index], request.entries[index]?.owner];
          if (typeof mine === 'object' && mine.id === 0) return outcome;
          return typeof outcome === 'string' || typeof mine !== 'object' || owner === undefined
            ? outcome
            : { ...outcome, id: this.#learn({ owner, mine: mine.id, theirs: outcome.id }) };
        });
      }
      case 'archive.read': {
        const page = reply as Reply<'archive.read'>;
        return (
          page && { ...page, messages: page.messages.map((message) => ({ ...message, id: this.#mineOf(message.id) })) }
        );
      }
      case 'offline.read': {
        const page = reply as Reply<'offline.read'>;
        return {
          ...page,
          messages: page.messages.map((message) => ({
            ...message,
            ...(message.archived !== undefined && { archived: this.#mineOf(message.archived) }),
          })),
        };
      }
      default:
        return reply;
    }
  }

  /** The model's number, when the store's is a new one that is higher than those before it. */
  #learn(known: Known): number {
    const isNew =
      known.theirs > 0
      && this.#known.every(({ owner, theirs }) =>
        owner === known.owner ? theirs < known.theirs : theirs !== known.theirs,
      );
    if (isNew) this.#known.push(known);
    return isNew ? known.mine : NaN;
  }

  readonly #mineOf = (theirs: number): number => this.#known.find((known) => known.theirs === theirs)?.mine ?? NaN;
}
