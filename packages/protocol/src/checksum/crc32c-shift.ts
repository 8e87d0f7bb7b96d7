/** The CRC-32C polynomial. As in the CRC itself, bit 31 is the coefficient of x^0. */
const POLYNOMIAL = 0x82f63b78 | 0
const X_TO_THE_8 = 1 << 23

/** Entry n is x^(8 × 2^n) modulo the polynomial: the factor that moves a CRC past 2^n bytes. */
const BYTE_SHIFTS: Readonly<Int32Array> = buildByteShifts()

/**
 * Returns how the CRC-32C of a message changes when its first bytes are overwritten, without reading the bytes that
 * follow them. `change` is the XOR of the CRCs of the old and the new first bytes. XOR the result into the message's
 * CRC. This works because a CRC is linear.
 */
export function shiftCrc32c(change: number, followingBytes: number): number {
  let shifted = change | 0
  for (let bit = 0, left = followingBytes; left !== 0; bit++, left >>>= 1) {
    if ((left & 1) !== 0) shifted = multiply(shifted, BYTE_SHIFTS[bit]!)
  }
  return shifted
}

/** Multiplies two polynomials over GF(2), modulo the CRC's polynomial. */
function multiply(one: number, other: number): number {
  let product = 0
  let term = other
  for (let bits = one; bits !== 0; bits <<= 1) {
    product ^= term & (bits >> 31)
    term = (term >>> 1) ^ (POLYNOMIAL & -(term & 1))
  }
  return product
}

function buildByteShifts(): Int32Array {
  const shifts = new Int32Array(32)
  shifts[0] = X_TO_THE_8
  for (let bit = 1; bit < shifts.length; bit++) {
    shifts[bit] = multiply(shifts[bit - 1]!, shifts[bit - 1]!)
  }
  return shifts
}
