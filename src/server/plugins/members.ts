/** Puts a wrapper around the methods of somebody else's object. @module */

export type Method = (...args: unknown[]) => unknown;

/** A view of an object, which may be frozen or of a class. Its methods keep their `this`, and pass through `wrap`. Each
 *  member is read when it is used, since a program may have a getter, or change a member later. */
export function withMethods<T extends object>(given: T, wrap: (name: string, method: Method) => Method): T {
  const view = {} as T;
  for (let each: object | null = given; each !== null && each !== Object.prototype; each = Reflect.getPrototypeOf(each))
    for (const name of Object.getOwnPropertyNames(each).filter((key) => key !== 'constructor')) {
      const get = (): unknown => Reflect.get(given, name);
      const call: Method = (...args) => (get() as Method | undefined)?.apply(given, args);
      const member = typeof get() === 'function' ? { value: wrap(name, call), writable: true } : { get };
      Object.defineProperty(view, name, { ...member, enumerable: true, configurable: true });
    }
  return view;
}
