import { type Option, valued } from './frame/option.ts'
import { UsageError } from './frame/usage-error.ts'
import { SAMSA_VERSION } from './versions.ts'

export const imageOption: { readonly image: Option<string> } = {
  image: valued(
    {
      value: 'IMAGE',
      about: 'the image of the operator and of the nodes',
      fallback: `samsa:${SAMSA_VERSION}`,
    },
    (value, label) => {
      if (/^[\w./:@-]+$/.test(value)) return value
      throw new UsageError(`${label} wants the name of an image, got "${value}".`)
    },
  ),
}

export function namespaceOf(value: string, label: string): string {
  if (/^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/.test(value)) return value
  throw new UsageError(
    `${label} wants a namespace of up to 63 small letters, digits and hyphens, got "${value}".`,
  )
}
