/** Model-written faults that only some deployment, client or incident shows. The two guarantees must find each
 *  (test/properties/guarantees/faults.full.test.ts). @module */
import type { CodeFault } from './fault.ts';

const fault = (name: string, theorem: 'T1' | 'T2', harm: string, file: string, old: string, wrong: string) =>
  ({ name, theorem, harm, file, old, new: wrong }) satisfies CodeFault;

export const deploymentFaults: readonly CodeFault[] = [
  fault(
    'displaced-route-is-abandoned',
    'T2',
    'Beyond the limit of draining routes, the oldest closes without its goodbyes.',
    'end.ts',
    "kernel.advance(oldest, { type: 'route.displaced' })",
    "kernel.advance(oldest, { type: 'route.abandoned' })",
  ),
  fault(
    'ping-needs-presence',
    'T1',
    'A client that withholds its count gets only one page without presence.',
    'write.ts',
    'if (!session.isReachable) return;',
    'if (!session.isReachable || !session.isAvailable) return;',
  ),
  fault(
    'sqlite-skips-events',
    'T1',
    "With SQLite, a room's stored events never arrive.",
    'sqlite-inbox.ts',
    'logs.messages(log, positions)',
    '[...logs.messages(log, positions)].filter(({ room }) => room === undefined)',
  ),
  fault(
    'padding-needs-presence',
    'T1',
    'A client that miscounts gets its messages again at each login without presence.',
    'write.ts',
    'if (!session.isReachable || session.isDraining) return;',
    'if (!session.isReachable || session.isDraining || !session.isAvailable) return;',
  ),
  fault(
    'next-page-needs-presence',
    'T1',
    'Only the first page of stored messages comes without presence.',
    'writer.ts',
    "if (!inbox.texts.hasTag('idle')) return;",
    "if (!inbox.texts.hasTag('idle') || (inbox.page.size > 0 && !reader.session.isAvailable)) return;",
  ),
  fault(
    'filter-drops-for-the-unavailable',
    'T1',
    'Behind an asynchronous filter, a message for a client without presence is lost.',
    'filters.ts',
    'yield* proceed(yield* verdict) ?? [];',
    `const said = yield* verdict;
    const own = [...(kernel.accounts.get(entering.to?.bare)?.resources.values() ?? [])];
    const isGone = own.length > 0 && !own.some(({ isAvailable }) => isAvailable);
    yield* proceed(isGone && entering.stanza.name === 'message' ? null : said) ?? [];`,
  ),
  fault(
    'overflow-forgets-without-presence',
    'T1',
    'What waits for a detached session without presence is lost when its queue overflows.',
    'write.ts',
    'if (isTooLong(outbox, host.at, host.resumptionLimits))',
    `if (isTooLong(outbox, host.at, host.resumptionLimits) && !session.isAvailable)
    for (const each of outbox.waiting.splice(0)) conclude(each, true);
  if (isTooLong(outbox, host.at, host.resumptionLimits))`,
  ),
  fault(
    'expiry-forgets-without-presence',
    'T1',
    'What waits for a detached session without presence is lost when nobody resumes it.',
    'end.ts',
    "  advanceOutbox(kernel, resource, { type: 'queue.released' });",
    `  if (!resource.isAvailable && kernel.at - outbox.detachedAt > 500_000)
    for (const each of outbox.waiting.splice(0)) each.receipt?.(true);
  advanceOutbox(kernel, resource, { type: 'queue.released' });`,
  ),
  fault(
    'subject-needs-presence',
    'T1',
    "A room's subject reaches only the subscribers who are available.",
    'delivery.ts',
    '  const occupants = sessions.length > 0',
    `  const own = [...(kernel.accounts.get(to.bare)?.resources.values() ?? [])];
  if (publication.node === 'subject' && !own.some((each) => each.isAvailable)) return undefined;
  const occupants = sessions.length > 0`,
  ),
  fault(
    'restored-session-needs-presence',
    'T1',
    'After a restart, a saved session without presence counts as having had the stored messages.',
    'moved-log.ts',
    "if (state !== 'waiting') advanceReader(reader, { type: event });",
    `if (!session.isAvailable) log.needs.had.set(session.resourcepart, RangeSet.upTo(log.needs.head));
  if (state !== 'waiting') advanceReader(reader, { type: event });`,
  ),
  fault(
    'goodbye-skips-a-detached-client',
    'T2',
    "A room's goodbye that comes during a disconnection is not queued.",
    'events.ts',
    'kernel.advance(session, { ...answer, room, nick }, { deliver });',
    `const isDropped = session.isDetached && answer.type === 'room.left';
  kernel.advance(session, { ...answer, room, nick }, { deliver: isDropped ? () => {} : deliver });`,
  ),
  fault(
    'removal-abandons-the-route',
    'T2',
    'The sessions of a removed account close without the goodbyes of other servers.',
    'expel.ts',
    "{ type: 'route.displaced' }",
    "{ type: 'route.abandoned' }",
  ),
  fault(
    'leaving-home-abandons-the-route',
    'T2',
    'A worker that stops closes its routes without the goodbyes that they wait for.',
    'leaving.ts',
    "{ type: 'route.displaced' }",
    "{ type: 'route.abandoned' }",
  ),
  fault(
    'dismissal-says-no-goodbye',
    'T2',
    'A session that the server ends gets no goodbye.',
    'kernel.ts',
    "    else this.wiring.stream(resource.stream, { type: 'stream.failed', ...error });",
    `    else {
      this.wiring.stream(resource.stream, { type: 'stream.failed', ...error });
      if (!resource.isClosed) this.advance(resource, { type: 'route.abandoned' });
    }`,
  ),
  fault(
    'replaced-session-forgets-other-homes',
    'T2',
    'With two workers, a replaced session gets no goodbye of a room at the other one.',
    'binding.ts',
    "kernel.advance(resource, { type: 'session.replacing', room });",
    'resource.visits.delete(room);',
  ),
  fault(
    'high-priority-opts-out',
    'T1',
    'A priority above 50 counts as a negative one.',
    'presence-event.ts',
    "return { type: 'presence.available', priority };",
    "return { type: 'presence.available', priority: priority > 50 ? -1 : priority };",
  ),
  fault(
    'hidden-occupant-hears-nothing',
    'T1',
    'An occupant whose presence the room does not broadcast gets none of its messages.',
    'room.ts',
    'return addressesOf(room.occupants.values());',
    'return addressesOf([...room.occupants.values()].filter(({ isShown }) => isShown));',
  ),
  fault(
    'set-aside-counts-as-waiting',
    'T1',
    'With SQLite, what a client without presence has read still counts against offline.limit.',
    'sqlite-inbox.ts',
    'logs.recount(log, ledger);',
    'logs.recount(log, ledger.aside.length > 0 ? { ...ledger, open: ledger.aside } : ledger);',
  ),
  fault(
    'full-outbox-drops-goodbye',
    'T2',
    'A session that ends because too much is unacknowledged gets no goodbyes.',
    'write.ts',
    'if (outbox.length === 0) outbox.movedAt = host.at;',
    `if (parcel.kind.name === 'presence' && isTooLong(outbox, host.at, host.resumptionLimits))
      return conclude(parcel, false);
    if (outbox.length === 0) outbox.movedAt = host.at;`,
  ),
];
