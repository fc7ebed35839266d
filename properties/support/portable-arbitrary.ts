/** The types under which arbitraries pass between the package and a program, whose fast-check may be 4 or 5. Each
 *  version runs the other's arbitraries, but declares its own classes. The package stays on 4, since 5 has no
 *  synchronous `check`. @module */
import type { Arbitrary, Stream, Value } from 'fast-check';

/** An arbitrary of fast-check 4 or 5. */
export interface AnyArbitrary<T> {
  generate(random: never, biasFactor: number | undefined): Value<T>;
}

/** An arbitrary that fast-check 4 and 5 both take for one of their own. */
export interface PortableArbitrary<T> {
  generate(random: unknown, biasFactor: number | undefined): Value<T>;
  canShrinkWithoutContext(value: unknown): value is T;
  /** A `Stream` of version 4, which has those methods of an iterator that version 5 calls. */
  shrink(value: T, context: unknown): Stream<Value<T>> & IteratorObject<Value<T>>;
  filter<U extends T>(refinement: (value: T) => value is U): PortableArbitrary<U>;
  filter(predicate: (value: T) => boolean): PortableArbitrary<T>;
  map<U>(mapper: (value: T) => U, unmapper?: (mapped: unknown) => T): PortableArbitrary<U>;
  chain<U>(chainer: (value: T) => AnyArbitrary<U>): PortableArbitrary<U>;
}

/** Changes only the type of an arbitrary. */
export const portable = <T>(arbitrary: Arbitrary<T>): PortableArbitrary<T> => arbitrary as PortableArbitrary<T>;
