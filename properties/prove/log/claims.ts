/** What must hold of an account's log, as formulas. Each function runs the real rules on a log of which nothing is
 *  known. The premises and conclusions read only fields, so that they can't share a fault with the rules. Not here: the
 *  theorems in words (theorems.ts). @module */
import type { List, Lookup } from './collections.ts';
import type { Truth } from './execution.ts';
import type { AnyEntry, AnyLog, AnyReader } from './state.ts';

/** The conclusions, by their words, follow from the premise. */
export interface Claim {
  readonly premise: Truth;
  readonly conclusions: Readonly<Record<string, Truth>>;
}

const entriesOf = ({ entries }: AnyLog) => entries as [earlier: AnyEntry, message: AnyEntry, later: AnyEntry];

const has = ({ run }: AnyLog, set: unknown, position: unknown): Truth =>
  run.holds(set, (each) => run.truthOf((each as Lookup).get(position)));

const isAside = (log: AnyLog, position: unknown): Truth => has(log, log.inbox.needs.aside, position);

function isOpen(log: AnyLog, position: unknown): Truth {
  const [{ run }, { open, '#passing': passing }] = [log, log.inbox.needs];
  return run.or(has(log, open, position), run.and(run.not(run.isInteger(position)), passing.has(position)));
}

const isInOneSet = (log: AnyLog, position: unknown): Truth =>
  log.run.not(log.run.and(isOpen(log, position), isAside(log, position)));

const hasTag = ({ run }: AnyLog, { state }: AnyReader, tag: string): Truth =>
  run.holds(state, (each) => (each as { hasTag(tag: string): boolean }).hasTag(tag));

const nobodyFetches = (log: AnyLog): Truth =>
  log.run.not(log.run.or(...log.readers.map((reader) => hasTag(log, reader, 'fetching'))));

const horizonFor = ({ run }: AnyLog, { horizons }: AnyReader, { sender }: AnyEntry): unknown =>
  run.cases(
    run.cases(horizons, (map) => (map as Lookup | undefined)?.get(sender)),
    (horizon) => horizon ?? 0,
  );

const mayTake = (log: AnyLog, reader: AnyReader, { position }: AnyEntry, text: unknown): Truth =>
  log.run.truthOf(log.call('choice.ts', 'mayTake', reader, position, text));

/** @param advance gives the event to some messages, and says whether it has reported a position as moved */
function keepsNeeded(log: AnyLog, isMeant: Truth, advance: () => Truth): Claim['conclusions'] {
  const [{ run, event }, [, { position }]] = [log, entriesOf(log)];
  const gets = (...types: readonly string[]): Truth =>
    run.and(
      isMeant,
      run.holds(event, (each) => types.includes((each as { type: string }).type)),
    );
  const [wasOpen, wasAside] = [isOpen(log, position), isAside(log, position)];
  const isReported = advance();
  const [open, aside] = [isOpen(log, position), isAside(log, position)];
  const ends = gets('copy.received', 'text.lost');
  return {
    'an open message stays open, unless it is received, set aside by a receipt, erased or returned': run.implies(
      wasOpen,
      run.or(open, ends, run.and(gets('copy.seen'), aside), gets('sessions.gone')),
    ),
    'a set-aside message stays needed, unless an available client has it, or it is erased or given up': run.implies(
      wasAside,
      run.or(open, aside, ends, gets('client.available', 'limit.reached')),
    ),
    'a message whose receipt is taken back is open': run.implies(gets('receipt.withdrawn'), open),
    'the caller learns of each change': run.or(
      isReported,
      run.and(run.equal(open, wasOpen), run.equal(aside, wasAside)),
    ),
    'no message is both open and set aside': isInOneSet(log, position),
  };
}

/** `Needs.advance`, for any event of any message. */
export function advanceOne(log: AnyLog): Claim {
  const [{ run, inbox, event }, [, { position }]] = [log, entriesOf(log)];
  const target = run.number('target');
  const isSeen = run.holds(event, (each) => (each as { type: string }).type === 'copy.seen');
  return {
    premise: run.and(isInOneSet(log, position), run.implies(isSeen, run.isInteger(target))),
    conclusions: keepsNeeded(log, run.equal(target, position), () => run.truthOf(inbox.needs.advance(target, event))),
  };
}

/** `Needs.advanceAll`, for any event of any messages. */
export function advanceMany(log: AnyLog): Claim {
  const [{ inbox, event }, [, { position }]] = [log, entriesOf(log)];
  const targets = log.anyPositions('targets');
  const advance = (): Truth => has(log, inbox.needs.advanceAll(targets, event), position);
  return { premise: isInOneSet(log, position), conclusions: keepsNeeded(log, has(log, targets, position), advance) };
}

