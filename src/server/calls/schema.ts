/** Builds the JSON Schemas of operations together with their TypeScript types, so that both have one source. Not here:
 *  the validator (src/config/schema-check.ts). @module */
import type { SchemaNode } from '../../config/config-schema.ts';

/** A JSON Schema for values of type `T`. */
export type Schema<T> = SchemaNode & {
  /** Only for the compiler; no schema has this member. */
  readonly valueType?: T;
};

/** The type of the values of a schema. */
export type ValueOf<S> = S extends { readonly valueType?: infer T } ? T : never;

type Members = Readonly<Record<string, Schema<unknown>>>;
type Keywords = Omit<Schema<never>, 'type' | 'description' | 'valueType'>;

export const text = (description: string, more?: Keywords): Schema<string> => ({
  type: 'string',
  description,
  ...more,
});

export const integer = (description: string, more?: Keywords): Schema<number> => ({
  type: 'integer',
  description,
  ...more,
});

export const boolean = (description: string, more?: Keywords): Schema<boolean> => ({
  type: 'boolean',
  description,
  ...more,
});

/** A point in time, as RFC 3339 writes it in UTC. */
export const time = (description: string): Schema<string> => text(description, { format: 'date-time' });

export const oneOf = <const T extends string>(description: string, values: readonly T[]): Schema<T> => ({
  type: 'string',
  description,
  enum: values,
});

export const listOf = <T>(description: string, items: Schema<T>, more?: Keywords): Schema<readonly T[]> => ({
  type: 'array',
  description,
  items,
  ...more,
});

/** An object with any members. */
export const anyObject = (description: string): Schema<Readonly<Record<string, unknown>>> => ({
  type: 'object',
  description,
});

/** An object with no other members than these. */
export function object<const Required extends Members, const Optional extends Members = Record<never, never>>(
  required: Required,
  optional?: Optional,
): Schema<
  { readonly [K in keyof Required]: ValueOf<Required[K]> } & {
    readonly [K in keyof Optional]?: ValueOf<Optional[K]> | undefined;
  }
> {
  return {
    type: 'object',
    properties: { ...required, ...optional },
    required: Object.keys(required),
    additionalProperties: false,
  };
}
