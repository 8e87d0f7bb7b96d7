import { createRequire } from 'node:module'
import type { LogFields } from '@samsa/base'
import type { SystemCalls } from '@samsa/base/node'
import { ifInstalled, isAddressSpaceLimited } from '@samsa/client/node'
import { supportsWasmCrc32c } from '@samsa/protocol'
import type { LockMemory } from './lock-program.ts'

export { createBatchTools, loadNodeAccelerators, type NodeAccelerators } from '@samsa/client/node'

interface LibraryFunction {
  (...values: readonly unknown[]): number
  /** Calls the C function on the thread pool. The last argument is the callback. */
  async(...values: readonly unknown[]): void
}

interface Library {
  func(prototype: string): LibraryFunction
}

interface Koffi {
  load(library: null): Library
  errno(): number
  address(bytes: Uint8Array): bigint
}

/** `setsockopt` constants on Linux x64 and arm64. */
const SOL_SOCKET = 1
const SO_SNDBUF = 7
const IPPROTO_TCP = 6
const TCP_NOTSENT_LOWAT = 25
const INT_BYTES = 4
/** `sync_file_range` flags: WAIT_BEFORE | WRITE | WAIT_AFTER. */
const WRITE_AND_WAIT = 7

/**
 * Binds system calls that Node.js does not expose, using the optional FFI library koffi. Returns undefined if the
 * library is unavailable (docs/adr/0004-sendfile.md, docs/adr/0004-sendfile.md). Calls `onFailure` if it is
 * installed but cannot be loaded.
 */
export function loadSystemCalls(onFailure?: (error: Error) => void): SystemCalls | undefined {
  return withLibrary((library, koffi) => {
    // These prototypes assume a 64-bit platform, where `off_t` has 8 bytes.
    const sendFile = library.func('long sendfile(int, int, void *, size_t)')
    const setOption = library.func('int setsockopt(int, int, int, void *, uint)')
    const syncFileRange = library.func('int sync_file_range(int, int64, int64, uint)')
    const syncfs = library.func('int syncfs(int)')
    const offset = new BigInt64Array(1)
    return {
      ...bindCachedRead(library, koffi),
      sendFile(socket, file, position, sizeBytes) {
        offset[0] = BigInt(position)
        return sendFile(socket, file, offset, sizeBytes)
      },
      setSendBuffer(socket, sizeBytes) {
        setOption(socket, SOL_SOCKET, SO_SNDBUF, Int32Array.of(sizeBytes), INT_BYTES)
      },
      limitUnsent(socket, sizeBytes) {
        setOption(socket, IPPROTO_TCP, TCP_NOTSENT_LOWAT, Int32Array.of(sizeBytes), INT_BYTES)
      },
      writeBack(file, position, sizeBytes, done) {
        syncFileRange.async(file, position, sizeBytes, WRITE_AND_WAIT, () => done())
      },
      syncFileSystem: (file) =>
        new Promise((resolve) => {
          syncfs.async(file, (_error: unknown, result: number) => resolve(result === 0))
        }),
    }
  }, onFailure)
}

const RWF_NOWAIT = 8
const EAGAIN = 11

function bindCachedRead(library: Library, koffi: Koffi): Pick<SystemCalls, 'readCached'> {
  try {
    const read = library.func('long preadv2(int, void *, int, int64, int)')
    // A `struct iovec`.
    const vector = new BigUint64Array(2)
    return {
      readCached(file, into, position) {
        // Asking for the address moves a small array out of V8's heap, so the garbage collector cannot move it.
        vector[0] = koffi.address(into)
        vector[1] = BigInt(into.length)
        const count = read(file, vector, 1, position, RWF_NOWAIT)
        return count >= 0 || koffi.errno() === EAGAIN ? count : undefined
      },
    }
  } catch {
    // musl has `preadv2` only since 1.2.5.
    return {}
  }
}

