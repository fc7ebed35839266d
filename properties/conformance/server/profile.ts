/** What a server is judged by. RFC 6121 leaves it several choices: `rfc6121` finds out what the server does and holds
 *  it to that, beside every "MUST"; `strict` is the reading of this project, in which presence never decides whether a
 *  message is delivered. Not here: how histories are played. @module */
import * as fc from 'fast-check';
import type { Element } from 'ltx';
import { NAMES, actsOf, amongFriends, contact, histories, kind, oneOf } from '../../random/arbitrary/history.ts';
import type { Actor, Deed, History } from '../../random/arbitrary/history.ts';
import type { Run, Session } from '../../random/world/run.ts';
import { draw } from '../../support/fast-check.ts';
import { burstOf, hasBurst } from './burst.ts';
import { rewritten, sameEachTime, withoutPresence, wrongOutcome } from './discrepancy.ts';
import type { Rule } from './discrepancy.ts';
import { isElsewhere, historiesElsewhere, theoremsElsewhere } from './elsewhere.ts';
import { goodbyeFirst, inOrder, noGhosts, noLeak, oneFate, stanzasOf } from './explained.ts';
import { readHistory } from './notation.ts';
import { isStorable } from './play.ts';
import { byCases } from './server-theorem.ts';
import type { ProfileName, ServerTheorem } from './server-theorem.ts';
import { courseOf } from './situation.ts';
import type { Addressed, Situation } from './situation.ts';
import { directedArrives, echo, goodbyeAfterResumption, keptForPresence } from './trials.ts';

export type { ProfileName, ServerTheorem } from './server-theorem.ts';

/** What became of a message. */
export type Outcome = 'delivered' | 'stored' | 'bounced' | 'lost';

/** Where a server may choose, and what it does there with messages of type `chat` and `normal`. */
export interface Choices extends Readonly<Record<ChoiceName, Outcome>> {
  /** Present if it broadcasts the presence that a client directs to its own bare JID. */
  readonly ownBareJid?: 'broadcast';
}

type ChoiceName = `${'chat' | 'normal'} to ${'silent' | 'unavailable' | 'absent'}`;

const juliet: Actor = { name: 'juliet', resource: 'a' };
const romeo: Actor = { name: 'romeo', resource: 'a' };
const connects = { do: 'roster' } as const;
/** What romeo does before he gets a message. */
const before: Readonly<Record<'silent' | 'unavailable' | 'absent', History>> = {
  silent: [{ by: romeo, deed: connects }],
  unavailable: [
    { by: romeo, deed: connects },
    { by: romeo, deed: { do: 'available', priority: 0 } },
    { by: romeo, deed: { do: 'unavailable' } },
  ],
  absent: [],
};

/** The histories that show what a server chooses: in each, one message goes to an account. */
export const questions: readonly { readonly choice: ChoiceName; readonly history: History }[] = (
  ['silent', 'unavailable', 'absent'] as const
).flatMap((how) =>
  (['chat', 'normal'] as const).map((type) => ({
    choice: `${type} to ${how}` as const,
    history: [
      ...before[how],
      { by: juliet, deed: connects },
      { by: juliet, deed: { do: 'message', to: 'romeo@localhost', type } },
    ],
  })),
);

const writes = { by: juliet, deed: { do: 'message', to: 'romeo@localhost', type: 'chat' } } as const;

/** A message for a user who is absent, one when he is connected, and one when he is available. If only the stored one
 *  waits for presence, the second overtakes it. Random histories seldom show that. */
export const backlog: History = [
  { by: juliet, deed: connects },
  writes,
  { by: romeo, deed: connects },
  writes,
  { by: romeo, deed: { do: 'available', priority: 0 } },
  writes,
];

/** More messages for an absent user than a small mailbox holds. Each must come, or be returned. */
export const fullMailbox: History = [{ by: juliet, deed: connects }, burstOf(juliet, 'romeo@localhost')];

/** What became of a message, by its number. */
export function outcomeOf(run: Run, id: number): Outcome {
  const { fate } = run.fates.find((each) => each.id === String(id)) ?? {};
  return fate === undefined || fate === 'dropped' || fate === 'routed' ? 'lost' : fate;
}

const places = {
  silent: 'whose connected clients have sent no presence',
  unavailable: 'whose connected clients have become unavailable',
  absent: 'without a connected client',
};
const deeds: Readonly<Record<Outcome, string>> = {
  delivered: 'delivers',
  stored: 'stores',
  bounced: 'returns',
  lost: 'drops',
};

