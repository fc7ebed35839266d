/** The namespaces of XEP-0227, the portable import and export format. @module */

export const pie = {
  data: 'urn:xmpp:pie:0',
  /** What `data` was called in the drafts of the XEP. */
  draft: 'http://www.xmpp.org/extensions/xep-0227.html#ns',
  scram: 'urn:xmpp:pie:0#scram',
  archive: 'urn:xmpp:pie:0#mam',
  include: 'http://www.w3.org/2001/XInclude',
  /** Prosody writes the further properties of an account as attributes of `<user/>` in this namespace. */
  prosody: 'http://prosody.im/protocol/extended-xep0227',
  /** Waystate's own extension, which other servers ignore (§4): the mark of a disabled account. */
  disabled: 'urn:waystate:disabled',
} as const;
