/** What tells an entry from a later one of its name, and its password from a later one. Spec: RFC 4530. Not here: the
 *  account that is bound to them (binding.ts). @module */

/** Each is an attribute's name and its value in hexadecimal digits. A directory may show several, or none. */
export interface EntryMarks {
  /** They survive a move and a new name, and a new entry never gets them. */
  readonly ids: readonly string[];
  /** The times of the last change of the password. */
  readonly password: readonly string[];
}

/** Those of OpenLDAP and most others, Active Directory, FreeIPA, 389 Directory Server, eDirectory, IBM and Oracle. */
const idAttributes = ['entryuuid', 'objectguid', 'ipauniqueid', 'nsuniqueid', 'guid', 'ibm-entryuuid', 'orclguid'];
/** Those of OpenLDAP's password policy, Active Directory, FreeIPA, 389 Directory Server, and Unix accounts. */
const passwordAttributes = ['pwdchangedtime', 'pwdlastset', 'krblastpwdchange', 'pwdupdatetime', 'shadowlastchange'];

/** The attributes to ask for. */
export const markAttributes: readonly string[] = [...idAttributes, ...passwordAttributes];

type Attribute = readonly [name: string, values: string | Buffer | (string | Buffer)[]];

/** @param attributes as the directory has sent them: some ids are binary, and would not survive as text */
export function marksIn(attributes: readonly Attribute[]): EntryMarks {
  const valuesOf = (wanted: string): string[] =>
    attributes
      .flatMap(([name, values]) => (name.toLowerCase() === wanted ? [values].flat() : []))
      .map((value) => `${wanted}=${Buffer.from(value).toString('hex')}`);
  return { ids: idAttributes.flatMap(valuesOf), password: passwordAttributes.flatMap(valuesOf) };
}
