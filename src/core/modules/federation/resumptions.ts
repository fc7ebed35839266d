/** Incoming server streams that may be resumed: while they are up, and briefly after they are lost. A request to resume
 *  is checked completely before anything changes. Spec: XEP-0198 §5. Not here: what is acknowledged
 *  (acknowledgements.ts), the streams that this server resumes (link-management.ts). @module */
import type { Element } from 'ltx';
import type { Kernel } from '../../kernel/kernel.ts';
import { Recent } from '../../support/recent.ts';
import { countIn, failedXml } from '../../stanzas/acknowledgements.ts';
import { NS } from '../../xml/namespaces.ts';
import type { Acknowledgements, CountedStream } from './acknowledgements.ts';
import type { Outages } from './beliefs/outages.ts';
import type { Proofs } from './proofs.ts';

/** The most expired streams whose handled count is remembered. */
const MOST_REMEMBERED = 1_000;

/** The peer of a stream, and what it is authorised for. */
export interface PeerIdentity {
  /** The domains in the stream header. */
  readonly domains: string;
  readonly proofs: Proofs;
  /** Whether the stream carries stanzas to the other server, too (XEP-0288). */
  readonly isBidirectional: boolean;
}

/** A stream that is up, as far as it may be resumed or resume another one. */
export interface Resumable extends CountedStream {
  readonly party: PeerIdentity;
  /** Whether this stream can resume another one. */
  readonly isFree: boolean;
  /** Ends this stream, because another one resumes it. */
  displace(): void;
  /** Makes this stream continue another one. */
  replace(counts: Acknowledgements): void;
}

/** A link that sends to another server over that server's streams. */
export interface SendingLink {
  isWaitingFor(counts: Acknowledgements): boolean;
  proceed(stream: string, counts: Acknowledgements): void;
  noteFate(fate: 'stream.lost'): void;
}

interface Session {
  readonly id: string;
  readonly party: PeerIdentity;
  readonly counts: Acknowledgements;
  /** The stream; absent once it is lost. */
  stream: Resumable | undefined;
}

/** The resumable incoming streams of a server. */
export class Resumptions {
  readonly #kernel: Kernel;
  readonly #outages: Outages;
  readonly #links: () => readonly SendingLink[];
  readonly #sessions = new Map<string, Session>();
  readonly #ended = new Recent<{ readonly party: PeerIdentity; readonly handled: number }>(MOST_REMEMBERED);

  constructor(kernel: Kernel, outages: Outages, links: () => readonly SendingLink[]) {
    this.#outages = outages;
    this.#kernel = kernel;
    this.#links = links;
  }

  /** Registers a managed stream. It replaces a lost stream of the same peer that the peer has not asked to resume.
   *  @param id by which it may be resumed, if it may */
  begin(stream: Resumable, counts: Acknowledgements, id: string | undefined): void {
    const { party } = stream;
    for (const former of [...this.#sessions.values()])
      if (former.stream === undefined && isSame(party, former.party)) this.#end(former, stream, counts);
    if (id !== undefined) this.#sessions.set(id, { id, party, counts, stream });
  }

  /** Forbids the resumption of a stream that has ended in order, or with an error. */
  forget(counts: Acknowledgements): void {
    if (counts.id !== undefined) this.#sessions.delete(counts.id);
  }

  /** Notes that a stream is lost.
   *  @returns whether it may be resumed */
  lose(counts: Acknowledgements): boolean {
    const session = this.#sessions.get(counts.id ?? '');
    if (session === undefined) return false;
    session.stream = undefined;
    counts.suspend();
    this.#wait(session);
    return true;
  }

  #wait(session: Session): void {
    this.#kernel.startTimer(timerOf(session), 'returnTimeout', () => this.#end(session));
  }

  /** Handles `<resume/>`. The stanzas of the lost stream are handled first, since uncounted ones would be sent
   *  again. */
  resume(by: Resumable, element: Element): void {
    const { previd = '' } = element.attrs;
    const session = this.#sessions.get(previd);
    const h = countIn(element);
    if (session === undefined || !isSame(by.party, session.party))
      return by.say(failedXml('item-not-found', this.#handledOf(previd, by.party)));
    if (h === undefined) return by.say(failedXml('bad-request'));
    if (!session.counts.isWithin(h)) return by.say(failedXml('item-not-found'));
    // The peer knows better than this server whether the old connection is dead.
    session.stream?.displace();
    this.#kernel.cancelTimer(timerOf(session));
    session.counts.whenHandled(() => {
      if (by.isFree) this.#transfer(session, by, h);
      else this.#wait(session);
    });
  }

  /** Gives up all lost streams, because the server stops. */
  stop(): void {
    for (const session of [...this.#sessions.values()]) if (session.stream === undefined) this.#end(session);
  }

  #transfer(session: Session, by: Resumable, h: number): void {
    const { id, counts } = session;
    session.stream = by;
    by.say(`<resumed xmlns="${NS.streamManagement}" previd="${id}" h="${counts.handled}"/>`);
    counts.resume(by, h);
    // Last, since an idle link adopts the stream now, and what it sends must follow `<resumed/>` and the repetitions.
    by.replace(counts);
    for (const link of this.#waitingFor(counts)) link.proceed(by.id, counts);
  }

  /** Gives up a lost stream.
   *  @param stream of the same server, which has begun anew */
  #end(session: Session, stream?: Resumable, counts?: Acknowledgements): void {
    this.#kernel.cancelTimer(timerOf(session));
    this.#sessions.delete(session.id);
    if (session.counts.areHandled)
      this.#ended.set(session.id, { party: session.party, handled: session.counts.handled });
    session.counts.release();
    for (const domain of session.party.proofs.domains) this.#outages.noteLost(domain);
    for (const link of this.#waitingFor(session.counts)) {
      if (stream === undefined || counts === undefined) link.noteFate('stream.lost');
      else link.proceed(stream.id, counts);
    }
  }

  #waitingFor(counts: Acknowledgements): readonly SendingLink[] {
    return this.#links().filter((link) => link.isWaitingFor(counts));
  }

  #handledOf(id: string, party: PeerIdentity): number | undefined {
    const ended = this.#ended.get(id);
    return ended !== undefined && isSame(party, ended.party) ? ended.handled : undefined;
  }
}

const timerOf = ({ id }: Session): string => `return ${id}`;
/** Whether a stream is authorised for everything that another one was. */
const isSame = (party: PeerIdentity, other: PeerIdentity): boolean =>
  party.domains === other.domains
  && party.proofs.includes(other.proofs)
  && (party.isBidirectional || !other.isBidirectional);
