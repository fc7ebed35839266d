/** The words for a run of an account, which is Juliet's. Its labels name her sessions, such as `phone` and `phone#2`.
 *  @module */
import { addressOf, userOf } from '../../../src/core/traces/stanza-words.ts';
import type { TraceStep } from '../../../src/core/traces/trace.ts';
import { TIMER, list, reworded, wordsOfTimer } from './telling.ts';
import type { Cast, Told, Wording } from './telling.ts';

/** Later logins of a resource are the same client. */
const clientOf = (session: string): string => `juliet@localhost/${session.replace(/#.*/, '')}`;

/** Behind a client's name. */
const acts: readonly Wording[] = [
  [/^is ((un)?available)$/, 'becomes $1'],
  [/^opts out$/, 'becomes available, with a negative priority'],
  [/^enables acks$/, 'enables acknowledgements'],
  [/\bits\b/, 'the'],
];

/** `$1` is a client. */
const timers: readonly Wording[] = [
  [/^offlineWait (.*)/, 'the server has waited long enough for the presence of $1'],
  [/^(?:loginWait|loginTimeout) (.*)/, 'the server has waited long enough for the login of $1'],
  [/^resumptionTimeout (.*)/, 'the time in which $1 could resume is over'],
  [/^(?:drainTimeout|formerTimeout) (.*)/, 'the server has waited long enough for the rooms of $1'],
  [/^saveDelay log/, 'the ledger is due to be saved'],
  [/^readTimeout log/, 'the server has waited long enough for the store'],
  [/^(?:storeRetry|writeRetry) log/, 'the server asks the store again'],
  [/^/, 'the server has waited long enough: '],
];

const readings: readonly Wording[] = [
  [/^its own goodbye$/, 'You are unavailable'],
  [/^a goodbye in the room's name$/, 'You have left the room'],
  [/^the room's answer$/, "The room's answer"],
];

/** @param way the labels of the run's moves */
export function castOfAccount(way: readonly string[]): Cast {
  const logins = way.flatMap((label) => [...label.matchAll(/(\w+)(?:#\d+)? logs in/g)]);
  const resources = [...new Set(logins.map(([, resource = '']) => resource))];
  const nameOf = (session: string): string => (resources.length === 1 ? userOf : addressOf)(clientOf(session));
  const named = (text: string): string =>
    text.replace(/\b([a-z]\w*)(#\d+)?/g, (word, resource: string) =>
      resources.includes(resource) ? nameOf(word) : word,
    );

  function partOf(label: string): Pick<Told, 'does' | 'by'> {
    const [, id, kind, to = '', from = 'romeo'] = /^(m\d+) comes: (.*) to (.*?)(?: from (\w+))?$/.exec(label) ?? [];
    const address = /^\w+$/.test(to) ? addressOf(clientOf(to)) : 'Juliet';
    if (id !== undefined) return { does: `${userOf(`${from}@`)} writes ${id} (${kind}) to ${address}` };
    const [, timer] = /^the timer "(.*)" expires$/.exec(label) ?? [];
    const [delay] = TIMER.exec(label) ?? [];
    if (delay !== undefined) return { does: `for ${nameOf(timer?.split(' ')[1] ?? '')}, ${wordsOfTimer(delay)}` };
    if (timer !== undefined) return { does: named(reworded(timer, timers)) };
    const [, session = '', rest = ''] = /^(\S+) (.*)/.exec(label) ?? [];
    if (!resources.includes(session.replace(/#.*/, ''))) return { does: named(label) };
    return { by: clientOf(session), does: list.format(rest.split(' and ').map((act) => reworded(act, acts))) };
  }

  function tell({ label, shown, transitions }: TraceStep): Told {
    // The first and the last move let timers expire that their labels don't name.
    const unnamed = label.includes('the timer') ? [] : transitions.filter(({ event }) => TIMER.test(event.type));
    const passed = unnamed.map(({ of, event }) => ({ does: `for ${nameOf(of)}, ${wordsOfTimer(event.type)}` }));
    const parts: Pick<Told, 'does' | 'by'>[] = [...label.split('; ').map(partOf), ...passed];
    const sentences = parts.map(({ by, does }) =>
      by === undefined ? does : `${nameOf(by.split('/')[1] ?? '')} ${does}`,
    );
    const outputs = shown.flatMap(({ what }) => what.split(/, (?!since)/));
    const sent = outputs.map((what) => /^(\S+) is sent (.*)/.exec(what));
    return {
      ...(parts.length === 1 ? (parts[0] as Pick<Told, 'does'>) : { does: sentences.join('; ') }),
      read: sent.flatMap((match) =>
        match ? [[clientOf(match[1] ?? ''), reworded(match[2] ?? '', readings)] as const] : [],
      ),
      unseen: outputs
        .filter((_, index) => sent[index] === null)
        .map((what) => named(what).replace(/^m\d/, 'message $&')),
    };
  }
  return { clients: new Map(resources.map((resource) => [resource, clientOf(resource)])), named, tell };
}
