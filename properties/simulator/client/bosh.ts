/** The BOSH half of a client: it turns what the client writes into HTTP requests, and the answers into a stream. Each
 *  request has a simulated connection of its own, and may be late, lost or doubled, as may its answer. Spec: XEP-0124
 *  §8 to §14, XEP-0206. Not here: the other half (stream.ts), which is at the far end of a line inside the client.
 *  @module */
import type { SessionEvents } from '../environment/http-port.ts';
import { attach, close, Line } from '../environment/line.ts';
import type { End } from '../environment/line.ts';
import type { BoshManner, Server } from '../environment/server.ts';
import { boshRecords } from './framing.ts';

const mishaps = ['late', 'lost', 'reset', 'answer lost', 'doubled'] as const;
/** How many characters of payload a request takes. */
const REQUEST_LENGTH = 16_384;
const HTTP_BUFFER_BYTES = 65_536;
/** When TCP finds a dead line, which is after the server has given up the session. */
const KEEPALIVE_MS = 140_000;
const xmlns = "xmlns='http://jabber.org/protocol/httpbind' xmlns:xmpp='urn:xmpp:xbosh'";

export class BoshClient {
  /** How many of the bytes that the client has written are in requests that the server has answered. */
  bytesAnswered = 0;
  /** The content of the last answers with any, the newest last. */
  readonly recent: string[] = [];
  readonly manner: BoshManner;
  readonly #end: End;
  readonly #server: Server;
  readonly #events: SessionEvents;
  readonly #onFault: (fault: string) => void;
  #state: 'open' | 'terminated' | 'over' = 'open';
  #sid: string | undefined;
  /** What the client has written and no request has taken. The last record is incomplete. */
  #records = [Buffer.alloc(0)];
  #bytesSent = 0;
  /** The last `rid` that was sent, whose answer is in the line, and whose answer the client has read. */
  #sent = 0;
  #passed = 0;
  #read = 0;
  #lastWithMessage = 0;
  /** The answers that have overtaken another. */
  readonly #answers = new Map<number, string>();
  readonly #lines = new Set<Line>();

  constructor(
    end: End,
    server: Server,
    manner: BoshManner | undefined,
    events: SessionEvents,
    onFault: (fault: string) => void,
  ) {
    this.#end = end;
    this.#server = server;
    this.manner = manner ?? { usesAcks: false, mishaps: 0, retryMs: 1 };
    this.#events = events;
    this.#onFault = onFault;
    attach(end, {
      data: (bytes) => this.#take(bytes),
      end: () => this.stop('reset'),
      reset: () => this.stop('reset'),
      writable: () => this.#proceedSoon(),
    });
  }

