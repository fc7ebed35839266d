/** The credentials that are stored for a new password, whoever sets it. Not here: which passwords SASL can use
 *  (runtime/sasl/password.ts). @module */
import { StanzaError } from '../stanzas/error.ts';
import type { Credentials } from '../store/store.ts';
import { StoreFailure, derive } from '../store/task.ts';
import type { Task } from '../store/task.ts';

const MOST_PASSWORD_CHARACTERS = 1024;

/** Derives the keys of a password, or says that nobody could log in with it (XEP-0077 §3.1.1). */
export function* credentialsOf(password: string): Task<Credentials | StanzaError> {
  if (password === '' || password.length > MOST_PASSWORD_CHARACTERS) return unusable;
  try {
    return yield* derive(password);
  } catch (failure) {
    if (failure instanceof StoreFailure) return unusable;
    throw failure;
  }
}

const unusable = new StanzaError('not-acceptable', "The password can't be used.");
