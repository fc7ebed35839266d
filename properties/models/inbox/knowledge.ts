/** What follows from the acts of an inbox's world: who is chosen, and whose receipts count. It shares no code with the
 *  reference or the server. Not here: the verdicts (judge.ts). @module */
import type { Client, Fact, Loss, Write } from './facts.ts';
import type { Kind } from './reference/protocol.ts';
import { minus } from './reference/sets.ts';

export const SENDERS = ['romeo', 'nurse', 'tybalt', 'garden'];

/** Told of each case that a run counts. */
export type Count = (name: string, times?: number) => void;

/** Names the case by which these messages may be lost. */
export function excuse(facts: readonly Fact[], loss: Loss): void {
  for (const fact of facts) fact.loss ??= loss;
}

/** DESIGN D3: those that nobody outranks, and the next ones if these are all away. */
export function best(some: readonly Client[], kind?: Kind): Client[] {
  const rank = ({ isAvailable, priority }: Client): number =>
    isAvailable ? (kind === 'headline' ? 0 : (priority ?? 0)) + 1 : 0;
  const [top, topNear] = [some, some.filter(({ isAway }) => !isAway)].map((all) => Math.max(...all.map(rank)));
  return some.filter((client) => rank(client) === top || (!client.isAway && rank(client) === topNear));
}

export class Knowledge {
  readonly facts: Fact[] = [];
  clients: Client[] = [];
  /** How often the clients have changed. */
  changes = 0;
  /** How many stanzas had come when no client was last eligible. */
  storedAt = 0;
  /** A line has died or was reset, the server has crashed, or it has forgotten a name. */
  hasFailed = false;
  hasReadFailed = false;
  readonly count: Count;

  constructor(count: Count) {
    this.count = count;
  }

  get live(): Client[] {
    return this.clients.filter(({ isLive }) => isLive);
  }

  get eligible(): Client[] {
    return this.live.filter(({ hasOptedOut }) => !hasOptedOut);
  }

  named(name: string | undefined): Client | undefined {
    return this.live.find((client) => client.name === name);
  }

  bestFor(message: { readonly from: string; readonly kind?: Kind }): Client[] {
    const admitting = this.eligible.filter((client) => client.admits(message));
    return best(admitting, message.kind);
  }

  wasBest({ bestAt, bestFor }: Client, { id, from }: Fact): boolean {
    return id < Math.max(this.storedAt, bestAt, bestFor.get(from) ?? 0);
  }

  mayBeStored({ kind, id, ever }: Fact): boolean {
    return kind === 'chat' && (id < this.storedAt || ever.length > 0);
  }

  awaitsFetch(client: Client, fact: Fact): boolean {
    return this.mayBeStored(fact) && (client.isFetching || this.live.some((each) => each.isFetching && !each.isAway));
  }

  isInDoubt(fact: Fact, name?: string): boolean {
    return this.clients.some((each) => each.name === (name ?? each.name) && each.doubts.some((it) => it.fact === fact));
  }

  /** Notes what follows from a change of the clients, or from a new message. */
  observe(): void {
    const { eligible, facts } = this;
    if (eligible.length === 0) this.storedAt = facts.length;
    for (const client of best(eligible)) client.bestAt = facts.length;
    for (const from of eligible.some(({ denies }) => denies.length > 0) ? SENDERS : [])
      for (const client of this.bestFor({ from })) client.bestFor.set(from, facts.length);
    for (const fact of facts) {
      fact.witnesses = fact.witnesses.filter((client) => eligible.includes(client));
      for (const { name, isAvailable } of eligible) {
        if (fact.spares.includes(name) && !fact.receivers.includes(name)) fact.addReceiver(name);
        if (isAvailable && !fact.isDone && fact.receivers.includes(name)) fact.isDone = fact.wasDone = true;
      }
    }
  }

  /** No session of the client's name doubts these receipts any more. */
  makeCertain({ name }: Client, certain: readonly { readonly fact: Fact }[]): void {
    const facts = certain.map(({ fact }) => fact);
    for (const each of this.clients.filter((client) => client.name === name))
      each.doubts = each.doubts.filter(({ fact }) => !facts.includes(fact));
  }

