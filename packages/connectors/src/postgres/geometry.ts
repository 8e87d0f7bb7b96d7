import type { Schema, Struct } from '@samsa/connect/api'
import type { Mapping } from '../cdc/modes.ts'
import { buildGeometrySchema, buildPointSchema, required, struct } from '../cdc/schemas.ts'
import { parseNumbers } from './text-formats.ts'

const POINT = 1
const LINE_STRING = 2
const POLYGON = 3
const EWKB_HAS_SRID = 0x20000000

/** Maps PostgreSQL's geometric types and those of PostGIS. Returns undefined for other types. */
export function mapGeometry(type: string): Mapping<[string]> | undefined {
  const double = required('float64')
  const fromNumbers = (
    schema: Schema,
    build: (numbers: number[], text: string) => Struct,
  ): Mapping<[string]> => ({
    schema,
    convert: (text) => build(parseNumbers(text), text),
  })
  const shape = (kind: string, fields: Record<string, Schema>): Schema => ({
    ...struct(`io.debezium.data.geometry.${kind}`, fields, 1),
    isOptional: true,
    doc: `Geometry (${kind.toUpperCase()})`,
  })
  switch (type) {
    case 'geometry':
    case 'geography':
      return {
        schema: buildGeometrySchema(type === 'geometry' ? 'Geometry' : 'Geography'),
        convert: parseEwkb,
      }
    case 'point':
      return fromNumbers(buildPointSchema(), buildPoint)
    case 'circle':
      return fromNumbers(
        shape('Circle', { center: buildPointSchema(), radius: double }),
        (numbers) => ({ center: buildPoint(numbers), radius: numbers[2] }),
      )
    case 'line':
      return fromNumbers(shape('Line', { a: double, b: double, c: double }), ([a, b, c]) => ({
        a,
        b,
        c,
      }))
    case 'box':
    case 'lseg':
    case 'path':
    case 'polygon':
      return fromNumbers(buildGeometrySchema(), (numbers, text) => {
        const extensions = new Map<string, string>([['type', type]])
        if (type === 'path') extensions.set('closed', String(text.startsWith('(')))
        return { wkb: encodeShape(type, numbers), srid: null, extensions }
      })
    default:
      return undefined
  }
}

function buildPoint([x = 0, y = 0]: number[]): Struct {
  return { x, y, wkb: encodeWkb([POINT], [x, y]), srid: null }
}

function encodeShape(type: string, numbers: number[]): Buffer {
  if (type === 'lseg' || type === 'path')
    return encodeWkb([LINE_STRING, numbers.length / 2], numbers)
  const [x1 = 0, y1 = 0, x2 = 0, y2 = 0] = numbers
  const ring = type === 'box' ? [x1, y1, x1, y2, x2, y2, x2, y1] : numbers
  if (type === 'box' || ring.at(-2) !== x1 || ring.at(-1) !== y1) ring.push(x1, y1)
  return encodeWkb([POLYGON, 1, ring.length / 2], ring)
}

/** Encodes a geometry as little-endian well-known binary (WKB): the kind of shape and its counts, then coordinates. */
function encodeWkb(header: readonly number[], coordinates: readonly number[]): Buffer {
  const wkb = Buffer.alloc(1 + header.length * 4 + coordinates.length * 8)
  let at = wkb.writeUInt8(1)
  for (const number of header) at = wkb.writeUInt32LE(number, at)
  for (const coordinate of coordinates) at = wkb.writeDoubleLE(coordinate, at)
  return wkb
}

function parseEwkb(text: string): Struct {
  const wkb = Buffer.from(text, 'hex')
  const readInt = (at: number) => (wkb[0] === 1 ? wkb.readInt32LE(at) : wkb.readInt32BE(at))
  return { wkb, srid: readInt(1) & EWKB_HAS_SRID ? readInt(5) : null }
}
