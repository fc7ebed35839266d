/** C2, C5 and C6: what becomes of that which clients send. Spec: THEOREMS T11, XEP-0198 §4, XEP-0359 §3. @module */
import type { Element } from 'ltx';
import { Ledger } from '../../../../src/judges/ledger.ts';
import type { Event } from '../event.ts';
import { accountOf } from '../plan.ts';
import type { World } from '../world.ts';
import type { ClusterTheorem } from './theorem.ts';

const timesArchived = ({ database }: World, name: string, id: string): number =>
  database.contents.archive(accountOf(name)).filter(({ xml }) => xml.includes(` id="${id}"`)).length;

const isChat = (event: Event): event is Event & { readonly who: string; readonly element: Element } =>
  event.type === 'heard' && event.element.attrs.type === 'chat';

/** The messages for which one process does not answer either, by their `id`. */
class Exempt {
  /** Messages written to a client that did not acknowledge yet, or no more: they are lost if its connection breaks. */
  readonly uncounted = new Set<string>();
  /** Messages written to a stream that its home has closed since: those that were not received are decided about once
   *  more, behind others (T4). */
  readonly returned = new Set<string>();
  readonly #streams = new Map<string, { readonly ids: string[]; isCounting: boolean; hasFailed: boolean }>();

  excuseOf(id: string): string | false {
    return this.uncounted.has(id) && 'written to a client that did not acknowledge';
  }

  see(event: Event): void {
    if (event.type !== 'written') return;
    const stream = this.#streams.getOrInsertComputed(event.stream, () => ({
      ids: [],
      isCounting: false,
      hasFailed: false,
    }));
    if (event.xml === undefined)
      return stream.ids.forEach((id) => (stream.hasFailed ? this.returned : this.uncounted).add(id));
    stream.isCounting ||= /^<(enabled|resumed)/.test(event.xml);
    stream.hasFailed ||= event.xml.startsWith('<stream:error');
    const id = /^<message[^>]* id="([^"]*)"/.exec(event.xml)?.[1];
    if (id !== undefined && stream.isCounting) stream.ids.push(id);
    else if (id !== undefined) this.uncounted.add(id);
  }
}

/** The clock skew within which homes find each other's times in the archive. */
const skewMs = 60_000;

export const durableFirst: ClusterTheorem = {
  name: 'C2',
  title: 'No acknowledgement before the fenced commit',
  statement:
    'When a client is told that a message or a change of its roster is handled, '
    + "the recipient's archive or the roster has it, and keeps it.",
  watch(world, demand) {
    const promises: (() => void)[] = [];
    return {
      see(event) {
        if (event.type !== 'acknowledged') return;
        const { id = '', to = '', type } = event.element.attrs;
        // The answer to a ping of the server changes no roster.
        if (type === 'result') return;
        const isKept = (): boolean =>
          event.element.name === 'iq'
            ? world.database.contents.roster(accountOf(event.who)).some(({ jid }) => jid === accountOf(id))
            : timesArchived(world, to.replace(/@.*/, ''), id) > 0;
        demand(isKept(), () => `${id} is acknowledged, and the database does not have it`);
        promises.push(() => demand(isKept(), () => `${id} was acknowledged, and is gone from the database`));
      },
      atRest: () => promises.forEach((check) => check()),
    };
  },
};

export const oneFate: ClusterTheorem = {
  name: 'C5',
  title: 'One fate for each message',
  statement:
    'Each message is heard, and is in the archives of both sides once, however often it was sent. '
    + 'No session hears it twice, and all hear it with the same stanza-id.',
  exempt:
    'what is written to a client before it acknowledges or as it logs out may be in its archive only, '
    + 'or come twice; where clocks differ by more than a minute, a message may be doubled',
  watch(world, demand) {
    const ledger = new Ledger();
    /** The stanza-id with which each message was last heard. */
    const marks = new Map<string, string | undefined>();
    const exempt = new Exempt();
    const clocks = Object.values(world.plan.clocks);
    const mayDouble = Math.max(...clocks) - Math.min(...clocks) > skewMs && 'clocks differ';
    return {
      see(event) {
        exempt.see(event);
        if (!isChat(event)) return;
        const { who, element } = event;
        const { id = '' } = element.attrs;
        const mark = element.getChild('stanza-id')?.attrs.id;
        const before = marks.has(id) ? marks.get(id) : mark;
        // A client sends a message again until it is acknowledged, and it is still one message.
        if (!marks.has(id)) ledger.accepted(id);
        marks.set(id, mark);
        const fault = ledger.read(`${who} (session ${world.clients.get(who)?.sessions})`, id);
        demand(
          mark !== undefined && mark === before,
          () => `${who} hears ${id} with the stanza-id ${mark}, and had it with ${before}`,
          mark !== undefined && mayDouble,
        );
        demand(fault === undefined, () => fault ?? '', exempt.excuseOf(id) || mayDouble);
      },
      atRest() {
        for (const [from, { messages }] of world.clients) {
          for (const { id, to } of messages) {
            demand(marks.has(id), () => `${to} never hears ${id}`, exempt.excuseOf(id));
            for (const name of [from, to]) {
              const times = timesArchived(world, name, id);
              const fault = (): string => `the archive of ${name} has ${id} ${times} times`;
              demand(times === 1, fault, times > 1 && name === to && mayDouble);
            }
          }
        }
      },
    };
  },
};

export const storedBeforeLive: ClusterTheorem = {
  name: 'C6',
  title: 'Stored before live, across takeovers',
  statement: 'A client hears a message only after all that the same sender has written to it before.',
  exempt:
    'what C5 exempts from being heard; '
    + 'what a session had that its client has left open, or that its home has ended with an error',
  watch({ clients }, demand) {
    const heard = new Set<string | undefined>();
    const exempt = new Exempt();
    const excuseOf = (id: string, who: string): string | false =>
      exempt.excuseOf(id)
      || (exempt.returned.has(id) && 'a session has ended with an error')
      || (clients.get(who)?.hasStraySession === true && 'a session was left open');
    return {
      see(event) {
        exempt.see(event);
        if (!isChat(event) || heard.has(event.element.attrs.id)) return;
        const { id = '', from = '' } = event.element.attrs;
        const { who } = event;
        const sent = clients.get(from.replace(/@.*/, ''))?.messages.flatMap((each) => (each.to === who ? each.id : []));
        heard.add(id);
        if (sent?.includes(id) !== true) return demand(false, () => `${who} hears ${id}, which ${from} has not sent`);
        const missed = sent.slice(0, sent.indexOf(id)).filter((each) => !heard.has(each));
        const due = missed.find((each) => !excuseOf(each, who)) ?? missed[0];
        demand(due === undefined, () => `${who} hears ${id} before ${due}`, excuseOf(due ?? '', who));
      },
    };
  },
};
