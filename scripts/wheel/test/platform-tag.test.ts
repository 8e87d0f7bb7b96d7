import { expect, test } from 'vitest'
import { findPlatformTag } from '../platform-tag.ts'

/** A Mach-O header, another load command, and LC_BUILD_VERSION. */
function createMachO(minimum: number): Uint8Array {
  const header = [0xfe_ed_fa_cf, 0, 0, 2, 2, 40, 0, 0]
  const words = [...header, ...[0x19, 16, 0, 0], ...[0x32, 24, 1, minimum, 0x0f_00_00, 0]]
  return new Uint8Array(new Uint32Array(words).buffer)
}

test('a Linux wheel needs the newest glibc that its runtime names', () => {
  const runtime = Buffer.from('\0GLIBC_2.2.5\0GLIBC_2.28\0GLIBC_2.9\0GLIBCXX_3.4.30\0')
  expect(findPlatformTag('linux-x64', runtime)).toBe('manylinux_2_28_x86_64')
  expect(findPlatformTag('linux-arm64', runtime)).toBe('manylinux_2_28_aarch64')
  expect(() => findPlatformTag('linux-x64', Buffer.from('musl'))).toThrow('no version of glibc')
})

test("a macOS wheel claims no version that is older than its runtime's minimum", () => {
  expect(findPlatformTag('darwin-arm64', createMachO(0x0d_05_00))).toBe('macosx_14_0_arm64')
  expect(findPlatformTag('darwin-x64', createMachO(0x0b_00_00))).toBe('macosx_11_0_x86_64')
})
