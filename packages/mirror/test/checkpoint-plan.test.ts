import { parseConfig } from '@samsa/connect/api'
import { expect, test } from 'vitest'
import { checkpointKeys } from '../src/checkpoint/keys.table.ts'
import { assignedGroupsOf, assignGroups } from '../src/checkpoint/plan.ts'

test("plain group IDs are in Apache's task config, and any other ID reaches its task unchanged", () => {
  expect(assignGroups(['c', 'a', 'b'], 2)).toEqual([
    { 'task.assigned.groups': 'a,c', 'task.index': '0' },
    { 'task.assigned.groups': 'b', 'task.index': '1' },
  ])
  const groups = ['', ' padded ', 'a,b', '${env:X}', '100%', 'ünï,😀']
  const received = assignGroups(groups, 4).flatMap((task) =>
    assignedGroupsOf(parseConfig(checkpointKeys, task).config),
  )
  expect(received.toSorted()).toEqual(groups.toSorted())
})
