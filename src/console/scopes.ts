/** What a caller may do. Each operation needs one scope, and nobody can give a token a scope that they lack. @module */

export const allScopes = [
  'admin',
  'messages:send',
  'messages:read',
  'contacts',
  'messages:edit',
  'messages:erase',
  'conversations',
  'files:delete',
] as const;

export type Scope = (typeof allScopes)[number];

/** The scopes of a caller or a token. Administrators, the console and tokens that name none have only `admin`. */
export const scopesOf = ({
  scopes = ['admin'],
}: {
  readonly scopes?: readonly Scope[] | undefined;
}): readonly Scope[] => scopes;