  /** The client is gone, and makes no more requests. */
  stop(how: 'reset' | 'silence' | 'hang-up'): void {
    if (this.#state === 'over') return;
    // The answers behind `terminate` are to this client what its socket has accepted is to any other.
    const isRead = this.#state === 'terminated';
    this.#state = 'over';
    if (this.#sent === 0) this.#events.released();
    for (const line of isRead ? [] : this.#lines) {
      line.silence();
      line.loop.after(how === 'silence' ? KEEPALIVE_MS : 0, () => line.reset());
    }
  }

  #take(bytes: Buffer): void {
    let rest = Buffer.concat([this.#records.pop() as Buffer, bytes]);
    for (let end = rest.indexOf(0); end >= 0; end = rest.indexOf(0)) {
      this.#records.push(rest.subarray(0, end));
      rest = rest.subarray(end + 1);
    }
    this.#records.push(rest);
    this.#proceed();
  }

  /** Leaves the client the time to answer what it has read, so that its answer is in the next request. */
  #proceedSoon(): void {
    const { loop, options } = this.#end.line;
    loop.io(options.latencyMs + 3, () => this.#proceed());
  }

  #proceed(): void {
    const { written, taken } = this.#end.output;
    if (written === taken) this.#read = this.#passed;
    const most = this.#sid === undefined ? 1 : 2;
    while (this.#state === 'open' && this.#sent - this.#read < most) {
      if (this.#records.length === 1 && (this.#sent > this.#read || this.#sid === undefined)) return;
      this.#send(this.#nextBody());
    }
  }

  #nextBody(): Buffer {
    const rid = (this.#sent += 1);
    const ack = this.manner.usesAcks && (rid === 1 || this.#read < rid - 1) ? ` ack='${Math.max(this.#read, 1)}'` : '';
    const session = rid === 1 ? "wait='60' hold='1' ver='1.11'" : `sid='${this.#sid}'`;
    let attributes = `${xmlns} rid='${rid}'${ack} ${session}`;
    const payload: Buffer[] = [];
    for (let length = 0; this.#records.length > 1 && length < REQUEST_LENGTH;) {
      const text = (this.#records[0] as Buffer).toString('latin1');
      const isOpen = text.startsWith(boshRecords.open);
      if (isOpen && length > 0) break;
      const record = this.#records.shift() as Buffer;
      this.#bytesSent += record.length + 1;
      length += record.length;
      if (isOpen) attributes += `${text.slice(boshRecords.open.length)}${rid === 1 ? '' : " xmpp:restart='true'"}`;
      else if (text !== boshRecords.close) payload.push(record);
      else [attributes, this.#state] = [`${attributes} type='terminate'`, 'terminated'];
      if (isOpen || this.#state === 'terminated') break;
    }
    return Buffer.concat([Buffer.from(`<body ${attributes}>`), ...payload, Buffer.from('</body>')]);
  }

  /** Sends a request until it is answered. It meets one mishap at most. The first meets none, since a second copy would
   *  make another session; and no answer of a server that stops is lost, since it could not be asked for again. */
  #send(body: Buffer): void {
    const { loop, random, options } = this.#end.line;
    const [rid, bytesSent] = [this.#sent, this.#bytesSent];
    const isRunning = (): boolean => this.#server.state === 'running';
    const onAnswer = (answer: string | undefined): void => {
      if (rid <= this.#passed || this.#answers.has(rid)) return;
      if (answer !== undefined) this.#receive(rid, answer, bytesSent);
      else if (rid === 1 || this.#server.state === 'ended') this.#receive(rid, '', 0);
      else again(1);
    };
    const again = (ms: number): void => loop.io(ms, () => this.#state !== 'over' && this.#post(body, onAnswer));
    const mishap = rid > 1 && random.chance(this.manner.mishaps) ? random.pick(mishaps) : undefined;
    const soonMs = random.below(6 * (options.latencyMs + 2));
    if (mishap === 'late') return again(soonMs);
    if (mishap === 'lost') return again(this.manner.retryMs);
    if (mishap === 'doubled') return this.#postTwice(body, soonMs, onAnswer);
    const lose: typeof onAnswer = (answer) => (isRunning() ? again(this.manner.retryMs) : onAnswer(answer));
    const line = this.#post(body, mishap === 'answer lost' ? lose : onAnswer, rid === 1 ? this.#events : undefined);
    if (mishap === 'reset') loop.io(soonMs, () => isRunning() && line?.reset());
  }

  /** The answer to the copy counts only if the server stops. It then forgets the session once it has answered one of
   *  the two, and the refusal or reset of the other must not overtake that answer, which would be lost. */
  #postTwice(body: Buffer, delayMs: number, onAnswer: (answer: string | undefined) => void): void {
    let open = 2;
    let failure: { readonly answer: string | undefined } | undefined;
    const take = (answer: string | undefined, isCopy: boolean): void => {
      const { state } = this.#server;
      const isStopping = state !== 'running';
      const hasFailed = answer?.includes("condition='item-not-found'") ?? (state === 'ended' && !isCopy);
      open -= 1;
      if (isStopping && hasFailed) failure = { answer };
      else if (!isCopy || (answer !== undefined && isStopping)) onAnswer(answer);
      if (open === 0 && failure !== undefined) onAnswer(failure.answer);
    };
    this.#post(body, (answer) => take(answer, false));
    this.#end.line.loop.io(delayMs, () => this.#post(body, (answer) => take(answer, true)));
  }

  /** @param onAnswer told once; of undefined if the connection breaks */
  #post(body: Buffer, onAnswer: (answer: string | undefined) => void, events?: SessionEvents): Line | undefined {
    const { loop, random, options } = this.#end.line;
    if (this.#server.state === 'ended') {
      events?.released();
      return void onAnswer(undefined);
    }
    const line = new Line(loop, random, { ...options, bufferBytes: HTTP_BUFFER_BYTES }, true);
    const chunks: Buffer[] = [];
    const finish = (): void => {
      this.#lines.delete(line);
      close(line.initiator);
      const [, length, text = ''] =
        /^HTTP\/1\.1 200 .*?text\/xml.*?Content-Length: (\d+).*?\r\n\r\n(.*)/s.exec(String(Buffer.concat(chunks)))
        ?? [];
      onAnswer(Buffer.byteLength(text) === Number(length) ? text : undefined);
    };
    attach(line.initiator, { data: (bytes) => void chunks.push(bytes), end: finish, reset: finish });
    this.#lines.add(line);
    this.#server.acceptHttp(line.acceptor, events);
    const header = `POST /http-bind HTTP/1.1\r\nHost: a\r\nConnection: close\r\nContent-Length: ${body.length}\r\n\r\n`;
    line.initiator.output.write(Buffer.concat([Buffer.from(header), body]));
    return line;
  }

  /** Hands the answers to the client in the order of their requests (XEP-0124 §14.2).
   *  @param answer empty if the server is gone */
  #receive(rid: number, answer: string, bytesSent: number): void {
    if (answer.includes('<message')) {
      // Some clients read each answer as it comes.
      if (rid < this.#lastWithMessage) this.#onFault('one answer with messages has overtaken another');
      this.#lastWithMessage = rid;
    }
    if (!answer.includes("type='terminate'")) this.bytesAnswered = Math.max(this.bytesAnswered, bytesSent);
    this.#answers.set(rid, answer);
    for (let next; (next = this.#answers.get(this.#passed + 1)) !== undefined; this.#pass(next))
      this.#answers.delete((this.#passed += 1));
    this.#proceedSoon();
  }

  #pass(answer: string): void {
    const { output } = this.#end;
    const tag = answer.slice(0, answer.indexOf('>') + 1);
    const content = answer.slice(tag.length, -'</body>'.length);
    this.#sid ??= / sid='([^']+)'/.exec(tag)?.[1];
    if (content !== '' && this.recent.push(content) > 2) this.recent.shift();
    output.write(Buffer.from(content));
    if (answer !== '' && !tag.includes("type='terminate'")) return;
    if (answer !== '' && !/condition='(?!remote-stream-error)/.test(tag)) output.write(Buffer.from('</stream:stream>'));
    output.end();
    this.stop('reset');
  }
}
