/** The inputs and transitions that a run need not reach, each with its reason. All others must occur in every run.
 *  @module */
import rare from './rare.json' with { type: 'json' };

export interface Exception {
  /** `impossible`: the server never does it. `elsewhere`: the simulation doesn't reach it, and other checks do. `rare`:
   *  it occurs, but not in every run; `--thorough` must reach it. */
  readonly kind: 'impossible' | 'elsewhere' | 'rare';
  readonly reason: string;
}

/** The patterns match the beginning of a name, as `npm run properties -- --coverage` lists it. */
const named: readonly (Exception & { readonly names: readonly string[] })[] = [
  { kind: 'elsewhere', reason: 'only in a cluster', names: ['errand.arrived', 'home: '] },
];

export function exceptionOf(name: string): Exception | undefined {
  const found = named.find(({ names }) => names.some((each) => name.startsWith(each)));
  return (
    found ?? ((rare as string[]).includes(name) ? { kind: 'rare', reason: 'in under 1 % of histories' } : undefined)
  );
}
