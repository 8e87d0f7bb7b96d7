import type { Mutant } from './mutant.ts'

const streams = 'packages/coordinator/src/group/streams'

/** Deliberate bugs for mutation testing, in streams groups (KIP-1071). */
export const streamsMutants: readonly Mutant[] = [
  {
    name: 'task-is-active-twice',
    file: `${streams}/streams-group.ts`,
    find: "role === 'active' && holder.current.activeSince.has(task)",
    replace: 'false',
  },
  {
    name: 'process-holds-a-task-twice',
    file: `${streams}/streams-group.ts`,
    find: 'holder.metadata.processId === metadata.processId',
    replace: 'false',
  },
  {
    name: 'task-revocation-is-not-awaited',
    file: `${streams}/reconcile.ts`,
    find: 'if (wasRevoking && ownsAny(input.owned, current.revoking)) return current',
    replace: '',
  },
  {
    name: 'demoted-task-is-released-at-once',
    file: `${streams}/reconcile.ts`,
    find: "(role === 'active' && wanted !== role)",
    replace: 'false',
  },
  {
    name: 'regained-task-keeps-an-old-epoch',
    file: `${streams}/reconcile.ts`,
    find: 'current.activeSince.get(task)! : assignmentEpoch',
    replace: 'current.activeSince.get(task)! : 0',
  },
  {
    name: 'replay-frees-unrevoked-tasks',
    file: `${streams}/records.ts`,
    find: 'activeTasks: value.activeTasksPendingRevocation,',
    replace: 'activeTasks: [],',
  },
  {
    name: 'missed-tasks-are-not-sent-again',
    file: `${streams}/heartbeat.ts`,
    find: 'isJoining || isBehind',
    replace: 'isJoining',
  },
]
