/** A client and a room that talk through a queue, so that the room answers late and in order. Each method lets one
 *  thing happen, and returns what the server must do. Spec: XEP-0045 §7, XEP-0410 §3.2, RFC 6120 §10.1, DESIGN D1, D5.
 *  Not here: when each may happen, and the statements (visit.ts). @module */
import { due } from './alone.ts';
import type { Due, Memory } from './alone.ts';

/** On its way to the room: a join that begins a visit, a leave, a join that is repeated before any welcome, and other
 *  presence. The room takes the last for a join if it has no such occupant. */
export const [JOIN, LEAVE, AGAIN, STATUS] = [1, 2, 3, 4];

/** The last word that the client has had outside a visit: none, the room's goodbye or refusal, a time-out, a goodbye or
 *  error that is not the room's, or a welcome that it has not asked for. */
export const [NONE, ENDED, TIMED_OUT, SPOKEN_FOR, UNASKED] = [0, 1, 2, 3, 4];

export const places = ['first', 'second', 'third', 'fourth'] as const;

/** `former`: how many open visits, the oldest ones, are of former sessions. `hasJoined`: the client's last word to the
 *  room. `isCheckValid`: a check is under way, and the client has sent the room no available presence since. */
export type Field = (typeof places)[number] | 'isOccupant' | 'former' | 'hasJoined' | 'lastWord' | 'isCheckValid';

export type Statement =
  | 'T2.c owed'
  | 'T2.c settled'
  | 'T2.c crossed'
  | 'T2.c unasked'
  | 'T2.c one goodbye'
  | 'T2.e deadline'
  | 'T2.f generation'
  | 'T17 lost join'
  | 'T17 lost leave'
  | 'T17 checked'
  | 'T17 given up'
  | 'what the core reads';

type Duty = Due<Statement>;

export class Visitor {
  queue: number[];
  isOccupant: boolean;
  hasJoined: boolean;
  isCheckValid: boolean;
  former: number;
  lastWord: number;

  constructor(memory: Memory<Field>) {
    this.queue = places.map((place) => memory[place]).filter((item) => item > 0);
    this.isOccupant = memory.isOccupant === 1;
    this.hasJoined = memory.hasJoined === 1;
    this.isCheckValid = memory.isCheckValid === 1;
    this.former = memory.former;
    this.lastWord = memory.lastWord;
  }

  saveTo(memory: Record<Field, number>): void {
    // Who isn't there and leaves is not answered.
    while (!this.isOccupant && this.queue[0] === LEAVE) this.queue.shift();
    for (const [index, place] of places.entries()) memory[place] = this.queue[index] ?? 0;
    memory.isOccupant = Number(this.isOccupant);
    memory.hasJoined = Number(this.hasJoined && (this.own > 0 || this.queue.length > 0));
    memory.isCheckValid = Number(this.isCheckValid && this.own > 0);
    memory.former = this.former;
    memory.lastWord = this.lastWord;
  }

  /** The visits that the room has not ended. */
  get open(): number {
    return Number(this.isOccupant) + this.queue.filter((item) => item === JOIN).length;
  }

  /** Those of this session. */
  get own(): number {
    return this.open - this.former;
  }

  get hasOneVisit(): boolean {
    return this.own === 1 && this.former === 0;
  }

