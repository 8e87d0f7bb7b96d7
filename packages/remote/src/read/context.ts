import type { Clock } from '@samsa/base'
import type { BatchTools } from '@samsa/protocol'
import type { RemoteSegmentIndex } from '../tasks/types.ts'
import type { ScanTools } from './batch-scanner.ts'
import type { ReadReport } from './read-report.ts'
import type { SegmentAccess } from './segment-file.ts'

/** What all reads of a node share. */
export interface ReadContext extends SegmentAccess, ScanTools, BatchTools {
  readonly clock: Clock
  readonly index: Pick<RemoteSegmentIndex, 'locate' | 'spansFrom'>
  readonly report: ReadReport
}
