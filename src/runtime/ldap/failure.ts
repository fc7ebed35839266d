/** The error of a directory that can't be used. It has a file of its own, so that it loads no LDAP library. @module */

/** The message names the directory and the cause, and never a password. */
export class DirectoryFailure extends Error {}
