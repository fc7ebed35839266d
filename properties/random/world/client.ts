/** One session of a client of a driven core, over one stream or several: it binds, counts, acknowledges and resumes
 *  when it is told to, and keeps a transcript. Spec: RFC 6120 §7, XEP-0198 §3, §4, §5. Not here: which stanzas it
 *  sends (world.ts, checker/schedules/sessions.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { StreamId } from '../../../src/core/input.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { Acknowledging, enableXml, isStanza } from './acknowledging.ts';
import type { Driver } from './driver.ts';
import { peek } from './parse.ts';
import { heardIn, isAway } from './transcript.ts';
import type { Acknowledged, Heard, Transcript } from './transcript.ts';

export interface ClientOptions {
  /** The answer to `<r/>` also counts the stanzas that follow it in the same step. */
  readonly readsAhead?: boolean;
  /** Told of all that is written to the session's stream, or to one that asks for the session. */
  read?(heard: Heard): void;
  /** Told of each addition to `heard`. */
  heard?(heard: Heard): void;
  /** The session can't be resumed. Another one may be bound on the stream. */
  refused?(stream: StreamId): void;
}

export class Client implements Transcript {
  readonly jid: string;
  readonly account: BareJid;
  stream: StreamId;
  /** Every stream that has had the session, or has asked for it. */
  readonly streams = new Set<StreamId>();
  readonly heard: Heard[] = [];
  boundAt: number | undefined;
  endedAt: number | undefined;
  wasCut = false;
  acknowledged: Acknowledged | undefined;
  /** The client knows that its session has ended. */
  isOver = false;
  readonly #driver: Driver;
  readonly #options: ClientOptions;
  /** The streams that have asked to resume and have no answer yet, each with who has asked. */
  readonly #asking = new Map<StreamId, object>();

  constructor(driver: Driver, jid: string, options: ClientOptions, stream = driver.nextStream()) {
    this.#driver = driver;
    this.#options = options;
    this.jid = jid;
    this.account = jid.slice(0, jid.indexOf('/')) as BareJid;
    this.stream = stream;
  }

  get canResume(): boolean {
    return this.acknowledged?.counts.id !== undefined;
  }

  connect(): void {
    this.#driver.logIn(this.stream, this.account);
    this.bind();
  }

  /** Asks for the resource, on a stream that is authenticated. */
  bind(): void {
    const resource = `<resource>${this.jid.slice(this.account.length + 1)}</resource>`;
    this.#listen(this.stream);
    this.#driver.write(this.stream, `<iq id="bind" type="set"><bind xmlns="${NS.bind}">${resource}</bind></iq>`);
  }

  /** Sends a stanza. While the client is away, the stanza waits for its return. */
  send(xml: string): void {
    this.acknowledged?.counts.left.push(xml);
    if (!isAway(this)) this.#driver.write(this.stream, xml);
  }

  /** Enables stream management, once. */
  enable(): void {
    if (this.acknowledged !== undefined) return;
    const counts = new Acknowledging();
    this.acknowledged = { counts, written: [], returns: [], away: [], told: [], strays: [], confirmed: 0 };
    this.#driver.write(this.stream, enableXml);
  }

  acknowledge(): void {
    this.#prepareAck()();
  }

