import { BinlogError } from './cursor.ts'

export type Flavor = 'mysql' | 'mariadb'

/** A set of MySQL or MariaDB transaction IDs (GTIDs). It prints like `gtid_executed` or `gtid_binlog_pos`. */
export interface GtidSet {
  add(gtid: string): void
  contains(other: GtidSet): boolean
  toString(): string
}

export function parseGtidSet(flavor: Flavor, text: string): GtidSet {
  const set = flavor === 'mysql' ? new MySqlGtidSet() : new MariaDbGtidSet()
  for (const part of text.split(',')) if (part.trim() !== '') set.add(part.trim())
  return set
}

export const TAGGED_GTIDS: string =
  'GTIDs with tags are not supported. Capture from a server whose transactions do not set a tag in gtid_next.'

/** A range of transaction numbers in a MySQL GTID set, including both ends. */
type Interval = [first: number, last: number]

export class MySqlGtidSet implements GtidSet {
  readonly #sources = new Map<string, Interval[]>()

  add(gtids: string): void {
    const [uuid = '', ...ranges] = gtids.toLowerCase().split(':')
    if (!/^[\da-f-]{36}$/.test(uuid)) throw new BinlogError(`"${gtids}" is not a MySQL GTID set.`)
    const intervals = this.#sources.get(uuid) ?? []
    for (const range of ranges) {
      const [first = NaN, last = first] = range.split('-').map(Number)
      if (Number.isNaN(first + last)) throw new BinlogError(`${gtids}: ${TAGGED_GTIDS}`)
      intervals.push([first, last])
    }
    const merged: Interval[] = []
    for (const interval of intervals.toSorted((a, b) => a[0] - b[0])) {
      const previous = merged.at(-1)
      if (previous === undefined || interval[0] > previous[1] + 1) merged.push(interval)
      else previous[1] = Math.max(previous[1], interval[1])
    }
    this.#sources.set(uuid, merged)
  }

  contains(other: MySqlGtidSet): boolean {
    return [...other.#sources].every(([uuid, intervals]) =>
      intervals.every(([first, last]) =>
        this.#sources.get(uuid)?.some((own) => own[0] <= first && last <= own[1]),
      ),
    )
  }

  toString(): string {
    const format = ([first, last]: Interval) => (first === last ? first : `${first}-${last}`)
    return [...this.#sources]
      .map(([uuid, intervals]) => [uuid, ...intervals.map(format)].join(':'))
      .toSorted()
      .join(',')
  }

  /** Encodes a GTID set for MySQL's COM_BINLOG_DUMP_GTID, in which an interval excludes its end. */
  encode(): Buffer {
    const int64 = (value: number) => {
      const bytes = Buffer.alloc(8)
      bytes.writeBigUInt64LE(BigInt(value))
      return bytes
    }
    const sources = [...this.#sources].flatMap(([uuid, intervals]) => [
      Buffer.from(uuid.replaceAll('-', ''), 'hex'),
      int64(intervals.length),
      ...intervals.flatMap(([first, last]) => [int64(first), int64(last + 1)]),
    ])
    return Buffer.concat([int64(this.#sources.size), ...sources])
  }
}

/** MariaDB orders the transactions of a replication domain, so its GTID set is the last GTID of each domain. */
class MariaDbGtidSet implements GtidSet {
  readonly #domains = new Map<number, { readonly gtid: string; readonly sequence: bigint }>()

  add(gtid: string): void {
    const [, domain, digits] = /^(\d+)-\d+-(\d+)$/.exec(gtid) ?? []
    if (digits === undefined) throw new BinlogError(`"${gtid}" is not a MariaDB GTID.`)
    const sequence = BigInt(digits)
    if (sequence >= (this.#domains.get(Number(domain))?.sequence ?? 0n))
      this.#domains.set(Number(domain), { gtid, sequence })
  }

  contains(other: MariaDbGtidSet): boolean {
    return [...other.#domains].every(
      ([domain, { sequence }]) => (this.#domains.get(domain)?.sequence ?? -1n) >= sequence,
    )
  }

  toString(): string {
    return [...this.#domains]
      .toSorted(([a], [b]) => a - b)
      .map(([, { gtid }]) => gtid)
      .join(',')
  }
}
