import type { Principal } from '@samsa/network'

/** As records and ACLs name it. */
export const principalText = ({ type, name }: Principal): string => `${type}:${name}`

export function principalOfText(text: string): Principal {
  const colon = text.indexOf(':')
  return { type: text.slice(0, colon), name: text.slice(colon + 1) }
}
