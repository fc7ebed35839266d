/** Lets a scheduler or a timer decide when a store of accounts answers. @module */

/** A store that does its work, but for `restore`, when `later` says so. */
export function slowed<Store extends object>(store: Store, later: (run: () => void) => unknown): Store {
  const slow = Object.entries(store).map(([name, method]: [string, (...args: unknown[]) => unknown]) => {
    const call = (...args: unknown[]) => new Promise((done) => later(() => done(method(...args))));
    return [name, name === 'restore' || name === 'limits' ? method : call];
  });
  return Object.fromEntries(slow) as Store;
}
