import { isObject, messageOf } from '@samsa/base'
import type { BrokerCapacity } from '@samsa/reassignment'
import { SettingsError } from '@samsa/service'
import { KIB, MIB } from '../units.ts'

export const CAPACITY_KEY = 'capacity.config.file'
const DEFAULT_BROKER = -1

/**
 * Parses Cruise Control's capacity file, in which `DISK` is one size or a size per log directory, and `CPU` a
 * percentage of one core or `num.cores`. An omitted resource has no limit. Throws `SettingsError`.
 */
export function parseCapacities(text: string): (brokerId: number) => BrokerCapacity | undefined {
  const byBroker = new Map<number, BrokerCapacity>()
  for (const entry of parseEntries(text)) {
    const { brokerId, capacity } = isObject(entry) ? entry : {}
    const id = numberOf(brokerId)
    if (!Number.isInteger(id) || id < DEFAULT_BROKER || !isObject(capacity)) {
      throw new SettingsError(
        CAPACITY_KEY,
        'each entry needs a brokerId, or -1 for the default, and a capacity',
      )
    }
    if (byBroker.has(id)) throw new SettingsError(CAPACITY_KEY, `broker ${id} is listed twice`)
    byBroker.set(id, parseCapacity(id, capacity))
  }
  return (id) => byBroker.get(id) ?? byBroker.get(DEFAULT_BROKER)
}

function parseEntries(text: string): readonly unknown[] {
  let file: unknown
  try {
    file = JSON.parse(text)
  } catch (error) {
    throw new SettingsError(CAPACITY_KEY, `invalid JSON: ${messageOf(error)}`)
  }
  const entries = isObject(file) ? file['brokerCapacities'] : undefined
  if (Array.isArray(entries)) return entries
  throw new SettingsError(CAPACITY_KEY, 'expected an object with the list brokerCapacities')
}

function numberOf(value: unknown): number {
  if (typeof value === 'number') return value
  return typeof value === 'string' && value.trim() !== '' ? Number(value) : Number.NaN
}

function parseCapacity(id: number, capacity: Readonly<Record<string, unknown>>): BrokerCapacity {
  const { DISK: disk, CPU: cpu, NW_IN: inbound, NW_OUT: outbound, ...others } = capacity
  const [unknown] = Object.keys(others)
  if (unknown !== undefined) {
    throw new SettingsError(
      CAPACITY_KEY,
      `broker ${id} has ${unknown}: expected DISK, CPU, NW_IN or NW_OUT`,
    )
  }
  const amount = (name: string, value: unknown, unit: number): number => {
    if (numberOf(value) > 0) return numberOf(value) * unit
    throw new SettingsError(CAPACITY_KEY, `${name} of broker ${id} must be a positive number`)
  }
  const optional = (name: string, value: unknown, unit: number): number | undefined =>
    value === undefined ? undefined : amount(name, value, unit)
  return {
    diskBytes: isObject(disk)
      ? new Map(
          Object.entries(disk).map(([path, size]) => [
            path.replace(/(?<=.)\/$/, ''),
            amount(`DISK ${path}`, size, MIB),
          ]),
        )
      : optional('DISK', disk, MIB),
    cpuCores: isObject(cpu)
      ? amount('CPU num.cores', cpu['num.cores'], 1)
      : optional('CPU', cpu, 0.01),
    bytesInPerSecondMax: optional('NW_IN', inbound, KIB),
    bytesOutPerSecondMax: optional('NW_OUT', outbound, KIB),
  }
}
