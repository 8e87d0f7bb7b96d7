export type JsonObject = ReadonlyMap<string, unknown>

/** Empty where the text is no JSON object. */
export function jsonObjectOf(text: string): JsonObject {
  try {
    const value: unknown = JSON.parse(text)
    return new Map(typeof value === 'object' ? Object.entries(value ?? {}) : [])
  } catch (error) {
    if (error instanceof SyntaxError) return new Map()
    throw error
  }
}

/** Header or claims of a JSON Web Token (RFC 7519), not verified. */
export function jwtPart(token: string, part: 'header' | 'claims'): JsonObject {
  const encoded = token.split('.', 2)[part === 'header' ? 0 : 1] ?? ''
  return jsonObjectOf(Buffer.from(encoded, 'base64url').toString())
}

/** A claim of time, in ms. */
export function timeClaim(claims: JsonObject, name: 'exp' | 'iat' | 'nbf'): number | undefined {
  const seconds = claims.get(name)
  return typeof seconds === 'number' ? seconds * 1000 : undefined
}

export function unsecuredJwt(claims: JsonObject): string {
  const encoded = (value: object): string =>
    Buffer.from(JSON.stringify(value)).toString('base64url')
  return `${encoded({ alg: 'none' })}.${encoded(Object.fromEntries(claims))}.`
}
