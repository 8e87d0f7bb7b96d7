import type { Operation } from '../frame/operation.ts'
import { ProblemError } from '../frame/problem.ts'
import { object } from '../frame/shape.ts'
import { jobIdShape } from './read-jobs.ts'
import type { CancelInput, QueueContract } from './types.ts'
import { queueFields, queuesOf } from './user-queues.ts'

/** Any producer can choose a job's ID, but one that can be cancelled is shorter than this. */
const LOGGED_ID_LENGTH_MAX = 50

export const cancelJob: Operation<QueueContract['jobs.cancel']> = {
  kind: 'write',
  input: object<CancelInput>({ topic: queueFields.topic, id: jobIdShape }),
  describeChange: ({ id }) => ({ job: id.slice(0, LOGGED_ID_LENGTH_MAX) }),
  async run({ topic, id }, context) {
    const result = (await queuesOf(context).run((admin) => admin.cancel(topic, [id])))[0]!
    if (result !== 'unknown') return { result }
    throw new ProblemError(
      'notFound',
      `Queue ${topic} has not issued this ID, so the job cannot be cancelled.`,
    )
  },
}
