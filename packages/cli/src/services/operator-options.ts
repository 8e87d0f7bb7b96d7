import { SAMSA_VERSION } from '@samsa/base'
import { type Option, valued } from '../frame/option.ts'
import { UsageError } from '../frame/usage-error.ts'

export const imageOption: { readonly image: Option<string> } = {
  image: valued(
    {
      value: 'IMAGE',
      about: 'container image for the operator and the nodes',
      fallback: `samsa:${SAMSA_VERSION}`,
    },
    (value, label) => {
      if (/^[\w./:@-]+$/.test(value)) return value
      throw new UsageError(`${label} expects an image name, got "${value}".`)
    },
  ),
}

export function parseNamespace(value: string, label: string): string {
  if (/^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/.test(value)) return value
  throw new UsageError(
    `${label} expects a namespace of up to 63 lowercase letters, digits and hyphens, got "${value}".`,
  )
}