/** The choices, each as what the server does. */
export function choicesInWords(choices: Choices): readonly string[] {
  const sentences = (['silent', 'unavailable', 'absent'] as const).flatMap((how) => {
    const [chat, normal] = [choices[`chat to ${how}`], choices[`normal to ${how}`]];
    const told = (outcome: Outcome, what: string): string => `${deeds[outcome]} ${what} to an account ${places[how]}`;
    return chat === normal
      ? [told(chat, 'a message')]
      : [told(chat, 'a chat message'), told(normal, 'a normal message')];
  });
  return [...sentences, ...(choices.ownBareJid ? ["takes presence to the sender's own bare JID as a broadcast"] : [])];
}

/** People who write to each other and come and go, so that much is stored. */
const letters = actsOf(
  fc.record({ name: oneOf(...NAMES), resource: oneOf('a') }),
  fc.oneof(kind(8, { do: oneOf('message'), to: contact, type: oneOf('chat', 'normal') }), {
    weight: 3,
    arbitrary: oneOf<Deed>({ do: 'close' }, { do: 'cut' }, { do: 'available', priority: 0 }),
  }),
  16,
);

const given = fc.oneof(
  histories({ steps: 20, slow: false }),
  histories({ steps: 20, slow: false, negative: false }),
  amongFriends(histories({ steps: 12, slow: false, negative: false })),
  letters,
);
const hasWords = ({ type }: Addressed): boolean => type === 'chat' || type === 'normal';
const wordsOf = ({ id, type, by, to }: Addressed): string => `message ${id} (${type} from ${by} to ${to})`;

/** A run in which the sessions have heard only some of the stanzas. */
function hearingOnly(run: Run, isKept: (stanza: Element) => boolean): Run {
  const heardBy = (by: Session): Session['heard'] => by.heard.filter((item) => item === 'closed' || isKept(item));
  return { ...run, sessions: run.sessions.map((session) => ({ ...session, heard: heardBy(session) })) };
}

/** A theorem about messages, each by itself.
 *  @param dueOf what must become of a message, and the end of the sentence that says why
 *  @param rule what demands that where RFC 6121 doesn't */
function ofMessages(
  theorem: Omit<ServerTheorem, 'fault' | 'witness' | 'explain'>,
  speaksOf: (message: Addressed) => boolean,
  dueOf: (message: Addressed) => readonly [due: Outcome, why: string],
  rule?: Rule,
): ServerTheorem {
  return {
    ...theorem,
    ...byCases((run, history) =>
      courseOf(history)
        .filter(speaksOf)
        .map((message) => {
          const [outcome, [due, why]] = [outcomeOf(run, message.id), dueOf(message)];
          if (outcome === due) return 'holds';
          return { fault: `${wordsOf(message)} is ${outcome}${why}`, ...wrongOutcome(run, message, rule) };
        }),
    ),
  };
}

/** What a server is asked all the time, whatever is tested. Its fault is that a history comes to no end. */
export const answers: ServerTheorem = {
  key: 'service',
  counts: 'sessions',
  name: 'the server serves its clients',
  statement:
    'Clients can log in at any time, a request to the server is answered, '
    + 'and a result reaches the client that it is for.',
  formula: '□ (ask(r) ⇒ ◇ answer(r))',
  spec: ['RFC 6120 §8.2.3', 'RFC 6121 §8.5.3.1'],
  fault: () => undefined,
  explain: () => undefined,
  premise: 'A client logs in.',
  witness: ({ sessions }) => sessions.length,
};

/** T2.a, at once. */
const atOnce = ofMessages(
  {
    key: 'full-jid',
    counts: 'messages to the full JID of a connected client',
    name: 'a message to a connected resource is delivered at once',
    statement:
      'A message to the full JID of a connected resource is delivered to it '
      + 'without any further act of a client, and is not stored or returned.',
    formula: '□ (in(m to r) ∧ connected(r) ⇒ live(m))',
    spec: ['RFC 6121 §8.5.3.1', 'RFC 6120 §10.1'],
    premise: 'Two clients are connected, and one sends a message to the full JID of the other.',
  },
  ({ isMatched }) => isMatched,
  ({ to }) => ['delivered', ` although ${to} is connected`],
);

