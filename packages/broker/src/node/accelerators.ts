import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import type { LogFields } from '@samsa/base'
import type { SystemCalls } from '@samsa/base/node'
import {
  type BatchTools,
  createChecksum,
  createCompression,
  type NativeCrc32c,
  supportsWasmCrc32c,
} from '@samsa/protocol'

/**
 * Optional fast implementations of checksums and codecs. A missing one costs speed or compression ratio, never
 * correctness.
 */
export interface NodeAccelerators {
  /** A CRC-32C function to use instead of Samsa's own. `loadNodeAccelerators` loads none. */
  readonly nativeCrc32c?: NativeCrc32c | undefined
  /** Whether CRC-32C may use WebAssembly. The default is true. */
  readonly wasmCrc32c?: boolean
  /**
   * The WebAssembly module from the optional dependency `lz4-wasm`. Without it, lz4 frames are written with
   * uncompressed blocks.
   */
  readonly lz4WasmBytes: Uint8Array | undefined
  /** Whether native zlib contexts may be reused on this Node.js version (docs/adr/0001-compression.md). */
  readonly reuseContexts: boolean
}

/** Node.js major versions on which the codecs' use of undocumented zlib handles has been tested. */
const TESTED_NODE_MAJORS: readonly string[] = ['24']

/** Loads the accelerators that are installed. Synchronous; call once per thread before serving requests. */
export function loadNodeAccelerators(): NodeAccelerators {
  const load = createRequire(import.meta.url)
  const [major] = process.versions.node.split('.')
  return {
    wasmCrc32c: !isAddressSpaceLimited(),
    lz4WasmBytes: ifInstalled(() => readFileSync(load.resolve('lz4-wasm/lz4_wasm_bg.wasm'))),
    reuseContexts: TESTED_NODE_MAJORS.includes(major ?? ''),
  }
}

/**
 * Whether `ulimit -v` is set. A WebAssembly memory reserves several gigabytes of address space. Under a limit, that
 * space is left to the heap and to lz4, which has no other decoder.
 */
function isAddressSpaceLimited(): boolean {
  const limits = ifInstalled(() => readFileSync('/proc/self/limits', 'utf8'))
  return /^Max address space\s+\d/m.test(limits ?? '')
}

/** Creates the checksum and compression functions for one thread. */
export function createBatchTools(accelerators: NodeAccelerators): BatchTools {
  const { nativeCrc32c, wasmCrc32c, lz4WasmBytes, reuseContexts } = accelerators
  return {
    checksum: createChecksum({ native: nativeCrc32c, wasm: wasmCrc32c }),
    compression: createCompression({ lz4WasmBytes, reuseContexts }),
  }
}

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
}

/** `setsockopt` constants on Linux x64 and arm64. */
const SOL_SOCKET = 1
const SO_SNDBUF = 7
const INT_BYTES = 4
/** `sync_file_range` flags: WAIT_BEFORE | WRITE | WAIT_AFTER. */
const WRITE_AND_WAIT = 7

/**
 * Binds system calls that Node.js does not expose, using the optional FFI library koffi. Returns undefined if the
 * library is unavailable (docs/adr/0004-sendfile.md, docs/adr/0010-send-buffer.md). Calls `onFailure` if it is
 * installed but cannot be loaded.
 */
export function loadSystemCalls(onFailure?: (error: Error) => void): SystemCalls | undefined {
  return withLibrary((library) => {
    // These prototypes assume a 64-bit platform, where `off_t` has 8 bytes.
    const sendFile = library.func('long sendfile(int, int, void *, size_t)')
    const setOption = library.func('int setsockopt(int, int, int, void *, uint)')
    const syncFileRange = library.func('int sync_file_range(int, int64, int64, uint)')
    const offset = new BigInt64Array(1)
    return {
      sendFile(socket, file, position, sizeBytes) {
        offset[0] = BigInt(position)
        return sendFile(socket, file, offset, sizeBytes)
      },
      setSendBuffer(socket, sizeBytes) {
        setOption(socket, SOL_SOCKET, SO_SNDBUF, Int32Array.of(sizeBytes), INT_BYTES)
      },
      writeBack(file, position, sizeBytes, done) {
        syncFileRange.async(file, position, sizeBytes, WRITE_AND_WAIT, () => done())
      },
    }
  }, onFailure)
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
 * installed, because loading it would slow down the start (docs/adr/0010-send-buffer.md).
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
  bind: (library: Library) => Calls,
  onFailure?: (error: Error) => void,
): Calls | undefined {
  let failure: Error | undefined
  for (const path of findKoffi()) {
    try {
      return bind((createRequire(import.meta.url)(path) as Koffi).load(null))
    } catch (error) {
      failure ??= error as Error
    }
  }
  if (failure !== undefined) onFailure?.(failure)
  return undefined
}

/** Returns undefined if an optional dependency is missing or does not support this platform. */
function ifInstalled<Loaded>(load: () => Loaded): Loaded | undefined {
  try {
    return load()
  } catch {
    return undefined
  }
}
