import type { ConfigKeys } from '@samsa/connect/api'
import { builtInConnectors } from '@samsa/connectors'
import { mirrorConnectors } from '@samsa/mirror'
import { withKeyTable } from './service-keys.ts'

function keysOf(className: string): ConfigKeys {
  return builtInConnectors.find(({ name }) => name.endsWith(`.${className}`))!.config
}

/** Returns a connector's page with the table of its keys, without those that the page of `sharedWith` lists. */
export function withConnectorKeys(
  page: string,
  name: string,
  className: string,
  sharedWith?: string,
): string {
  const shared = sharedWith === undefined ? {} : keysOf(sharedWith)
  return withKeys(
    page,
    name,
    Object.entries(keysOf(className)).filter(([key, definition]) => shared[key] !== definition),
  )
}

/** Returns a page with the table of the keys that two connectors share. */
export function withSharedKeys(
  page: string,
  name: string,
  className: string,
  sharedWith: string,
): string {
  const other = keysOf(sharedWith)
  return withKeys(
    page,
    name,
    Object.entries(keysOf(className)).filter(([key, definition]) => other[key] === definition),
  )
}

/** Fills each "Keys of" section of MirrorMaker's page with the keys of exactly the connectors that it names. */
export function withMirrorKeys(page: string): string {
  const kindOf = (name: string): string => /Mirror(\w+)Connector/.exec(name)![1]!.toLowerCase()
  const fill = (section: string): string => {
    const heading = /^## Keys of (.*)/.exec(section)?.[1]?.toLowerCase()
    if (heading === undefined) return section
    const named = mirrorConnectors.filter(
      ({ name }) => heading.startsWith('all') || heading.includes(kindOf(name)),
    )
    const entries = Object.entries(named[0]!.config).filter(
      ([key]) =>
        !/^(samsa\.)?task\./.test(key) &&
        mirrorConnectors.every((each) => key in each.config === named.includes(each)),
    )
    return withKeys(section, 'mirroring/connectors', entries)
  }
  return page
    .split(/^(?=## )/m)
    .map(fill)
    .join('')
}

function withKeys(
  page: string,
  name: string,
  entries: readonly [string, ConfigKeys[string]][],
): string {
  const keys = entries.map(([key, { about, default: value, oneOf }]) => ({
    name: key,
    defaultText: value === undefined || value === null ? null : String(value),
    about: `${value === undefined ? 'Required. ' : ''}${about}${oneOf === undefined ? '' : ` Values: ${oneOf.join(', ')}.`}`,
  }))
  return withKeyTable(page, { name, keys })
}
