/** Simulated people, for a page whose server nobody uses yet: the core itself with clients in memory, which meet,
 *  write, lose the network and leave, again and again. It runs while a page looks, and touches no server. Not here: the
 *  core and its clients (play/server.ts). @module */
import { memoryStore } from '../stores/memory/memory.ts';
import { Feed } from './http/feed.ts';
import type { Act } from './play/acts.ts';
import { room } from './play/buttons.ts';
import { PlayServer } from './play/server.ts';
import { Recorder } from './record/recorder.ts';

const [juliet, romeo, nurse] = ['juliet/balcony', 'romeo/orchard', 'nurse/chamber'] as const;
const say = (who: string, xml: string): Act => ({ do: 'send', who, xml });
const write = (who: string, to: string, text: string): Act =>
  say(who, `<message to="${to}" type="chat"><body>${text}</body></message>`);
const speak = (who: string, text: string): Act =>
  say(who, `<message to="${room}" type="groupchat"><body>${text}</body></message>`);
const ask = (who: string, to: string): readonly Act[] => [
  say(who, `<presence to="${to}@localhost" type="subscribe"/>`),
  say(
    `${to}/${{ juliet: 'balcony', romeo: 'orchard' }[to] ?? ''}`,
    `<presence to="${who.split('/')[0]}@localhost" type="subscribed"/>`,
  ),
];

/** The demo's acts, in order; they repeat. */
const scene: readonly Act[] = [
  { do: 'connect', who: juliet, mayReturn: true },
  say(juliet, '<presence/>'),
  { do: 'connect', who: romeo, mayReturn: true },
  say(romeo, '<presence/>'),
  ...ask(juliet, 'romeo'),
  ...ask(romeo, 'juliet'),
  write(romeo, 'juliet@localhost', 'But soft, what light?'),
  write(juliet, 'romeo@localhost/orchard', 'Ay me.'),
  { do: 'enter', who: juliet },
  { do: 'enter', who: romeo },
  speak(romeo, 'Is anybody here?'),
  { do: 'connect', who: nurse, mayReturn: false },
  write(juliet, 'nurse@localhost', 'You have sent no presence, and hear me.'),
  { do: 'enter', who: nurse },
  speak(nurse, 'Madam!'),
  { do: 'cut', who: juliet },
  write(romeo, 'juliet@localhost', 'This waits for you.'),
  { do: 'return', who: juliet },
  say(romeo, '<presence type="unavailable"/>'),
  write(juliet, 'romeo@localhost', 'You are away, and hear me.'),
  { do: 'close', who: romeo },
  write(juliet, 'romeo@localhost', 'This is stored.'),
  { do: 'close', who: nurse },
  { do: 'close', who: juliet },
];

/** Milliseconds between two acts. */
const paceMs = 900;

export class Demo {
  readonly feed: Feed;
  readonly #clock: () => number;
  readonly #recorder: Recorder;
  readonly #server: PlayServer;
  #next = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(clock: () => number) {
    this.#clock = clock;
    let recorder: Recorder | undefined;
    this.#server = new PlayServer(
      memoryStore(),
      clock(),
      (core) => (recorder = new Recorder(core, { keepBodies: true })).core,
    );
    if (recorder === undefined) throw new Error('the core was not handed out');
    this.#recorder = recorder;
    this.feed = new Feed({ recorder, clock });
  }

  /** Plays the acts while a page is open. */
  go(): void {
    this.#timer ??= setInterval(() => void this.#act(), paceMs).unref();
    if (this.#next === 0) void this.#act();
  }

  stop(): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
    this.feed.stop();
  }

  async #act(): Promise<void> {
    if (!this.#recorder.isLooking) return;
    const act = scene[this.#next % scene.length];
    this.#next += 1;
    if (act === undefined) return;
    await this.#server.act({ do: 'wait', ms: Math.max(0, this.#clock() - this.#server.now) });
    await this.#server.act(act);
    this.#server.forget();
  }
}