/** `Needs.append`. */
export function append(log: AnyLog): Claim {
  const [{ run, inbox }, [, { position }]] = [log, entriesOf(log)];
  const [{ head }, wasOpen] = [inbox.needs, isOpen(log, position)];
  const added = inbox.needs.append(run.flag('isWhole'), true);
  return {
    premise: run.compare(position, '<=', head),
    conclusions: {
      'a new message is open, at a new head': run.and(
        isOpen(log, added),
        run.compare(added, '>', head),
        run.equal(added, inbox.needs.head),
      ),
      'the others stay as they are': run.equal(isOpen(log, position), wasOpen),
    },
  };
}

const isEligible = ({ run }: AnyLog, { session }: AnyReader): Truth =>
  run.not(run.or(session.isDraining, session.hasOptedOut));

/** `bestOf`, with the tables `whether` and `which`, for any eligible sessions. */
export function choose(log: AnyLog): Claim {
  const { run, inbox, readers } = log;
  const given = inbox.readers.filter((reader) => run.flag(`${(reader as AnyReader).name}.isGiven`));
  const chosen = log.call('settle.ts', 'bestOf', given);
  const countOf = (list: List, reader: AnyReader): unknown => list.filter((each) => run.equal(each, reader)).length;
  const isPart = (list: List): Truth =>
    run.and(...readers.map((reader) => run.compare(countOf(list, reader), '<=', countOf(given, reader))));
  const isEmpty = (list: List): Truth => list.every(() => false);
  return {
    premise: run.and(...readers.map((reader) => run.implies(given.includes(reader), isEligible(log, reader)))),
    conclusions: {
      'of some eligible sessions, presence chooses at least one, and no other': run.holds(chosen, (list) =>
        run.and(isPart(list as List), run.equal(isEmpty(list as List), isEmpty(given))),
      ),
    },
  };
}

/** Any choice that {@link choose} allows. With the tables in its place, the solver takes several times as long. */
function anyChoice(log: AnyLog, readers: List): List {
  const { run } = log;
  const isRightlyAsked = readers.every((reader) => run.holds(reader, (each) => isEligible(log, each as AnyReader)));
  run.branch(run.not(isRightlyAsked), () => run.fail());
  const picked = readers.filter(() => run.flag(`isPicked.${run.variables.size}`));
  return readers.filter((reader) =>
    run.or(
      picked.includes(reader),
      picked.every(() => false),
    ),
  );
}

const areHorizonsBounded = (log: AnyLog, reader: AnyReader): Truth =>
  log.run.and(
    log.run.compare(reader.horizon, '<=', log.inbox.needs.head),
    log.run.compare(horizonFor(log, reader, entriesOf(log)[1]), '<=', reader.furthest),
  );

/** What each `settle` brings about, and what the events before the next may undo only if they say so. */
function invariantsOf(log: AnyLog) {
  const [{ run, inbox, readers }, [, message]] = [log, entriesOf(log)];
  const isAmong = (list: unknown, reader: AnyReader) => run.holds(list, (it) => (it as List).includes(reader));
  const some = (holds: (reader: AnyReader) => Truth): Truth =>
    run.or(...readers.map((reader) => run.and(isEligible(log, reader), holds(reader))));
  const reaches = (reader: AnyReader): Truth =>
    run.compare(message.position, '<=', run.max(reader.horizon, horizonFor(log, reader, message)));
  return {
    bounds: run.and(...readers.map((reader) => areHorizonsBounded(log, reader))),
    choice: run.and(
      ...readers.map((reader) => run.equal(isAmong(inbox.eligible, reader), isEligible(log, reader))),
      ...readers.map((reader) => run.implies(isAmong(inbox.chosen, reader), isEligible(log, reader))),
      run.implies(
        some(() => true),
        some((reader) => isAmong(inbox.chosen, reader)),
      ),
    ),
    reach: run.implies(
      run.and(
        message.isInMemory,
        some((reader) => log.admits(reader, message)),
      ),
      some((reader) => run.and(log.admits(reader, message), reaches(reader))),
    ),
  };
}

