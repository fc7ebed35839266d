/** When a device is woken, given what is sent to it and what its app does. Spec: XEP-0357 §7. Not here: the histories
 *  in which the server is compared with this (timing.ts). @module */
const DELAY_SECONDS = 15;

export interface Message {
  readonly id: string;
  /** What its notification shows; undefined for a message that causes none. */
  readonly text: string | undefined;
}

const isCall = ({ text }: Message): boolean => text === 'Incoming call';

/** `behind`: frozen before it has acknowledged its stored messages, so that new ones are held back.
 *  `caught up`: it has acknowledged those, and has frozen again before the new ones. */
export type State = 'awake' | 'frozen' | 'behind' | 'caught up' | 'detached' | 'absent';

/** The rule, for one device. */
export class App {
  state: State;
  isRegistered = false;
  now = 0;
  /** The notifications that are due, each as its second and its text; and the messages that they stand for. */
  readonly due: string[] = [];
  readonly notified: string[] = [];
  /** Those that are neither acknowledged nor notified, and when they will be notified. */
  #pending: Message[] = [];
  #deadline = Infinity;

  constructor(state: State) {
    this.state = state;
  }

  get hasPending(): boolean {
    return this.#pending.length > 0;
  }

  send(message: Message): void {
    if (!this.isRegistered || message.text === undefined || (this.state === 'awake' && !isCall(message))) return;
    if (this.#pending.push(message) === 1) this.#deadline = this.now + DELAY_SECONDS;
    if (isCall(message) || this.state === 'detached' || this.state === 'absent') this.notify();
  }

  /** An acknowledgement shows that the app runs, so it has the whole time anew for the rest. */
  acknowledge(message: Message): void {
    if (!this.#pending.includes(message)) return;
    this.#pending = this.#pending.filter((each) => each !== message);
    this.#deadline = this.now + DELAY_SECONDS;
  }

  readAll(): void {
    this.state = 'awake';
    this.#pending = [];
  }

  /** One notification, about the latest, stands for all. */
  notify(at = this.now): void {
    const messages = this.#pending.splice(0);
    if (messages.length > 0) this.due.push(`${at} s: ${messages.at(-1)?.text}`);
    for (const { id } of messages) this.notified.push(id);
  }

  pass(seconds: number): void {
    this.now += seconds;
    if (this.#deadline <= this.now) this.notify(this.#deadline);
  }
}
