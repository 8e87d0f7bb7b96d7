import type { GroupPartitionStatus } from '@samsa/mirror/status'
import { boolean, type JsonShape, nullable, number, string } from '../frame/shape.ts'

/** The JSON of a group's offsets in one partition. */
export const groupPartitionFields: {
  readonly [Name in keyof GroupPartitionStatus]: JsonShape<GroupPartitionStatus[Name]>
} = {
  remoteTopic: string("the topic's name on the target", 'A.orders'),
  partition: number('', 0),
  sourceOffset: number('the offset on the source, or that of the last checkpoint', 250),
  translatedOffset: nullable(number('the same position on the target; null if unknown', 248)),
  targetOffset: nullable(number('the offset that was committed on the target; null if none', 248)),
  isExact: boolean('whether the translation repeats no record', true),
  rereadRecords: number('about how many records the group would get again', 0),
}
