import type { TierSum } from '@samsa/client/health'
import { formatSize } from '../frame/text.ts'

export const formatKnownSize = (bytes: number | null): string =>
  bytes === null ? 'unknown' : formatSize(bytes)

export function formatTierSum({ remoteBytes, backlogBytes }: TierSum): string {
  return `${formatKnownSize(remoteBytes)}, upload backlog ${formatKnownSize(backlogBytes)}`
}
