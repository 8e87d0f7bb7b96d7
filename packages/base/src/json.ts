/** Like `JSON.parse`, but returns undefined for text that is not JSON. */
export function tryParseJson(text: string, reviver?: Parameters<JSON['parse']>[1]): unknown {
  try {
    return JSON.parse(text, reviver)
  } catch {
    return undefined
  }
}

/** Returns undefined unless the text is a JSON object. */
export function tryParseObject(text: string): Readonly<Record<string, unknown>> | undefined {
  const value = tryParseJson(text)
  return isObject(value) ? value : undefined
}

/** Whether a parsed value is an object, as opposed to an array, null or a scalar. */
export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}
