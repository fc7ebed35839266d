/** Gives sessions their copies of an entry, and takes them away. @module */
import { admits } from './choice.ts';
import type { Copy, Entry, Reader } from './state.ts';

export const isUnsent = ({ stage }: Copy): boolean => stage === 'held' || stage === 'queued';

export function setStage(copy: Copy, stage: Copy['stage']): void {
  const { reader, entry } = copy;
  if (copy.stage === 'queued') reader.queue.delete(copy);
  if (isUnsent(copy)) reader.unsentSize -= entry.size;
  copy.stage = stage;
  if (isUnsent(copy)) reader.unsentSize += entry.size;
  if (stage === 'queued') reader.queue.add(copy);
}

export function addCopy(reader: Reader, entry: Entry, reason: Copy['reason'], isCopied = false): Copy {
  const { position, copies } = entry;
  const copy: Copy = {
    position,
    entry,
    reader,
    stage: 'gone',
    reason,
    repeats: 0,
    isCopied,
    isSpare: false,
    isFinal: false,
  };
  entry.copies = copies.length === 0 ? [copy] : copies.concat(copy);
  setStage(copy, 'held');
  reader.inbox.toCollect.push(entry);
  return copy;
}

/** Lets the writer see a held copy, unless it must still wait. A goodbye waits for nothing (DESIGN D5). */
export function enqueue(copy: Copy): void {
  const { entry, reader, stage } = copy;
  if (stage === 'held' && (!entry.isBlocked || reader.session.isDraining) && admits(reader, entry))
    setStage(copy, 'queued');
}

const NONE: readonly Copy[] = [];

export function removeCopy(copy: Copy): void {
  const { entry, reader } = copy;
  setStage(copy, 'gone');
  const isOnly = entry.copies.length === 1 && entry.copies[0] === copy;
  entry.copies = isOnly ? NONE : entry.copies.filter((other) => other !== copy);
  reader.inbox.toCollect.push(entry);
}

/** All copies of a session, by position. This takes time for each entry of the account. */
export const copiesOf = (reader: Reader): Copy[] =>
  [...reader.inbox.entries.values()]
    .flatMap(({ copies }) => copies.filter((copy) => copy.reader === reader))
    .sort((a, b) => a.position - b.position);