  noteReceipt(client: Client, { fact, isFinal, isSpare }: Omit<Write, 'isArchived'>): void {
    if (isSpare && !isFinal) return void fact.spares.push(client.name);
    fact.hasWaited ||= fact.ever.length === 0 && fact.id < this.storedAt && !fact.isReopened && !fact.hasCrashed;
    fact.addReceiver(client.name);
    if (isFinal) [fact.isDone, fact.wasDone, fact.finals] = [true, true, [...fact.finals, client]];
  }

  /** The server gets a receipt for the next writes. The kernel's is in doubt, and the others end all doubt. */
  receive(client: Client, count: number, isKernel: boolean): void {
    const { name, isNew } = client;
    for (const write of client.unreceived.splice(0, count)) {
      const { fact, isArchived } = write;
      const matters = fact.kind === 'chat' && ((!fact.isDone && !fact.isCut) || this.isInDoubt(fact) || fact.isShared);
      const isCertain = [...fact.receivers, ...fact.spares].includes(name) && !this.isInDoubt(fact, name);
      if (isKernel && isNew) client.login.push(write);
      if (isKernel && matters && !isCertain && (isArchived || isNew)) client.doubts.push({ fact, margins: 0 });
      else this.makeCertain(client, [write]);
      this.noteReceipt(client, write);
    }
    if (isKernel) return;
    this.makeCertain(client, client.doubts);
    [client.early, client.isNew, client.login] = [0, false, []];
  }

  /** The receipts in doubt count no more: these messages are owed again, and may be late or repeated. */
  retract(client: Client): void {
    const { name } = client;
    for (const { fact } of client.doubts.splice(0)) {
      if (this.isInDoubt(fact, name)) continue;
      this.count('reopened');
      fact.spares = minus(fact.spares, [name]);
      // A message that was received stays set aside if a client that has opted out has it too.
      if (fact.ever.length > 0) for (const other of fact.spares) fact.addReceiver(other);
      fact.receivers = minus(fact.receivers, [name, '?']);
      const isEarlier = (it: string, index: number): boolean => fact.hasCrashed && index < fact.ever.lastIndexOf(it);
      fact.ever = fact.ever.filter((it, index) => it !== name || isEarlier(it, index));
      fact.isRewriteDue ||= fact.wasDone && (!fact.message.isArchived || fact.isArchiveFailed);
      fact.finals = minus(fact.finals, [client]);
      [fact.isDone, fact.wasDone, fact.isCut, fact.isGivenUp] = [false, false, false, fact.hasNoRow];
      [fact.isReopened, fact.mayBeUnread, fact.wasShared] = [true, true, fact.finals.length > 0];
    }
    this.changes += 1;
  }

  endLogin(client: Client): void {
    const unarchived = client.login.filter(({ isArchived }) => !isArchived);
    this.makeCertain(client, unarchived);
    [client.isNew, client.login] = [false, []];
  }

  /** Only the receipts since the last save may be forgotten, and only a message without an acknowledgement lost. */
  crash(): void {
    const { clients, facts } = this;
    // The doubts were in memory only. A saved receipt stands, even if it was taken back since.
    const doubted = [...clients.flatMap(({ unseen }) => unseen), ...facts.filter(({ isReopened }) => isReopened)];
    for (const fact of doubted) if (fact.saved?.receivers.length) excuse([fact], 'crash');
    // So does one that has spared the store an unarchived text.
    for (const fact of facts) fact.mayBeLost ||= fact.isRewriteDue;
    for (const client of clients) client.link = 'ended';
    [this.clients, this.hasFailed, this.hasReadFailed, this.changes] = [[], true, false, this.changes + 1];
    for (const fact of facts) {
      const { isDone = false, isCut = false, receivers = [] } = fact.saved ?? {};
      [fact.isDone, fact.isCut, fact.receivers] = [isDone, isCut, [...receivers]];
      [fact.isShared, fact.hasWaited, fact.spares] = [false, false, []];
      fact.mayBeLost ||= !fact.isAcknowledged;
      fact.mayBeUnread = fact.isAnswered = fact.hasCrashed = true;
      fact.isGivenUp ||= isCut;
      fact.wasDone ||= isDone;
      fact.ever.push(...minus(receivers, fact.ever));
    }
    this.observe();
  }
}
