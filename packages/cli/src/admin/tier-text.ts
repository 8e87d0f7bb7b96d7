import { formatSize } from '@samsa/base'
import type { TierSum } from '@samsa/client/health'

export const formatKnownSize = (bytes: number | null): string =>
  bytes === null ? 'unknown' : formatSize(bytes)

export function formatTierSum({ remoteBytes, backlogBytes }: TierSum): string {
  return `${formatKnownSize(remoteBytes)}, upload backlog ${formatKnownSize(backlogBytes)}`
}
