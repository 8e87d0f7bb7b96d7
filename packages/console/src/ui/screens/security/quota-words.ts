import type { QuotaRow } from '../../../api/security/types.ts'
import { formatBytes } from '../../components/format.ts'

type QuotaWords = readonly [label: string, format: (value: number) => string, unit: string]

export const typeNames: Readonly<Record<string, string>> = {
  user: 'User',
  'client-id': 'Client ID',
  ip: 'IP address',
}

const formatByteRate = (value: number): string => `${formatBytes(value)}/s`

export const knownQuotas = new Map<string, QuotaWords>([
  ['producer_byte_rate', ['Produce', formatByteRate, 'bytes per second']],
  ['consumer_byte_rate', ['Consume', formatByteRate, 'bytes per second']],
  ['request_percentage', ['Request time', (value) => `${value}%`, 'percent of a thread']],
  ['controller_mutation_rate', ['Partition changes', (value) => `${value}/s`, 'per second']],
  ['connection_creation_rate', ['New connections', (value) => `${value}/s`, 'per second']],
])

export function describeEntity(entity: QuotaRow['entity']): string {
  const parts = entity.map(({ type, name }) => {
    const noun = typeNames[type]!.replace(/^.[a-z]/, (start) => start.toLowerCase())
    return name === null ? `the default ${noun}` : `${noun} ${name}`
  })
  return parts.join(' with ')
}
