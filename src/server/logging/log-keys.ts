/** Which facts of a log line are never written or shown. @module */

/** Keys whose values are secrets (passwords, SASL data, keys) or what people write to each other. */
const confidential = new RegExp(
  '^(.*password|passwd|pass|.*secret|.*token|cookie|authorization|credentials|proof|(stored|server|private|client)?key'
    + '|salt|nonce|data|challenge|response|initialresponse|input|effects?|stanza|element|xml|body|text|subject|html'
    + '|query)$',
  'i',
);

export const isConfidential = (key: string): boolean => confidential.test(key);
