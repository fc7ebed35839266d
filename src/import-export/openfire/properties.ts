/** Openfire's settings in the table `ofProperty`, decrypted with the key in its file `security.xml`. @module */
import { join } from 'node:path';
import { Element } from 'ltx';
import { ownChildren } from '../../core/stanzas/stanza.ts';
import type { Tables } from '../sql/tables.ts';
import { exists, InputError } from '../syntax/input.ts';
import { readXml } from '../syntax/xml.ts';
import { aes, blowfish } from './ciphers.ts';
import type { Decrypt } from './ciphers.ts';

/** What helps where a value can't be decrypted. */
export const securityAdvice = "put Openfire's security.xml beside the database";

/** The properties of one database. */
export class Properties {
  readonly #file: string;
  readonly #tables: Tables;
  /** The element `<encrypt/>` of security.xml. */
  #encrypt = new Element('encrypt');
  #decrypt: Decrypt | undefined;

  /** @param folder where `file` is; security.xml is there, one folder up, or in Openfire's folder `conf`
   *  @throws InputError for a mistake in security.xml */
  constructor(file: string, folder: string, tables: Tables) {
    this.#file = file;
    this.#tables = tables;
    const security = ['.', '../conf', '..'].map((place) => join(folder, place, 'security.xml')).find(exists);
    const take = (root: Element): void => void (this.#encrypt = ownChildren(root, 'encrypt')[0] ?? this.#encrypt);
    if (security !== undefined)
      readXml(
        security,
        () => ({ take }),
        () => {},
      );
  }

  /** A property; undefined if it is not set.
   *  @throws InputError if it can't be decrypted */
  get(name: string): string | undefined {
    const value = this.#read(name);
    if (value === null) throw new InputError(this.#file, undefined, `${name} is encrypted; ${securityAdvice}`);
    return value?.trim() || undefined;
  }

  /** Decrypts the passwords of users, if their key is there and can be decrypted itself. */
  passwordCipher(): Decrypt | undefined {
    const key = this.#read('passwordKey');
    return key ? blowfish(key, this.#security('blowfish', 'salt')[0]) : undefined;
  }

  /** @returns null if it can't be decrypted */
  #read(name: string): string | undefined | null {
    const { propvalue: value, encrypted, iv } = this.#tables.find('ofproperty', { name }) ?? {};
    // Older versions have no such column, and list the encrypted properties in security.xml.
    const isEncrypted = encrypted === '1' || this.#security('property', 'name').includes(name);
    if (!value || !isEncrypted) return value;
    this.#decrypt ??= this.#propertyCipher();
    return this.#decrypt(value.trim(), iv) ?? null;
  }

  /** Both algorithms are tried, since without security.xml nothing names it, and the key is often the default. */
  #propertyCipher(): Decrypt {
    const [current] = this.#security('key', 'current');
    const secret = (current && aes()(current)) || undefined;
    const [first, second] = [blowfish(secret, this.#security('blowfish', 'salt')[0]), aes(secret)];
    return (encrypted, iv) => first(encrypted) ?? second(encrypted, iv);
  }

  /** The texts at a path of two names in `<encrypt/>` that are not empty. */
  #security(group: string, name: string): string[] {
    const elements = ownChildren(this.#encrypt, group).flatMap((parent) => ownChildren(parent, name));
    return elements.map((element) => element.getText().trim()).filter((text) => text !== '');
  }
}
