import type { Row } from '../connect/rows.ts'
import type { WarmUpLimits } from '../loads/warm-up.ts'
import type { StoreName } from './stores.ts'

/** The sizes of one run of `pnpm bench tiered`. */
export interface TieredPlan {
  readonly stores: readonly StoreName[]
  readonly rounds: number
  readonly seconds: number
  readonly warmUp: WarmUpLimits
  readonly produceBytesPerSecond: number
  readonly segmentBytes: number
  readonly rollsTogether: boolean
  readonly readBytes: number
  readonly readPartitions: number
  readonly readers: number
  readonly joinBytes: number
  readonly comparesApache: boolean
  readonly profileDirectory: string | undefined
}

/** Formats a figure that has no baseline. */
export function formatLoneRow(name: string, value: number): Row {
  return [name, value.toLocaleString('en-US', { maximumSignificantDigits: 3 }), '', '', '']
}
