/** What both hosts do to a domainpart, before any table of characters. Spec: RFC 7622 §3.2. @module */

/** A final dot is no part of a domain, and must go before addresses are compared. */
export const withoutFinalDot = (domain: string): string => (domain.endsWith('.') ? domain.slice(0, -1) : domain);
