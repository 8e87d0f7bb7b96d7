export type JsonObject = ReadonlyMap<string, unknown>

/** Parses a JSON object. Returns an empty map for any other text. */
export function jsonObjectOf(text: string): JsonObject {
  try {
    const value: unknown = JSON.parse(text)
    return new Map(typeof value === 'object' ? Object.entries(value ?? {}) : [])
  } catch (error) {
    if (error instanceof SyntaxError) return new Map()
    throw error
  }
}

/** Whether the text has the form of a JSON Web Token. */
export function isJwt(text: string): boolean {
  return /^[\w-]+\.[\w-]+\.[\w-]*$/.test(text)
}

/** Decodes the header or claims of a JSON Web Token (RFC 7519) without verifying it. */
export function jwtPart(token: string, part: 'header' | 'claims'): JsonObject {
  const encoded = token.split('.', 2)[part === 'header' ? 0 : 1] ?? ''
  return jsonObjectOf(Buffer.from(encoded, 'base64url').toString())
}

/** Returns a JWT claim that holds a time, in milliseconds. */
export function timeClaim(claims: JsonObject, name: 'exp' | 'iat' | 'nbf'): number | undefined {
  const seconds = claims.get(name)
  return typeof seconds === 'number' ? seconds * 1000 : undefined
}

export function unsecuredJwt(claims: JsonObject): string {
  const encoded = (value: object): string =>
    Buffer.from(JSON.stringify(value)).toString('base64url')
  return `${encoded({ alg: 'none' })}.${encoded(Object.fromEntries(claims))}.`
}
