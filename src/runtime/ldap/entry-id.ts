/** The lasting ids of an entry. They survive a move and a new name, and a new entry never gets them. Spec: RFC 4530.
 *  Not here: the account that is bound to them (src/server/logins/ldap-binding.ts). @module */

/** Each is an attribute's name and its value in hexadecimal digits. An entry may have several, or none. */
export type EntryIds = readonly string[];

/** Those of OpenLDAP and most others, Active Directory, FreeIPA, 389 Directory Server, eDirectory, IBM and Oracle. */
export const idAttributes: readonly string[] = [
  'entryuuid',
  'objectguid',
  'ipauniqueid',
  'nsuniqueid',
  'guid',
  'ibm-entryuuid',
  'orclguid',
];

/** @param attributes as the directory has sent them: some ids are binary, and would not survive as text */
export const idsIn = (attributes: readonly (readonly [string, string | Buffer | (string | Buffer)[]])[]): EntryIds =>
  attributes
    .filter(([name]) => idAttributes.includes(name.toLowerCase()))
    .flatMap(([name, values]) =>
      [values].flat().map((value) => `${name.toLowerCase()}=${Buffer.from(value).toString('hex')}`),
    );
