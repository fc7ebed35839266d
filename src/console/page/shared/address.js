/** The part of the address behind `#`, such as `#/accounts?search=jul` or `#/accounts/juliet@capulet.lit`. It holds all
 *  that a view needs, so that reloading, bookmarks and the back button work. @module */

export function currentAddress() {
  const [, subject = '', item = '', query = ''] = /^#\/([^/?]*)\/?([^?]*)\??(.*)$/.exec(location.hash) ?? [];
  return { subject, item: decoded(item), params: new URLSearchParams(query) };
}

/** @param {string} subject
 *  @param {string} [item]
 *  @param {URLSearchParams | Record<string, string>} [params] */
export function addressOf(subject, item = '', params = {}) {
  const query = String(new URLSearchParams(params));
  return `#/${subject}${item && `/${encodeURIComponent(item).replaceAll('%40', '@')}`}${query && `?${query}`}`;
}

/** Changes the parameters of the address, without showing the view anew.
 *  @param {(params: URLSearchParams) => void} change
 *  @param {'pushState' | 'replaceState'} how whether the back button undoes the change */
export function changeParams(change, how) {
  const { subject, item, params } = currentAddress();
  change(params);
  history[how](null, '', addressOf(subject, item, params));
}

/** @param {string} text a stray `%` in it stays as it is */
function decoded(text) {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}
