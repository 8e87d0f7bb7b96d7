import type { CommandEntry } from './frame/command.ts'

/** The commands that pods run without a node in them. */
export const operatorProcesses: readonly CommandEntry[] = [
  {
    words: ['operator', 'run'],
    summary: 'run the Cluster Operator',
    load: async () => (await import('./commands/operator-run.ts')).operatorRunCommand,
  },
  {
    words: ['operator', 'topics'],
    summary: 'run the Topic Operator',
    load: async () => (await import('./commands/operator-topics.ts')).operatorTopicsCommand,
  },
  {
    words: ['operator', 'users'],
    summary: 'run the User Operator',
    load: async () => (await import('./commands/operator-users.ts')).operatorUsersCommand,
  },
  {
    words: ['operator', 'init-node'],
    summary: 'find the rack and the address of such a pod',
    load: async () => (await import('./commands/operator-init-node.ts')).operatorInitNodeCommand,
  },
]
