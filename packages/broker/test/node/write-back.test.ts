import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createNodeDoors } from '@samsa/base/node'
import { expect, onTestFinished, test } from 'vitest'
import { loadSystemCalls } from '../../src/node/accelerators.ts'

test.each([
  ['through the system', { loadSystemCalls }],
  ['where the system has no call for it', {}],
])('writeBack calls back when it is done, %s', async (_how, options) => {
  const folder = mkdtempSync(join(tmpdir(), 'samsa-write-back-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  writeFileSync(join(folder, 'log'), new Uint8Array(8_000_000))
  const { disk } = createNodeDoors(options)
  const file = await disk.open(join(folder, 'log'), 'write')
  await new Promise<void>((resolve) => {
    disk.writeBack!(file, 0, 4_000_000, resolve)
  })
  // Closing a file must wait for its pending write-back to disk, because the file descriptor can be reused
  // immediately after the close.
  let isWritten = false
  disk.writeBack!(file, 4_000_000, 4_000_000, () => (isWritten = true))
  await disk.close(file)
  expect(isWritten || !('loadSystemCalls' in options)).toBe(true)
})
