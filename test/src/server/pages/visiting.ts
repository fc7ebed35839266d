/** A server with public pages, and a browser without scripts that visits them. @module */
import { mkdtempSync, rmSync } from 'node:fs';
import { request as plainRequest, type IncomingHttpHeaders } from 'node:http';
import { request as secureRequest } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { Element } from 'ltx';
import { onTestFinished } from 'vitest';
import { createServer } from '../../../../src/server.ts';
import { Visitor } from '../../../stored/visitor.ts';
import { KeptLog } from '../../runtime/running.ts';

/** Registration is closed, and wrong links delay nothing. */
export const settings = {
  host: '127.0.0.1',
  ports: { c2s: false, c2sTls: 0, http: 0, https: false },
  auth: { iterations: 4096, maxDelayMs: 0 },
  drainTimeoutMs: 50,
  limits: { closeTimeoutMs: 20 },
};

export function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'waystate-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

/** Starts a server that has the account `juliet`, in memory unless `data` is given. */
export async function serve(more: object = {}) {
  const log = new KeptLog();
  const server = await createServer({ ...settings, memory: !('data' in more), log, ...more } as never);
  onTestFinished(() => server.stop());
  await server.accounts.create('juliet', 'secret');
  const logIn = (name: string, password = 'secret') => Visitor.logIn(server.addresses.c2sTls!, name, password);
  const invite = async (terms: object = {}) => (await server.admin.invitations.create(terms)).url!;
  const passwordLink = async (account = 'juliet') => (await server.admin.accounts.passwordLink({ account })).url;
  return { server, admin: server.admin, log, logIn, invite, passwordLink };
}

export interface Seen {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly source: string;
  /** The status, and the field that has an error or else the heading. */
  readonly gist: string;
}

/** Requests a page from this machine, whatever host its address names. */
export function visit(url: string, given: { method?: string; body?: string; headers?: Record<string, string> } = {}) {
  const { body, method = body === undefined ? 'GET' : 'POST', headers } = given;
  const send = url.startsWith('https:') ? secureRequest : plainRequest;
  return new Promise<Seen>((resolve, reject) => {
    send(url, { hostname: '127.0.0.1', method, headers, rejectUnauthorized: false }, (response) => {
      text(response).then((source) => {
        const error = /id="(\w+)-notes">(?:(?!<\/div>).)*role="alert">([^<]*)/s.exec(source);
        const gist = error ? `${error[1]}: ${error[2]}` : (/<h1>([^<]*)/.exec(source)?.[1] ?? '');
        const status = response.statusCode!;
        resolve({ status, headers: response.headers, source, gist: `${status} ${gist.replaceAll('&apos;', "'")}` });
      }, reject);
    })
      .on('error', reject)
      .end(body);
  });
}

/** Submits the form of a page, and gives the gist of the answer. */
export async function submit(url: string, username: string, password = 'a long secret', repeated = password) {
  return (await visit(url, { body: String(new URLSearchParams({ username, password, repeated })) })).gist;
}

export const gistOf = async (url: string) => (await visit(url)).gist;

export const rosterOf = async (user: Visitor) =>
  (await user.must('get', '<query xmlns="jabber:iq:roster"/>'))!
    .getChildElements()
    .map(({ attrs }) => `${attrs.jid} ${attrs.subscription}`)
    .toSorted();

/** The value of a field in the result of an ad-hoc command. */
export const fieldIn = (command: Element, name: string): string =>
  command
    .getChild('x')!
    .getChildren('field')
    .find(({ attrs }) => attrs.var === name)!
    .getChildText('value')!;

export const gists = {
  invited: '200 You are invited to chat',
  created: '200 Your account is ready',
  noInvitation: '404 This invitation no longer works',
  taken: '422 username: This name is taken. Please choose another one.',
  choose: '200 Choose a new password',
  changed: '200 Your new password is set',
  noLink: '404 This link no longer works',
  failed: '503 Something went wrong',
};
