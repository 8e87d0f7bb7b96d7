import { setTimeout } from 'node:timers/promises'
import {
  type ConfigOf,
  type ConnectorContext,
  defineSink,
  defineSource,
  type SinkPlugin,
  type SourcePlugin,
  type TaskPlan,
} from '@samsa/connect/api'

const config = {
  mock_mode: {
    type: 'string',
    default: null,
    about: 'What fails after the delay: `connector-failure` or `task-failure`.',
  },
  delay_ms: { type: 'long', default: 15_000, min: 0, about: 'The time until the failure.' },
} as const

type Context = ConnectorContext<ConfigOf<typeof config>>

async function* plan({ config: given, signal }: Context): AsyncGenerator<TaskPlan> {
  yield [{}]
  if (given.mock_mode !== 'connector-failure') return
  await setTimeout(given.delay_ms, undefined, { signal })
  throw new Error('The connector failed, as mock_mode demands.')
}

/** Returns a function that throws after `delay_ms` if the mock connector has `mock_mode=task-failure`. */
function startCountdown({ config: given }: Context): () => void {
  const dueMs = given.mock_mode === 'task-failure' ? performance.now() + given.delay_ms : Infinity
  return () => {
    if (performance.now() >= dueMs) throw new Error('The task failed, as mock_mode demands.')
  }
}

export const mockSource: SourcePlugin = defineSource({
  name: 'org.apache.kafka.connect.tools.MockSourceConnector',
  taskClass: 'org.apache.kafka.connect.tools.MockSourceTask',
  config,
  plan,
  async *read(context) {
    const failIfDue = startCountdown(context)
    for (;;) {
      await setTimeout(250, undefined, { signal: context.signal })
      failIfDue()
      yield { records: [] }
    }
  },
})

export const mockSink: SinkPlugin = defineSink({
  name: 'org.apache.kafka.connect.tools.MockSinkConnector',
  taskClass: 'org.apache.kafka.connect.tools.MockSinkTask',
  config,
  plan,
  start: (context) => ({ write: startCountdown(context) }),
})
