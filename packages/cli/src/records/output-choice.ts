import type { Option } from '../frame/option.ts'
import { UsageError } from '../frame/usage-error.ts'
import { type ReadPosition, parsePosition, POSITIONS_HELP } from './read-position.ts'

/** The parsed values of `-o`: the output format, and kcat-style start and end positions. */
export interface OutputChoice {
  readonly format: 'text' | 'json'
  readonly from: ReadPosition | undefined
  readonly until: ReadPosition | undefined
}

/**
 * The `-o` option of `samsa consume`. Besides `text` and `json` it accepts kcat's offsets (`-o beginning`,
 * `-o -10`, `-o s@…`), which cannot be confused with a format.
 */
export const outputChoice: Option<OutputChoice> = {
  kind: 'many',
  short: 'o',
  value: 'FORMAT',
  about:
    'output format: text (default), or json for one object per line; also accepts a start position, like kcat -o',
  completes: ['text', 'json'],
  elsewhere: ['json', 'J', 'output-format'],
  read(texts, label) {
    let choice: OutputChoice = { format: 'text', from: undefined, until: undefined }
    for (const text of texts) {
      if (text === 'text' || text === 'json') choice = { ...choice, format: text }
      else choice = { ...choice, ...parseBound(text, label) }
    }
    return choice
  },
}

function parseBound(text: string, label: string): Partial<OutputChoice> {
  const bound = /^([se])@/.exec(text)?.[1]
  const place = parsePosition(bound === undefined ? text : text.slice(1), Date.now())
  if (place === undefined) {
    throw new UsageError(
      `${label} expects text, json or a position (${POSITIONS_HELP}), got "${text}".`,
    )
  }
  return bound === 'e' ? { until: place } : { from: place }
}
