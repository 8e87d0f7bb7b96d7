import { flowKeys } from '../flow/keys.table.ts'

const ownKeys = {
  'emit.heartbeats.enabled': {
    type: 'boolean',
    default: true,
    about: 'Whether to write heartbeats to the target.',
  },
  'emit.heartbeats.interval.seconds': { type: 'long', default: 1, about: 'How often to do so.' },
  'heartbeats.topic.replication.factor': {
    type: 'int',
    default: 3,
    min: -1,
    about: 'The replication factor of the `heartbeats` topic.',
  },
} as const

export const heartbeatKeys: typeof flowKeys & typeof ownKeys = { ...flowKeys, ...ownKeys }