  get #isAnswered(): boolean {
    return this.lastWord === SPOKEN_FOR || this.lastWord === TIMED_OUT;
  }

  join(): Duty {
    const { own, hasJoined, isOccupant, lastWord } = this;
    const repeated = isOccupant ? STATUS : AGAIN;
    this.queue.push(hasJoined ? repeated : lastWord === UNASKED ? STATUS : JOIN);
    this.isOccupant ||= lastWord === UNASKED;
    [this.hasJoined, this.isCheckValid, this.lastWord] = [true, false, this.#isAnswered ? SPOKEN_FOR : NONE];
    return own === 0 ? due('T2.c owed', 'oweAnswer') : due('T2.c owed');
  }

  leave(): Duty {
    if (this.hasJoined) this.queue.push(LEAVE);
    this.hasJoined = false;
    return due('T2.c settled');
  }

  welcome(): Duty {
    const isWithheld = this.isOccupant && this.#isAnswered;
    this.queue.shift();
    this.isOccupant = true;
    if (isWithheld) return due('T2.c one goodbye');
    this.lastWord = NONE;
    return this.own === 0 ? due('T2.f generation') : due('T2.c owed', 'deliverAnswer');
  }

  /** A welcome while no visit is open.
   *  @param isTold the client's last word to the room is available presence, perhaps a join without its element */
  welcomeOutside(isTold: boolean): Duty {
    if (!isTold && this.lastWord === SPOKEN_FOR) return due('T2.c one goodbye');
    if (!isTold && (this.lastWord === NONE || this.lastWord === UNASKED))
      return this.#endAll(UNASKED, due('T2.c unasked', 'deliverAnswer'));
    [this.queue, this.isOccupant, this.hasJoined, this.lastWord] = [isTold ? [] : [LEAVE], true, isTold, NONE];
    return due('T2.c crossed', 'oweAnswer', 'deliverAnswer');
  }

  welcomeLate(): Duty {
    return this.#endAll(this.lastWord, due('T2.c crossed', 'leaveRoom'));
  }

  /** The oldest presence comes back as an error. */
  refuse(by: 'room' | 'link' | 'time-out'): Duty {
    const { queue, isOccupant, hasOneVisit, open } = this;
    const isAnswered = this.#isAnswered;
    if (open === 0 && isAnswered && by !== 'room') return due('T2.c one goodbye');
    if (open === 0 && isAnswered) this.lastWord = ENDED;
    if (isOccupant && hasOneVisit && !this.hasJoined && !queue.includes(AGAIN) && by !== 'room')
      return this.#endAll(SPOKEN_FOR, due('T17 lost leave', 'speakForRoom', 'settleAnswer'));
    if (isOccupant || open === 0 || queue[1] === AGAIN) {
      // A join that is repeated is asked for once more.
      queue.splice(queue[0] === JOIN ? 1 : 0, 1);
      return isOccupant && isAnswered ? due('T2.c one goodbye') : due('T2.c settled', 'deliverAnswer');
    }
    if (hasOneVisit && by === 'time-out')
      return this.#endAll(TIMED_OUT, due('T17 lost join', 'deliverAnswer', 'settleAnswer', 'leaveRoom'));
    if (hasOneVisit && by === 'link' && isAnswered)
      return this.#endAll(SPOKEN_FOR, due('T17 lost join', 'deliverAnswer', 'settleAnswer'));
    queue.shift();
    return this.#endOldest(hasOneVisit);
  }

  /** The room says that the occupant has left: in answer to a leave, of its own will, or to one who isn't in. */
  goodbye(): Duty {
    const { hasOneVisit, isOccupant, lastWord } = this;
    const isAnswered = this.#isAnswered;
    if (isOccupant) {
      this.isOccupant = false;
      if (this.open === 0) this.queue = this.queue.map((item) => (item === AGAIN ? STATUS : item));
      const duty = this.#endOldest(hasOneVisit);
      return isAnswered ? due('T2.c one goodbye') : duty;
    }
    if (lastWord !== ENDED) this.lastWord = isAnswered && this.open === 0 ? ENDED : NONE;
    return isAnswered ? due('T2.c one goodbye') : due('T2.c settled', 'deliverAnswer');
  }

  ask(question: 'sendPing' | 'sendLookup'): Duty {
    this.isCheckValid = true;
    return this.own === 0 ? due('T17 checked') : due('T17 checked', question);
  }

  hearCheck(answer: 'passed' | 'absent' | 'failed'): Duty {
    if (answer !== 'passed' && !this.isCheckValid) return this.ask('sendPing');
    this.isCheckValid = false;
    if (answer === 'passed') return due('T17 checked');
    return answer === 'failed'
      ? this.giveUp()
      : this.#endAll(ENDED, due('T17 checked', 'speakForRoom', 'settleAnswer'));
  }

  giveUp(): Duty {
    if (this.own === 0) return due('T17 given up');
    return this.#endAll(SPOKEN_FOR, due('T17 given up', 'leaveRoom', 'speakForRoom', 'settleAnswer'));
  }

  /** The session is about to be replaced, and the room's goodbye would come too late for it. */
  replace(): Duty {
    if (!this.hasOneVisit || !this.isOccupant) return due('T2.f generation');
    this.leave();
    [this.former, this.lastWord] = [1, SPOKEN_FOR];
    return due('T2.f generation', 'speakForRoom', 'settleAnswer');
  }

  rebind(): Duty {
    if (this.own > 0 && !this.isOccupant) this.lastWord = NONE;
    this.former = this.open;
    return due('T2.f generation');
  }

  endWait(): Duty {
    if (this.lastWord === UNASKED) return this.closeRoute();
    return this.own === 0 ? due('T2.e deadline') : due('T2.e deadline', 'speakForRoom');
  }

  closeRoute(): Duty {
    const duty = this.lastWord === UNASKED ? due('T2.c unasked', 'speakForRoom') : due('T2.c unasked');
    return this.open === 0 ? this.#endAll(NONE, duty) : duty;
  }

  /** A drain's time has passed, so what former sessions have sent is lost. If the room still has one of them as its
   *  occupant, it has taken this session's join for a change of status. */
  expire(): Duty {
    if (this.lastWord === ENDED) this.lastWord = NONE;
    if (this.former === 0) return due('T2.f generation');
    const { own } = this;
    this.isOccupant &&= own > 0 && !this.#isAnswered;
    while (this.open > own) this.queue.shift();
    [this.former, this.lastWord] = [0, NONE];
    return due('T2.f generation');
  }

  #endOldest(isLast: boolean): Duty {
    const statement = this.former > 0 ? 'T2.f generation' : 'T2.c settled';
    [this.former, this.lastWord] = [Math.max(0, this.former - 1), isLast ? ENDED : NONE];
    return isLast ? due(statement, 'deliverAnswer', 'settleAnswer') : due(statement, 'deliverAnswer');
  }

  #endAll(lastWord: number, duty: Duty): Duty {
    [this.queue, this.isOccupant, this.former, this.lastWord] = [[], false, 0, lastWord];
    return duty;
  }
}
