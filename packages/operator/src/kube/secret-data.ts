import type { Labels, Secret } from './objects.ts'

/** Decodes one value of a Secret; undefined if the Secret or the key is missing. */
export function secretText(secret: Secret | undefined, key: string): string | undefined {
  const data = secret?.data
  if (data === undefined || !Object.hasOwn(data, key)) return undefined
  return Buffer.from(data[key]!, 'base64').toString()
}

export function secretData(values: Readonly<Record<string, string | Uint8Array>>): Labels {
  return Object.fromEntries(
    Object.entries(values).map(([key, value]) => [key, Buffer.from(value).toString('base64')]),
  )
}
