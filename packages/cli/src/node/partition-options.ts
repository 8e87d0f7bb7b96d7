import { type Option, texts, type Word, word } from '../frame/option.ts'

/** The DIR argument of commands that work on a stopped node's files. */
export const directoryWord: Word<string> = word(
  'DIR',
  'a log directory from log.dirs, or the directory of one partition',
  { completes: 'folder' },
)

export const partitionOption: Option<readonly string[]> = texts({
  short: 'p',
  value: 'NAME',
  about: 'check only this partition, such as orders-0',
})
