/** Whether a JWT is meant for this server. Spec: RFC 7519 §4.1.3, RFC 8725 §3.9. @module */

export interface AudienceRules {
  readonly audience: string;
  /** The claim with the audience in a token without `aud`; false if such a token needs none. */
  readonly audienceClaim?: string | false;
}

/** Why the claims don't name the audience, in a sentence that doesn't quote them; undefined if they do. */
export function audienceFault(
  claims: Readonly<Record<string, unknown>>,
  { audience, audienceClaim = 'aud' }: AudienceRules,
): string | undefined {
  // A token whose `aud` names only others must be refused, whatever its other claims say.
  const name = Object.hasOwn(claims, 'aud') ? 'aud' : audienceClaim;
  if (name === false) return undefined;
  const subject = `The token's claim "${name}"`;
  if (!Object.hasOwn(claims, name))
    return `${subject} is missing. Set jwt.audienceClaim to the claim that names the application, such as client_id.`;
  return [claims[name]].flat().includes(audience) ? undefined : `${subject} is wrong. It must have jwt.audience.`;
}
