import { connect } from 'node:net'
import { openSync, readdirSync, readlinkSync } from 'node:fs'
import { setTimeout } from 'node:timers'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { createMemoryPool } from '@samsa/base'
import { createNodeDoors } from '@samsa/base/node'
import { startInProcessNode } from './in-process-node.ts'
import type { ResourceUsage, LeakKind, MeasuredMessage } from './measured-messages.ts'

/**
 * Child process of `MeasuredNode`, controlled by IPC messages. It runs only a node, so the process's resource usage
 * is the node's. Importing this file starts a node, so shared types are in
 * `measured-messages.ts`.
 */

// With this flag on the command line, the process could not use the compile cache that other processes have filled.
setFlagsFromString('--expose-gc')
const collectGarbage = runInNewContext('gc') as (options?: { type: 'minor' }) => void

const HEAP_LEAK_BYTES = 12 * 1024 * 1024

// Unlike in other tests, the memory pool does not overwrite released buffers. Doing so would touch otherwise unused
// pages and inflate the resident size being measured.
const samsa = await startInProcessNode(process.argv.slice(2), createNodeDoors(), createMemoryPool())
const planted: unknown[] = []

function measureUsage(): ResourceUsage {
  const { heapUsed, external, rss } = process.memoryUsage()
  const resources = process.getActiveResourcesInfo()
  const count = (kind: string): number => resources.filter((name) => name === kind).length
  const links = listDescriptorLinks()
  return {
    heapBytes: heapUsed + external - samsa.memory.heldBytes,
    residentBytes: rss,
    leasedBytes: samsa.memory.leasedBytes,
    // Descriptors also show the sockets of network threads, which Node.js does not list.
    sockets: links?.filter((link) => link.startsWith('socket:')).length ?? count('TCPSocketWrap'),
    timers: count('Timeout'),
    strayFiles: countStrayFiles(links ?? []),
  }
}

function listDescriptorLinks(): string[] | undefined {
  if (process.platform !== 'linux') return undefined
  return readdirSync('/proc/self/fd').flatMap((descriptor) => linkOf(descriptor) ?? [])
}

function countStrayFiles(links: readonly string[]): number {
  const seen = new Set<string>()
  let strays = 0
  for (const path of links) {
    if (!path.startsWith(samsa.folder)) continue
    if (path.endsWith(' (deleted)') || seen.has(path)) strays++
    seen.add(path)
  }
  return strays
}

function linkOf(descriptor: string): string | undefined {
  try {
    return readlinkSync(`/proc/self/fd/${descriptor}`)
  } catch {
    // The descriptor is already closed, as happens to the one that was used to list /proc/self/fd.
    return undefined
  }
}

function plant(kind: LeakKind): void {
  planted.push(createLeak(kind))
}

function createLeak(kind: LeakKind): unknown {
  switch (kind) {
    case 'heap':
      return Array.from({ length: HEAP_LEAK_BYTES / 8 }, (_, index) => index / 2)
    case 'socket':
      return connect(samsa.address.port, samsa.address.host)
    case 'timer':
      return setTimeout(() => {}, 3_600_000)
    case 'file':
      return [0, 1].map(() => openSync(`${samsa.folder}/meta.properties`, 'r'))
  }
}

process.on('message', (message: MeasuredMessage) => {
  if ('plant' in message) {
    plant(message.plant)
    process.send?.('planted')
  } else if (message.ask === 'stop') void samsa.dispose().then(() => process.exit(0))
  else {
    if (message.ask === 'scavenged') collectGarbage({ type: 'minor' })
    if (message.ask === 'collected') collectGarbage()
    process.send?.(measureUsage())
  }
})
process.send?.({ address: samsa.address, controllerAddress: samsa.controllerAddress })
