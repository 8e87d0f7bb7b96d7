import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import {
  type BatchTools,
  createChecksum,
  createCompression,
  type NativeCrc32c,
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
  /** Whether snappy may be decompressed in WebAssembly. The default is false. */
  readonly wasmSnappy?: boolean
  /**
   * The WebAssembly module from the optional dependency `lz4-wasm`. Without it, lz4 frames are written with
   * uncompressed blocks.
   */
  readonly lz4WasmBytes: Uint8Array | undefined
  /** Whether native zlib contexts may be reused on this Node.js version (docs/adr/0001-compression.md). */
  readonly reuseContexts: boolean
}

/** Node.js major versions on which the codecs' use of undocumented zlib handles has been tested. */
const TESTED_NODE_MAJORS: readonly string[] = ['22', '24', '26']

/** Loads the accelerators that are installed. Synchronous; call once per thread before serving requests. */
export function loadNodeAccelerators(): NodeAccelerators {
  const [major] = process.versions.node.split('.')
  const hasAddressSpace = !isAddressSpaceLimited()
  return {
    wasmCrc32c: hasAddressSpace,
    wasmSnappy: hasAddressSpace,
    // The published package has no dependencies, and ships the module next to its scripts instead. The script of
    // `samsa/queue` has no URL and finds neither, but it only needs to decompress lz4.
    lz4WasmBytes:
      ifInstalled(() => readFileSync(new URL('lz4_wasm_bg.wasm', import.meta.url))) ??
      ifInstalled(() =>
        readFileSync(createRequire(import.meta.url).resolve('lz4-wasm/lz4_wasm_bg.wasm')),
      ),
    reuseContexts: TESTED_NODE_MAJORS.includes(major ?? ''),
  }
}

/**
 * Whether `ulimit -v` is set. A WebAssembly memory reserves several gigabytes of address space. Under a limit, that
 * space is left to the heap and to lz4, which has no other decoder.
 */
export function isAddressSpaceLimited(): boolean {
  const limits = ifInstalled(() => readFileSync('/proc/self/limits', 'utf8'))
  return /^Max address space\s+\d/m.test(limits ?? '')
}

/** Creates the checksum and compression functions for one thread. */
export function createBatchTools(accelerators: NodeAccelerators): BatchTools {
  const { nativeCrc32c, wasmCrc32c, wasmSnappy, lz4WasmBytes, reuseContexts } = accelerators
  return {
    checksum: createChecksum({ native: nativeCrc32c, wasm: wasmCrc32c }),
    compression: createCompression({ lz4WasmBytes, reuseContexts, wasmSnappy }),
  }
}

/** Returns undefined if an optional dependency is missing or does not support this platform. */
export function ifInstalled<Loaded>(load: () => Loaded): Loaded | undefined {
  try {
    return load()
  } catch {
    return undefined
  }
}
