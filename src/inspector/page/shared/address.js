/** How the page reads its address. @module */

/** A part of an address without its percent-encoding. What is no encoding, such as a lone `%`, stands for itself.
 *  @param {string} text */
export function decoded(text) {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}
