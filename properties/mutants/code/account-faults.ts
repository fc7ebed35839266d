/** Model-written faults in the rules of delivery, each of which a scope of the account must refute. Not here: how one
 *  is put into its source (hook.ts). @module */
import type { Statement } from '../../checker/account/judge.ts';
import type { CodeFault } from './fault.ts';

export interface AccountFault extends CodeFault {
  readonly theorem: Statement;
  readonly scope: string;
}

export const articleBug: AccountFault = {
  name: 'account-needs-presence',
  theorem: 'T1.a reach',
  scope: 'a bot under one name',
  harm: "The article's bug: a connected client gets no message before it has sent presence.",
  file: 'decide.ts',
  old: "const isForAnybody = reach.reach === 'eligible';",
  new: `const isForAnybody = reach.reach === 'eligible';
    if (isForAnybody && !reach.routes.some((route) => route.isAvailable)) return ports.store(entry, message);`,
};

export const accountFaults: readonly AccountFault[] = [
  articleBug,
  {
    name: 'account-forgets-a-write-in-a-crash',
    theorem: 'T3 a crash',
    scope: 'a bot under one name',
    harm: 'A message that was on its way to the store is gone after a restart.',
    file: 'restart.ts',
    old: 'host.storeAgain(request)',
    new: 'account.requests.delete(request)',
  },
  {
    name: 'account-drops-a-lost-headline',
    theorem: 'T1.a reach',
    scope: 'each type to the bare JID',
    harm: 'A headline ends with the chosen session, although another is connected.',
    file: 'decide.ts',
    old: 'isOutdated(host, entry)',
    new: 'entry.traits.isForTheMoment',
  },
  {
    name: 'account-writes-after-an-opt-out',
    theorem: 'T1.a address',
    scope: 'two clients that change their presence',
    harm: 'A client with a negative priority gets messages to the bare JID.',
    file: 'decide.ts',
    old: 'chosenIn(entry.traits.routingType, reach)',
    new: '[...account.resources.values()]',
  },
  {
    name: 'account-waits-in-vain',
    theorem: 'T1.e no wait for presence',
    scope: 'a bot under one name',
    harm: 'Stored messages wait for presence.',
    file: 'stored.ts',
    old: "host.inboxes.add('toCatchUp', resource)",
    new: 'void 0',
  },
  {
    name: 'account-takes-a-loss-for-a-receipt',
    theorem: 'T3 nothing lost',
    scope: 'each type to the bare JID',
    harm: 'A message that is not acknowledged is lost with its session.',
    file: 'copies.ts',
    old: "!isReceived ? 'copy.lost'",
    new: "!isReceived ? 'copy.received'",
  },
  {
    name: 'account-keeps-nothing',
    theorem: 'T3 kept for presence',
    scope: 'a script beside a phone',
    harm: "A script uses up its user's live messages.",
    file: 'decide.ts',
    old: 'isForAside(host, entry, message)',
    new: 'false',
  },
  {
    name: 'account-forgets-what-it-passed-over',
    theorem: 'T3 kept for presence',
    scope: 'late presence behind a script',
    harm: 'A client with late presence never gets what a script has had.',
    file: 'joining.ts',
    old: 'cursor.rewind()',
    new: 'void 0',
  },
  {
    name: 'account-marks-what-it-passed-over',
    theorem: 'T3 true receipts',
    scope: 'late presence behind a script',
    harm: 'A receipt covers earlier messages that the client was not sent.',
    file: 'removals.ts',
    old: '...(hasGap(ranges) && { ranges })',
    new: '...{}',
  },
  {
    name: 'account-ignores-a-part-of-a-page',
    theorem: 'T3 receipts last',
    scope: 'pages and partial acknowledgements',
    harm: 'Acknowledged messages come again, unless their whole page was acknowledged.',
    file: 'removals.ts',
    old: 'toRemove.set(resource, received)',
    new: 'void 0',
  },
  {
    name: 'account-reads-a-message-again',
    theorem: 'T3 once in a session',
    scope: 'any presence of one client',
    harm: 'A client gets its messages once more with its presence.',
    file: 'pages.ts',
    old: 'message.sequence) || isNamedIn(message, resource)',
    new: 'message.sequence)',
  },
  {
    name: 'account-holds-copies-after-an-opt-out',
    theorem: 'T4 order',
    scope: 'opting out and in during a read',
    harm: 'A client that opts out and in during a read of the store gets a live message before a stored one.',
    file: 'sessions.ts',
    old: 'giveBackHeld(host, session);',
    new: 'void 0;',
  },
  {
    name: 'account-skips-the-store',
    theorem: 'T12 sound steps',
    scope: 'a bot under one name',
    harm: 'A live message would overtake stored ones, which breaks an invariant.',
    file: 'decide.ts',
    old: 'catchUp(host, each, isForAnybody)',
    new: 'void 0',
  },
  {
    name: 'account-reads-for-ever',
    theorem: 'T12 sound steps',
    scope: 'a bot under one name',
    harm: 'A session reads the store without end.',
    file: 'pages.ts',
    old: 'version !== account.inbox.storedVersion',
    new: 'true',
  },
  {
    name: 'account-repeats-for-a-new-name',
    theorem: 'T1.f once without presence',
    scope: 'a bot under new names',
    harm: 'A bot gets all its old orders again at each login.',
    file: 'pages.ts',
    old: '!isOwedWithoutPresence(message, cursor.lastHad) && passesOverKept(resource)',
    new: 'false',
  },
  {
    name: 'account-forgets-a-name',
    theorem: 'T3 a name goes on',
    scope: 'a script between two logins of a device',
    harm: "A script takes a device's order.",
    file: 'pages.ts',
    old: 'lastHad !== 0 && sequence > lastHad',
    new: 'false',
  },
];
