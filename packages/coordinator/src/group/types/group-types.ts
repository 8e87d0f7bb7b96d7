import { classicType } from './classic.ts'
import { consumerType } from './consumer.ts'
import type { Group, GroupType } from './group-type.ts'
import { shareType } from './share.ts'
import { streamsType } from './streams.ts'

export const groupTypes: { readonly [Stored in Group as Stored['type']]: GroupType<Stored> } = {
  classic: classicType,
  consumer: consumerType,
  share: shareType,
  streams: streamsType,
}

/** The result's methods must be called with the same group. */
export function groupTypeOf(group: Group): GroupType<Group> {
  return groupTypes[group.type]
}