const availableReached = ofMessages(
  {
    key: 'bare-jid',
    counts: 'messages to the bare JID of an available account',
    name: 'an available account gets its messages at once',
    statement: 'A message to the bare JID of an account with an available resource is delivered.',
    formula: '□ (in(m to u) ∧ ∃ r ∈ u : available(r) ⇒ live(m))',
    spec: ['RFC 6121 §8.5.2.1.1'],
    premise: 'A client has sent presence, and somebody sends a message to its bare JID.',
    trials: ['chat', 'normal', 'headline'].map((type) =>
      readHistory(`juliet/a connect, juliet/a available 0, juliet/a ${type} juliet`),
    ),
  },
  (message) =>
    !message.isDirect && message.situation === 'available' && (hasWords(message) || message.type === 'headline'),
  ({ to }) => ['delivered', ` although ${to} is available`],
);

/** T1, where most servers differ. */
const connectedReached = ofMessages(
  {
    key: 'no-presence',
    counts: 'messages to an account that is connected and not available',
    name: 'presence does not decide whether an account gets its messages',
    statement:
      'A message to the bare JID of an account with a connected resource is delivered, '
      + 'whatever presence its resources have sent, or none.',
    formula: '□ (in(m to u) ∧ ∃ r ∈ u : connected(r) ⇒ live(m))',
    spec: ['RFC 6121 §1.3', 'RFC 6121 §8.5.2.1', 'DESIGN D2'],
    premise: 'A client is connected and not available, and somebody sends a message to its bare JID.',
  },
  (message) => !message.isDirect && isConnectedOnly(message.situation) && hasWords(message),
  ({ to }) => ['delivered', ` although connected: ${to} has a connected resource`],
  withoutPresence,
);

const isConnectedOnly = (situation: Situation): boolean => situation === 'silent' || situation === 'unavailable';

/** The ids of the messages that a server owes a client without any further act.
 *  @param choices as far as they are known; until then a connected client is taken to get its messages
 *  @param withErrors also those that are mostly returned, and that some servers drop or store */
export function dueAtOnce(history: History, choices: Partial<Choices>, withErrors: boolean): ReadonlySet<number> {
  const isDue = (message: Addressed): boolean => {
    const { type, situation, isDirect, isMatched } = message;
    if (withErrors && type !== 'headline' && !isStorable(message)) return true;
    if (isDirect) return isMatched;
    if (situation === 'available') return hasWords(message) || type === 'headline';
    const chosen = choices[`${type} to ${situation}` as ChoiceName] ?? 'delivered';
    return hasWords(message) && (chosen === 'bounced' || (chosen === 'delivered' && isConnectedOnly(situation)));
  };
  return new Set(courseOf(history).flatMap((each) => (isDue(each) ? each.id : [])));
}

const sameChoice = (choices: Choices): ServerTheorem =>
  ofMessages(
    {
      key: 'choice',
      counts: 'messages to an account that is not available',
      name: 'a message has the fate that the server has chosen',
      statement: 'Where RFC 6121 leaves a choice for a message to a bare JID, the server does the same each time.',
      formula: '□ (in(m to u) ∧ ¬ ∃ r ∈ u : available(r) ⇒ fate(m) = choice(u))',
      spec: ['RFC 6121 §8.5.2.1.1', 'RFC 6121 §8.5.2.2.1'],
      premise: 'Somebody sends a message to the bare JID of an account that is not available.',
      // A server that stores messages may return those for which it has no more room.
      speaksOf: (history) => !hasBurst(history),
    },
    (message) =>
      !message.isDirect && hasWords(message) && (isConnectedOnly(message.situation) || message.situation === 'absent'),
    ({ type, situation }) => {
      const chosen = choices[`${type} to ${situation}` as ChoiceName];
      const place = places[situation as keyof typeof places];
      return [chosen, `; otherwise a ${type} message to an account ${place} is ${chosen}`];
    },
    sameEachTime,
  );

/** T3, with what a server may pass over in silence (RFC 6121 §8.5.3.2.1). */
const oneFateOrSilence: ServerTheorem = {
  ...oneFate,
  statement:
    'A message is delivered, stored or returned; one of these, and once. '
    + 'Only what is not a chat message may vanish, if its full JID is not connected.',
  spec: ['RFC 6121 §8.5.2', 'RFC 6121 §8.5.3.2.1'],
  fault: (run, history) => oneFate.fault(withSilence(run, history), history, []),
  explain: (run, history) => oneFate.explain(withSilence(run, history), history),
};

function withSilence(run: Run, history: History): Run {
  const silent = courseOf(history).filter(
    ({ id, type, isDirect, isMatched }) =>
      isDirect && !isMatched && type !== 'chat' && !run.fates.some((each) => each.id === String(id)),
  );
  const dropped = silent.map(({ id, type }) => ({ id: String(id), type, fate: 'dropped' as const }));
  return { ...run, fates: [...run.fates, ...dropped] };
}

const isPatient = (history: History): boolean =>
  history.every(({ deed }) => deed.do !== 'available' || deed.priority >= 0);

