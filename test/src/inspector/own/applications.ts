/** Ten machines of 20 to 60 states, with the shapes that applications have. @module */
import { createMachine } from 'xstate';

// The configuration grows key by key.
/* eslint-disable @typescript-eslint/no-explicit-any */

/** States from lines such as `idle: PLAY>loading STOP[isBusy]>idle`. An indented line is inside the one above; `||`
 *  marks a parallel state, `.` a final one, and `@name` invokes an actor. */
function machineOf(id: string, text: string, type?: 'parallel') {
  const root = { id, type, states: {} } as Record<string, any>;
  const path = [root];
  for (const line of text.split('\n').filter((each) => each.trim() !== '')) {
    const [, indent = '', name = '', rest = ''] = /^( *)(\w+):?(.*)$/.exec(line) ?? [];
    const parent = path[indent.length / 2] as Record<string, any>;
    const state: Record<string, any> = indent === '' ? { id: `0${name}` } : {};
    path[indent.length / 2 + 1] = state;
    (parent['states'] ??= {})[name] = state;
    if (parent['type'] !== 'parallel') parent['initial'] ??= name;
    for (const word of rest.trim().split(' ').filter(Boolean)) {
      const [, event = '', guard, target] = /^(\w+)(?:\[(\w+)\])?>(.+)$/.exec(word) ?? [];
      const transition = { guard, target: target?.replace('^', '#0').replace('!', ''), reenter: word.endsWith('!') };
      if (word === '||' || word === '.') state['type'] = word === '.' ? 'final' : 'parallel';
      else if (word.startsWith('@')) state['invoke'] = { src: word.slice(1) };
      else if (event === 'done' || event === 'error')
        (state['invoke'] ?? state)[event === 'done' ? 'onDone' : 'onError'] = transition;
      else ((state[/^\d/.test(event) ? 'after' : 'on'] ??= {})[event] ??= []).push(transition);
    }
  }
  return createMachine(root);
}

const toggle = (name: string, event: string) => `${name}\n  off: ${event}>on\n  on: ${event}>off`;
const request = (name: string) =>
  `${name}\n  idle: LOAD>loading\n  loading: @${name} done>ready error>failed\n`
  + `  ready: REFRESH>loading\n  failed: RETRY>loading`;
const step = (name: string, next: string, back: string) =>
  `${name}: done>${next} BACK>${back}\n  editing: SUBMIT[isValid]>saving SUBMIT>invalid\n  invalid: CHANGE>editing\n`
  + '  saving: @save done>saved error>editing\n  saved: .';
const indented = (text: string) => text.replaceAll(/^/gm, '  ');

export const player = machineOf(
  'player',
  `
empty: OPEN>loading
loading: @load done>ready error>failed
failed: RETRY[canRetry]>loading RETRY>empty
ready: || CLOSE>empty OPEN>loading
  playback
    paused: PLAY>playing SEEK>seeking
    playing: PAUSE>paused END>ended SEEK>seeking
      normal: STALL>buffering AD>advert
      buffering: DATA>normal 8000>^failed
      advert: SKIP[isSkippable]>normal 15000>normal
    seeking: SEEKED[wasPlaying]>playing SEEKED>paused SEEK>seeking!
    ended: PLAY>playing
${indented(toggle('muted', 'MUTE'))}
  controls
    visible: 3000>hidden MOVE>visible! MENU>menu
    hidden: MOVE>visible
    menu: ESCAPE>visible
      main: QUALITY>quality SPEED>speed
      quality: BACK>main
      speed: BACK>main
  screen
    inline: FULL>full FLOAT>floating
    full: ESCAPE>inline
    floating: DOCK>inline`,
);

export const checkout = machineOf(
  'checkout',
  `
cart: CHECKOUT[isSignedIn]>address CHECKOUT[allowsGuests]>contact CHECKOUT>cart
${step('contact', 'address', 'cart')}
${step('address', 'shipping', 'cart')}
${step('shipping', 'payment', 'address')}
${step('payment', 'review', 'shipping')}
review: CONFIRM>ordering BACK>payment
ordering: @order done>ordered error>payment
ordered: .`,
);

export const dashboard = machineOf(
  'dashboard',
  ['profile', 'orders', 'invoices', 'alerts', 'news', 'team'].map(request).join('\n'),
  'parallel',
);

export const editor = machineOf(
  'editor',
  [
    ...['bold', 'italic', 'underline', 'code', 'spelling', 'preview'].map((name) => toggle(name, name.toUpperCase())),
    'document\n  clean: TYPE>dirty\n  dirty: 1000>saving TYPE>dirty!',
    '  saving: @save done>clean error>conflict\n  conflict: KEEP>saving DROP>clean',
  ].join('\n'),
  'parallel',
);

