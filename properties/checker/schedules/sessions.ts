/** The deeds of a programme at one server: when each may be done, and by which session. Not here: whose turn it is
 *  (world.ts), how a client speaks (../../random/world/client.ts). @module */
import type { StreamId } from '../../../src/core/input.ts';
import { Client } from '../../random/world/client.ts';
import type { Driver } from '../../random/world/driver.ts';
import { requestXml } from '../../random/world/resumption.ts';
import { heardIn, isAway } from '../../random/world/transcript.ts';
import type { Heard } from '../../random/world/transcript.ts';
import type { Log } from './log.ts';
import { stanzasOf } from './programme.ts';
import type { Deed, Script } from './programme.ts';
import { isEndedByServer } from './run.ts';
import type { Session } from './run.ts';
import type { Leaving } from './slow-store.ts';

type LiveSession = Client & Session;

/** The sessions of one server. */
export class Sessions {
  readonly all: LiveSession[] = [];
  readonly #driver: Driver;
  readonly #log: Log;
  /** The newest session of each device and full JID. */
  readonly #newest = new Map<string, LiveSession>();

  constructor(driver: Driver, log: Log) {
    this.#driver = driver;
    this.#log = log;
  }

  /** Whether a deed is possible. Most need a bound resource; to connect, a client must have no session or be away. */
  mayDo(script: Script, deed: Deed): boolean {
    const session = this.#currentOf(script);
    if (deed.do === 'connect') return session === undefined || isAway(session);
    if (session?.boundAt === undefined) return false;
    return deed.do === 'resume' ? session.canResume : deed.do !== 'close' || !isAway(session);
  }

  /** Does a deed, unless it needs a session and there is none.
   *  @param id names a message or an iq, and no other of the programme */
  do(script: Script, deed: Deed, id: string): void {
    const session = this.#currentOf(script);
    if (deed.do === 'connect') {
      if (this.mayDo(script, deed)) this.#add(script).connect();
    } else if (deed.do === 'together') {
      for (const [place, each] of deed.deeds.entries()) this.do(script, each, `${id}-${place}`);
    } else if (deed.do === 'resume') session?.resume(script);
    else if (session !== undefined) this.say(session, deed, id);
  }

  say(session: LiveSession, deed: Deed, id: string): void {
    const said = { at: this.#driver.clock.now + 1, deed, id };
    session.said.push(said);
    this.#log.said(session, said);
    if (deed.do === 'close' || deed.do === 'cut') session.end(deed.do);
    else if (deed.do === 'vanish' || deed.do === 'enable') session[deed.do]();
    else if (deed.do === 'request') this.#driver.write(session.stream, requestXml);
    else for (const stanza of stanzasOf(deed, id)) session.send(stanza);
  }

  /** The sessions that their clients have not ended yet. */
  *unended(): Generator<LiveSession> {
    for (const session of this.all)
      if (!session.wasCut && session.said.at(-1)?.deed.do !== 'close' && !isAway(session)) yield session;
  }

  /** The ids of what the server answers for. It may drop what waits on a stream that it ends, and what a client that
   *  is away would send again (XEP-0198 §5). */
  *accepted(): Generator<string> {
    for (const session of this.all.filter((each) => !isEndedByServer(each))) {
      const unhandled = isAway(session) ? session.acknowledged?.counts.left.map((xml) => heardIn(xml, 0).id) : [];
      for (const { id } of session.said) if (!unhandled?.includes(id)) yield id;
    }
  }

  /** The server has ended a session; its client may not know. */
  noteEnd(jid: string): void {
    const session = this.all.find((each) => each.jid === jid && each.acknowledged && each.endedAt === undefined);
    if (session !== undefined) session.endedAt = this.#driver.clock.now;
  }

  /** What is sent over a stream that lives leaves in the end; of one that has ended, that is not certain. */
  leavingOf(stream: StreamId): Leaving {
    const session = this.all.findLast(({ streams }) => streams.has(stream));
    if (session === undefined || session.wasCut) return ['fail'];
    return session.endedAt === undefined ? ['sent'] : ['sent', 'fail'];
  }

  #currentOf(script: Script): LiveSession | undefined {
    const session = this.#newest.get(nameOf(script));
    return session?.isOver === true ? undefined : session;
  }

  #add(script: Script, stream?: StreamId): LiveSession {
    const refused = (asked: StreamId): void => {
      if (this.#currentOf(script) === session) this.#add(script, asked).bind();
    };
    const heard = (each: Heard): void => this.#log.heard(session, each);
    // Reading ahead acknowledges stored messages early, so that their removal races with the other moves.
    const client = new Client(this.#driver, script.jid, { refused, heard, readsAhead: true }, stream);
    const session = Object.assign(client, { said: [] });
    this.all.push(session);
    this.#newest.set(nameOf(script), session);
    return session;
  }
}

const nameOf = ({ jid, device = '' }: Script): string => `${device} ${jid}`;
