import type { Platform } from '../archive/platforms.ts'

const GLIBC_PREFIX = 'GLIBC_2.'
const MACH_O_HEADER_BYTES = 32
const LC_BUILD_VERSION = 0x32

/** Returns the wheel's platform tag. It is read from the runtime's binary, so that a new runtime cannot make it false. */
export function findPlatformTag(platform: Platform, runtime: Uint8Array): string {
  const binary = Buffer.from(runtime.buffer, runtime.byteOffset, runtime.byteLength)
  switch (platform) {
    case 'linux-x64':
      return `manylinux_2_${findGlibcMinor(binary)}_x86_64`
    case 'linux-arm64':
      return `manylinux_2_${findGlibcMinor(binary)}_aarch64`
    case 'darwin-x64':
      return `macosx_${findMacOsMajor(binary)}_0_x86_64`
    case 'darwin-arm64':
      return `macosx_${findMacOsMajor(binary)}_0_arm64`
  }
}

/** An ELF file names each version of glibc whose symbols it needs. */
function findGlibcMinor(binary: Buffer): number {
  const minors: number[] = []
  for (let at = binary.indexOf(GLIBC_PREFIX); at >= 0; at = binary.indexOf(GLIBC_PREFIX, at)) {
    at += GLIBC_PREFIX.length
    minors.push(Number.parseInt(binary.toString('latin1', at, at + 3), 10))
  }
  const minor = Math.max(...minors)
  if (!Number.isFinite(minor)) throw new Error('The runtime names no version of glibc.')
  return minor
}

/** Installers know only major versions of macOS, so a runtime that needs 13.5 gets 14. */
function findMacOsMajor(binary: Buffer): number {
  let at = MACH_O_HEADER_BYTES
  for (let commands = binary.readUInt32LE(16); commands > 0; commands--) {
    if (binary.readUInt32LE(at) === LC_BUILD_VERSION)
      return Math.ceil(binary.readUInt32LE(at + 12) / 2 ** 16)
    at += binary.readUInt32LE(at + 4)
  }
  throw new Error('The runtime names no minimum version of macOS.')
}
