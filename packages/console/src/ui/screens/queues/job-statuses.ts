import type { JobStatus } from '../../../api/queues/types.ts'

export const statuses: readonly JobStatus[] = ['waiting', 'delayed', 'failed']

export const statusTexts = {
  waiting: {
    label: 'Waiting',
    meaning: 'Ready to run, or running',
    timeLabel: 'Queued',
    order: 'Oldest first. Running jobs are listed too.',
    empty: 'A job is listed here until a worker has run it.',
  },
  delayed: {
    label: 'Delayed',
    meaning: 'Scheduled, or due for a retry later',
    timeLabel: 'Due',
    order: 'By due time.',
    empty: 'A job is listed here if it was sent with a delay, or waits for a retry.',
  },
  failed: {
    label: 'Failed',
    meaning: 'Kept until retried or discarded',
    timeLabel: 'Failed',
    order: 'Newest first.',
    empty: 'A job is kept here if a samsa/queue worker rejects it, or if it fails every attempt.',
  },
} as const
