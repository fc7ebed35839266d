/** The two fields in which a person chooses a password, and what can be wrong with them. @module */
import { longestPassword, preparePassword } from '../../runtime/sasl/password.ts';
import { field, html, type Html } from './html.ts';

/** What is wrong with a form, by the names of its fields. */
export type FormErrors = Partial<Record<'username' | 'password', string>>;

/** In characters. */
const shortestPassword = 8;

export const unusablePassword = "This password has a character that can't be used. Please choose another one.";
export const unconfirmedPassword =
  "The service that checks logins doesn't accept this password. Please ask the person who sent you the link.";

/** A password is never sent back to the browser, so the fields are always empty. */
export function passwordFields(label: string, errors: FormErrors): Html {
  const attributes = html`type="password" autocomplete="new-password"`;
  const hint = `Use at least ${shortestPassword} characters. A few words that you can remember make a good password.`;
  return html`${field({ name: 'password', label, attributes, hint, error: errors.password })}
${field({ name: 'repeated', label: 'Type the password again', attributes })}`;
}

/** The password of a form, or its errors. */
export function passwordIn(form: URLSearchParams): string | FormErrors {
  const password = form.get('password') ?? '';
  if (password === '') return { password: 'Please choose a password.' };
  if (Buffer.byteLength(password) > longestPassword) return { password: 'This password is too long.' };
  if (!preparePassword(password).ok) return { password: unusablePassword };
  if (form.get('repeated') !== password) return { password: 'The two passwords differ. Please type both again.' };
  if ([...password.normalize().trim()].length < shortestPassword)
    return { password: `This password is too short. Please use at least ${shortestPassword} characters.` };
  return password;
}