const stages = `queued fetching installing linting compiling testing packaging signing uploading scanning staging
probing approving canary measuring rolling verifying tagging announcing`.split(/\s/);
export const pipeline = machineOf(
  'pipeline',
  `${stages.map((name, n) => `${name}: NEXT>${stages[n + 1] ?? 'released'}${n % 3 === 1 ? ' FAIL>failed' : ''}`).join('\n')}
released: .
failed: RETRY>queued`,
);

export const login = machineOf(
  'login',
  `
starting: @restore done>signedIn error>signedOut
signedOut: done>signedIn
  choosing: PASSWORD>password LINK>link PASSKEY>passkey
  password: done>factor BACK>choosing
    typing: SUBMIT>checking FORGOT>resetting
    checking: @check done>accepted error>typing
    resetting: @reset done>typing
    accepted: .
  link: BACK>choosing done>admitted
    sending: @send done>waiting
    waiting: OPENED>opened 60000>expired
    expired: AGAIN>sending
    opened: .
  passkey: @webauthn done>admitted error>choosing
  factor: done>admitted
    asking: CODE[isRight]>passed CODE[isLast]>^locked CODE>asking
    passed: .
  admitted: .
locked: 900000>signedOut
signedIn: SIGN_OUT>signedOut
  active: 300000>idle EXPIRING>refreshing
  idle: INPUT>active
  refreshing: @refresh done>active error>^signedOut`,
);

export const call = machineOf(
  'call',
  `
idle: DIAL>outgoing RING>incoming
outgoing: CANCEL>idle ANSWER>connecting
  dialling: RINGING>ringing BUSY>^ended
  ringing: 30000>^ended
incoming: ACCEPT>connecting REJECT>idle
connecting: done>talking 20000>ended
  gathering: CANDIDATES>checking
  checking: PAIR>securing FAIL>relaying
  relaying: PAIR>securing
  securing: KEYS>secured
  secured: .
talking: || HANG_UP>ended LOST>connecting
${indented(['microphone', 'camera', 'sharing'].map((name) => toggle(name, name.toUpperCase())).join('\n'))}
  quality
    good: LOSS>poor
    poor: RECOVER>good
ended: 2000>idle`,
);

export const ticket = machineOf(
  'ticket',
  `
draft: SUBMIT>triage DISCARD>discarded
triage: ACCEPT>backlog ASK>question DUPLICATE>duplicate REJECT>rejected
question: ANSWER>triage 604800000>stale
stale: ANSWER>triage CLOSE>closed
duplicate: CLOSE>closed
rejected: APPEAL>triage CLOSE>closed
backlog: PLAN>planned FREEZE>frozen
frozen: THAW>backlog
planned: START>working DEFER>backlog
working: BLOCK>blocked PROPOSE>review
blocked: UNBLOCK>working
review: APPROVE[isSmall]>merged APPROVE>testing OBJECT>working
testing: PASS>merged FAIL>working
merged: SHIP>shipped REVERT>reverted
reverted: START>working
shipped: CONFIRM>verified REGRESS>reopened
reopened: ACCEPT>planned
verified: CLOSE>closed
closed: ARCHIVE>archived REOPEN>reopened
archived: .
discarded: .`,
);

export const game = machineOf(
  'game',
  `
menu: START>playing OPTIONS>options
options: BACK>menu
playing: QUIT>menu WIN>won
  exploring: MEET>fighting TALK>talking
    walking: RUN>running JUMP>airborne
    running: TIRE>walking JUMP>airborne
    airborne: LAND>walking
      rising: PEAK>falling JUMP[hasWings]>gliding
      gliding: FOLD>falling
      falling: JUMP[hasWings]>gliding
  fighting: FLEE>exploring DIE>^lost
    ours: done>theirs
      choosing: ATTACK>striking CAST>casting
      striking: 500>over
      casting: done>over
        aiming: FIRE>flying
        flying: HIT>struck
        struck: .
      over: .
    theirs: 1000>ours
  talking: LEAVE>exploring
    listening: ASK>answering
    answering: SAY>listening
won: AGAIN>menu
lost: AGAIN>menu`,
);

export const workspace = machineOf(
  'workspace',
  `
booting: @boot done>running error>crashed
crashed: RELOAD>booting
running: || CRASH>crashed
${indented(['files', 'search', 'history', 'branches', 'extensions', 'problems'].map(request).join('\n'))}
${indented(['sidebar', 'terminal', 'minimap', 'zen'].map((name) => toggle(name, name.toUpperCase())).join('\n'))}
  debugger
    stopped: DEBUG>launching
    launching: @launch done>attached error>stopped
    attached: STOP>stopped
      going: BREAK>held
      held: CONTINUE>going STEP>stepping
      stepping: BREAK>held
  connection
    online: LOST>offline
    offline: 5000>connecting
    connecting: @connect done>online error>offline`,
);