const MLOCK_ONFAULT = 1

/** Binds `mlock2`, which runs on the thread pool. Returns undefined if it is unavailable. */
export function loadMemoryLock(): LockMemory | undefined {
  return withLibrary<LockMemory>((library) => {
    const lock = library.func('int mlock2(uint64, size_t, uint)')
    return ({ start, sizeBytes, isCode }) =>
      new Promise((resolve) => {
        const done = (_error: unknown, result: number): void => resolve(result === 0)
        // Most of the constants in Node.js are locale data, which a node never reads.
        lock.async(start, sizeBytes, isCode ? 0 : MLOCK_ONFAULT, done)
      })
  })
}

/** Binds glibc's `malloc_trim`, which runs on the thread pool. Other C libraries return free memory by themselves. */
export function loadMemoryTrim(): (() => void) | undefined {
  return withLibrary((library) => {
    const trim = library.func('int malloc_trim(size_t)')
    let isRunning = false
    return () => {
      // A hung disk can block the thread pool, and koffi throws if too many calls are queued.
      if (isRunning) return
      isRunning = true
      trim.async(0, () => (isRunning = false))
    }
  })
}

/** The poll events that signal a closed reader: POLLERR for a pipe, POLLHUP for a socket or terminal. */
const READER_CLOSED = 8 | 16

/**
 * Returns a function that checks whether the reading end of a descriptor is closed, or undefined if `poll` is
 * unavailable. Node.js itself notices this only on the next write.
 */
export function loadReaderCheck(): ((descriptor: number) => boolean) | undefined {
  return withLibrary((library) => {
    const poll = library.func('int poll(void *, ulong, int)')
    return (descriptor) => {
      // A `struct pollfd`: the descriptor, then `events` and `revents`, 16 bits each.
      const entry = Int32Array.of(descriptor, 0)
      return poll(entry, 1, 0) > 0 && ((entry[1]! >> 16) & READER_CLOSED) !== 0
    }
  })
}

/**
 * Returns the log fields that say which implementations a node uses. This only checks that the native library is
 * installed, because loading it would slow down the start (docs/adr/0004-sendfile.md).
 */
export function describeFastPaths(): LogFields {
  const hasLibrary = findKoffi().length > 0
  const withoutLibrary = supportsSystemCalls()
    ? `the optional package ${koffiBinaryPackage()} is not installed`
    : 'sendfile and write-back need Linux on x64 or arm64'
  return {
    checksums: supportsWasmCrc32c() && !isAddressSpaceLimited() ? 'WebAssembly' : 'JavaScript',
    sendfile: hasLibrary,
    writeBack: hasLibrary,
    ...(!hasLibrary && { reason: withoutLibrary }),
  }
}

function supportsSystemCalls(): boolean {
  return process.platform === 'linux' && ['x64', 'arm64'].includes(process.arch)
}

/** The package with koffi's binaries for glibc and musl. Unlike `koffi` itself, it has no install script. */
function koffiBinaryPackage(): string {
  return `@koromix/koffi-linux-${process.arch}`
}

/** Returns the paths of the installed packages that export koffi's `load`, in order of preference. */
function findKoffi(): readonly string[] {
  if (!supportsSystemCalls()) return []
  const { resolve } = createRequire(import.meta.url)
  return [koffiBinaryPackage(), 'koffi'].flatMap((name) => ifInstalled(() => resolve(name)) ?? [])
}

function withLibrary<Calls>(
  bind: (library: Library, koffi: Koffi) => Calls,
  onFailure?: (error: Error) => void,
): Calls | undefined {
  let failure: Error | undefined
  for (const path of findKoffi()) {
    try {
      const koffi = createRequire(import.meta.url)(path) as Koffi
      return bind(koffi.load(null), koffi)
    } catch (error) {
      failure ??= error as Error
    }
  }
  if (failure !== undefined) onFailure?.(failure)
  return undefined
}
