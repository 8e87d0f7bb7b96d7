/** Encodes OpenTelemetry's `MetricsData`, as clients push it. */
export interface TestPoint {
  /** A bigint is encoded as an integer. */
  readonly value: number | bigint
  readonly attributes?: Readonly<Record<string, string | number>>
}

export interface TestMetric {
  readonly name: string
  readonly kind?: 'gauge' | 'delta' | 'cumulative' | 'histogram'
  readonly points: readonly TestPoint[]
}

function varint(value: number): Buffer {
  const bytes = []
  for (; value >= 128; value = Math.floor(value / 128)) bytes.push((value % 128) | 128)
  return Buffer.from([...bytes, value])
}

function message(field: number, ...parts: readonly Buffer[]): Buffer {
  const body = Buffer.concat(parts)
  return Buffer.concat([varint(field * 8 + 2), varint(body.length), body])
}

const integer = (field: number, value: number): Buffer =>
  Buffer.concat([varint(field * 8), varint(value)])

function attributesOf(field: number, attributes: TestPoint['attributes'] = {}): Buffer[] {
  return Object.entries(attributes).map(([key, value]) => {
    const scalar = typeof value === 'string' ? message(1, Buffer.from(value)) : integer(3, value)
    return message(field, message(1, Buffer.from(key)), message(2, scalar))
  })
}

function encodePoint({ attributes, value }: TestPoint): Buffer {
  const fixed = Buffer.alloc(9, (typeof value === 'bigint' ? 6 : 4) * 8 + 1)
  if (typeof value === 'bigint') fixed.writeBigInt64LE(value, 1)
  else fixed.writeDoubleLE(value, 1)
  return message(1, fixed, ...attributesOf(7, attributes))
}

function encodeMetric({ kind = 'gauge', name, points }: TestMetric): Buffer {
  const data = points.map(encodePoint)
  const isSum = kind === 'delta' || kind === 'cumulative'
  const body = isSum
    ? message(7, ...data, integer(2, kind === 'delta' ? 1 : 2), integer(3, 1))
    : message(kind === 'gauge' ? 5 : 9, ...data)
  return message(2, body, message(1, Buffer.from(name)))
}

export function encodeMetrics(
  metrics: readonly TestMetric[],
  resource: TestPoint['attributes'] = {},
): Buffer {
  const scope = message(2, ...metrics.map(encodeMetric))
  return message(1, scope, message(1, ...attributesOf(1, resource)))
}
