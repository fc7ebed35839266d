/** Cores that are wrong about archives and copies, each refuted by T13. Not here: other wrong cores (wrong-cores.ts).
 *  @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Effect } from '../../../src/core/effect.ts';
import type { ArchiveEntry, ArchiveOutcome } from '../../../src/core/store/archive-operations.ts';
import type { StoreReply, StoreRequest } from '../../../src/core/store/store.ts';
import { replacing, rewriting, stepping, without } from './tamper.ts';
import type { CoreMaker } from './world.ts';
import type { WrongCore } from './wrong-core.ts';

const bareOf = (jid: string): BareJid => jid.replace(/\/.*/s, '') as BareJid;

/** The entries of a request to archive something; undefined for any other effect. */
function entriesOf(effect: Effect): readonly ArchiveEntry[] | undefined {
  const operation = effect.type === 'store' ? (effect.operation as StoreRequest) : undefined;
  return operation?.op === 'archive.append' ? operation.entries : undefined;
}

const append = (entries: readonly ArchiveEntry[]): StoreRequest =>
  ({ op: 'archive.append', entries }) as unknown as StoreRequest;

/** Has more archived than it ought to. */
const archivingMore = (more: (entries: readonly ArchiveEntry[]) => readonly ArchiveEntry[]): CoreMaker =>
  replacing((effect) => {
    const entries = entriesOf(effect);
    return [
      entries === undefined || effect.type !== 'store'
        ? effect
        : { ...effect, operation: append([...entries, ...more(entries)]) },
    ];
  });

/** The recipient's entry, where there is only that of the sender: nobody has asked whether the message reaches it. */
function unasked([own, theirs]: readonly ArchiveEntry[]): readonly ArchiveEntry[] {
  const from = / from="([^"]*)"/.exec(own?.xml ?? '')?.[1] ?? '';
  return own === undefined || theirs !== undefined || own.owner !== bareOf(from) || own.owner === bareOf(own.peer)
    ? []
    : [{ ...own, owner: bareOf(own.peer), peer: from }];
}

/** Has each copy that a client gets archived as if it were a message of its own. */
const archivesCopies: CoreMaker = replacing((effect, _, { at }) => {
  const copied =
    effect.type === 'send'
      ? /^<message[^>]* to="([^"]*)".*<received .*?<forwarded[^>]*>(.*)<\/forwarded>/.exec(effect.xml)
      : null;
  const [, to = '', xml = ''] = copied ?? [];
  return copied === null
    ? [effect]
    : [effect, { type: 'store', request: -1, operation: append([{ owner: bareOf(to), peer: bareOf(to), at, xml }]) }];
});

/** Gives the numbers itself, and doesn't wait for the archive. */
const tellsTooEarly: CoreMaker = stepping((core) => {
  const answered = new Set<number>();
  let last = 0;
  const outcomeOf = ({ offline }: ArchiveEntry): ArchiveOutcome => ({
    id: (last += 1),
    ...(offline && { waits: true }),
  });
  return (input, at) => {
    if (input.type === 'store.replied' && answered.delete(input.request)) return [];
    const effects = [...core.step(input, at)];
    for (const effect of effects) {
      const entries = entriesOf(effect);
      if (entries === undefined || effect.type !== 'store') continue;
      answered.add(effect.request);
      effects.push(
        ...core.step(
          { type: 'store.replied', request: effect.request, reply: entries.map(outcomeOf) as unknown as StoreReply },
          at,
        ),
      );
    }
    return effects;
  };
});

const refutes = ['every device has every message'];

/** All of them. */
export const wrongArchives: readonly WrongCore[] = [
  {
    name: 'archived-for-each-client',
    about: 'archives a message once for each client that gets it',
    make: archivingMore((entries) => entries.slice(-1)),
    refutes,
  },
  {
    name: 'told-too-early',
    about: 'tells under which identifier a message is archived before it is',
    make: tellsTooEarly,
    refutes,
  },
  {
    name: 'stored-without-identifier',
    about: 'sends what was stored without its identifier',
    make: rewriting(/<stanza-id .*<delay /, (xml) => xml.replace(/<stanza-id [^>]*>/, '')),
    refutes,
  },
  {
    name: 'own-messages-missing',
    about: 'tells the other clients of a user nothing of what one of them sends',
    make: without(/<sent /),
    refutes,
  },
  { name: 'blocked-and-archived', about: 'archives what is blocked, too', make: archivingMore(unasked), refutes },
  { name: 'copies-archived', about: 'archives the copies of a message', make: archivesCopies, refutes },
];
