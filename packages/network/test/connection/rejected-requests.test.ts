import { expect, test } from 'vitest'
import { RejectedRequestLog } from '../../src/index.ts'

test('a PLAIN token sent instead of a request is not logged as a client id', () => {
  const lines: unknown[] = []
  const log = new RejectedRequestLog(
    { monotonicMs: () => 0 },
    { log: (_level, _message, fields) => void lines.push(fields) },
  )
  const connection = { listenerName: 'PLAINTEXT', remote: { host: '127.0.0.1', port: 40_000 } }
  log.warn('not served', connection, Buffer.from('\0alice\0long-hunter2'))
  expect(lines).toEqual([
    { reason: 'not served', client: '127.0.0.1:40000', listener: 'PLAINTEXT' },
  ])
})