/** Whether a message is only for the resourcepart that it names, or waits for a named session that may read it. */
function isReserved({ run }: AnyLog, { address, traits, isArchived, copies }: AnyEntry): Truth {
  const isForUser = [run.equal(address, undefined), run.equal(traits.routingType, 'chat'), run.truthOf(traits.room)];
  const isAwaited = copies.some((copy) => {
    const { reason, stage, reader } = copy as { reason: unknown; stage: unknown; reader: AnyReader };
    const isOver = run.or(run.equal(stage, 'confirmed'), reader.session.isDraining, reader.session.isStalled);
    return run.and(run.equal(reason, 'named'), run.not(isOver));
  });
  return run.or(run.not(run.or(...isForUser, isArchived)), isAwaited);
}

/** One turn of `settle`, and then `mayTake`. */
export function settle(log: AnyLog, isChoiceDue: boolean): Claim {
  const [{ run, inbox, readers }, [earlier, message, later]] = [log, entriesOf(log)];
  const { position, isInMemory } = message;
  const before = invariantsOf(log);
  const premise = run.and(
    run.compare(earlier.position, '<', position),
    run.compare(position, '<', later.position),
    run.compare(position, '<=', inbox.needs.head),
    isInOneSet(log, position),
    before.bounds,
    run.or(isChoiceDue, run.and(before.choice, run.or(inbox.toOffer.includes(message), before.reach))),
    ...readers.map((reader) => run.implies(hasTag(log, reader, 'ended'), reader.session.isDraining)),
  );
  inbox.isChoiceDue = isChoiceDue;
  log.settle({ bestOf: (list: unknown) => run.cases(list, (each) => anyChoice(log, each as List)) });
  const after = invariantsOf(log);
  const wants = (reader: AnyReader): Truth =>
    run.and(isEligible(log, reader), run.implies(isInMemory, log.admits(reader, message)));
  const isOwed = run.and(
    isOpen(log, position),
    run.or(...readers.map(wants)),
    run.not(run.and(isInMemory, isReserved(log, message))),
    nobodyFetches(log),
    ...readers.map(({ hidden }) => run.not(has(log, hidden, position))),
  );
  const text = run.merge(isInMemory, message, undefined);
  const takes = (reader: AnyReader): Truth =>
    run.and(wants(reader), hasTag(log, reader, 'takesEarlier'), mayTake(log, reader, message, text));
  return {
    premise,
    conclusions: {
      'no horizon lies beyond the head, and none for a sender beyond the furthest': after.bounds,
      'if a session is eligible, an eligible one is chosen': after.choice,
      'if an eligible session admits a message, the horizon of such a session covers it': after.reach,
      'after the waits, an eligible session may take the message': run.implies(isOwed, run.or(...readers.map(takes))),
    },
  };
}

/** `mayTake`, for two messages of one sender and kind. */
export function takeEarlier(log: AnyLog): Claim {
  const [{ run, inbox, readers }, [earlier, message]] = [log, entriesOf(log)];
  const [reader] = readers as [AnyReader];
  const agree = (...parts: readonly ((entry: AnyEntry) => unknown)[]): Truth =>
    run.and(...parts.map((partOf) => run.equal(partOf(earlier), partOf(message))));
  const reserves = ({ copies }: AnyEntry, holder: AnyReader): Truth =>
    copies.some((copy) => {
      const { reason, stage, reader: own } = copy as { reason: unknown; stage: unknown; reader: AnyReader };
      return run.and(own === holder, run.equal(reason, 'named'), run.not(run.equal(stage, 'confirmed')));
    });
  const premise = run.and(
    run.compare(earlier.position, '<', message.position),
    agree(
      ({ sender }) => sender,
      ({ address }) => address,
      (entry) => log.admits(reader, entry),
    ),
    agree(
      ({ traits }) => traits.routingType,
      ({ traits }) => traits.hasCarbons,
      ({ traits }) => traits.room,
    ),
    agree(
      ({ isArchived }) => isArchived,
      ({ position }) => run.isInteger(position),
    ),
    agree(({ position }) => has(log, inbox.needs.ofRooms.event, position)),
    ...readers.map((holder) => run.implies(reserves(earlier, holder), reserves(message, holder))),
    isOpen(log, earlier.position),
    isInOneSet(log, earlier.position),
    run.not(has(log, reader.hidden, earlier.position)),
    areHorizonsBounded(log, reader),
    nobodyFetches(log),
    mayTake(log, reader, message, message),
  );
  return {
    premise,
    conclusions: {
      'the session may take the earlier message': mayTake(log, reader, earlier, earlier),
      'it may also while that text is unread, unless the messages name the session': run.or(
        run.equal(message.address, reader.session.resourcepart),
        mayTake(log, reader, earlier, undefined),
      ),
    },
  };
}
