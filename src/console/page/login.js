/** The login form. @module */
import { h } from '/inspector/shared/dom.js';
import { request } from './shared/api.js';
import { field, form } from './shared/form.js';

/** @param {string | undefined} reason why the administrator has to log in again
 *  @param {() => Promise<void>} loggedIn */
export function loginView(reason, loggedIn) {
  const account = h('input', { required: true, autocomplete: 'username', autocapitalize: 'off', spellcheck: 'false' });
  const password = h('input', { required: true, type: 'password', autocomplete: 'current-password' });
  const fields = [field('Account', account), field('Password', password)];
  const submit = async () => {
    await request('POST', '/session', { account: account.value.trim(), password: password.value });
    await loggedIn();
  };
  return [
    h(
      'section.card.login',
      {},
      h('h1', {}, 'Log in'),
      reason !== undefined && h('p.callout.is-warn', { role: 'alert' }, reason),
      form(fields, [h('button.primary', {}, 'Log in')], submit),
      h(
        'p.hint',
        {},
        'The console admits the accounts in ',
        h('code', {}, 'admins'),
        '.',
        // Only a console on loopback has plain HTTP, and a link.
        location.protocol === 'http:' && ' You can also open the link that "waystate console" prints.',
      ),
    ),
  ];
}
