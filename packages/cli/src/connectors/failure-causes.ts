/** A stack frame, or what Java prints in place of frames. It ends the message above it. */
const FRAME = /^\s+(at |\.\.\. \d+ |Suppressed: )/
const CLASS_PREFIX = /^[\w$.]*(Exception|Error)(: |$)/

/** Returns the messages of a Java or JavaScript stack trace without its frames, the root cause first. */
export function listCauses(trace: string): readonly string[] {
  // A suppressed exception's causes are indented, so they do not start a section.
  const messages = trace.split(/^Caused by: /m).map((section) => {
    const lines = section.split(/\r?\n/)
    const end = lines.findIndex((line) => FRAME.test(line))
    return lines
      .slice(0, end < 0 ? undefined : end)
      .join('\n')
      .trim()
  })
  const textOf = (message: string): string => message.replace(CLASS_PREFIX, '')
  // An exception that only wraps another repeats that one's message, with or without its class.
  const isWrapper = (message: string, inner: string | undefined): boolean =>
    inner !== undefined && [inner, textOf(inner)].includes(textOf(message))
  // Others add their own words before that message.
  const removeInner = (message: string, inner: string | undefined): string =>
    inner !== undefined && message.endsWith(`: ${textOf(inner)}`)
      ? message.slice(0, -textOf(inner).length - 2)
      : message
  return messages
    .filter((message, index) => message !== '' && !isWrapper(message, messages[index + 1]))
    .map((message, index, kept) => removeInner(message, kept[index + 1]))
    .map((message) =>
      message.replace(/^(?:[a-z][a-z\d_]*\.)+(?=[\w$]*(?:Exception|Error)\b)|^Error: /, ''),
    )
    .reverse()
}
