import type { CommandEntry } from './frame/command.ts'

/** Commands for the Kubernetes containers that run something other than a Kafka node, such as an operator. */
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
    summary: "look up the rack and external address for a node's pod",
    load: async () => (await import('./commands/operator-init-node.ts')).operatorInitNodeCommand,
  },
]
