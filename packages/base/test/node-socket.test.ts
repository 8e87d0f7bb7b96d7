import { randomBytes } from 'node:crypto'
import { expect, onTestFinished, test } from 'vitest'
import { NodeNet } from '../src/doors/node-net.ts'

const ignore = (): void => {}

test('an outgoing socket reads into the memory that its handler offers', async ({ skip }) => {
  skip(process.platform === 'win32', 'Windows reads only into the buffer of its socket')
  const network = new NodeNet()
  const sent = randomBytes(1_000_000)
  const listener = await network.listen({ host: '127.0.0.1', port: 0, backlog: 1 }, (accepted) => {
    accepted.start({ onData: ignore, onEnd: () => accepted.end(), onClose: ignore })
    accepted.write([sent], () => accepted.end())
  })
  onTestFinished(() => listener.close())
  const socket = network.connect(listener.address)
  const received = Buffer.alloc(sent.length)
  let filledBytes = 0
  let copyCount = 0
  await new Promise((onClose) =>
    socket.start({
      onData(bytes) {
        if (bytes.buffer !== received.buffer) {
          received.set(bytes, filledBytes)
          copyCount++
        }
        filledBytes += bytes.length
      },
      nextBuffer: () => (filledBytes < sent.length ? received.subarray(filledBytes) : undefined),
      onEnd: () => socket.end(),
      onClose,
    }),
  )
  expect(received.equals(sent)).toBe(true)
  expect(copyCount).toBe(1)
})
