import { type Section, single } from '../section.ts'

export const recoverySection: Section = single(
  ({ node }) => node.serving?.recovery,
  [
    {
      name: 'samsa_lossy_truncations_total',
      type: 'counter',
      help: 'Truncations of replicas here that may have removed acknowledged records.',
      read: ({ truncator }) => truncator.lossyCount,
    },
    {
      name: 'samsa_truncated_files',
      type: 'gauge',
      help: 'Files in the log directories that keep the records of such truncations.',
      read: ({ truncated }) => truncated.count,
    },
    {
      name: 'samsa_incomplete_replicas',
      type: 'gauge',
      help: 'Replicas here that have lost records or started without a log, and are not in the ISR yet.',
      read: ({ incomplete }) => incomplete.count,
    },
  ],
)
