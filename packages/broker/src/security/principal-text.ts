import type { Principal } from '@samsa/network'

/** Formats a principal as in metadata records and ACLs, such as `User:alice`. */
export const principalText = ({ type, name }: Principal): string => `${type}:${name}`

export function principalOfText(text: string): Principal {
  const colon = text.indexOf(':')
  return { type: text.slice(0, colon), name: text.slice(colon + 1) }
}
