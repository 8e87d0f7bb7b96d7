import { restoreClassicGroup } from '../shard/classic-operations.ts'
import type { Group } from '../types/group-type.ts'
import type { GroupDraft } from './group-draft.ts'
import type { ModernMember } from './member.ts'

/**
 * Runs the callback once the records that change a group's type from or to classic are applied. If those records
 * are rolled back, the in-memory classic group is rebuilt from its stored record, as after a failover.
 */
export function changeType(
  draft: GroupDraft<ModernMember, object>,
  type: Group['type'],
  apply: () => void,
): void {
  const { shard, groupId } = draft
  let isApplied = false
  draft.onDecided.push(() => {
    // The group's type may not have changed after all: the records that change it are dropped if they are too large
    // to write.
    isApplied = shard.groups.get(groupId)?.type === type
    if (isApplied) apply()
  })
  draft.onRolledBack.push(() => {
    if (!isApplied) return
    shard.live.dissolve(groupId)
    restoreClassicGroup(shard, groupId)
  })
}
