import { apiSchemas, type Fields, type VersionRange } from '@samsa/protocol/schema'

/** Lists where each API's response schema has error code fields, in the row format of `error-places.table.ts`. */
export function schemaErrorPlaces(): string {
  const rows = apiSchemas.map(({ name, response, versions }) => {
    const places = placesIn(response.fields, '', versions).map(
      ({ path, range }) => (path === '' ? '.' : path) + rangeText(range, versions),
    )
    return `${name} | ${places.join(' ')}`
  })
  return `\n${rows.filter((row) => !row.endsWith('| ')).join('\n')}\n`
}

interface Place {
  readonly path: string
  readonly range: VersionRange
}

function placesIn(fields: Fields, path: string, within: VersionRange): Place[] {
  return Object.entries(fields).flatMap(([name, { type, versions }]) => {
    const min = Math.max(within.min, versions.min)
    const range = { min, max: Math.min(within.max, versions.max) }
    if (range.min > range.max) return []
    if (name === 'errorCode') return [{ path, range }]
    if (!('shape' in type)) return []
    return placesIn(type.shape.fields, path === '' ? name : `${path}.${name}`, range)
  })
}

function rangeText({ min, max }: VersionRange, whole: VersionRange): string {
  if (min === whole.min && max === whole.max) return ''
  return max === whole.max ? `@${min}+` : `@${min}-${max}`
}
