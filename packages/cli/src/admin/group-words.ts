import { type Word, word, words } from '../frame/option.ts'

const spec = { option: { name: 'group', short: 'g' }, completes: 'group' } as const

export const groupWords: Word<readonly string[]> = words('GROUP', 'group IDs', spec)

export const groupWord: Word<string> = word('GROUP', 'the group ID', spec)