  /** Asks for the session over a new stream.
   *  @param asker gives up its own earlier request; that of another asker races with this one */
  resume(asker: object = this): void {
    if (this.acknowledged === undefined) return;
    const driver = this.#driver;
    this.vanish(driver.clock.now);
    for (const [asked, by] of this.#asking) if (by === asker && this.#asking.delete(asked)) driver.dead.add(asked);
    const stream = driver.nextStream();
    this.#asking.set(stream, asker);
    this.#listen(stream);
    driver.logIn(stream, this.account);
    driver.write(stream, this.acknowledged.counts.resumeXml);
  }

  /** The transport dies, and the server does not know yet. */
  vanish(from = this.#driver.clock.now + 1): void {
    if (isAway(this)) return;
    this.#driver.dead.add(this.stream);
    this.acknowledged?.away.push({ from, until: Infinity });
  }

  /** Closes the stream, or cuts the transport so that the server knows. */
  end(how: 'close' | 'cut'): void {
    if (how === 'cut' && this.canResume) this.vanish();
    else {
      // Unacknowledged stanzas would be delivered again.
      this.acknowledge();
      this.isOver = true;
      this.endedAt ??= this.#driver.clock.now + 1;
      this.wasCut = how === 'cut';
    }
    this.#driver.dead.delete(this.stream);
    this.#driver.feed({ type: how === 'cut' ? 'stream.lost' : 'stream.ended', stream: this.stream });
  }

  /** Returns a function that acknowledges what was heard until now, whenever it is called. */
  #prepareAck(): () => void {
    const { acknowledged } = this;
    if (acknowledged?.counts.isEnabled !== true || isAway(this)) return () => {};
    const [confirmed, xml] = [this.heard.length, acknowledged.counts.ackXml];
    return () => {
      if (this.endedAt === undefined) acknowledged.confirmed = confirmed;
      this.#driver.write(this.stream, xml);
    };
  }

  #listen(stream: StreamId): void {
    this.streams.add(stream);
    this.#driver.readers.set(stream, (xml) => this.#read(stream, heardIn(xml, this.#driver.clock.now)));
  }

  #read(stream: StreamId, heard: Heard): void {
    const { acknowledged } = this;
    if (stream !== this.stream && !this.#asking.has(stream)) return void acknowledged?.strays.push(heard);
    this.#options.read?.(heard);
    if (acknowledged === undefined) this.#hear(heard);
    else if (stream === this.stream) this.#count(acknowledged, heard);
    else this.#takeAnswer(acknowledged, stream, heard);
  }

  #hear(heard: Heard): void {
    if (heard.name === 'closed') {
      this.isOver = true;
      this.endedAt ??= heard.at;
    } else if (this.boundAt === undefined) {
      if (heard.id === 'bind' && heard.type === 'result') this.boundAt = heard.at;
      return;
    }
    this.heard.push(heard);
    this.#options.heard?.(heard);
  }

  /** Takes what is written to the session's own stream under stream management. */
  #count(acknowledged: Acknowledged, heard: Heard): void {
    const { counts, written } = acknowledged;
    const { at, xml, name, id } = heard;
    const isCounted = counts.isEnabled && isStanza(name);
    if (isCounted) written.push({ at, stream: this.stream, xml });
    if (name === 'enabled') Object.assign(counts, { isEnabled: true, id: id || undefined });
    else if (name === 'r')
      this.#driver.afterStep(this.#options.readsAhead ? () => this.acknowledge() : this.#prepareAck());
    else if (isAway(this)) return;
    else if (name === 'a') takeCount(acknowledged, heard);
    else {
      if (isCounted) counts.heard += 1;
      this.#hear(heard);
    }
  }

  /** Takes the answer to `<resume/>`. If that says what the server has handled, the rest is sent again. */
  #takeAnswer(acknowledged: Acknowledged, stream: StreamId, heard: Heard): void {
    const { name, at, xml } = heard;
    const { counts, away, returns } = acknowledged;
    if (name !== 'resumed' && name !== 'failed' && name !== 'closed') return;
    this.#asking.delete(stream);
    const absence = away.at(-1);
    if (name === 'resumed' && absence !== undefined) {
      absence.until = at;
      this.stream = stream;
      acknowledged.confirmed = this.heard.length;
      returns.push({ at, stream, h: counts.heard });
    }
    const hasCount = name === 'resumed' || xml.includes(' h="');
    if (hasCount) takeCount(acknowledged, heard);
    const unhandled = hasCount ? counts.left : [];
    this.#driver.afterStep(() => {
      if (name === 'failed') this.#options.refused?.(stream);
      for (const stanza of unhandled) this.#driver.write(stream, stanza);
    });
  }
}

function takeCount(acknowledged: Acknowledged, { at, xml }: Heard): void {
  const { counts, told } = acknowledged;
  const { left } = counts;
  acknowledged.fault ??= counts.handled(Number(peek(xml).attrs['h']));
  told.push({ at, handled: left.slice(0, left.length - counts.left.length) });
}
