/** The theorems about one machine. It is loaded when the list is first opened. @module */
import { h } from '../../shared/dom.js';
import { titled } from '../../shared/names.js';
import { theoremsOf } from '../../shared/proofs.js';

/** Terms and definitions: the theorems by what checks them, which stands before the colon of their names.
 *  @param {string} machine */
export async function theoremList(machine) {
  const groups = Map.groupBy(await theoremsOf(machine), ({ name }) => name.split(': ', 1)[0] ?? '');
  return [...groups].flatMap(([group, members]) => [
    h('dt', {}, group),
    h('dd', {}, ...members.map(({ name, href }) => h('a', { href }, titled(name.slice(group.length + 2) || name)))),
  ]);
}
