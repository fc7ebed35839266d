/** What the proofs take for granted, each with the check that covers it. Not here: which theorem needs which
 *  (theorems.ts). @module */
import { LONGEST_LIST, MOST_ROUTES } from './deliveries.ts';
import { MOST_ROOMS } from './rooms.ts';

/** Something that is not proved. */
export interface Assumption {
  readonly words: string;
  /** The check that would notice if it were false, with its bounds; or why there is none. */
  readonly check: string;
}

const simulation = '`npm run properties`, over random histories of the whole server';
const accounts = '`npm run explore -- --only account`, and random walks through an account';

export const assumed = {
  tables: {
    words: 'The expressions that are derived from the source of guards and updates do what that source does.',
    check:
      '`test/src/machine-formats/expressions.long.test.ts` and `test/properties/prove/prove.long.test.ts`, '
      + 'in sample states',
  },
  core: {
    words:
      'The core, which runs the same `dispatch`, gives the machines the events that stanzas and timers stand for, '
      + 'one at a time, and carries out the effects that leave them. '
      + 'An effect reaches a machine only by a wire or an expansion.',
    check:
      '`test/properties/checker/ways.long.test.ts` and `ways-sockets.full.test.ts`, over recorded runs of the core',
  },
  users: {
    words: 'Each resource has machines of its own. Others reach them only by the events that the proof lists.',
    check: simulation,
  },
  rooms: {
    words: 'The composition treats each room as if it were the only one, whatever its name and place.',
    check: `\`npm run prove\`, for \`dispatch\` and \`stepResource\` with up to ${MOST_ROOMS} rooms`,
  },
  claims: { words: 'Another stream gets a session only after it has asked for it.', check: simulation },
  routes: {
    words: 'The delivery decision goes through its routes as the lemmas say.',
    check: `\`npm run prove\`, for all lists of up to ${LONGEST_LIST} routes and some of ${MOST_ROUTES}`,
  },
  answers: {
    words:
      'A room answers in order. It lets a resource in or refuses it before it says goodbye, and says goodbye once.',
    check: 'none for rooms elsewhere; a route waits for them until its deadline at most (T2.e)',
  },
  joins: {
    words:
      "A repeated request to enter belongs to the client's newest visit, since no answer says which request it is for.",
    check: "none, since clients may do otherwise; a visit then ends too soon, and the room's welcome begins it anew",
  },
  timers: { words: 'A timer that runs goes off.', check: `${simulation}, with a simulated clock` },
  source: {
    words:
      "The formulas that are derived from the source of the log's rules do what that source does. "
      + '`RangeSet` is a set, and numbers are exact.',
    check: '`test/properties/prove/log-formulas.long.test.ts`, in samples; `test/machines/inbox/range-set.test.ts`',
  },
  messages: {
    words:
      "Only the ledger's methods take a position out of its sets. Their callers report only what has happened: a "
      + 'receipt, the loss of a text, or that no session is left. They set aside no message that is never stored.',
    check: accounts,
  },
  settled: {
    words:
      '`settle` ends each step of a log. A change of a session or its privacy list asks it for a new choice, and a '
      + 'text that enters memory is offered. Nothing else lowers the head or moves a horizon, and a reader ends only '
      + 'with its session.',
    check: accounts,
  },
  hidden: {
    words:
      'A session that has noted a stored text as not for it (`hidden`) could not take that anyway. The proofs cover '
      + 'only messages without such a note.',
    check: accounts,
  },
} as const satisfies Readonly<Record<string, Assumption>>;
