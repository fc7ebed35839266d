/** The scopes in which one account is explored. Each is small and has one subject, since every further message or
 *  action multiplies the states. @module */
import type { AccountScope, Action, Login, Message } from './scope.ts';

const chat: Message = { type: 'chat' };
const headline: Message = { type: 'headline' };
const toPhone: Message = { type: 'chat', to: 'phone' };
const acks: readonly Action[] = ['enables acks'];
const online: readonly Action[] = ['enables acks', 'is available'];
const resumable: readonly Action[] = ['enables resumption', 'is available'];
const presence: readonly Action[] = ['is available', 'is unavailable', 'opts out'];
const anything: readonly Action[] = [...presence, 'loses its stream', 'resumes'];

/** A login without presence that begins when the last has ended. */
const visit = (resource: string, begins: readonly Action[] = []): Login => ({
  resource,
  comes: 'alone',
  begins,
  does: ['logs out'],
});

export const accountScopes: readonly AccountScope[] = [
  {
    name: 'any presence of one client',
    run: 'test',
    logins: [{ resource: 'phone', may: [...presence, 'logs out'] }],
    messages: [chat, chat, toPhone],
    choices: 3,
  },
  {
    name: 'a bot under one name',
    run: 'test',
    logins: [visit('bot', acks), visit('bot')],
    messages: [chat, chat, chat],
    stored: 1,
    settings: { pageSize: 2 },
  },
  {
    name: 'a bot under new names',
    run: 'test',
    logins: [visit('bot1', acks), visit('bot2')],
    messages: [chat, chat, chat],
    stored: 1,
    forgets: true,
    settings: { pageSize: 2 },
  },
  {
    name: 'a script between two logins of a device',
    run: 'test',
    logins: [
      { resource: 'device', comes: 'first', does: ['logs out'] },
      visit('script'),
      { resource: 'device', comes: 'alone', does: ['sends a request', 'is available'] },
    ],
    messages: [chat, chat, chat],
    stored: 1,
  },
  {
    name: 'late presence behind a script',
    run: 'test',
    logins: [
      { resource: 'script', comes: 'first', does: ['logs out'] },
      {
        resource: 'phone',
        comes: 'alone',
        begins: acks,
        does: ['is available'],
        may: ['loses its stream', 'is unavailable'],
      },
    ],
    messages: [chat, chat, chat],
    stored: 1,
    choices: 1,
    settings: { pageSize: 1 },
  },
  {
    name: 'a script beside a phone',
    run: 'test',
    logins: [
      { resource: 'script', begins: acks, may: ['logs out'] },
      { resource: 'phone', does: ['is available'], may: ['logs out'] },
    ],
    messages: [chat, chat],
    stored: 1,
    choices: 1,
  },
  {
    name: 'pages and partial acknowledgements',
    run: 'test',
    logins: [{ resource: 'phone', begins: acks, may: ['is available', 'loses its stream'] }, { resource: 'phone' }],
    messages: [chat, chat, chat, chat],
    stored: 3,
    choices: 2,
    settings: { pageSize: 2 },
  },
  {
    name: 'two clients that change their presence',
    run: 'pull request',
    logins: [
      { resource: 'phone', comes: 'first', begins: online, may: ['opts out', 'is unavailable', 'loses its stream'] },
      { resource: 'desk', may: [...presence, 'raises its priority'] },
    ],
    messages: [chat, chat],
    choices: 3,
  },
  {
    name: 'opting out and in during a read',
    run: 'test',
    logins: [
      { resource: 'desk', begins: online, may: ['loses its stream', 'opts out'] },
      { resource: 'phone', does: ['is available', 'opts out', 'is available'] },
    ],
    messages: [chat, chat],
    choices: 1,
  },
  {
    name: 'a phone that resumes beside a desk',
    run: 'test',
    logins: [
      { resource: 'phone', comes: 'first', begins: resumable, does: ['loses its stream', 'resumes'] },
      { resource: 'desk', does: ['is available'] },
    ],
    messages: [chat, toPhone, chat],
  },
  {
    name: 'a stream that is lost between pages',
    run: 'test',
    logins: [{ resource: 'phone', begins: resumable, does: ['loses its stream', 'resumes'] }, { resource: 'desk' }],
    messages: [chat, chat, chat],
    stored: 2,
    settings: { pageSize: 1 },
  },
  {
    name: 'each type to the bare JID',
    run: 'test',
    logins: [
      { resource: 'phone', comes: 'first', begins: online, does: ['loses its stream'] },
      { resource: 'desk', may: presence },
    ],
    messages: [{ type: 'groupchat' }, { type: 'error' }, headline, { type: 'normal' }],
    choices: 1,
  },
  {
    name: 'each type to a full JID',
    run: 'test',
    logins: [
      { resource: 'desk', comes: 'first' },
      { resource: 'phone', comes: 'first', begins: acks, may: ['opts out', 'loses its stream'] },
      { resource: 'phone' },
    ],
    messages: (['normal', 'headline', 'groupchat', 'chat', 'error'] as const).map((type) => ({ type, to: 'phone' })),
    choices: 1,
  },
  {
    name: 'chat states',
    run: 'test',
    logins: [
      { resource: 'phone', comes: 'first', begins: resumable, does: ['loses its stream'] },
      { resource: 'desk', may: presence },
    ],
    messages: [{ ...chat, isChatState: true }, { ...chat, isChatState: true, to: 'laptop' }, chat],
    choices: 1,
  },
  {
    name: 'a store that fails',
    run: 'test',
    logins: [{ resource: 'phone', begins: acks, may: ['is available', 'logs out'] }],
    messages: [chat, chat, chat],
    stored: 2,
    choices: 2,
    failures: 2,
    settings: { pageSize: 1 },
  },
  {
    name: 'a route that drains',
    run: 'test',
    logins: [
      { resource: 'phone', begins: ['enables acks', 'joins a silent room'], does: ['logs out'] },
      { resource: 'desk' },
    ],
    messages: [chat, toPhone],
    stored: 1,
  },
  {
    name: 'a room and a second login',
    run: 'test',
    logins: [
      {
        resource: 'phone',
        comes: 'first',
        begins: [...resumable, 'joins a room'],
        may: ['leaves the room', 'joins a room', 'is unavailable', 'logs out', 'loses its stream', 'resumes'],
      },
      { resource: 'phone', may: ['joins a room', 'logs out'] },
    ],
    messages: [chat],
    choices: 2,
  },
  {
    name: 'a queue that overflows',
    run: 'test',
    logins: [{ resource: 'phone', begins: online }, { resource: 'desk' }],
    messages: [chat, { type: 'chat', from: 'nurse' }, chat, chat],
    stored: 1,
    settings: { pageSize: 1, queueLimit: 1 },
  },
  {
    name: 'a window that is full',
    run: 'test',
    logins: [
      { resource: 'phone', begins: resumable, may: ['loses its stream', 'opts out'] },
      { resource: 'desk', begins: ['is available'] },
    ],
    messages: [chat, chat, chat],
    stored: 1,
    choices: 1,
    settings: { window: 1 },
  },
  {
    name: 'saves that lag behind',
    run: 'test',
    logins: [visit('bot', acks), { resource: 'phone', begins: ['is available'] }],
    messages: [chat, chat],
    stored: 1,
    forgets: true,
    hasSlowSaves: true,
  },
  {
    name: 'a limit that is reached',
    run: 'test',
    logins: [{ resource: 'phone', begins: acks, may: ['is available', 'logs out'] }],
    messages: [chat, chat, chat],
    stored: 1,
    choices: 1,
    settings: { offlineLimit: 2 },
  },
  {
    name: 'a write that is repeated',
    run: 'test',
    logins: [{ resource: 'phone', begins: acks, may: ['is available', 'logs out'] }],
    messages: [chat, chat],
    choices: 1,
    failures: 1,
    retries: true,
    hasSlowSaves: true,
  },
  {
    name: 'a client that is deaf during its login',
    run: 'test',
    logins: [
      {
        resource: 'phone',
        bindsByIq: true,
        does: ['asks for a session'],
        may: ['is available', 'opts out', 'sends a ping', 'enables acks', 'loses its stream'],
      },
    ],
    messages: [chat, chat, toPhone],
    stored: 2,
    choices: 2,
    settings: { pageSize: 1 },
  },
  {
    name: 'a line that breaks before the first acknowledgement',
    run: 'test',
    logins: [
      { resource: 'phone', bindsByIq: true, does: ['enables resumption', 'loses its stream', 'resumes'] },
      { resource: 'phone' },
    ],
    messages: [chat, toPhone],
    stored: 1,
  },
  {
    name: 'a deaf client beside a script',
    run: 'pull request',
    logins: [
      { resource: 'script', comes: 'first', begins: acks, may: ['loses its stream'] },
      { resource: 'phone', bindsByIq: true, does: ['asks for a session', 'is available'], may: ['loses its stream'] },
    ],
    messages: [chat, chat],
    stored: 1,
    choices: 1,
  },

  {
    name: 'two clients that may do anything',
    run: 'pull request',
    logins: [
      { resource: 'phone', begins: ['enables resumption'], may: anything },
      { resource: 'desk', may: anything },
    ],
    messages: [chat, chat],
    stored: 1,
    choices: 2,
  },
  {
    name: 'a second login beside another client',
    run: 'pull request',
    logins: [
      { resource: 'phone', begins: acks },
      { resource: 'desk', begins: acks },
      { resource: 'phone', does: ['is available'] },
    ],
    messages: [chat, chat],
    stored: 1,
  },
  {
    name: 'two clients and a store that fails',
    run: 'pull request',
    logins: [
      { resource: 'phone', begins: acks, may: ['is available', 'loses its stream'] },
      { resource: 'desk', may: ['is available'] },
    ],
    messages: [chat, chat],
    stored: 1,
    choices: 1,
    failures: 1,
  },
];

/** These have the events of a socket, which only the server sends. */
export const socketScopes: readonly AccountScope[] = [
  {
    name: 'a socket that fills or dies during a read',
    run: 'test',
    logins: [
      { resource: 'bot', does: ['loses its stream'], may: ['fills its socket'] },
      { resource: 'tab', comes: 'alone', begins: ['is available'], may: ['fills its socket', 'loses its stream'] },
    ],
    messages: [chat, chat, chat],
    stored: 2,
    choices: 1,
    hasSockets: true,
    settings: { pageSize: 1 },
  },
  {
    name: 'a tab that stalls beside a phone',
    run: 'test',
    logins: [
      {
        resource: 'tab',
        comes: 'first',
        begins: ['raises its priority'],
        may: ['stops reading', 'fills its socket', 'loses its stream'],
      },
      { resource: 'phone', begins: acks, may: ['is available'] },
    ],
    messages: [chat, chat],
    choices: 2,
    hasSockets: true,
  },
];
