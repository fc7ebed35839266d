/** The scopes that bound only what is open at one time. Their histories have any number of messages, logins and
 *  changes of presence. Not here: why their states are finite (renumber.ts). @module */
import type { AccountScope, Action, Login, Message } from './scope.ts';

const chat: Message = { type: 'chat' };
const usual: readonly Action[] = ['is available', 'is unavailable', 'logs out', 'loses its stream', 'resumes'];
const may: readonly Action[] = [...usual, 'opts out'];

const phone: Login = { resource: 'phone', begins: ['enables resumption'], may };
const desk: Login = { resource: 'desk', may };

export const endlessScopes: readonly AccountScope[] = [
  {
    name: 'one resource and a room',
    run: 'test',
    logins: [{ ...phone, may: [...may, 'joins a room', 'leaves the room'] }],
    messages: [],
    open: { messages: 0, requests: 0, answers: 1 },
  },
  {
    name: 'one resource, two open messages',
    run: 'test',
    logins: [phone],
    messages: [chat],
    open: { messages: 2, requests: 0 },
    settings: { pageSize: 1 },
  },
  {
    name: 'one resource and a busy store',
    run: 'test',
    logins: [phone],
    messages: [chat],
    open: { messages: 1, requests: 1 },
    hasSlowSaves: true,
  },
  {
    name: 'two resources, one open message',
    run: 'pull request',
    logins: [phone, desk].map((each) => ({ ...each, may: usual })),
    messages: [chat],
    open: { messages: 1, requests: 0 },
  },
  {
    name: 'two resources that opt out, one open message',
    run: 'pull request',
    logins: [phone, desk],
    messages: [chat],
    open: { messages: 1, requests: 0 },
  },
];