/** T4, where a server may keep a message for later although the next one is delivered: each by itself, what is
 *  delivered and what is stored. */
const inOrderEach: ServerTheorem = {
  ...inOrder,
  speaksOf: isPatient,
  statement:
    'What one stream sends to one account comes out of each of its streams in that order: '
    + 'what is delivered at once, and what is stored.',
  counts: `${inOrder.counts}, both stored or both not`,
  fault: (run, history) => inOrder.fault(byOutcome(run), history, []),
  witness: (run, history) => inOrder.witness(byOutcome(run), history),
  explain: (run, history) => inOrder.explain(byOutcome(run), history),
};

/** A run with two sessions for each: one has heard what was delivered at once, and one what was stored. */
const byOutcome = (run: Run): Run => ({
  ...run,
  sessions: (['delivered', 'stored'] as const).flatMap(
    (outcome) => hearingOnly(run, ({ attrs }) => outcomeOf(run, Number(attrs.id)) === outcome).sessions,
  ),
});

/** Nobody speaks in the name of another. */
const trueSender: ServerTheorem = {
  key: 'addresses',
  counts: 'messages that a client has read',
  name: 'a message comes from the one who sent it',
  statement:
    'The server says of each message from which full JID it was sent, and leaves the bare JID that it was sent to.',
  formula: '□ (out(e, m) ⇒ from(m) = sender(m) ∧ (bare(addressee(m)) ⇒ to(m) = addressee(m)))',
  spec: ['RFC 6120 §8.1.2.1', 'RFC 6121 §8.5.2.1.1'],
  premise: 'A client hears a message.',
  ...byCases(({ sessions, messages }) =>
    sessions.flatMap((session) =>
      stanzasOf(session, 'message').map((item) => {
        const { id, from, to } = item.attrs;
        const sent = messages[Number(id) - 1];
        const wrong = (attribute: 'id' | 'from' | 'to', how: string) => ({
          fault: `${session.jid} hears message ${id}${how}`,
          ...rewritten(attribute, session.jid, String(item)),
        });
        if (sent === undefined) return wrong('id', ', which nobody has sent');
        if (from !== sent.by) return wrong('from', ` from ${from ?? 'nobody'}; it was sent by ${sent.by}`);
        // To whom a message is that was for a resource which has gone, nobody says.
        if (!sent.to.includes('/') && to !== undefined && to !== sent.to)
          return wrong('to', ` to ${to}; it was sent to ${sent.to}`);
        return 'holds';
      }),
    ),
  ),
};

/** Whether two profiles have a theorem in common. */
export const isSame = (one: ServerTheorem, other: ServerTheorem): boolean =>
  one.name === other.name && one.statement === other.statement;

/** What is put to a server.
 *  @param choices what it does where it may choose
 *  @param elsewhere whether there is another server, too
 *  @param room the bare JID of a room of the server, if one is checked */
export function theoremsOf(
  profile: ProfileName,
  choices: Choices,
  elsewhere = false,
  room?: string,
): readonly ServerTheorem[] {
  const ofBoth: readonly ServerTheorem[] = [atOnce, availableReached, trueSender, noGhosts, noLeak, directedArrives];
  const strict: readonly ServerTheorem[] = [
    connectedReached,
    ...ofBoth,
    { ...inOrder, speaksOf: isPatient },
    oneFate,
    echo,
    goodbyeFirst,
    keptForPresence,
  ];
  const theorems =
    profile === 'strict' ? strict : [...ofBoth, sameChoice(choices), inOrderEach, oneFateOrSilence, echo];
  const across = elsewhere ? theoremsElsewhere(profile, { oneFate: oneFateOrSilence, inOrder: inOrderEach }) : [];
  return [
    answers,
    ...theorems.map((theorem) => ({
      ...theorem,
      speaksOf: (history: History) => !isElsewhere(history) && theorem.speaksOf?.(history) !== false,
    })),
    ...across.map((theorem) => ({ ...theorem, speaksOf: isElsewhere })),
    ...(profile === 'strict' ? [goodbyeAfterResumption(elsewhere, room)] : []),
  ];
}

/** The histories that are played, each for all theorems that speak of it.
 *  @param elsewhere whether there is another server: then as many again go there
 *  @example
 *  historiesFor(3, 1, false).length; // 3 */
export const historiesFor = (runs: number, seed: number, elsewhere: boolean): readonly History[] => [
  ...draw(given, { numRuns: runs, seed }),
  ...(elsewhere ? historiesElsewhere(runs, seed) : []),
];
