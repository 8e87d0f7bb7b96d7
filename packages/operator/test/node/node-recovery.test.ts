import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { isNodeRecovering } from '../../src/node/node-recovery.ts'

test.for([
  ['loading logs: 12 of 400, 73400320 bytes checked', true],
  ['opening partitions', true],
  ['joining the quorum', false],
  [undefined, false],
] as const)('a node whose /readyz says "%s" is recovering: %s', async ([reason, isRecovering]) => {
  const server = createServer(({ url, socket }, response) => {
    if (reason === undefined || url !== '/readyz') socket.destroy()
    else response.writeHead(503).end(`${JSON.stringify({ status: 'starting', reason })}\n`)
  })
  onTestFinished(() => void server.close())
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = server.address() as AddressInfo
  expect(await isNodeRecovering({ host: '127.0.0.1', port })).toBe(isRecovering)
})
