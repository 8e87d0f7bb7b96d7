import type { Random } from '@samsa/base'

const LETTERS = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz'
const LETTERS_AND_DIGITS = `${LETTERS}0123456789`

/** Generates a password of 32 letters and digits. It starts with a letter, so that YAML never parses it as a number. */
export function createPassword(random: Random): string {
  return Array.from({ length: 32 }, (_, index) => {
    const alphabet = index === 0 ? LETTERS : LETTERS_AND_DIGITS
    return alphabet[random.integer(alphabet.length)]
  }).join('')
}
