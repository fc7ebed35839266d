/** The version of this package; a test holds it to package.json. @module */
export const version = '0.10.0';
