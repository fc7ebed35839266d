/** Gives a message one place in the archive although a sibling sends it twice. Both ends of their link die in one
 *  crash, so thousands may be in doubt: each conversation is read once, and not for each message. Spec: XEP-0198 §4,
 *  DESIGN D16, D27. Not here: how a message is recognized (repeated.ts), the mark (kernel/doubt.ts). @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import { pageLengthOf } from '../config/config.ts';
import { isOfDomain, isSibling } from '../kernel/destination.ts';
import { removeWrittenDoubt, writtenDoubtOf } from '../kernel/doubt.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { perCore } from '../kernel/per-core.ts';
import { parseJid, type Jid } from '../stanzas/jid.ts';
import type { ArchivePage } from '../store/archive-operations.ts';
import { ask, type Task } from '../store/task.ts';
import { essenceOf, isForRoom, isKnowable, isTombstone, SKEW } from './repeated.ts';

const PAGE_LIMIT = 1_000;
/** How many characters of a conversation are read back: what a link may leave unacknowledged by default. A message
 *  beyond that is archived again. */
const MOST_CHARACTERS = 16_777_216;
/** For how many milliseconds what was read is kept. */
const KEEP_MS = 60_000;

/** What one sender has said to one account or room. All of it passes this core, so it stays true without a new read. */
interface Said {
  /** From when on, in milliseconds since the epoch. */
  readonly since: number;
  readonly essences: Set<string>;
  /** The ids of the messages that were taken back. */
  readonly retracted: Set<string | undefined>;
}

/** Set while its timer runs. */
const stateOf = perCore((): { conversations?: Map<string, Said> | undefined } => ({}));

const nameOf = (from: Jid, to: Jid): string => `${from.bare} ${to.bare}`;

const isRecognizable = (kernel: Kernel, message: Element, to: Jid): boolean =>
  isForRoom(kernel, message, to) || (isOfDomain(kernel, to) && isKnowable(kernel, message));

function knownOf(kernel: Kernel, from: Jid, to: Jid, since: number): Said | undefined {
  const said = stateOf(kernel).conversations?.get(nameOf(from, to));
  return said !== undefined && said.since <= since ? said : undefined;
}

/** Whether the archive must be read for a stanza, which the stanzas behind it must not overtake. */
export function needsArchive(kernel: Kernel, stanza: Element): boolean {
  const since = kernel.config.federation?.siblings && writtenDoubtOf(stanza);
  if (since === undefined) return false;
  const [from, to] = [parseJid(stanza.attrs.from ?? ''), parseJid(stanza.attrs.to ?? '')];
  if (from === undefined || to === undefined || !isRecognizable(kernel, stanza, to)) return false;
  return knownOf(kernel, from, to, since) === undefined;
}

/** Passes on a stanza of another server, unless a sibling has sent it before. */
export function unlessResent(
  kernel: Kernel,
  stanza: Element,
  { from, to }: { readonly from: Jid; readonly to: Jid },
  pass: () => Task | undefined,
): Task | undefined {
  if (!isSibling(kernel.config.federation, from.domain)) return pass();
  const since = writtenDoubtOf(stanza);
  // A sibling repeats first. Should it repeat again later, this new message may be among those.
  if (since === undefined && stanza.name === 'message') stateOf(kernel).conversations?.delete(nameOf(from, to));
  if (since === undefined) return pass();
  if (!isRecognizable(kernel, stanza, to)) {
    removeWrittenDoubt(stanza);
    return pass();
  }
  const judge = ({ essences, retracted }: Said): Task | undefined => {
    // Only now: while the archive is read, the mark holds up the stanzas behind this one.
    removeWrittenDoubt(stanza);
    const essence = essenceOf(stanza);
    const isNew = !essences.has(essence) && !retracted.has(stanza.attrs.id);
    essences.add(essence);
    // A repetition is no further message, so it has no fate of its own (DESIGN D7).
    return isNew ? pass() : undefined;
  };
  const known = knownOf(kernel, from, to, since);
  if (known !== undefined) return judge(known);
  return (function* (): Task {
    yield* judge(keep(kernel, nameOf(from, to), yield* read(kernel, from, to, since))) ?? [];
  })();
}

/** All homes have one store, so the home of the links can read any archive. */
function* read(kernel: Kernel, from: Jid, to: Jid, since: number): Task<Said> {
  const said: Said = { since, essences: new Set(), retracted: new Set() };
  const isRoom = !isOfDomain(kernel, to);
  const conversation = { owner: to.bare, ...(!isRoom && { with: from.bare }), start: Math.max(0, since - SKEW) };
  const query = { ...conversation, isLast: true, limit: PAGE_LIMIT, maxLength: pageLengthOf(kernel.config) };
  let before: number | undefined;
  for (let characters = 0; characters < MOST_CHARACTERS;) {
    const page: ArchivePage | null = yield* ask({ op: 'archive.read', ...query, ...(before && { before }) });
    for (const { xml, sender } of page?.messages ?? []) {
      characters += xml.length;
      if (isRoom && sender !== from.bare) continue;
      const archived = parse(xml);
      if (isTombstone(archived, sender)) said.retracted.add(archived.attrs.id);
      else said.essences.add(essenceOf(archived, sender));
    }
    before = page?.messages[0]?.id;
    if (page?.more !== true || before === undefined) break;
  }
  return said;
}

function keep(kernel: Kernel, name: string, said: Said): Said {
  const state = stateOf(kernel);
  if (state.conversations === undefined)
    kernel.startTimer('resent', '', () => (state.conversations = undefined), KEEP_MS);
  (state.conversations ??= new Map()).set(name, said);
  return said;
}
