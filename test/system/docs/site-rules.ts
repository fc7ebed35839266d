/** The rules of a site that nginx serves already. @module */

/** A regular expression that takes every address which no block has reserved. It stands for the usual ones: for
 *  pictures, for scripts, and for names with a leading dot. */
export const siteRules = 'location ~ . { return 418; }';
